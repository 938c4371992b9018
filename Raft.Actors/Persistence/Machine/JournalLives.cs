using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Persistence.Machine;

/// <summary>
/// Tells whether an actor still knows its persistence id. Sequence numbers cannot, because they repeat after an id is
/// forgotten and after a restore. Positions never repeat. So each life of an id has the position of its first write,
/// and an actor names the position at which it has learned its state: see <see cref="JournalOperation.Guard"/>.
/// </summary>
/// <param name="Position">The position of the present command.</param>
/// <param name="EpochStart">The first position since the last restore or recovery, or 0.</param>
internal readonly record struct JournalLives(long Position, long EpochStart)
{
    /// <summary>The feature level from which ids have lives.</summary>
    public const int Level = 3;

    /// <summary>The rules for a command, or null while a version without lives may have to apply it.</summary>
    public static JournalLives? Of(CommandContext context, ClusterConfiguration members) =>
        AreOn(context.Level, members) ? new(context.Index, EpochStartOf(members)) : null;

    /// <summary>Whether one of the log's two levels keeps out all versions without lives.</summary>
    public static bool AreOn(int level, ClusterConfiguration members) =>
        level >= Level || members.LibraryLevel >= FeatureLevel.Jumps;

    public static long EpochStartOf(ClusterConfiguration members) =>
        members.Base.Position == 0 ? members.PositionAt(0) : members.Base.Position;

    /// <summary>Whether a position belongs to a history that a restore or a recovery has ended.</summary>
    /// <remarks>Nothing says which events were lost with it, so no actor of that history is trusted.</remarks>
    public bool IsLost(long knownAt) => knownAt < EpochStart || knownAt > Position;
}
