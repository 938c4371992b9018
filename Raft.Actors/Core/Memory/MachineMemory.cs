namespace Raft.Actors.Memory;

/// <summary>The memory of a state machine, in bytes. No byte counts twice.</summary>
/// <param name="Fixed">What only deletes can free.</param>
/// <param name="Movable">What can move to the disk.</param>
/// <param name="Changes">What the next snapshot frees.</param>
/// <param name="History">What a compaction frees.</param>
/// <param name="Leases">The leases.</param>
internal readonly record struct MachineMemory(
    long Fixed, long Movable = 0, long Changes = 0, long History = 0, long Leases = 0);

/// <summary>What a command adds to the memory when it is applied, in bytes.</summary>
/// <param name="Items">For its items.</param>
/// <param name="Leases">For its new leases.</param>
internal readonly record struct CommandCost(long Items, long Leases)
{
    public static CommandCost operator +(CommandCost one, CommandCost other) =>
        new(one.Items + other.Items, one.Leases + other.Leases);

    public static CommandCost operator -(CommandCost one, CommandCost other) =>
        new(one.Items - other.Items, one.Leases - other.Leases);
}
