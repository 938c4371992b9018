using System.Buffers.Binary;
using System.Collections.Immutable;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Machines;

/// <summary>The entries that one log file has of one shard. Even without any, it can prove a time.</summary>
/// <param name="Shard">The position of the shard, from 0.</param>
/// <param name="History">The name of its history.</param>
/// <param name="After">The index before the first entry.</param>
/// <param name="Last">The index of the last entry.</param>
internal sealed record LogSection(int Shard, long History, long After, long Last)
{
    /// <summary>The name of its file, once that is read.</summary>
    public string File { get; init; } = "";

    public long Offset { get; init; }

    public long Bytes { get; init; }

    /// <summary>The lowest time of day of its results, or 0 if none has one.</summary>
    public long EarliestMs { get; init; }

    /// <summary>The highest one.</summary>
    public long LatestMs { get; init; }

    /// <summary>
    /// A time of day at which the entries up to <see cref="After"/> were committed, and none beyond <see cref="Last"/>
    /// was acknowledged; or 0.
    /// </summary>
    public long ProvenMs { get; init; }

    /// <summary>These three times.</summary>
    public long[] Times => [EarliestMs, LatestMs, ProvenMs];

    /// <summary>The hash of a node's rows after the last entry, or null.</summary>
    public ulong? StateHash { get; init; }

    /// <summary>
    /// The <see cref="LogFile.CheckOf"/> the entry at <see cref="Last"/>, or 0. If all data folders are put back to
    /// earlier copies, the history keeps its name, and gets other entries at the same indexes.
    /// </summary>
    public uint Check { get; init; }
}

/// <summary>
/// One file of a log backup. It has a first line, then the entries of each shard as records of the journal, each after
/// its length, and at the end the list of its sections with its length and checksum. So it is written in one pass, and
/// a reader learns what it has from its last bytes.
/// </summary>
/// <param name="Name">The name of the group or the set.</param>
/// <param name="Shards">The number of shards, or 0 for a single group.</param>
/// <param name="Sections">At most one for each shard.</param>
internal sealed record LogFile(string Name, int Shards, ImmutableArray<LogSection> Sections)
{
    public const string Extension = ".raftlog";

    private const string Manifest = "EA";
    private const int EndBytes = 8, MostListBytes = 16 << 20, MostRecordBytes = 256 << 20;

    private static readonly long LastTimeMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    public static ReadOnlySpan<byte> FirstLine => "raft log 1\n"u8;

    /// <summary>Reads the list of a file, and none of its entries.</summary>
    /// <exception cref="InvalidDataException">It is no log file, or it is damaged.</exception>
    public static LogFile Read(Stream file, string name)
    {
        if (file.Length < FirstLine.Length + EndBytes || !FirstLine.SequenceEqual(BytesAt(file, 0, FirstLine.Length)))
            throw new InvalidDataException("it is no log file of this version of RaftAkka");
        var end = BytesAt(file, file.Length - EndBytes, EndBytes);
        var length = BinaryPrimitives.ReadInt32LittleEndian(end);
        var start = file.Length - EndBytes - length;
        if (length is < 0 or > MostListBytes || start < FirstLine.Length || BytesAt(file, start, length) is var list
            && Crc32C.Of(list) != BinaryPrimitives.ReadUInt32LittleEndian(end.AsSpan(sizeof(int))))
            throw new InvalidDataException("its end is missing or damaged");
        var from = new CompactReader(list);
        var read = new LogFile(from.Text(), (int)from.Number(), from.List((ref rest) => ReadSection(ref rest, name)));
        return from.Complete && read.Sections.All(one => one.Times.All(time => time >= 0 && time <= LastTimeMs))
            ? read
            : throw new InvalidDataException("the list of its sections cannot be read");
    }

    /// <summary>Reads and checks the entries of a section, one record at a time.</summary>
    /// <exception cref="InvalidDataException">They are damaged.</exception>
    public static IEnumerable<LogEntry> EntriesOf(LogSection section, Stream file)
    {
        for (var (offset, index) = (section.Offset, section.After); index < section.Last;)
        {
            var record = RecordAt(file, ref offset, section);
            if (record.After != index || record.Entries.Count == 0 || (index += record.Entries.Count) > section.Last)
                throw new InvalidDataException($"{section.File} is damaged: it has other entries than it lists");
            foreach (var entry in record.Entries)
                yield return entry;
        }
    }

    /// <summary>The time of day of a result, or 0 if it has none; null for any other entry.</summary>
    public static long? TimeOf(LogEntry entry) => entry.Kind == EntryKind.Command && ResultFrame.IsResult(entry.Payload)
        ? MachineEntry.Read(ResultFrame.CauseOf(entry.Payload)).Stamp?.UtcMs ?? 0
        : null;

    /// <summary>A checksum of an entry, which is never 0.</summary>
    public static uint CheckOf(LogEntry entry) => Math.Max(1, Crc32C.Of(entry.Payload.Span) ^ (uint)entry.Term);

    /// <summary>Appends consecutive entries to a file.</summary>
    public static void WriteEntries(Stream file, IReadOnlyList<LogEntry> entries)
    {
        var record = RaftCodec.Encode(new EntriesAppended(entries[0].Index - 1, entries));
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, record.Length);
        file.Write(length);
        file.Write(record);
    }

    /// <summary>Completes a file.</summary>
    public void WriteList(Stream file)
    {
        var list = new CompactWriter().Text(Name).Number(Shards).List(Sections, (to, section) => to
            .Number(section.Shard).Fixed(section.History).Number(section.After).Number(section.Last)
            .Number(section.Offset).Number(section.Bytes).Number(section.EarliestMs).Number(section.LatestMs)
            .Number(section.ProvenMs).Flag(section.StateHash is not null).Fixed((long)(section.StateHash ?? 0))
            .Number(section.Check)).Written.Span;
        Span<byte> end = stackalloc byte[EndBytes];
        BinaryPrimitives.WriteInt32LittleEndian(end, list.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(end[sizeof(int)..], Crc32C.Of(list));
        file.Write(list);
        file.Write(end);
    }

    private static LogSection ReadSection(ref CompactReader from, string name) =>
        new((int)from.Number(), from.Fixed(), from.Number(), from.Number())
        {
            File = name,
            Offset = from.Number(),
            Bytes = from.Number(),
            EarliestMs = from.Number(),
            LatestMs = from.Number(),
            ProvenMs = from.Number(),
            StateHash = (from.Flag(), from.Fixed()) is (true, var hash) ? (ulong)hash : null,
            Check = (uint)from.Number(),
        };

    private static EntriesAppended RecordAt(Stream file, ref long offset, LogSection section)
    {
        try
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(BytesAt(file, offset, sizeof(int)));
            offset += sizeof(int) + (long)length;
            return length is > 0 and <= MostRecordBytes && offset <= section.Offset + section.Bytes
                ? (EntriesAppended)RaftCodec.Decode(Manifest, BytesAt(file, offset - length, length))
                : throw new EndOfStreamException("the length of a record is wrong");
        }
        catch (Exception broken) when (broken is CorruptRecordException or UnreadableMessageException
            or EndOfStreamException)
        {
            throw new InvalidDataException($"{section.File} is damaged: {broken.Message}", broken);
        }
    }

    private static byte[] BytesAt(Stream file, long offset, int length)
    {
        var bytes = new byte[length];
        file.Position = offset;
        file.ReadExactly(bytes);
        return bytes;
    }
}
