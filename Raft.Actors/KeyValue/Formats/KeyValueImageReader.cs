using System.Text.Unicode;
using Raft.Actors.Store;

namespace Raft.Actors.Machines;

/// <summary>Reads the bytes of a <see cref="KeyValueImage"/>.</summary>
/// <param name="reader">The image.</param>
/// <param name="loader">Gets the items.</param>
internal sealed class KeyValueImageReader(ItemReader reader, ItemLoader loader)
{
    /// <summary>The versions of the format.</summary>
    public const byte WithoutHistory = 1, WithHistory = 2;

    /// <summary>What a change has of the time before it: the new key, or the old item.</summary>
    public const byte Created = 4, Replaced = 5;

    /// <summary>Reads the image to its end.</summary>
    /// <param name="local">The history that the node keeps for itself.</param>
    /// <param name="revision">The revision if the image has no history.</param>
    public VersionedStore Read(HistoryLimits local, long revision)
    {
        var version = reader.Byte();
        if (version is not (WithoutHistory or WithHistory))
            throw new InvalidDataException(
                $"The key-value image has format version {version}, but this node reads versions {WithoutHistory} "
                + $"and {WithHistory}.");
        var hasHistory = version == WithHistory;
        ReadItems(hasHistory);
        var items = loader.Finish();
        try
        {
            var store = hasHistory
                ? new VersionedStore(local, items, reader.Number(), ReadHistory(items))
                : new VersionedStore(local, items, revision, null);
            return reader.IsAtEnd()
                ? store
                : throw new InvalidDataException("The key-value image has more bytes after its end.");
        }
        catch
        {
            items.Dispose();
            throw;
        }
    }

    private void ReadItems(bool hasHistory)
    {
        StoredItem? last = null;
        var left = reader.Number();
        for (var number = 1L; number <= left; number++)
        {
            var item = hasHistory ? reader.Item() : reader.PlainItem();
            if (!hasHistory && !Utf8.IsValid(item.Key))
                throw new FormatException("a key is not UTF-8");
            if (last is not null && (hasHistory
                ? last.Key.SequenceCompareTo(item.Key)
                : TextOrder.Compare(last.Key, item.Key)) >= 0)
                throw new InvalidDataException($"Item {number} of the key-value image is not in order.");
            loader.Add(item);
            last = item;
        }
    }

    private StoreHistory ReadHistory(PresentItems items)
    {
        var (compacted, leases) = (reader.Number(), LeaseImage.Read(reader));
        var changes = new List<(StoredItem Key, StoredItem? Before, Moment At)>();
        for (var left = reader.Number(); left > 0; left--)
        {
            var at = new Moment(reader.Number(), reader.Number(), reader.Number());
            changes.Add(reader.Byte() switch
            {
                Created => (StoredItem.Copy(reader.Key(), [], at.Index, at.Term), null, at),
                Replaced when reader.Item() is var before => (before, before, at),
                _ => throw new FormatException("unknown change"),
            });
        }

        return new StoreHistory(compacted, leases, changes.Count, Complete(changes, items));
    }

    /// <summary>
    /// Adds the item after each change: the one before the next change of the key, or the present one.
    /// </summary>
    private static ItemChange[] Complete(
        List<(StoredItem Key, StoredItem? Before, Moment At)> changes, PresentItems items)
    {
        var complete = new ItemChange[changes.Count];
        var next = new Dictionary<StoredItem, StoredItem?>(SameKey.Instance);
        for (var number = changes.Count - 1; number >= 0; number--)
        {
            var (key, before, at) = changes[number];
            var after = next.TryGetValue(key, out var later) ? later : items.Find(key.Key);
            if (before is null && after is null)
                throw new FormatException("a change without an item");
            complete[number] = new ItemChange(before, after, at);
            next[key] = before;
        }

        return complete;
    }
}
