using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Persistence.Machine;

/// <summary>What a query asks for, and what the items of its page are. The numbers are sent.</summary>
internal enum JournalRead : byte
{
    /// <summary>Only the highest number of an id, as the end.</summary>
    Highest = 1,

    /// <summary>The events of an id in a range of sequence numbers, each with its offset.</summary>
    EventsOfId,

    /// <summary>The events of a tag in a range of offsets, each with its offset.</summary>
    EventsOfTag,

    /// <summary>The same for all events.</summary>
    AllEvents,

    /// <summary>The ids whose first event was in a range of offsets.</summary>
    Ids,

    /// <summary>Only the offsets of a tag, the last one first.</summary>
    LastOfTag,

    /// <summary>The same for all events.</summary>
    LastOfAll,

    /// <summary>The <see cref="JournalQuery.Topic"/> of each query with new items in a range of offsets.</summary>
    Topics,

    /// <summary>The newest snapshot within the bounds: its number with its entry, and then its first part.</summary>
    Snapshot,

    /// <summary>The part with the least number of the range, if it exists.</summary>
    Part,

    /// <summary>All ids from a name and a number on, each with its highest number. An id's own number is 0.</summary>
    AllEntities,

    /// <summary>The ids and numbers of all snapshots, from a name and a number on.</summary>
    AllSnapshots,
}

/// <summary>A query of a journal.</summary>
/// <param name="Kind">What it asks for.</param>
/// <param name="Name">The id or the tag, if it has one.</param>
/// <param name="Range">The sequence numbers or offsets.</param>
/// <param name="Ticks">The times of a snapshot. For the events of an id, see <see cref="OfLifeAt"/>.</param>
internal readonly record struct JournalQuery(
    JournalRead Kind, ReadOnlyMemory<byte> Name = default, Interval Range = default, Interval Ticks = default)
{
    /// <summary>A hash of the kind and the name. A collision only wakes a live query in vain.</summary>
    public long Topic => Crc32C.Append((uint)Kind, Name.Span);

    /// <exception cref="FormatException">The bytes are not a query.</exception>
    public static JournalQuery Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new CompactReader(bytes);
        var query = new JournalQuery((JournalRead)reader.Byte(), reader.Name(), reader.Range(), reader.Range());
        return reader.Complete && Enum.IsDefined(query.Kind)
            ? query
            : throw new FormatException("the bytes are not a query of the journal");
    }

    /// <summary>
    /// Asks only for the life that the id had at a position, or with 0 for any. Versions without lives ignore this.
    /// </summary>
    public JournalQuery OfLifeAt(long position) => this with { Ticks = new(position, position) };

    /// <summary>Whether it needs one search of the disk at most, so that the node's thread can answer it.</summary>
    public bool IsFast(long offsetOnDisk) => Kind == JournalRead.Highest || (Range.Least > offsetOnDisk
        && Kind is JournalRead.EventsOfTag or JournalRead.AllEvents or JournalRead.Ids or JournalRead.Topics);

    public ReadOnlyMemory<byte> ToBytes() =>
        new CompactWriter().Byte((byte)Kind).Blob(Name.Span).Range(Range).Range(Ticks).Written;
}

/// <summary>An item of a page. <see cref="JournalRead"/> says what it is.</summary>
internal readonly record struct PageItem(long Number, ReadOnlyMemory<byte> Bytes = default);

/// <summary>The answer to a query.</summary>
/// <param name="Items">The items.</param>
/// <param name="Reached">
/// The page has all items of the range up to this number. No later one can come before it.
/// </param>
/// <param name="End">The last offset of the journal, or the highest number of the id.</param>
internal sealed record JournalPage(IReadOnlyList<PageItem> Items, long Reached, long End)
{
    /// <summary>For an id: the number up to which its events are deleted.</summary>
    public long DeletedTo { get; init; }

    /// <summary>For an id: whether it is forgotten and still has rows. Its next life must wait for their end.</summary>
    public bool IsEnding => DeletedTo > End;

    /// <summary>For an id: whether it has begun again after the life that the query has asked for.</summary>
    public bool IsOfLaterLife => Reached > End;

    /// <summary>For a client: the page has all commands up to this position.</summary>
    public long Position { get; init; }

    /// <summary>Whether an import has not been confirmed, so that the data may be incomplete.</summary>
    public bool IsImporting { get; init; }

    /// <exception cref="InvalidDataException">The bytes are not a page.</exception>
    public static JournalPage Read(ReadOnlyMemory<byte> bytes)
    {
        var (reader, items) = (new CompactReader(bytes), new List<PageItem>());
        var page = new JournalPage(items, reader.Number(), reader.Number())
        {
            DeletedTo = reader.Number(),
            IsImporting = reader.Flag(),
        };
        for (var left = reader.Number(); left > 0 && !reader.Broken; left--)
            items.Add(new PageItem(reader.Number(), reader.Blob()));
        return reader.Complete ? page : throw new InvalidDataException("The response is not that of a journal.");
    }

    public ReadOnlyMemory<byte> ToBytes()
    {
        var writer = new CompactWriter(32 + Items.Sum(item => item.Bytes.Length + 13))
            .Number(Reached).Number(End).Number(DeletedTo).Flag(IsImporting).Number(Items.Count);
        foreach (var item in Items)
            writer.Number(item.Number).Blob(item.Bytes.Span);
        return writer.Written;
    }
}
