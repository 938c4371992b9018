using System.Runtime.InteropServices;
using Raft.Actors.Store;

namespace Raft.Host.Etcd.Protocol;

/// <summary>What <see cref="WatchMarshaller"/> writes as events.</summary>
internal sealed partial class WatchResponse
{
    private List<ItemChange>? _page;
    private Range _part;

    public ReadOnlySpan<ItemChange> Changes => CollectionsMarshal.AsSpan(_page)[_part];

    /// <summary>Whether the events have the items before the changes.</summary>
    public bool WithPrevious { get; private set; }

    public void SetChanges(List<ItemChange> page, Range part, bool withPrevious) =>
        (_page, _part, WithPrevious) = (page, part, withPrevious);
}
