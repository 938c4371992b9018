using System.Text.Unicode;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Security;
using Raft.Host.Store.Watches;

namespace Raft.Host.Store;

/// <summary>Watches.</summary>
internal sealed partial class StoreService
{
    // A node that has just started answers no read until it has replayed its log.
    private static readonly TimeSpan MaxProofTime = TimeSpan.FromSeconds(10);

    private readonly RangeProofs _rangeProofs = new();

    /// <summary>Opens a stream for any number of watches. Dispose it.</summary>
    public WatchSession OpenWatches(Caller caller)
    {
        caller.Require(AccessRequest.Token);
        return new WatchSession(_watches, caller, Responses.MostOfOne);
    }

    /// <summary>Adds a watch to a stream. Its client must be allowed to read all its keys.</summary>
    /// <param name="session">The stream.</param>
    /// <param name="id">The number of the watch in the stream.</param>
    /// <param name="filter">What it wants.</param>
    /// <param name="after">The last revision that its client does not want; null to begin now.</param>
    /// <param name="timeout">How long a node that has just started may need to catch up.</param>
    public async Task<Watcher> Watch(WatchSession session, long id, WatchFilter filter, long? after, TimeSpan timeout)
    {
        var (caller, demand) = (session.Caller, AccessRequest.Of(AccessRequest.Watch, Right.Read, filter.Keys));
        Watcher watch;
        try
        {
            caller.Require(demand);
            // A node that has just started may only believe that no login is needed.
            var catchesUp = after is null || caller.Access == Access.Open;
            await (catchesUp ? SeeAnswered(caller, timeout) : SeeAnswered(caller));
            watch = session.Add(id, filter, after, demand);
        }
        catch (RefusalException refused)
        {
            await caller.Record(AuditOutcome.Of(refused));
            throw;
        }

        await caller.Record(AuditOutcome.Done);
        return watch;
    }

    /// <summary>Opens a stream with one watch. It gets only the keys that its client may read. Dispose it.</summary>
    public async Task<(WatchSession Session, Watcher Watch)> WatchReadable(
        Caller caller, WatchFilter filter, long after, TimeSpan timeout)
    {
        var demand = AccessRequest.Filtered(AccessRequest.Watch, filter.Keys);
        if (caller.Require(demand) == Access.Open)
            await SeeAnswered(caller, timeout);
        var session = new WatchSession(_watches, caller, Responses.MostOfOne);
        try
        {
            var watch = session.Add(0, filter, after, demand);
            await caller.Record(AuditOutcome.Done);
            return (session, watch);
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Continues a watch that has ended as compacted, if it has provably missed nothing. Returns what to send instead
    /// of the end, which may have no change; or the end itself.
    /// </summary>
    /// <exception cref="RefusalException">The node cannot read now. The client may try another one.</exception>
    public async Task<WatchUpdate> PassGap(WatchSession session, WatchUpdate ended)
    {
        if (ended.EndedBy is not null || _watches.GapAfter(ended.UpTo) is null)
            return ended;
        var (filter, cancel) = (ended.Watch.Filter, session.Caller.Cancel);
        var (upTo, missed) = filter.Keys.End is null
            ? await Prove(filter, ended.UpTo, cancel)
            : (await _rangeProofs.UnchangedUpTo(
                filter.Keys, ended.UpTo, async () => (await Prove(filter, ended.UpTo, cancel)).UpTo, cancel), null);
        return upTo is { } revision ? session.Continue(ended.Watch, revision, missed) : ended;
    }

    /// <summary>
    /// The present items of a range that are texts and that the client may read, for a watch whose changes are gone.
    /// They can be enumerated more than once, until <see cref="Caller.Spool"/> is dropped.
    /// </summary>
    public async Task<(IEnumerable<KeyVersion> Items, long Revision)> ReadWatched(
        Caller caller, KeyRange keys, TimeSpan timeout)
    {
        var access = caller.Check(AccessRequest.Filtered(AccessRequest.Watch, keys));
        var (all, revision) = await ReadRange(caller, new RangeRead(keys), new(ReadConsistency.Stale), timeout);
        return (
            all.Items.Where(item => Utf8.IsValid(item.Key.Span) && access.May(Right.Read, KeyRange.Of(item.Key))),
            revision);
    }

    /// <summary>The revision after which a watch may continue, or null; and the one put that it missed.</summary>
    private async Task<(long? UpTo, ItemChange? Missed)> Prove(WatchFilter filter, long after, CancellationToken cancel)
    {
        if (_watches.GapAfter(after) is not { } gap)
            return default;
        foreach (var read in gap.ReadsFor(filter.Keys))
        {
            switch (await _store.Read(read, new(ReadConsistency.Stale), MaxProofTime, cancel))
            {
                case KeyValueReply.Ranged found when gap.IsClosedBy(found.Result.Items):
                    return (read.Revision, null);
                case KeyValueReply.Ranged { Result.Items: [var item] }
                    when filter.Keys.End is null && gap.OnlyChange(item, filter.WithPrevious) is { } put:
                    return (read.Revision, put);
                case KeyValueReply.Unavailable or KeyValueReply.Busy:
                    throw new RefusalException(Refusal.Starting, "The node cannot read its keys now.");
            }
        }

        return default;
    }
}
