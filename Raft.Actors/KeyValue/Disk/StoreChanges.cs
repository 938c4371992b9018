namespace Raft.Actors.Store;

/// <summary>What has changed in a store since its last commit.</summary>
/// <param name="Since">The position of that commit, or 0 if the changes are the whole state.</param>
/// <param name="Head">The state without the items and the history.</param>
/// <param name="History">The new changes in the replicated history, in order.</param>
/// <param name="Items">The last state of each changed key, in order.</param>
internal sealed record StoreChanges(
    long Since, StoreHead Head, IEnumerable<ItemChange> History, IEnumerable<StoredItem> Items)
{
    private const byte Version = 1;

    /// <summary>Writes the changes.</summary>
    public void WriteTo(BinaryWriter writer)
    {
        writer.Write(Version);
        writer.Write7BitEncodedInt64(Since);
        Head.WriteTo(writer);
        foreach (var change in History)
        {
            writer.Write(true);
            change.WriteTo(writer);
        }

        writer.Write(false);
        foreach (var item in Items)
        {
            writer.Write(true);
            item.WriteTo(writer);
        }

        writer.Write(false);
    }

    /// <summary>
    /// Reads what <see cref="WriteTo"/> wrote. The history and then the items are read when they are used, once.
    /// </summary>
    public static StoreChanges Read(ItemReader reader)
    {
        var version = reader.Byte();
        if (version != Version)
            throw new InvalidDataException(
                $"The changes of the key-value store have format version {version}, but this node reads version "
                + $"{Version}.");
        return new StoreChanges(
            reader.Number(), StoreHead.Read(reader), All(reader, ItemChange.Read, isLast: false),
            All(reader, static from => from.Item(), isLast: true));
    }

    private static IEnumerable<T> All<T>(ItemReader reader, Func<ItemReader, T> read, bool isLast)
    {
        while (reader.Flag())
            yield return read(reader);
        if (isLast && !reader.IsAtEnd())
            throw new InvalidDataException("The changes of the key-value store have more bytes after their end.");
    }
}
