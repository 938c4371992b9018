using Raft.Actors.Protocol;

namespace Raft.Actors.Store;

/// <summary>
/// The hash of the store. It is the sum of the items' hashes, so a change corrects it, and no file has it: a restored
/// store computes it from the items that it really has.
/// </summary>
internal sealed partial class VersionedStore
{
    private ulong? _itemsHash;              // null until it is needed

    /// <summary>
    /// The hash of the items, the leases and the revision. The history is not a part of it, because versions drop large
    /// changes at different entries. The first call reads all items.
    /// </summary>
    public ulong Hash => new FieldHash(ItemsHash).And(HasHistory ? _revision : 0).And(_leases.Hash).Value;

    private ulong ItemsHash => _itemsHash ??= FieldHash.Sum(_items.From([]), static item => item.Hash());

    /// <summary>
    /// Prepares the hash of the items at a revision. The function takes back the later changes, and any thread may call
    /// it. Returns null if the store does not have the revision, or keeps no hash.
    /// </summary>
    public Func<ulong>? HashAt(long revision)
    {
        if (_itemsHash is not { } present || ProblemOf(revision, OldestReadable) is not null)
            return null;
        var first = IsPast(revision) ? _changes.FirstAfter(revision) : _changes.Count;
        var later = _changes.Slice(first, _changes.Count - first);
        return () => present - FieldHash.Sum(later, HashOf);
    }

    private static ulong HashOf(ItemChange change) => (change.After?.Hash() ?? 0) - (change.Before?.Hash() ?? 0);
}
