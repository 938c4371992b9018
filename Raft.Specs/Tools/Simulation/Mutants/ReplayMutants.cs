using Raft.Actors.Driver;
using Raft.Specs.Pure.Core.Driver;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs that let a release change the past in silence, or that raise a false alarm.</summary>
internal static class ReplayMutants
{
    public static IEnumerable<Mutant> All =>
        Bugs.Select(bug => bug with { IsForSpecs = true, Spec = nameof(ReplayGuardSpecs) });

    private static Mutant[] Bugs =>
    [
        new("a replay's replies are not compared", nameof(ReplayCheck),
            "applier.Hashes.Chain != digest.Chain", "index < 0"),
        new("a replay's state is not compared", nameof(ReplayCheck), "sample.Index == index", "sample.Index < 0"),
        new("a replay of a leader's snapshot meets the old digest", nameof(ReplayCheck),
            "latest.Snapshot.Index != stored.RestoredAt", "stored.RestoredAt < 0"),
        new("a replay that differs becomes the witness", nameof(ReplayGuard),
            "(_isEvidence && !IsInSnapshot)", "(_isEvidence && _isUnsaved)"),
        new("a replay's difference ends with a restart", nameof(ReplayGuard),
            "_difference = stored.Difference;", "_difference = null;"),
        new("a replay's difference is in a snapshot before it is stored", nameof(ReplayGuard),
            "=> _isUnsaved ||", "=>"),
        new("a replay is compared with another generation", nameof(ReplayGuard),
            "stored.Generation == node.Settings.ReplayGeneration", "stored.Generation >= 0"),
        new("a replay that differs does not stop the node", nameof(ReplayGuard), "Refuse(found);", "then();"),
        new("a backup makes a changed past final", nameof(SnapshotManager),
            "wantsImage && _detached.AreNeeded", "wantsImage && _detached.AreWaiting"),
        new("an older release is not compared", nameof(ReleaseComparison),
            "other.Level != own.Level", "other.Level == own.Level"),
        new("an older release outvotes a newer one", nameof(Differences), "member.Report.Level == like.Level && ", ""),
    ];
}
