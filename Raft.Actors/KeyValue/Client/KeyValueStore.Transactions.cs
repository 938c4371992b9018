using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Actors.Client;

/// <summary>Transactions, reads of the history, and leases.</summary>
public sealed partial class KeyValueStore : ITransactionStore
{
    // Other writes can compact the history while all pages of a range are read.
    private const int MaxReads = 3;

    private readonly LeaseRenewals _renewals = new(client);

    /// <inheritdoc/>
    public async Task<KeyValueReply> Execute(
        Transaction transaction, SessionPlace? place, TimeSpan timeout, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return TransactionRules.ProblemOf(transaction) is { } problem
            ? new KeyValueReply.Rejected(problem, 0)
            : await Execute(new KeyValueCommand.Execute(transaction), place, timeout, cancel).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<KeyValueReply> Read(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(range);
        for (var left = MaxReads; ; left--)
        {
            var reply = await ReadPages(range, freshness, timeout, cancel).ConfigureAwait(false);
            var isCompacted = reply is KeyValueReply.Rejected { Problem: StoreProblem.Compacted };
            if (left == 1 || range.Revision != 0 || !isCompacted)
                return reply;
        }
    }

    /// <inheritdoc/>
    public Task<KeyValueReply> Compact(long revision, TimeSpan timeout, CancellationToken cancel = default) =>
        Execute(new KeyValueCommand.Compact(revision), null, timeout, cancel);

    /// <inheritdoc/>
    public async Task<KeyValueReply> Grant(
        long lease, TimeSpan timeToLive, TimeSpan timeout, CancellationToken cancel = default)
    {
        var grant = new KeyValueCommand.Grant(lease, (long)timeToLive.TotalMilliseconds);
        var reply = await Execute(grant, null, timeout, cancel).ConfigureAwait(false);
        return reply is KeyValueReply.Done done
            ? new KeyValueReply.Leased(new LeaseState(done.Lease, timeToLive, timeToLive, []))
            : reply;
    }

    /// <inheritdoc/>
    public Task<KeyValueReply> Renew(long lease, TimeSpan timeout, CancellationToken cancel = default) =>
        _renewals.Renew(lease, timeout, cancel);

    /// <inheritdoc/>
    public Task<KeyValueReply> Revoke(long lease, TimeSpan timeout, CancellationToken cancel = default) =>
        Execute(new KeyValueCommand.Revoke(lease), null, timeout, cancel);

    /// <inheritdoc/>
    public async Task<KeyValueReply> ReadLease(long lease, TimeSpan timeout, CancellationToken cancel = default)
    {
        // Without entries the cluster's clock stands still. So this ends what is over, and makes the time left exact.
        var ended = await Execute(new KeyValueCommand.EndLeases(), null, timeout, cancel).ConfigureAwait(false);
        return ended is KeyValueReply.Done
            ? await Read(new KeyValueQuery.Lease(lease), Latest, timeout, cancel).ConfigureAwait(false)
            : ended;
    }

    /// <inheritdoc/>
    public Task<KeyValueReply> ReadLeases(TimeSpan timeout, CancellationToken cancel = default) =>
        Read(new KeyValueQuery.Leases(), Latest, timeout, cancel);

    /// <summary>
    /// Ends leases in time while this process's node is the leader. Raft.Host does this. An application whose nodes
    /// have a <see cref="KeyValueMachine"/> with leases must do it on each of them.
    /// </summary>
    /// <param name="leadership">The leadership of the node's group.</param>
    /// <param name="stop">Ends it.</param>
    /// <returns>Completes when <paramref name="stop"/> is cancelled or the node stops.</returns>
    public Task KeepLeases(Leadership leadership, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(leadership);
        return leadership.RunWhileLeader(new LeaseKeeper(client, leadership).Run, stop);
    }

    private static Freshness Latest => new(ReadConsistency.Linearizable);

    /// <summary>Reads a range in pages of limited size, all at the revision of the first one.</summary>
    private async Task<KeyValueReply> ReadPages(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel)
    {
        List<KeyVersion>? items = null;
        var (count, revision) = (0L, 0L);
        while (true)
        {
            var reply = await Read(new KeyValueQuery.Range(range), freshness, timeout, cancel).ConfigureAwait(false);
            if (reply is not KeyValueReply.Ranged { Result: var page } read)
                return reply;
            if (items is null)
            {
                (count, revision) = (page.Count, read.Revision);
                if (!page.More || page.Items.Count == range.Limit)
                    return reply;
                range = range with { Revision = range.Revision == 0 ? revision : range.Revision };
                items = [];
            }

            items.AddRange(page.Items);
            if (!page.More || page.Items.Count == range.Limit)
                return new KeyValueReply.Ranged(new RangeResult(items, count, page.More), revision);
            range = range with
            {
                Keys = range.Keys.After(page.Items[^1].Key),
                Limit = range.Limit == 0 ? 0 : range.Limit - page.Items.Count,
            };
        }
    }

    private static KeyValueReply? ReplyOf(KeyValueAnswer answer, CommandAnswer.Committed at) => answer switch
    {
        KeyValueAnswer.Executed executed => new KeyValueReply.Executed(executed.Result, at.Index, at.Term),
        KeyValueAnswer.Done done => new KeyValueReply.Done(done.Revision, at.Term, done.Lease),
        KeyValueAnswer.Rejected no => new KeyValueReply.Rejected(no.Problem, no.Revision),
        _ => null,
    };

    private static KeyValueReply? ReplyOf(KeyValueAnswer answer) => answer switch
    {
        KeyValueAnswer.Ranged ranged => new KeyValueReply.Ranged(ranged.Result, ranged.Revision),
        KeyValueAnswer.Rejected no => new KeyValueReply.Rejected(no.Problem, no.Revision),
        KeyValueAnswer.Leases leases => new KeyValueReply.Leases(leases.Ids),
        KeyValueAnswer.Leased { TimeToLiveMs: 0 } => new KeyValueReply.Rejected(StoreProblem.NoSuchLease, 0),
        KeyValueAnswer.Leased lease => new KeyValueReply.Leased(new LeaseState(
            lease.Id, TimeSpan.FromMilliseconds(lease.TimeToLiveMs), TimeSpan.FromMilliseconds(lease.LeftMs),
            lease.Keys)),
        _ => null,
    };
}
