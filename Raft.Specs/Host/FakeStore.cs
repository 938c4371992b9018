using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Store.Watches;
using Raft.Specs.Pure.KeyValue;

namespace Raft.Specs.Host;

/// <summary>A store without a cluster: it uses the real machine, or always gives one answer.</summary>
internal sealed class FakeStore : IServedStore
{
    private const int Term = 7, Level = StoreLimits.SinceLevel;

    private readonly KeyValueMachine _machine;
    private long _index;

    /// <param name="watches">Gets the changes, or null.</param>
    public FakeStore(WatchHub? watches = null)
    {
        _machine = watches?.NewMachine() ?? new KeyValueMachine();
        StoreOnDisk.Current?.Open(_machine);
    }

    /// <summary>Whether its items are in a file.</summary>
    public bool IsOnDisk { get; private set; }

    /// <summary>If it is set, every request gets this answer.</summary>
    public KeyValueReply? Always { get; set; }

    /// <summary>If it is set, it answers each transaction.</summary>
    public Func<Task<KeyValueReply>>? Hold { get; set; }

    /// <summary>Runs between the check of a lease's keys and its end.</summary>
    public Action? BeforeRevoke { get; set; }

    public List<TimeSpan> Timeouts { get; } = [];

    public List<Freshness> Reads { get; } = [];

    public List<SessionPlace?> Places { get; } = [];

    public Task<KeyValueReply> Put(
        string key,
        ReadOnlyMemory<byte> value,
        long? ifIndex,
        SessionPlace? place,
        TimeSpan timeout,
        CancellationToken cancel = default) =>
        Write(ifIndex is { } expected
            ? new KeyValueCommand.CompareAndPut(key, value, expected)
            : new KeyValueCommand.Put(key, value), place, timeout);

    public Task<KeyValueReply> Delete(
        string key, SessionPlace? place, TimeSpan timeout, CancellationToken cancel = default) =>
        Write(new KeyValueCommand.Delete(key), place, timeout);

    public Task<KeyValueReply> OpenSession(TimeSpan timeout, CancellationToken cancel = default)
    {
        lock (_machine)
            return Task.FromResult(Always ?? new KeyValueReply.Opened(++_index));
    }

    public Task<KeyValueReply> Get(
        string key, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default) =>
        Read(new KeyValueQuery.Get(key), freshness, timeout);

    public Task<KeyValueReply> List(
        KeyValueQuery.List page, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default) =>
        Read(page, freshness, timeout);

    public Task<KeyValueReply> Execute(
        Transaction transaction, SessionPlace? place, TimeSpan timeout, CancellationToken cancel = default) =>
        Hold?.Invoke() ?? Write(new KeyValueCommand.Execute(transaction), place, timeout);

    public Task<KeyValueReply> Read(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default) =>
        Read(range, freshness, _ => true, timeout, cancel);

    public Task<KeyValueReply> Read(
        RangeRead range, Freshness freshness, Func<long, bool> reserve, TimeSpan timeout, CancellationToken cancel) =>
        Read(pages => pages.Read(range), freshness, reserve, timeout);

    public Task<KeyValueReply> Query(
        Transaction transaction, Freshness freshness, Func<long, bool> reserve, TimeSpan timeout,
        CancellationToken cancel) => Read(pages => pages.Read(transaction), freshness, reserve, timeout);

    public Task<KeyValueReply> ReadPage(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        Read(new KeyValueQuery.Range(range), freshness, timeout);

    public Task<KeyValueReply> Compact(long revision, TimeSpan timeout, CancellationToken cancel = default) =>
        Write(new KeyValueCommand.Compact(revision), null, timeout);

    public async Task<KeyValueReply> Grant(
        long lease, TimeSpan timeToLive, TimeSpan timeout, CancellationToken cancel = default)
    {
        var grant = new KeyValueCommand.Grant(lease, (long)timeToLive.TotalMilliseconds);
        return await Write(grant, null, timeout) is KeyValueReply.Done done
            ? await ReadLease(done.Lease, timeout, cancel)
            : new KeyValueReply.Rejected(StoreProblem.LeaseExists, _index);
    }

    public async Task<KeyValueReply> Renew(long lease, TimeSpan timeout, CancellationToken cancel = default)
    {
        await Write(new KeyValueCommand.Renew([lease]), null, timeout);
        return await ReadLease(lease, timeout, cancel);
    }

    public Task<KeyValueReply> Revoke(long lease, TimeSpan timeout, CancellationToken cancel = default) =>
        Write(new KeyValueCommand.Revoke(lease), null, timeout);

    public Task<KeyValueReply> ReadLease(long lease, TimeSpan timeout, CancellationToken cancel = default) =>
        Read(new KeyValueQuery.Lease(lease), default, timeout);

    public Task<KeyValueReply> Revoke(long lease, long ifUnchangedSince, TimeSpan timeout, CancellationToken cancel)
    {
        BeforeRevoke?.Invoke();
        return Write(new KeyValueCommand.Revoke(lease, ifUnchangedSince), null, timeout);
    }

    public Task<KeyValueReply> ReadLease(long lease, bool withKeys, TimeSpan timeout, CancellationToken cancel) =>
        Read(new KeyValueQuery.LeaseTime(lease, withKeys), default, timeout);

    public Task<KeyValueReply> ReadKeysOf(long lease, TimeSpan timeout, CancellationToken cancel) =>
        ReadLease(lease, withKeys: true, timeout, cancel);

    public Task<KeyValueReply> ReadLeases(TimeSpan timeout, CancellationToken cancel = default) =>
        Read(new KeyValueQuery.Leases(), default, timeout);

    private Task<KeyValueReply> Write(KeyValueCommand command, SessionPlace? place, TimeSpan timeout)
    {
        lock (_machine)
        {
            Timeouts.Add(timeout);
            Places.Add(place);
            var answer = _machine.Apply(new(++_index, Term) { Level = Level }, KeyValueCodec.Encode(command));
            if (_machine.CaptureChanges(_index) is { } changes)
            {
                changes.Commit();
                IsOnDisk = true;
            }
            return Task.FromResult(
                Always ?? KeyValueStore.Reply(new CommandAnswer.Committed(_index, Term, answer)));
        }
    }

    private Task<KeyValueReply> Read(
        Func<PagedReads, Task<KeyValueReply>> read, Freshness freshness, Func<long, bool> reserve, TimeSpan timeout)
    {
        lock (_machine)
        {
            Timeouts.Add(timeout);
            Reads.Add(freshness);
            return Task.FromResult(Always ?? Pages.Read(_machine, read, reserve: reserve));
        }
    }

    private Task<KeyValueReply> Read(KeyValueQuery query, Freshness freshness, TimeSpan timeout)
    {
        lock (_machine)
        {
            Timeouts.Add(timeout);
            Reads.Add(freshness);
            var answer = _machine.Query(KeyValueCodec.Encode(query));
            return Task.FromResult(Always ?? KeyValueStore.Reply(new ReadAnswer.Value(answer, _index)));
        }
    }
}
