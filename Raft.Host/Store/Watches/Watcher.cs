using System.Net;
using Raft.Actors.Store;

namespace Raft.Host.Store.Watches;

/// <summary>The changes that a watch wants.</summary>
/// <param name="Keys">Its keys.</param>
internal sealed record WatchFilter(KeyRange Keys)
{
    /// <summary>The memory of an event without its keys and values, while its response is built.</summary>
    private const int EventBytes = 384;

    public bool Puts { get; init; } = true;

    public bool Deletes { get; init; } = true;

    /// <summary>Whether its events have the item before the change.</summary>
    public bool WithPrevious { get; init; }

    public bool Wants(ItemChange change) => WantsKindOf(change) && Keys.Contains(change.Either.Key);

    public bool WantsKindOf(ItemChange change) => change.After is null ? Deletes : Puts;

    /// <summary>The change without a large old value that the watch does not send, and so must not keep.</summary>
    public ItemChange PartOf(ItemChange change) => !WithPrevious && change.Before is { Value.Length: > EventBytes } old
        ? change with { Before = old.WithoutValue() }
        : change;

    /// <summary>The bytes of the event for a change.</summary>
    public long SizeOf(ItemChange change) => EventBytes + (change.After?.DataBytes ?? change.Either.Key.Length)
        + (WithPrevious ? change.Before?.DataBytes ?? 0 : 0);
}

/// <summary>One watch. Only <see cref="WatchEngine"/> changes it.</summary>
/// <param name="group">Its stream.</param>
/// <param name="id">Its number in the stream.</param>
/// <param name="filter">What it wants.</param>
internal sealed class Watcher(WatchGroup group, long id, WatchFilter filter)
{
    public WatchGroup Group => group;

    public long Id => id;

    public WatchFilter Filter => filter;

    /// <summary>The revision of the store when the watch began.</summary>
    public long Begun { get; init; }

    /// <summary>
    /// Its client has all changes up to this revision, or does not want them. If the watch <see cref="IsCurrent"/>, it
    /// also has those up to the revision of the store.
    /// </summary>
    public long After { get; set; }

    /// <summary>Whether its next changes are read from the history of the store.</summary>
    public bool IsBehind { get; set; }

    /// <summary>The later revisions that changed its keys, if it is not behind.</summary>
    public Queue<HeldRevision> Held { get; } = [];

    /// <summary>The last revision that was added to <see cref="Held"/>.</summary>
    public long LastHeld { get; set; }

    /// <summary>Whether there is nothing to send.</summary>
    public bool IsCurrent => !IsBehind && Held.Count == 0;

    /// <summary>Its place in <see cref="WatchGroup.Due"/>.</summary>
    public LinkedListNode<Watcher> Turn => field ??= new LinkedListNode<Watcher>(this);
}

/// <summary>The watches of one stream.</summary>
/// <param name="wake">Is called when the stream gets something to send. It must be fast and must not throw.</param>
/// <param name="client">The address of its client.</param>
internal sealed class WatchGroup(Action wake, IPAddress client)
{
    public IPAddress Client => client;

    public Action Wake => wake;

    public HashSet<Watcher> Watchers { get; } = [];

    /// <summary>The watches that may have something to send, in the order in which they are served.</summary>
    public LinkedList<Watcher> Due { get; } = [];
}

/// <summary>The changes of one revision that some watches have not sent yet. They share them.</summary>
/// <param name="revision">The revision.</param>
internal sealed class HeldRevision(long revision)
{
    public long Revision => revision;

    public IReadOnlyList<ItemChange> Changes { get; set; } = [];

    /// <summary>The number of watches that have not sent it.</summary>
    public int Holders { get; set; }

    /// <summary>The memory that it keeps in use.</summary>
    public long Bytes { get; set; }

    /// <summary>Its place among the held revisions.</summary>
    public LinkedListNode<HeldRevision> Place => field ??= new LinkedListNode<HeldRevision>(this);
}

/// <summary>What a watch gets next.</summary>
/// <param name="Watch">The watch.</param>
/// <param name="Changes">Its changes in order, with all of each revision.</param>
/// <param name="UpTo">With these it has all changes up to this revision.</param>
/// <param name="Compacted">
/// 0; or the first revision that is left, if the store no longer has the next changes. The watch has ended then.
/// </param>
internal sealed record WatchUpdate(Watcher Watch, List<ItemChange> Changes, long UpTo, long Compacted = 0)
{
    /// <summary>The memory of its events.</summary>
    public long Bytes { get; init; }

    /// <summary>The limit that has ended the watch although the store has its next changes, or null.</summary>
    public Limit? EndedBy { get; init; }
}
