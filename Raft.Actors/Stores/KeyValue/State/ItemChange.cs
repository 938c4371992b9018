using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Store;

/// <summary>Where and when a command is applied.</summary>
/// <param name="Index">Its position in the log.</param>
/// <param name="Term">Its term.</param>
/// <param name="ClockMs">The cluster's time.</param>
internal readonly record struct Moment(long Index, long Term, long ClockMs)
{
    /// <summary>The moment of a query, which is after all commands.</summary>
    public static readonly Moment OfQuery = new(long.MaxValue, 0, 0);
}

/// <summary>One change of one key.</summary>
/// <param name="Before">The item before the change, or null if the key did not exist.</param>
/// <param name="After">The item after the change, or null if the key was deleted.</param>
/// <param name="At">The command that changed it.</param>
internal readonly record struct ItemChange(StoredItem? Before, StoredItem? After, Moment At)
{
    private const int Overhead = 160;

    /// <summary>An item with the key.</summary>
    public StoredItem Either => After ?? Before!;

    /// <summary>The size of the new item, or of the deleted one.</summary>
    public int SizeBytes => Either.SizeBytes;

    /// <summary>The approximate memory that the change keeps in use, without the new item.</summary>
    public long OldBytes => (Before?.SizeBytes ?? 0) + Overhead;

    /// <summary>The memory of the new item. The present items can be on the disk.</summary>
    public long NewBytes => After?.SizeBytes ?? 0;

    /// <summary>Writes the change with both items.</summary>
    public void WriteTo(BinaryWriter writer)
    {
        writer.WriteNumbers(At.Index, At.Term, At.ClockMs);
        writer.Write(Before is not null);
        Before?.WriteTo(writer);
        writer.Write(After is not null);
        After?.WriteTo(writer);
    }

    /// <summary>Reads what <see cref="WriteTo"/> wrote.</summary>
    public static ItemChange Read(ItemReader reader)
    {
        var at = new Moment(reader.Number(), reader.Number(), reader.Number());
        var before = reader.Flag() ? reader.Item() : null;
        var after = reader.Flag() ? reader.Item() : null;
        return before is null && after is null
            ? throw new FormatException("a change without an item")
            : new ItemChange(before, after, at);
    }
}

/// <summary>Compares items by their keys.</summary>
internal sealed class SameKey : IEqualityComparer<StoredItem>
{
    public static readonly SameKey Instance = new();

    public bool Equals(StoredItem? one, StoredItem? other) => one!.Key.SequenceEqual(other!.Key);

    public int GetHashCode(StoredItem item) => (int)Crc32C.Of(item.Key);
}
