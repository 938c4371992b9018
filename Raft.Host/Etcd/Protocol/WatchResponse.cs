using System.Runtime.InteropServices;
using Raft.Actors.Store;

namespace Raft.Host.Etcd.Protocol;

/// <summary>What <see cref="WatchMarshaller"/> writes as events.</summary>
internal sealed partial class WatchResponse : ILongResponse
{
    private List<ItemChange>? _page;
    private Range _part;

    public ReadOnlySpan<ItemChange> Changes => CollectionsMarshal.AsSpan(_page)[_part];

    /// <summary>Whether the events have the items before the changes.</summary>
    public bool WithPrevious { get; private set; }

    /// <summary>Whether one revision has so many events that they must not be serialized at once.</summary>
    public bool IsLong { get; set; }

    /// <summary>The changes as events, one after the other.</summary>
    public IEnumerable<Event> EachEvent => _page!.Take(_part).Select(one => StoreMapping.Event(one, WithPrevious));

    public void SetChanges(List<ItemChange> page, Range part, bool withPrevious) =>
        (_page, _part, WithPrevious) = (page, part, withPrevious);
}
