using Raft.Actors.Memory;

namespace Raft.Actors.Machines;

/// <summary>
/// What the machines of this library can do beyond the public interfaces. A node asks for it once. A machine that wraps
/// another starts from that one's abilities, so it keeps those that it does not mention.
/// </summary>
internal sealed record MachineAbilities
{
    /// <summary>The hash of the state, or null.</summary>
    public IHashedState? Hashed { get; init; }

    /// <summary>Gives the hash of a state that has no <see cref="Hashed"/>, or null.</summary>
    public IImmutableState? Immutable { get; init; }

    /// <summary>The level of the class that hashes the present state, or null if that class cannot.</summary>
    public Func<IStateMachine, int?> HashLevel { get; init; } = machine => machine.Level;

    /// <summary>Whether no user's code runs in it, so that a different hash is certainly a fault.</summary>
    public bool IsBuiltIn { get; init; }

    /// <summary>The level that this machine has in the oldest version that can run beside this one, or 0.</summary>
    public int FloorLevel { get; init; }

    /// <summary>Whether it reads its snapshots back by itself. Null if it leaves that to the node.</summary>
    public Func<bool>? ChecksSnapshots { get; init; }

    /// <summary>
    /// Serializes the latest capture, which may share data with the state; or null. Any thread may call it, and it does
    /// not throw. Otherwise the next command does this first, on the node's thread.
    /// </summary>
    public Action? FreezeCapture { get; init; }

    /// <summary>Runs commands before the leader appends them, or null.</summary>
    public IRehearsal? Rehearsal { get; init; }

    /// <summary>Its timers and effects, or null.</summary>
    public IPendingWork? PendingWork { get; init; }

    /// <summary>Its leases, which end only with an entry; or null.</summary>
    public LeaseExpiry? Leases { get; init; }

    /// <summary>Its versions, or null.</summary>
    public ISuccession? Succession { get; init; }

    /// <summary>Its stored types, or null.</summary>
    public IDescribedTypes? Types { get; init; }

    /// <inheritdoc cref="IRehearsal.WritesResults"/>
    public bool WritesResults => Rehearsal is { WritesResults: true };

    /// <summary>
    /// Replaces <see cref="IStateMachine.QueryInBackground"/>, or null. Its function takes the view only when it runs,
    /// and also returns the position of the last command in that view.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, Func<(ReadOnlyMemory<byte> Result, long Position)>?>? QueryLater { get; init; }

    /// <summary>
    /// What a background query shares with others that probably take as long: the name of its type, or its first byte.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, string?> KindOf { get; init; } = query => Convert.ToHexString(query.Span[..1]);

    /// <summary>The object that a client has sent in a command or a query, or null. It uses no state.</summary>
    public Func<Protocol.IClientRequest, object?> ReadRequest { get; init; } = _ => null;

    /// <summary>Whether the state has a version of the rights: see <see cref="Protocol.ClientCall.Rights"/>.</summary>
    public Func<long, bool> HasRights { get; init; } = _ => true;

    /// <summary>Whether a command that is not applied yet may take rights away from a reader.</summary>
    public Func<ReadOnlyMemory<byte>, bool>? ProtectsLater { get; init; }

    /// <summary>The positions jump ahead to this one, after a restore or a recovery.</summary>
    public Action<long>? BeginEpoch { get; init; }

    /// <summary>Gets the configuration under which the next commands apply, from an entry or a snapshot.</summary>
    public Action<Protocol.ClusterConfiguration>? Configure { get; init; }

    // ---- the disk ----

    /// <summary>
    /// Verifies about so many bytes of the state on the disk. It begins at the result of the last call, or at no bytes,
    /// and returns null at the end. Another thread calls it, but not during a commit or a restore.
    /// </summary>
    public Func<byte[], long, byte[]?>? Scrub { get; init; }

    /// <summary>Returns the unused space of the files. It is called like <see cref="Scrub"/>.</summary>
    public Action? Shrink { get; init; }

    /// <summary>That unused space, which new data takes first. Any thread may ask.</summary>
    public Func<long> UnusedBytes { get; init; } = () => 0;

    /// <summary>The last position after which a snapshot would free much space, or 0.</summary>
    public Func<long> ErasedAt { get; init; } = () => 0;

    /// <summary>Empties SQLite's log, which keeps all commits during a view. It is called like a commit.</summary>
    public Action? EmptyLog { get; init; }

    /// <summary>The size of that log if a view has kept the last commit from emptying it; otherwise 0.</summary>
    public Func<long>? PinnedLogBytes { get; init; }

    /// <summary>The position of the last change if the image lacks it, or 0. The snapshot keeps it.</summary>
    public Func<long> LastChange { get; init; } = () => 0;

    /// <summary>Gets the <see cref="LastChange"/> of the whole image that is restored next.</summary>
    public Action<long>? BeforeRestore { get; init; }

    // ---- memory: nodes have different amounts, so nothing here may influence the result of a command ----

    /// <summary>How many copies of the state are in memory while a snapshot is checked or installed.</summary>
    public int Copies { get; init; } = 1;

    /// <summary>The size above which the node warns, because it is not tested.</summary>
    public long SupportedBytes { get; init; } = long.MaxValue;

    /// <summary>
    /// Reports the memory in use after each turn, so it must be fast. From now on, a state with more than the given
    /// bytes moves to the disk with the next snapshot.
    /// </summary>
    public Func<long, MachineMemory>? Measure { get; init; }

    /// <summary>The most that a command adds to the memory, besides its own bytes.</summary>
    public Func<ReadOnlyMemory<byte>, CommandCost> CostOf { get; init; } = _ => default;

    /// <summary>Whether each lease of a command replaces one. It may read the disk.</summary>
    public Func<ReadOnlyMemory<byte>, bool> OnlyReplacesLeases { get; init; } = _ => false;

    /// <summary>Whether the items that a command holds at once exceed a size. It may read the disk.</summary>
    public Func<long, ReadOnlyMemory<byte>, bool> HoldsMoreThan { get; init; } = (_, _) => false;

    /// <summary>The bytes above <c>raft.max-state-size</c> up to which the leader still accepts a command.</summary>
    public Func<ReadOnlyMemory<byte>, long> ReserveFor { get; init; } = _ => 0;

    /// <summary>A command that shortens the history to a size, or no bytes if that is not possible.</summary>
    public Func<long, ReadOnlyMemory<byte>> ShortenHistory { get; init; } = _ => default;

    /// <summary>A command that removes data that has expired at a time, or no bytes if there is none.</summary>
    public Func<long, ReadOnlyMemory<byte>> RemoveExpired { get; init; } = _ => default;

    /// <summary>Frees the state, because a durable snapshot replaces it next. There may be no room for both.</summary>
    public Action? DropState { get; init; }

    /// <summary>These abilities for a wrapper that has commands of its own too.</summary>
    /// <param name="isInner">Whether a command is for the wrapped machine.</param>
    public MachineAbilities Only(Func<ReadOnlyMemory<byte>, bool> isInner) => this with
    {
        CostOf = command => isInner(command) ? CostOf(command) : default,
        OnlyReplacesLeases = command => isInner(command) && OnlyReplacesLeases(command),
        HoldsMoreThan = (bytes, command) => isInner(command) && HoldsMoreThan(bytes, command),
        ReserveFor = command => isInner(command) ? ReserveFor(command) : 0,
    };
}

/// <summary>What a leader needs to end the leases of a machine.</summary>
/// <param name="DueMs">For a term: the cluster's time at which they need the command, or null.</param>
/// <param name="Command">Ends those that are over.</param>
internal sealed record LeaseExpiry(Func<long, long?> DueMs, ReadOnlyMemory<byte> Command);

/// <summary>The timers and effects that a machine has applied, as its leader needs them.</summary>
internal interface IPendingWork
{
    /// <summary>The command that fires the first due timer. It does nothing if none is due.</summary>
    ReadOnlyMemory<byte> Tick { get; }

    /// <summary>The approximate size of the timers and effects on the heap.</summary>
    long MemoryBytes { get; }

    bool HasTimers { get; }

    bool HasUtcTimers { get; }

    bool HasEffects { get; }

    /// <summary>Whether it has effects that this node could not reproduce from their entry's checksum.</summary>
    bool HasUnknownEffects { get; }

    /// <summary>The stored time of day in Unix milliseconds, or 0.</summary>
    long UtcMs { get; }

    FailureList Failures { get; }

    /// <summary>The cluster's time at which the first of its own timers is due, or null.</summary>
    long? FirstDueMs { get; }

    /// <summary>The same for the timers of the time of day.</summary>
    /// <param name="aheadMs">The time of day minus the cluster's time; null if no majority confirms it.</param>
    long? FirstUtcDueMs(long? aheadMs);

    /// <summary>The timer that a tick would fire, or null. It stays the same object while it is pending.</summary>
    object? FirstDue(long clockMs, long? aheadMs);

    /// <summary>The number of timers that are due at a time of the cluster, up to a limit.</summary>
    int CountDue(long clockMs, long? aheadMs, int most);
}
