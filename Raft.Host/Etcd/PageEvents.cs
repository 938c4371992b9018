using Google.Protobuf;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;

namespace Raft.Host.Etcd;

/// <summary>The events of a page of changes. Each is made once, for all watches of a stream.</summary>
internal sealed class PageEvents(ChangePage page)
{
    private readonly Event?[] _events = new Event?[page.Changes.Count * 2];

    public ChangePage Page => page;

    /// <summary>The event of a change.</summary>
    /// <param name="number">The number of the change in the page.</param>
    /// <param name="withPrevious">Whether it has the item before the change.</param>
    public Event Of(int number, bool withPrevious) =>
        _events[(number * 2) + (withPrevious ? 1 : 0)] ??= EventOf(page.Changes[number], withPrevious);

    private static Event EventOf(ItemChange change, bool withPrevious) => new()
    {
        Type = change.After is null ? Event.Types.EventType.Delete : Event.Types.EventType.Put,
        Kv = change.After is { } stored
            ? StoreMapping.Pair(stored)
            : new KeyValue { Key = ByteString.CopyFrom(change.Either.Key), ModRevision = change.At.Index },
        PrevKv = withPrevious && change.Before is { } before ? StoreMapping.Pair(before) : null,
    };
}
