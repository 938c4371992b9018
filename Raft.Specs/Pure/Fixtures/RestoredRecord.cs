using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Specs;

/// <summary>A restore for specs that need only its result.</summary>
internal static class RestoredRecord
{
    /// <summary>The snapshot with which the node starts, whatever its clock says.</summary>
    public static LedgerSnapshot Of(
        LedgerSnapshot backup, NodeBootstrapped disk, NewMembers members, DateTimeOffset now,
        Numbering numbering = default) =>
        RestorePlan.Of("shop", backup, disk, members, now, onWrongClock: _ => { }, numbering).Snapshot;
}
