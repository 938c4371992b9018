using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Core.Driver;
using Raft.Specs.Pure.Core.Driver.Reads;
using Raft.Specs.Pure.Tables;
using Raft.Specs.Pure.Typed;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs that let one kind of work take all of a node's time or room.</summary>
internal static class OverloadMutants
{
    private const string Reads = nameof(ReadBudgetSpecs), Effects = nameof(EffectPlacesSpecs);
    private const string Disks = nameof(DiskRoomSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("overload: queries have no budget", nameof(ConfirmedReads), "_spent += now - begun;", "") { Spec = Reads },
        new("overload: all waiting queries run in one turn", nameof(ConfirmedReads),
            "if (_spent >= _node.Settings.ReadBudget)", "if (_spent < TimeSpan.Zero)") { Spec = Reads },
        new("overload: a resent query runs again", nameof(ReadCallers), "_open[key] = waiting;", "_ = key;")
        { Spec = Reads },
        new("overload: a copy that crosses the answer runs again", nameof(ReadCallers),
            "&& now < until", "&& now > until") { Spec = Reads },
        new("overload: a query outlives its caller", nameof(ReadLine), " || now >= one.SilentAt", "") { Spec = Reads },
        new("overload: a query outlives its deadline", nameof(ReadLine), "now >= one.Deadline || ", "")
        { Spec = Reads },
        new("overload: a slow query keeps its place", nameof(BackgroundQueries),
            "_running.Count(one => one.SlowAt > now)", "_running.Count") { Spec = Reads },
        new("overload: reports keep SQLite's log by taking turns", nameof(PinnedLog),
            "_slowKinds.UnionWith(slow);", "_slowKinds.Clear(); _slowKinds.UnionWith(slow);") { Spec = Reads },
        new("overload: retries take all places", nameof(EffectLane), "places / 2", "places") { Spec = Effects },
        new("overload: a backlog takes all places", nameof(EffectLane), "> SlowMs", "< -SlowMs") { Spec = Effects },
        new("overload: one full disk stops the writes of all", nameof(DiskRoom),
            "2 * voters.Except(full).Except(silent).Count > voters.Count", "silent.Count() > voters.Count")
        { Spec = Disks },
        new("overload: a voter that is down counts as one with room", nameof(DiskRoom), "== false)", "== null)")
        { Spec = Disks },
        new("overload: full disks refuse deletions too", nameof(TableGrowth), "growth > 0", "growth != 0")
        { Spec = nameof(TableGrowthSpecs) },
    ];
}
