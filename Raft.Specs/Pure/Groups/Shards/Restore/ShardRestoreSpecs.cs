namespace Raft.Specs.Pure.Groups.Shards.Restore;

[LargeData]
public sealed class ShardRestoreSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void At_most_one_history_acknowledges_writes_and_the_data_that_is_set_aside_is_whole()
    {
        List<ShardRestoreRun.Result> runs = [];
        foreach (var seed in Enumerable.Range(1, SpecRun.NightlySize(200, 2000)))
        {
            runs.Add(ShardRestoreRun.Of(seed));
            if (runs[^1].Failure is { } failure)
                Assert.Fail($"seed {seed}: {failure} (./raft simulate --shard-restore --seed {seed} --trace)");
        }

        Assert.Empty(Enum.GetValues<HostStep>().Except(runs.SelectMany(run => run.Crashes)));
        Assert.Empty(Enum.GetValues<RequestOutcome>().Except(runs.SelectMany(run => run.Outcomes)));
    }

    [Fact]
    public void A_seed_replays_exactly()
    {
        foreach (var seed in Enumerable.Range(10, 4))
            Assert.Equal(TraceOf(seed), TraceOf(seed));

        static List<string> TraceOf(int seed)
        {
            List<string> lines = [];
            ShardRestoreRun.Of(seed, lines.Add);
            return lines;
        }
    }
}
