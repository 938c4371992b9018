using System.Net;
using Raft.Actors.Store;
using Raft.Host.Security;

namespace Raft.Host.Store.Watches;

/// <summary>
/// Decides which watch gets which changes, and when. It has no clock, no task and no lock.
/// </summary>
/// <remarks>
/// A current watch costs nothing until one of its keys changes. Then it holds that revision until it has sent it, so it
/// does not depend on how long the store keeps its history. The held revisions have a limit of memory: above it the
/// watches of the oldest one are behind, like a watch that begins in the past, and read the history.
/// </remarks>
/// <param name="history">Returns about this many changes after a revision.</param>
/// <param name="maxWatchers">The most watches, and the most streams: see <see cref="WatchPlaces"/>.</param>
/// <param name="maxHeldBytes">The most memory of the held revisions, besides one that is larger.</param>
internal sealed class WatchEngine(Func<long, int, ChangePage> history, int maxWatchers, long maxHeldBytes)
{
    /// <summary>The most bytes of a response, unless one revision has more.</summary>
    public const int PageBytes = 1 << 20;

    private const int PageChanges = 1000;

    // A watch of long keys counts as one more for each of these.
    private const int KeyBytesOfOne = 2048;
    private const int HolderBytes = 32;

    // The queue of a watch must not stay as long as it has once been.
    private const int IdleCapacity = 16;

    private readonly WatcherIndex _index = new();
    private readonly LinkedList<HeldRevision> _held = [];
    private readonly List<Watcher> _found = [];

    // The history of a node that starts again has not reached these watches yet.
    private readonly HashSet<Watcher> _parked = [];
    private readonly WatchPlaces _groups = new(maxWatchers), _watchers = new(maxWatchers);
    private HeldRevision? _large;
    private long _heldBytes;

    /// <summary>The revision of the store. It never goes back.</summary>
    public long Revision { get; private set; }

    /// <summary>
    /// The most bytes of one revision for a watch. A client that does not read keeps its response in memory. So a
    /// larger revision ends the watch as compacted, and its client reads all keys again.
    /// </summary>
    public long MaxRevisionBytes { get; init; } = long.MaxValue;

    /// <summary>The number of watches.</summary>
    public int Count { get; private set; }

    /// <summary>The memory of the held revisions.</summary>
    public long HeldBytes => _heldBytes + (_large?.Bytes ?? 0);

    /// <summary>How many watches all changes have visited.</summary>
    public long Visits => _index.Visits;

    /// <summary>Adds a stream; null if there are too many.</summary>
    public WatchGroup? Open(Action wake, IPAddress? from = null)
    {
        var client = ClientAddress.Of(from);
        if (!_groups.HaveRoom(client, 1))
            return null;
        _groups.Count(client, 1);
        return new WatchGroup(wake, client);
    }

    /// <summary>Removes a stream with its watches.</summary>
    public void Close(WatchGroup group)
    {
        foreach (var watch in group.Watchers.ToList())
            Remove(watch);
        _groups.Count(group.Client, -1);
    }

    /// <summary>Adds a watch; null if there are too many.</summary>
    /// <param name="group">Its stream.</param>
    /// <param name="id">Its number in the stream.</param>
    /// <param name="filter">What it wants.</param>
    /// <param name="after">The last revision that its client does not want; null to begin now.</param>
    public Watcher? Add(WatchGroup group, long id, WatchFilter filter, long? after)
    {
        if (!_watchers.HaveRoom(group.Client, WeightOf(filter)))
            return null;
        var watch = new Watcher(group, id, filter) { Begun = Revision };
        Continue(watch, after ?? Revision);
        return watch;
    }

    /// <summary>Continues a watch that has ended as compacted, after a later revision.</summary>
    public void Continue(Watcher watch, long after)
    {
        _watchers.Count(watch.Group.Client, WeightOf(watch.Filter));
        (watch.After, watch.IsBehind) = (after, false);
        watch.Group.Watchers.Add(watch);
        Count++;
        _index.Add(watch);
        if (after < Revision)
            FallBehind(watch, after);
    }

    /// <summary>Removes a watch, if it has not ended.</summary>
    public void Remove(Watcher watch)
    {
        if (!watch.Group.Watchers.Remove(watch))
            return;
        Count--;
        _watchers.Count(watch.Group.Client, -WeightOf(watch.Filter));
        _index.Remove(watch);
        _parked.Remove(watch);
        watch.Turn.List?.Remove(watch.Turn);
        ReleaseAll(watch);
    }

    /// <summary>The store is at this revision. Wakes the watches of its changes.</summary>
    /// <param name="revision">The revision.</param>
    /// <param name="isRestored">Whether a snapshot has replaced the store. If not, it has applied a command.</param>
    public void Follow(long revision, bool isRestored)
    {
        WakeParked();
        if (isRestored)
            Jump(revision);
        else
            Advance(revision);
    }

    private void Advance(long revision)
    {
        while (Revision < revision && !_index.IsEmpty)
        {
            var page = history(Revision, 1);
            if (page.Compacted > 0)
            {
                Jump(revision);
                return;
            }

            if (page.Changes.Count > 0)
                Hold(page.Changes);
            Revision = page.Changes.Count > 0 ? page.UpTo : revision;
        }

        Revision = Math.Max(Revision, revision);
    }

    /// <summary>The history of the store has the changes up to this revision, or none.</summary>
    private void Jump(long revision)
    {
        if (revision <= Revision)
            return;
        foreach (var watch in _index.All.Where(watch => !watch.IsBehind && watch.After < revision))
            FallBehind(watch, PositionOf(watch));
        Revision = revision;
    }

    /// <summary>
    /// Frees a revision above the limit, unless it is a later one. Its watches then read the history.
    /// </summary>
    public void DropLarge(long upTo)
    {
        if (_large?.Revision <= upTo)
            Drop(_large);
    }

    /// <summary>
    /// Serves the next watch of a stream, which then goes to the end of the line. Returns null if this step found
    /// nothing, or the memory was refused; <see cref="WatchGroup.Due"/> says whether there is more to do.
    /// </summary>
    /// <param name="group">The stream.</param>
    /// <param name="reserve">Reserves the bytes of a response. If it returns false, nothing has changed.</param>
    public WatchUpdate? Next(WatchGroup group, Func<long, bool> reserve)
    {
        if (group.Due.First?.Value is not { } watch)
            return null;
        var page = watch.IsBehind ? history(watch.After, PageChanges) : null;
        if (page is { Compacted: > 0 })
        {
            Remove(watch);
            return new WatchUpdate(watch, [], watch.After, page.Compacted);
        }

        var (changes, bytes, upTo) = page is null
            ? Take(watch, watch.Held.Select(static held => held.Changes), Revision)
            : Take(watch, [page.Changes], Math.Min(page.UpTo, Revision));
        if (bytes > MaxRevisionBytes)
        {
            Remove(watch);
            return new WatchUpdate(watch, [], watch.After, changes[^1].At.Index + 1) { EndedBy = Limit.LargeRevision };
        }

        if (changes.Count > 0 && !reserve(bytes))
            return null;
        group.Due.RemoveFirst();
        var isStuck = watch.IsBehind && upTo <= watch.After;
        watch.After = Math.Max(watch.After, upTo);
        watch.IsBehind &= watch.After < Revision;
        while (watch.Held.TryPeek(out var held) && held.Revision <= upTo)
            Release(watch);
        if (watch.Held is { Count: 0, Capacity: > IdleCapacity })
            watch.Held.TrimExcess(IdleCapacity);
        if (isStuck && watch.IsBehind)
            _parked.Add(watch);
        else if (!watch.IsCurrent)
            group.Due.AddLast(watch.Turn);
        return changes.Count == 0 ? null : new WatchUpdate(watch, changes, upTo) { Bytes = bytes };
    }

    /// <summary>
    /// Whether a watch has all changes up to <see cref="Revision"/>, and does not begin later. Only then may its client
    /// hear of that revision: it continues from there after a new connection.
    /// </summary>
    public bool HasProgress(Watcher watch) => watch.IsCurrent && watch.After <= Revision;

    private static int WeightOf(WatchFilter filter) =>
        1 + ((filter.Keys.Start.Length + (filter.Keys.End?.Length ?? 0)) / KeyBytesOfOne);

    /// <summary>
    /// The changes of a watch that fit a page, in whole revisions, and up to where they are complete. Of a revision
    /// above <see cref="MaxRevisionBytes"/> it returns only the beginning.
    /// </summary>
    private (List<ItemChange> Changes, long Bytes, long UpTo) Take(
        Watcher watch, IEnumerable<IReadOnlyList<ItemChange>> parts, long upTo)
    {
        var (changes, bytes) = (new List<ItemChange>(Math.Min(watch.Held.Count, PageChanges)), 0L);
        var (wholeCount, wholeBytes) = (0, 0L);
        foreach (var part in parts)
        {
            for (var (i, count) = (0, part.Count); i < count && part[i] is var change && change.At.Index <= upTo; i++)
            {
                // A watch holds a revision only if it wants one of its changes.
                if ((count > 1 || watch.IsBehind) && !watch.Filter.Wants(change))
                    continue;
                if (changes.Count > 0 && change.At.Index != changes[^1].At.Index)
                    (wholeCount, wholeBytes) = (changes.Count, bytes);
                changes.Add(watch.Filter.PartOf(change));
                bytes += watch.Filter.SizeOf(change);
                if (wholeCount > 0 && (bytes > PageBytes || wholeCount >= PageChanges))
                    return (changes[..wholeCount], wholeBytes, changes[wholeCount - 1].At.Index);
                if (bytes > MaxRevisionBytes)
                    return (changes, bytes, upTo);
            }
        }

        return (changes, bytes, upTo);
    }

    private long PositionOf(Watcher watch) =>
        Math.Max(watch.After, watch.Held.TryPeek(out var next) ? next.Revision - 1 : Revision);

    /// <summary>Gives the changes of one revision to the watches of their keys.</summary>
    private void Hold(IReadOnlyList<ItemChange> changes)
    {
        HeldRevision? held = null;
        List<ItemChange>? some = null;          // null while all changes are wanted: a large revision is not copied
        for (var i = 0; i < changes.Count; i++)
        {
            var change = changes[i];
            _index.Find(change.Either.Key, _found);
            var isWanted = false;
            foreach (var watch in _found)
            {
                if (watch.IsBehind || change.At.Index <= watch.After || !watch.Filter.WantsKindOf(change))
                    continue;
                isWanted = true;
                if (watch.LastHeld == change.At.Index)
                    continue;
                watch.LastHeld = change.At.Index;
                watch.Held.Enqueue(held ??= new HeldRevision(change.At.Index));
                held.Holders++;
                MakeDue(watch);
            }

            _found.Clear();
            if (isWanted)
            {
                some?.Add(change);
                held!.Bytes += change.OldBytes + change.NewBytes;
            }
            else
            {
                some ??= [.. changes.Take(i)];
            }
        }

        if (held is null)
            return;
        held.Changes = some ?? changes;
        Keep(held);
    }

    private void Keep(HeldRevision held)
    {
        held.Bytes += held.Holders * HolderBytes;
        if (held.Bytes > maxHeldBytes)
        {
            DropLarge(held.Revision);
            _large = held.Holders > 0 ? held : null;
            return;
        }

        _held.AddLast(held.Place);
        _heldBytes += held.Bytes;
        while (_heldBytes > maxHeldBytes)
            Drop(_held.First!.Value);
    }

    private void Drop(HeldRevision held)
    {
        // This is rare, so a revision has no list of its watches: that would cost as much as their events.
        var watches = new HashSet<Watcher>();
        foreach (var change in held.Changes)
        {
            _index.Find(change.Either.Key, _found);
            watches.UnionWith(_found);
            _found.Clear();
        }

        foreach (var watch in watches.Where(watch => watch.Held.Contains(held)))
            FallBehind(watch, PositionOf(watch));
    }

    private void FallBehind(Watcher watch, long after)
    {
        (watch.After, watch.IsBehind) = (after, true);
        ReleaseAll(watch);
        MakeDue(watch);
    }

    private void ReleaseAll(Watcher watch)
    {
        while (watch.Held.Count > 0)
            Release(watch);
        watch.Held.TrimExcess();
    }

    private void Release(Watcher watch)
    {
        var held = watch.Held.Dequeue();
        if (--held.Holders > 0)
            return;
        if (held == _large)
            _large = null;
        if (held.Place.List is null)
            return;
        _held.Remove(held.Place);
        _heldBytes -= held.Bytes;
    }

    private void WakeParked()
    {
        foreach (var watch in _parked)
            MakeDue(watch);
        _parked.Clear();
    }

    private static void MakeDue(Watcher watch)
    {
        if (watch.Turn.List is not null)
            return;
        watch.Group.Due.AddLast(watch.Turn);
        if (watch.Group.Due.Count == 1)
            watch.Group.Wake();
    }
}
