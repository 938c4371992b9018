using Raft.Actors.Store;

namespace Raft.Actors.Client;

/// <summary>
/// The key-value store with transactions, its history and leases. Every request gets exactly one typed reply. A request
/// that the store cannot carry out gets <see cref="KeyValueReply.Rejected"/>, and problems in the cluster have the same
/// replies as those of <see cref="IKeyValueStore"/>. While a node has a version without transactions, each command gets
/// <see cref="KeyValueReply.NeedsUpgrade"/>.
/// </summary>
public interface ITransactionStore
{
    /// <summary>
    /// Runs a transaction. The reply is <see cref="KeyValueReply.Executed"/>. A transaction without writes is a
    /// linearizable read, and does not enter the log.
    /// </summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="place">The command's number in a session that the caller opened, or null.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the request. Its outcome is unknown then.</param>
    Task<KeyValueReply> Execute(
        Transaction transaction, SessionPlace? place, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>
    /// Reads a range at one revision. The reply is <see cref="KeyValueReply.Ranged"/> with all items up to the limit,
    /// or <see cref="StoreProblem.ResultTooLarge"/> if they need more than a quarter of <c>raft.memory</c>. All
    /// reads share that quarter: a large one may wait, and is <see cref="KeyValueReply.Busy"/> after its time limit.
    /// </summary>
    /// <param name="range">What to read.</param>
    /// <param name="freshness">The consistency of the answer.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the request.</param>
    Task<KeyValueReply> Read(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>
    /// Drops the history before a revision on all nodes. The reply is <see cref="KeyValueReply.Done"/>.
    /// </summary>
    /// <param name="revision">The first revision that can be read afterwards.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the request.</param>
    Task<KeyValueReply> Compact(long revision, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>Creates a lease. The reply is <see cref="KeyValueReply.Leased"/>.</summary>
    /// <param name="lease">The lease's id, which may be negative, or 0 for a new one.</param>
    /// <param name="timeToLive">How long the lease lives after each renewal, at least a second.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the request.</param>
    Task<KeyValueReply> Grant(
        long lease, TimeSpan timeToLive, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>
    /// Renews a lease. The reply is <see cref="KeyValueReply.Leased"/>. Renewals of the same moment share an entry of
    /// the log.
    /// </summary>
    Task<KeyValueReply> Renew(long lease, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>Ends a lease and deletes its keys. The reply is <see cref="KeyValueReply.Done"/>.</summary>
    Task<KeyValueReply> Revoke(long lease, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>Reads a lease with its keys. The reply is <see cref="KeyValueReply.Leased"/>.</summary>
    Task<KeyValueReply> ReadLease(long lease, TimeSpan timeout, CancellationToken cancel = default);

    /// <summary>Reads the ids of all leases. The reply is <see cref="KeyValueReply.Leases"/>.</summary>
    Task<KeyValueReply> ReadLeases(TimeSpan timeout, CancellationToken cancel = default);
}
