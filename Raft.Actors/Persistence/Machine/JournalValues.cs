using Raft.Actors.Machines;
using Raft.Actors.Storage.State;

namespace Raft.Persistence.Machine;

/// <summary>An event. Commands, rows and pages have the same bytes of it, so no node encodes it again.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Number">The sequence number.</param>
/// <param name="Tags">The tags, in ascending order.</param>
/// <param name="Body">All that only the plug-in reads.</param>
/// <param name="Bytes">All of these, as they are stored.</param>
internal sealed record JournalEvent(
    ReadOnlyMemory<byte> Id, long Number, ReadOnlyMemory<byte>[] Tags, ReadOnlyMemory<byte> Body,
    ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Encodes an event. No tag may be there twice.</summary>
    public static JournalEvent Of(
        ReadOnlyMemory<byte> id, long number, ReadOnlyMemory<byte>[] tags, ReadOnlySpan<byte> body)
    {
        Array.Sort(tags, (one, other) => one.Span.SequenceCompareTo(other.Span));
        var writer = new CompactWriter(id.Length + tags.Sum(tag => tag.Length + 3) + body.Length + 20)
            .Blob(id.Span).Number(number).Number(tags.Length);
        foreach (var tag in tags)
            writer.Blob(tag.Span);
        var bytes = writer.Blob(body).Written;
        return new JournalEvent(id, number, tags, bytes[^body.Length..], bytes);
    }

    /// <summary>Returns null if the bytes are not a valid event.</summary>
    public static JournalEvent? Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new CompactReader(bytes);
        var (id, number, count) = (reader.Name(), reader.Bounded(), reader.Number());
        if (number == 0 || count > bytes.Length || bytes.Length > JournalLimits.EventBytes)
            return null;
        var tags = count == 0 ? [] : new ReadOnlyMemory<byte>[count];
        for (var i = 0; i < count; i++)
        {
            tags[i] = reader.Name();
            if (i > 0 && tags[i - 1].Span.SequenceCompareTo(tags[i].Span) >= 0)
                return null;
        }

        var body = reader.Blob();
        return reader.Complete ? new JournalEvent(id, number, tags, body, bytes) : null;
    }
}

/// <summary>What the journal knows of a persistence id. It stays until the id is forgotten.</summary>
/// <param name="Highest">The highest sequence number that was used up.</param>
/// <param name="DeletedTo">The events up to this number are deleted.</param>
/// <param name="IsListed">Whether it has ever had an event.</param>
internal readonly record struct EntityHead(long Highest, long DeletedTo, bool IsListed)
{
    /// <summary>The position at which this life of the id has begun; 0 before <see cref="JournalLives"/>.</summary>
    public long Born { get; init; }

    /// <summary>The key of its row in the list of ids, or 0 if that is not known.</summary>
    public long FirstOffset { get; init; }

    /// <summary>Whether the id is forgotten, and only waits for the removal of its rows.</summary>
    public bool IsEnding { get; init; }

    public static EntityHead Of(Row? row)
    {
        if (row is null)
            return default;
        var reader = new CompactReader(row.Value);
        var head = new EntityHead(reader.Number(), reader.Number(), reader.Flag());
        return reader.Complete
            ? head
            : head with { Born = reader.Number(), FirstOffset = reader.Number(), IsEnding = reader.Flag() };
    }

    /// <summary>Whether the row of this id at an offset of the list belongs to this life.</summary>
    public bool IsListedAt(long offset) => IsListed && (FirstOffset == 0 || FirstOffset == offset);

    public Row ToRow(ReadOnlyMemory<byte> id)
    {
        var value = new CompactWriter(8).Number(Highest).Number(DeletedTo).Flag(IsListed);
        if ((Born, FirstOffset, IsEnding) != default)
            value.Number(Born).Number(FirstOffset).Flag(IsEnding);
        return new(JournalTables.Entities, id, 0, value.Written);
    }
}

/// <summary>Parts with consecutive numbers. With their sum they can be removed without a read.</summary>
internal readonly record struct PartRange(long First, long Count, RowSum Sum)
{
    public IEnumerable<long> Numbers
    {
        get
        {
            for (var number = First; number < First + Count; number++)
                yield return number;
        }
    }

    public static PartRange Read(ref CompactReader reader) =>
        new(reader.Number(), reader.Number(), new RowSum(reader.Number(), (ulong)reader.Fixed()));

    public CompactWriter Write() =>
        new CompactWriter(32).Number(First).Number(Count).Number(Sum.Bytes).Fixed((long)Sum.Hash);
}

/// <summary>Data that is too large for one command. No query sees it before a last command uses it.</summary>
/// <param name="Parts">The parts that have arrived.</param>
/// <param name="Expected">The number of all parts.</param>
/// <param name="ClockMs">When the last one arrived.</param>
internal readonly record struct Upload(PartRange Parts, long Expected, long ClockMs)
{
    public static Upload Of(Row row)
    {
        var reader = new CompactReader(row.Value);
        return new(PartRange.Read(ref reader), reader.Number(), reader.Number());
    }

    public Row ToRow() =>
        new(JournalTables.Uploads, default, Parts.First, Parts.Write().Number(Expected).Number(ClockMs).Written);
}

/// <summary>A snapshot of a persistent actor: where its bytes are, and its time.</summary>
internal readonly record struct SnapshotEntry(PartRange Parts, long Ticks)
{
    public static SnapshotEntry Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new CompactReader(bytes);
        return new(PartRange.Read(ref reader), reader.Number());
    }

    public ReadOnlyMemory<byte> ToBytes() => Parts.Write().Number(Ticks).Written;
}

/// <summary>A range of numbers or times, including both ends. They are not negative.</summary>
internal readonly record struct Interval(long Least, long Most)
{
    public static Interval All => new(0, long.MaxValue);

    /// <summary>The part of any range that stored numbers can have.</summary>
    public static Interval Of(long least, long most) => most < 0 ? new(1, 0) : new(Math.Max(0, least), most);

    public bool Has(long number) => number >= Least && number <= Most;
}

/// <summary>The fields of a journal's commands and queries.</summary>
internal static class JournalFields
{
    public static ReadOnlyMemory<byte> Name(this ref CompactReader reader) =>
        reader.Blob() is { Length: <= JournalLimits.NameBytes } name ? name : reader.Fail(ReadOnlyMemory<byte>.Empty);

    public static long Bounded(this ref CompactReader reader) =>
        reader.Number() is <= JournalLimits.Number and var number ? number : reader.Fail(0L);

    public static Interval Range(this ref CompactReader reader) => new(reader.Number(), reader.Number());

    public static CompactWriter Range(this CompactWriter writer, Interval range) =>
        writer.Number(range.Least).Number(range.Most);

    /// <summary>The value of a row that is one number.</summary>
    public static ReadOnlyMemory<byte> ValueOf(long number) => new CompactWriter(8).Number(number).Written;

    public static long NumberIn(Row row) => new CompactReader(row.Value).Number();
}
