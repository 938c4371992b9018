using Raft.Specs.Tools.Measure;

namespace Raft.Specs.OfTools.Measure;

/// <summary>
/// The same as <c>./raft measure catch-up</c>, with a tenth of the size, so that each run can include it.
/// </summary>
public sealed class CatchUpSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_restarted_node_catches_up_by_snapshot_without_an_election_while_the_cluster_serves()
    {
        var plan = new CatchUp(Entries: 20_000, ValueBytes: 512)
        {
            Settings = "snapshot { every-entries = 5000, retain-entries = 100 }",
        };

        var seen = await plan.Run((_, _) => { });

        Assert.InRange(seen.SnapshotIndex, 10_000, long.MaxValue);
        Assert.Equal((0, seen.TermBefore, true), (seen.Elections, seen.TermAfter, seen.Alike));
        Assert.InRange(seen.Served, 1, long.MaxValue);
    }
}
