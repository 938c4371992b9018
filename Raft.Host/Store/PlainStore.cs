using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>
/// Serves a program's own store over HTTP. It reads each result at once. If the store has only the requests of
/// <see cref="IKeyValueStore"/>, all others are refused; so are leases, which HTTP does not have.
/// </summary>
internal sealed class PlainStore(IKeyValueStore keys) : IServedStore
{
    private static readonly Task<KeyValueReply> Refusal =
        Task.FromResult<KeyValueReply>(new KeyValueReply.Refused("This store has no transactions and no history."));

    private readonly ITransactionStore? _transactions = keys as ITransactionStore;

    public Task<KeyValueReply> Put(
        string key, ReadOnlyMemory<byte> value, long? ifIndex, SessionPlace? place, TimeSpan timeout,
        CancellationToken cancel) => keys.Put(key, value, ifIndex, place, timeout, cancel);

    public Task<KeyValueReply> Delete(string key, SessionPlace? place, TimeSpan timeout, CancellationToken cancel) =>
        keys.Delete(key, place, timeout, cancel);

    public Task<KeyValueReply> OpenSession(TimeSpan timeout, CancellationToken cancel) =>
        keys.OpenSession(timeout, cancel);

    public Task<KeyValueReply> Get(string key, Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        keys.Get(key, freshness, timeout, cancel);

    public Task<KeyValueReply> List(
        KeyValueQuery.List page, Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        keys.List(page, freshness, timeout, cancel);

    public Task<KeyValueReply> Execute(
        Transaction transaction, SessionPlace? place, TimeSpan timeout, CancellationToken cancel) =>
        _transactions?.Execute(transaction, place, timeout, cancel) ?? Refusal;

    public Task<KeyValueReply> Query(
        Transaction transaction, Freshness freshness, IResultSpace space, TimeSpan timeout,
        CancellationToken cancel) => Execute(transaction, null, timeout, cancel);

    public Task<KeyValueReply> Read(RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        _transactions?.Read(range, freshness, timeout, cancel) ?? Refusal;

    public Task<KeyValueReply> Read(
        RangeRead range, Freshness freshness, IResultSpace space, TimeSpan timeout, CancellationToken cancel) =>
        Read(range, freshness, timeout, cancel);

    public Task<KeyValueReply> ReadPage(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        Read(range, freshness, timeout, cancel);

    public Task<KeyValueReply> Compact(long revision, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Grant(
        long lease, TimeSpan timeToLive, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Renew(long lease, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Revoke(long lease, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Revoke(
        long lease, long ifUnchangedSince, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> ReadLease(long lease, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> ReadLease(
        long lease, bool withKeys, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> ReadKeysOf(long lease, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> ReadLeases(TimeSpan timeout, CancellationToken cancel) => Refusal;
}
