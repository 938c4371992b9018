using Raft.Actors.Store;

namespace Raft.Actors.Client;

/// <summary>The store for a server, whose clients share its memory and have rights for some keys only.</summary>
internal interface IServedStore : IKeyValueStore, ITransactionStore
{
    /// <summary>Reads a range at one revision. The reply is <see cref="KeyValueReply.Ranged"/>.</summary>
    /// <param name="range">What to read.</param>
    /// <param name="freshness">The consistency of the answer.</param>
    /// <param name="space">Keeps the result.</param>
    /// <param name="timeout">The time limit for each page.</param>
    /// <param name="cancel">Cancels the request.</param>
    Task<KeyValueReply> Read(
        RangeRead range, Freshness freshness, IResultSpace space, TimeSpan timeout, CancellationToken cancel);

    /// <summary>
    /// Reads a transaction without writes in the same way. The reply is <see cref="KeyValueReply.Executed"/>.
    /// </summary>
    Task<KeyValueReply> Query(
        Transaction transaction, Freshness freshness, IResultSpace space, TimeSpan timeout,
        CancellationToken cancel);

    /// <summary>
    /// Reads the first items of a range in the order of their keys, about 1 MiB. The reply is
    /// <see cref="KeyValueReply.Ranged"/>.
    /// </summary>
    Task<KeyValueReply> ReadPage(RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel);

    /// <summary>Reads the time that a lease has left. The reply is <see cref="KeyValueReply.Leased"/>.</summary>
    Task<KeyValueReply> ReadLease(long lease, bool withKeys, TimeSpan timeout, CancellationToken cancel);

    /// <summary>
    /// Reads the keys of a lease, and not its exact time. The reply is <see cref="KeyValueReply.Leased"/> with the
    /// revision.
    /// </summary>
    Task<KeyValueReply> ReadKeysOf(long lease, TimeSpan timeout, CancellationToken cancel);

    /// <summary>
    /// Revokes a lease unless one of its keys was written after a revision; then the reply has
    /// <see cref="StoreProblem.LeaseChanged"/>. Below feature level 4 it revokes the lease in any case.
    /// </summary>
    Task<KeyValueReply> Revoke(long lease, long ifUnchangedSince, TimeSpan timeout, CancellationToken cancel);
}
