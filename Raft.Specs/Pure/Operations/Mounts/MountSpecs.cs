using Raft.Actors.Driver;

namespace Raft.Specs.Pure.Operations.Mounts;

[LargeData]
public sealed class MountSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void No_journal_at_any_path_makes_a_node_forget_a_promise_or_refuse_its_own()
    {
        HashSet<JournalVerdict> met = [];

        for (var seed = 1; seed <= 800; seed++)
        {
            var run = MountRun.Of(seed);
            Assert.True(run.Failure is null, $"./raft simulate --mounts --seed {seed} --trace: {run.Failure}");
            met.UnionWith(run.Verdicts);
        }

        JournalVerdict[] refusals = [JournalVerdict.Missing, JournalVerdict.Another, JournalVerdict.RefusedBefore];
        Assert.Empty(refusals.Except(met));
    }
}
