using System.Text;
using System.Text.Unicode;
using Raft.Actors.Store;

namespace Raft.Actors.Machines;

/// <summary>
/// The key-value store: a sorted map from keys to bytes, with the history of its changes, transactions and leases.
/// <see cref="Capture"/> is fast for any number of keys, because the image uses the same memory (see
/// <see cref="ItemPages"/>). After <see cref="Open"/> a large store rests on the disk.
/// </summary>
/// <remarks>
/// The state machine does not check the sizes of keys and values: all nodes must apply the same commands in the same
/// way, also if their versions have different limits. The client checks the limits.
/// </remarks>
public sealed partial class KeyValueMachine : IDurableStateMachine
{
    /// <summary>The most bytes of keys and values in a page, or one larger item.</summary>
    public const int MaxListBytes = 1024 * 1024;

    // A transaction reads at one moment, so its reads have no further pages.
    private const long MaxTransactionReadBytes = 16 * MaxListBytes;

    // The node's thread calls Apply and Query. Any thread may call Capture and ReadChanges.
    private readonly Lock _gate = new();
    private readonly IKeyValueObserver? _observer;
    private readonly HistoryLimits _local;
    private VersionedStore _store;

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
    public long StateBytes => _store.Bytes;

    /// <inheritdoc/>
    public bool MayGrow(ReadOnlyMemory<byte> command) => !KeyValueCodec.IsLater(command)
        ? !KeyValueCodec.TryReadWrite(command, out var write, out _) || write.Value is not null
        : KeyValueCodec.DecodeCommand(command, out _) is KeyValueCommand.Execute run && run.Transaction.HasPut;

    /// <inheritdoc/>
    public int LevelOf(ReadOnlyMemory<byte> command) => KeyValueCodec.LevelOf(command);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        ReadOnlyMemory<byte> answer;
        var later = KeyValueCodec.IsLater(command) ? KeyValueCodec.DecodeCommand(command, out _) : null;
        var at = new Moment(context.Index, context.Term, context.ClockMs);
        var limits = StoreLimits.Of(context.Level);
        lock (_gate)
        {
            if (later is not null || _store.HasHistory)
                _store.Begin(at);
            answer = later is null ? Write(command, at) : KeyValueCodec.Encode(Execute(later, at, limits));
            _store.Trim(context.ClockMs, limits);
        }

        for (var left = _observer is null ? 0 : _store.CountAt(context.Index); left > 0; left--)
            _observer!.Changed(new KeyValueChange(_store.ChangeFromEnd(left)), this);
        return answer;
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        KeyValueCodec.DecodeQuery(query, out var problem) switch
        {
            KeyValueQuery.Get get when _store.Find(Encoding.UTF8.GetBytes(get.Key)) is { } item =>
                KeyValueCodec.EncodeFound(item),
            KeyValueQuery.Get => KeyValueCodec.Encode(KeyValueAnswer.Missing.Instance),
            KeyValueQuery.List list => KeyValueCodec.Encode(List(list)),
            KeyValueQuery.Range range => KeyValueCodec.Encode(Read(range.Read)),
            KeyValueQuery.Lease lease => KeyValueCodec.Encode(LeaseOf(lease.Id)),
            KeyValueQuery.Leases => KeyValueCodec.Encode(
                new KeyValueAnswer.Leases([.. _store.Leases.All.Select(lease => lease.Id)])),
            KeyValueQuery.NextEnd => KeyValueCodec.Encode(new KeyValueAnswer.NextEnd(
                _store.Leases.FirstEndMs ?? 0, _store.Leases.ClockMs, _store.Leases.Term.Term)),
            _ => KeyValueCodec.Encode(new KeyValueAnswer.Unreadable(problem)),
        };

    /// <summary>Captures all items. This is fast, and any thread may call it.</summary>
    public KeyValueImage Capture()
    {
        lock (_gate)
            return new KeyValueImage(_store.Capture());
    }

    IMachineImage IStateMachine.Capture() => Capture();

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The bytes are not a valid image. The state has not changed.</exception>
    public void Restore(Stream image) => Restore(image, 0);

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The bytes are not a valid image. The state has not changed.</exception>
    public void Restore(Stream image, long index)
    {
        Replace(Load(image, index));
        _observer?.Restored(index, this);
    }

    /// <summary>The highest revision up to which a client has ordered a compaction. Any thread may read it.</summary>
    internal long OrderedCompaction => _store.Ordered;

    /// <summary>The changes after a position. Any thread may call this.</summary>
    internal ChangePage ReadChanges(long after, int most)
    {
        lock (_gate)
            return _store.ReadChanges(after, most);
    }

    /// <summary>
    /// By how many bytes of keys and values a command would change each of its keys. The conditions of the commands of
    /// the first version do not count.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="level">The feature level of the log.</param>
    internal IEnumerable<KeyGrowth> GrowthOf(ReadOnlyMemory<byte> command, int level)
    {
        if (KeyValueCodec.IsLater(command))
            return KeyValueCodec.DecodeCommand(command, out _) is KeyValueCommand.Execute run
                ? TransactionRun.GrowthOf(run.Transaction, _store, StoreLimits.Of(level))
                : [];
        return KeyValueCodec.TryReadWrite(command, out var write, out _)
            ? [new KeyGrowth(
                write.Key, (write.Value is { } value ? write.Key.Length + value.Length : 0)
                    - (_store.Find(write.Key.Span)?.DataBytes ?? 0))]
            : [];
    }

    /// <summary>The bytes of keys and values of a range.</summary>
    internal long BytesIn(KeyRange keys) => _store.BytesIn(keys);

    /// <summary>Applies a command of the first version.</summary>
    private ReadOnlyMemory<byte> Write(ReadOnlyMemory<byte> command, Moment at)
    {
        if (!KeyValueCodec.TryReadWrite(command, out var write, out var problem))
            return KeyValueCodec.Encode(new KeyValueAnswer.Unreadable(problem));
        var key = write.Key.Span;
        if (write.IfIndex is { } expected && (_store.Find(key)?.Index ?? 0) is var current && current != expected)
            return KeyValueCodec.Encode(new KeyValueAnswer.Mismatch(current));
        if (write.Value is not { } value)
            return KeyValueCodec.Encode(new KeyValueAnswer.Deleted(_store.Delete(key, at) is not null));
        _store.Put(
            _store.HasHistory
                ? StoredItem.After(_store.Find(key), write.Key, value, at.Index, at.Term, lease: 0)
                : StoredItem.Of(write.Key, value, at.Index, at.Term),
            at);
        return KeyValueCodec.Encode(KeyValueAnswer.Written.Instance);
    }

    private KeyValueAnswer Execute(KeyValueCommand command, Moment at, StoreLimits limits)
    {
        switch (command)
        {
            case KeyValueCommand.Execute run:
                var (impossible, result) = new TransactionRun(_store, at, MaxTransactionReadBytes, limits)
                    .Run(run.Transaction);
                return result is null ? Rejected(impossible) : new KeyValueAnswer.Executed(result);
            case KeyValueCommand.Compact compact:
                return _store.Compact(compact.Revision) is { } refused ? Rejected(refused) : Done();
            case KeyValueCommand.Grant grant:
                return Grant(grant, at);
            case KeyValueCommand.Renew renew:
                return new KeyValueAnswer.Renewed([.. renew.Leases.Select(id => Renew(id, at))]);
            case KeyValueCommand.Revoke revoke when _store.Leases.Find(revoke.Lease) is { } lease:
                _store.End(lease, at);
                return Done();
            case KeyValueCommand.Revoke:
                return Rejected(StoreProblem.NoSuchLease);
            default:
                // The leader sees that others are over too, and writes the next entry for them.
                var memory = 0L;
                foreach (var ended in _store.Leases.EndedAt(at.ClockMs)
                    .TakeWhile(_ => memory <= limits.DeletedBytes))
                    memory += _store.End(ended, at);
                return Done();
        }
    }

    private KeyValueAnswer Grant(KeyValueCommand.Grant grant, Moment at)
    {
        if (!TransactionRules.IsTimeToLive(grant.TimeToLiveMs))
            return Rejected(StoreProblem.InvalidRequest);
        return _store.Leases.Find(grant.Lease) is null
            ? Done(_store.Leases.Add(grant.Lease, grant.TimeToLiveMs, at).Id)
            : Rejected(StoreProblem.LeaseExists);
    }

    private long Renew(long id, Moment at)
    {
        if (_store.Leases.Find(id) is not { } lease)
            return 0;
        lease.RenewedMs = at.ClockMs;
        return lease.TimeToLiveMs;
    }

    private KeyValueAnswer.Done Done(long lease = 0) => new(_store.Revision, lease);

    private KeyValueAnswer.Rejected Rejected(StoreProblem? problem) =>
        new(problem!.Value, problem == StoreProblem.Compacted ? _store.Compacted : _store.Revision);

    private KeyValueAnswer Read(RangeRead read) => _store.ProblemOf(read.Revision, _store.Oldest) switch
    {
        null => new KeyValueAnswer.Ranged(_store.Read(read, MaxListBytes), _store.Revision),
        StoreProblem.Compacted => new KeyValueAnswer.Rejected(StoreProblem.Compacted, _store.Oldest),
        var problem => Rejected(problem),
    };

    private KeyValueAnswer.Leased LeaseOf(long id) => _store.Leases.Find(id) is { } lease
        ? new KeyValueAnswer.Leased(
            id, lease.TimeToLiveMs, Math.Max(0, _store.Leases.EndMs(lease) - _store.Leases.ClockMs),
            [.. _store.KeysOf(id).Select(key => (ReadOnlyMemory<byte>)key)])
        : new KeyValueAnswer.Leased(id, 0, 0, []);

    private KeyValueAnswer.Listed List(KeyValueQuery.List query)
    {
        var (prefix, after) = (Encoding.UTF8.GetBytes(query.Prefix), Encoding.UTF8.GetBytes(query.After));
        var isFirst = after.Length == 0 || _store.CompareListed(after, prefix) < 0;
        var page = new List<KeyValueItem>();
        var bytes = 0;
        foreach (var item in _store.Listed(isFirst ? prefix : after))
        {
            var key = item.Key;
            if (!isFirst && key.SequenceEqual(after))
                continue;
            if (!key.StartsWith(prefix))
                break;
            if (_store.HasHistory && !Utf8.IsValid(key))
                continue;                               // only transactions have keys that are not texts
            bytes += item.SizeBytes;
            if (page.Count > 0 && (page.Count >= query.Limit || bytes > MaxListBytes))
                return new KeyValueAnswer.Listed(page, More: true);
            page.Add(KeyValueItem.Of(item));
        }

        return new KeyValueAnswer.Listed(page, More: false);
    }
}
