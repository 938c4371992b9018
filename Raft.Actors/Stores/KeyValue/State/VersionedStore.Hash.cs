using Raft.Actors.Protocol;

namespace Raft.Actors.Store;

/// <summary>
/// The hash of the store. It is the sum of the items' hashes, so a change corrects it. No image has it: a restored
/// store computes it from the items that it really has. Only a state on the disk keeps it, for a fast start.
/// </summary>
internal sealed partial class VersionedStore
{
    private ulong? _itemsHash;              // null until it is needed

    /// <summary>
    /// The hash of the items, the leases and the revision. The history is not a part of it, because versions drop large
    /// changes at different entries. The first call reads all items.
    /// </summary>
    public ulong Hash => new FieldHash(ItemsHash).And(HasHistory ? _revision : 0).And(_leases.Hash).Value;

    private ulong ItemsHash => _itemsHash ??= HashOf(_items);

    /// <summary>
    /// Prepares the hash of the items at a revision. The function takes back the later changes. Call it once, on any
    /// thread. Returns null if the store does not have the revision.
    /// </summary>
    public Func<ulong>? HashAt(long revision)
    {
        if (ProblemOf(revision, OldestReadable) is not null)
            return null;
        var first = IsPast(revision) ? _changes.FirstAfter(revision) : _changes.Count;
        var later = _changes.Slice(first, _changes.Count - first);
        var (present, items) = (_itemsHash, _itemsHash is null ? _items.Capture() : null);
        return () =>
        {
            using (items)
                return (present ?? HashOf(items!)) - FieldHash.Sum(later, HashOf);
        };
    }

    private static ulong HashOf(IItems items) => FieldHash.Sum(items.From([]), static item => item.Hash());

    private static ulong HashOf(ItemChange change) => (change.After?.Hash() ?? 0) - (change.Before?.Hash() ?? 0);
}
