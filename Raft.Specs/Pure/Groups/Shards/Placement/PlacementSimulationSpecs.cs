namespace Raft.Specs.Pure.Groups.Shards.Placement;

[LargeData]
public sealed class PlacementSimulationSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_placed_set_keeps_its_writes_and_one_history_of_each_shard_and_comes_to_rest()
    {
        HashSet<string> events = [];
        // 200 seeds have each pair of episodes. A nightly job runs 2,000 new ones, on all cores.
        foreach (var seed in Enumerable.Range(1, SpecRun.Seeds(7, SpecRun.NightlySize(56, 200))))
        {
            var run = PlacementRun.Of(seed);
            if (run.Failure is { } failure)
                Assert.Fail($"seed {seed}: {failure} (./raft simulate --placement --seed {seed} --trace)");
            events.UnionWith(run.Events);
        }

        string[] expected =
        [
            "Replace", "Erased", "Outdated", "Crash in a release", "Downed", "A move is abandoned", "A rollout halts",
            "FailLater",
        ];
        Assert.Empty(expected.Take(SpecRun.HasAllSeeds ? expected.Length : 1).Except(events));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Twelve_hosts_settle_and_an_idle_one_sends_only_for_its_replicas_and_to_each_host()
    {
        var shards = SpecRun.NightlySize(16, 256);
        var (small, large) = (IdleSet.Of(hosts: 4, shards: 4), IdleSet.Of(hosts: 12, shards));

        Assert.Equal(shards / 4, large.Replicas);
        Assert.Equal(small.Reports / 3 * 11, large.Reports, tolerance: 1.0);
        Assert.InRange(large.NodeMessages / large.Replicas, 0, 1.2 * small.NodeMessages / small.Replicas);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_seed_replays_exactly()
    {
        Assert.Equal(TraceOf(23), TraceOf(23));

        static List<string> TraceOf(int seed)
        {
            List<string> lines = [];
            PlacementRun.Of(seed, lines.Add);
            return lines;
        }
    }
}
