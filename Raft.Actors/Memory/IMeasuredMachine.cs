namespace Raft.Actors.Memory;

/// <summary>
/// A state machine of this library, which tells the memory plan more than its size. Nothing here may influence the
/// result of a command, because the nodes of a group have different amounts of memory.
/// </summary>
internal interface IMeasuredMachine
{
    /// <summary>Reports the memory in use. The node calls this after each turn, so it must be fast.</summary>
    /// <param name="movableBytes">From now on, a larger state moves to the disk with the next snapshot.</param>
    MachineMemory Measure(long movableBytes);

    /// <summary>The most that a command adds to the memory, besides its own bytes.</summary>
    CommandCost CostOf(ReadOnlyMemory<byte> command) => default;

    /// <summary>Whether each lease of a command replaces one. It may read the disk.</summary>
    bool OnlyReplacesLeases(ReadOnlyMemory<byte> command) => false;

    /// <summary>Whether the items that a command holds at once exceed a size. It may read the disk.</summary>
    bool HoldsMoreThan(long bytes, ReadOnlyMemory<byte> command) => false;

    /// <summary>The bytes above <c>raft.max-state-size</c> up to which the leader still accepts a command.</summary>
    long ReserveFor(ReadOnlyMemory<byte> command) => 0;

    /// <summary>A command that shortens the history to a size, or no bytes if that is not possible.</summary>
    ReadOnlyMemory<byte> ShortenHistory(long bytes) => default;

    /// <summary>A command that removes data that has expired at a time, or no bytes if there is none.</summary>
    ReadOnlyMemory<byte> RemoveExpired(long clockMs) => default;

    /// <summary>Frees the state, because a durable snapshot replaces it next. There may be no room for both.</summary>
    void DropState()
    {
    }
}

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
