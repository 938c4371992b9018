using Raft.Actors.Client;
using Raft.Actors.Store;

namespace Raft.Host.Http;

/// <summary>For a store that has only the requests of <see cref="IKeyValueStore"/>: it refuses all others.</summary>
internal sealed class NoTransactions : ITransactionStore
{
    /// <summary>The single instance.</summary>
    public static readonly NoTransactions Instance = new();

    private static readonly Task<KeyValueReply> Refusal =
        Task.FromResult<KeyValueReply>(new KeyValueReply.Refused("This store has no transactions and no history."));

    public Task<KeyValueReply> Execute(
        Transaction transaction, SessionPlace? place, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Read(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Compact(long revision, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Grant(
        long lease, TimeSpan timeToLive, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Renew(long lease, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> Revoke(long lease, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> ReadLease(long lease, TimeSpan timeout, CancellationToken cancel) => Refusal;

    public Task<KeyValueReply> ReadLeases(TimeSpan timeout, CancellationToken cancel) => Refusal;
}
