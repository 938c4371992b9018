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

    // What follows in a list. Only a store at feature level 4 has items that keep their value.
    private const byte End = 0, Whole = 1, Kept = 2;

    /// <summary>The sum of the hashes of all items afterwards, or null. A snapshot does not have it.</summary>
    public ulong? ItemsHash { get; init; }

    /// <summary>Writes the changes.</summary>
    public void WriteTo(BinaryWriter writer)
    {
        writer.Write(Version);
        writer.Write7BitEncodedInt64(Since);
        Head.WriteTo(writer);
        foreach (var change in History)
        {
            writer.Write(Whole);
            change.WriteTo(writer);
        }

        writer.Write(End);
        foreach (var item in Items)
        {
            writer.Write(item.KeepsValue ? Kept : Whole);
            item.WriteTo(writer);
        }

        writer.Write(End);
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
            reader.Number(), StoreHead.Read(reader), All(reader, _ => ItemChange.Read(reader), isLast: false),
            All(reader, kind => kind == Kept ? reader.Item().AsKept() : reader.Item(), isLast: true));
    }

    private static IEnumerable<T> All<T>(ItemReader reader, Func<byte, T> read, bool isLast)
    {
        while (reader.Byte() is not End and var kind)
            yield return read(kind);
        if (isLast && !reader.IsAtEnd())
            throw new InvalidDataException("The changes of the key-value store have more bytes after their end.");
    }
}
