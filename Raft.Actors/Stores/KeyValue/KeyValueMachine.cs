using Raft.Actors.Memory;
using Raft.Actors.Store;

namespace Raft.Actors.Machines;

/// <summary>
/// The key-value store: a sorted map from keys to bytes, with the history of its changes, transactions and leases.
/// <see cref="Capture"/> is fast for any number of keys, because the image uses the same memory (see
/// <see cref="ItemPages"/>). After <see cref="Open"/> a large store moves to disk.
/// </summary>
/// <remarks>
/// The state machine limits what one command costs: see <see cref="StoreProblem"/>. It does not check the size of a key
/// or a value, because the size of a command has a limit.
/// </remarks>
public sealed partial class KeyValueMachine : IHashedState, IDurableStateMachine
{
    /// <summary>The most bytes of keys and values in a page, or one larger item.</summary>
    public const int MaxListBytes = 1024 * 1024;

    // The node's thread calls Apply and Query. Any thread may call Capture and ReadChanges.
    private readonly Lock _gate = new();
    private readonly IKeyValueObserver? _observer;
    private readonly HistoryLimits _local;
    private VersionedStore _store;
    private long _nextLastChange;               // of the image that is restored next

    /// <param name="observer">Gets every change, or null.</param>
    public KeyValueMachine(IKeyValueObserver? observer = null)
        : this(observer, default)
    {
    }

    /// <param name="observer">Gets every change, or null.</param>
    /// <param name="local">The history that this node keeps for itself, also if the replicated one is shorter.</param>
    internal KeyValueMachine(IKeyValueObserver? observer, HistoryLimits local) =>
        (_observer, _local, _store) = (observer, local, new VersionedStore(local));

    /// <summary>The number of keys.</summary>
    public int Count => (int)Math.Min(int.MaxValue, _store.Count);

    /// <inheritdoc/>
    public long StateBytes => _store.Bytes + ((long)_store.Leases.Count * ItemPages.ItemOverhead);

    /// <inheritdoc/>
    public bool MayGrow(ReadOnlyMemory<byte> command) => !KeyValueCodec.IsLater(command)
        ? !KeyValueCodec.TryReadWrite(command, out var write, out _) || write.Value is not null
        : KeyValueCodec.DecodeCommand(command, out _)
            is KeyValueCommand.Execute { Transaction.HasPut: true } or KeyValueCommand.Grant;

    /// <inheritdoc/>
    public int LevelOf(ReadOnlyMemory<byte> command) => KeyValueCodec.LevelOf(command);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
        Apply(context, command, quotas: null);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        _store.Pins.MaxBytes = MaxPinnedBytes;
        return new StoreQueries(_store).Answer(query);
    }

    /// <summary>Captures all items. This is fast, and any thread may call it.</summary>
    /// <exception cref="IOException">A large image is replacing the store on the disk.</exception>
    public KeyValueImage Capture()
    {
        lock (_gate)
        {
            return _isReplacing
                ? throw new IOException("a snapshot is replacing this node's state")
                : new KeyValueImage(_store.Capture());
        }
    }

    IMachineImage IStateMachine.Capture() => Capture();

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The bytes are not a valid image. A state in memory stays.</exception>
    public void Restore(Stream image) => Restore(image, 0);

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The bytes are not a valid image. A state in memory stays.</exception>
    public void Restore(Stream image, long index)
    {
        Replace(Load(image, index, VersionedStore.RevisionOf(index, Interlocked.Exchange(ref _nextLastChange, 0))));
        ReportRestore(index);
    }

    MachineAbilities IStateMachine.Abilities => new()
    {
        Hashed = this,
        IsBuiltIn = true,
        FloorLevel = StoreLimits.LevelOfMarks,
        BeginEpoch = BeginEpoch,
        Scrub = Scrub,
        Shrink = () => _store.Shrink(),
        UnusedBytes = () => _store.UnusedBytes,
        LastChange = () => HasHistory ? 0 : Revision,
        BeforeRestore = lastChange => _nextLastChange = lastChange,
        Measure = Measure,
        CostOf = StoreCosts.Of,
        OnlyReplacesLeases = command => StoreCosts.OnlyReplacesLeases(command, _store),
        HoldsMoreThan = (bytes, command) => StoreCosts.HoldsMoreThan(bytes, command, _store),
        ShortenHistory = ShortenHistory,
        Leases = new(term => _store.Leases.EntryDueMs(term), KeyValueCodec.Encode(new KeyValueCommand.EndLeases())),
    };

    private void BeginEpoch(long position)
    {
        lock (_gate)
            _store.BeginEpoch(position);
        Advanced?.Invoke(Revision, false);
    }

    private MachineMemory Measure(long movableBytes)
    {
        var memory = new MachineMemory(
            _store.HeldBytes, History: _store.HistoryBytes, Leases: (long)LeaseCount * LeaseTable.BytesOfLease);
        if (_folder is null)
            return memory;
        _memoryBytes = movableBytes;
        var staying = _store.HasCommitted && !IsLeavingDisk ? 0 : Math.Min(memory.Fixed, movableBytes);
        return memory with { Fixed = 0, Movable = staying, Changes = memory.Fixed - staying };
    }

    private ReadOnlyMemory<byte> ShortenHistory(long bytes) =>
        _store.RevisionWithin(bytes) is var revision && revision > _store.Compacted
            ? KeyValueCodec.Encode(new KeyValueCommand.Compact(revision) { IsOwn = _store.HasMarks })
            : default;

    /// <summary>
    /// Gets the revision after each command, and after each restore with true. It is called like an
    /// <see cref="IKeyValueObserver"/>, and may call <see cref="ReadChanges"/>.
    /// </summary>
    internal Action<long, bool>? Advanced { get; init; }

    /// <summary>The limits at a feature level. They must be the same on all nodes.</summary>
    internal Func<int, StoreLimits> LimitsOf { get; init; } = StoreLimits.Of;

    /// <summary>The most memory of the old items that reads in progress keep beyond the history.</summary>
    internal long MaxPinnedBytes { get; init; } = 16 << 20;

    /// <summary>The number of leases. Any thread may read it.</summary>
    internal int LeaseCount => _store.Leases.Count;

    /// <summary>Whether the store has had a transaction or a lease. Any thread may read it.</summary>
    internal bool HasHistory => _store.HasHistory;

    /// <summary>The highest revision up to which a client has ordered a compaction. Any thread may read it.</summary>
    internal long OrderedCompaction => _store.OrderedBefore;

    /// <summary>The position of the last change, at least 1. Any thread may read it.</summary>
    internal long Revision => _store.Revision;

    /// <summary>The changes after a position, with whole revisions. Any thread may call this.</summary>
    /// <param name="after">The position.</param>
    /// <param name="most">About how many changes.</param>
    /// <param name="maxBytes">About how many bytes of their old and new items.</param>
    internal ChangePage ReadChanges(long after, int most, long maxBytes = long.MaxValue)
    {
        lock (_gate)
            return _store.ReadChanges(after, most, maxBytes);
    }

    /// <summary>See <see cref="VersionedStore.GapAfter"/>. Any thread may call this.</summary>
    internal HistoryGap? GapAfter(long revision)
    {
        lock (_gate)
            return _store.GapAfter(revision);
    }

    /// <summary>The bytes of keys and values of a range.</summary>
    internal long BytesIn(KeyRange keys) => _store.BytesIn(keys);

    /// <summary>Applies a command unless it would exceed a quota.</summary>
    internal ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command, IStoreQuotas? quotas)
    {
        var at = new Moment(context.Index, context.Term, context.ClockMs);
        try
        {
            lock (_gate)
                return new StoreCommands(_store, at, LimitsOf(context.Level), quotas).Apply(command);
        }
        finally
        {
            Report(context.Index);
        }
    }

    private void ReportRestore(long index)
    {
        Advanced?.Invoke(Revision, true);
        _observer?.Restored(index, this);
    }

    private void Report(long index)
    {
        Advanced?.Invoke(Revision, false);
        if (_observer is null)
            return;
        if (_store.Compacted > index)
            _observer.Restored(index, this);        // the changes were too large for the history
        for (var left = _store.CountAt(index); left > 0; left--)
            _observer.Changed(new KeyValueChange(_store.ChangeFromEnd(left)), this);
    }
}
