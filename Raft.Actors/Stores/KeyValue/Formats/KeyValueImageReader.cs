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

    /// <summary>After the changes: <see cref="HistoryMarks"/> follow.</summary>
    public const byte Marked = 6;

    private const string TooLong = "The key-value image has more bytes after its end.";

    /// <summary>Reads the image to its end.</summary>
    /// <param name="local">The history that the node keeps for itself.</param>
    /// <param name="revision">The revision if the image has no history.</param>
    public VersionedStore Read(HistoryLimits local, long revision)
    {
        var hasHistory = ReadItems(reader, loader.Add);
        var items = loader.Finish();
        try
        {
            var store = hasHistory
                ? new VersionedStore(local, items, reader.Number(), ReadHistory(items))
                : new VersionedStore(local, items, revision, null);
            return reader.IsAtEnd() ? store : throw new InvalidDataException(TooLong);
        }
        catch
        {
            items.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Reads the items and the leases of an image, and keeps no item. Returns the revision if the image has one, and
    /// the number of leases.
    /// </summary>
    public static (long? Revision, int Leases) Scan(ItemReader reader, Action<StoredItem> each)
    {
        if (!ReadItems(reader, each))
            return (null, 0);
        var (revision, _) = (reader.Number(), reader.Number());
        return (revision, LeaseImage.Read(reader).Leases.Count);
    }

    /// <summary>Reads the version and the items. Returns whether a history follows.</summary>
    private static bool ReadItems(ItemReader reader, Action<StoredItem> each)
    {
        var version = reader.Byte();
        if (version is not (WithoutHistory or WithHistory))
            throw new InvalidDataException(
                $"The key-value image has format version {version}, but this node reads versions {WithoutHistory} "
                + $"and {WithHistory}.");
        var hasHistory = version == WithHistory;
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
            each(item);
            last = item;
        }

        return hasHistory;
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

        return new StoreHistory(compacted, leases, changes.Count, Complete(changes, items), reader.ByteOrEnd() switch
        {
            null => null,
            Marked => HistoryMarks.Read(reader),
            _ => throw new InvalidDataException(TooLong),
        });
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
