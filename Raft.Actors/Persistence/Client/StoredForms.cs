using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using Raft.Actors.Machines;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// Persistence ids and tags as bytes. A text with half of a surrogate pair has no UTF-8, and a replacement character
/// would give two actors one journal. So it is stored as UTF-16, after a byte that UTF-8 never has.
/// </summary>
internal static class StoredName
{
    private const byte Wide = 0xFF;

    /// <exception cref="RaftJournalException">It is too long.</exception>
    public static ReadOnlyMemory<byte> Of(string text)
    {
        var bytes = new byte[Encoding.UTF8.GetByteCount(text)];
        if (Utf8.FromUtf16(text, bytes, out _, out _, replaceInvalidSequences: false) != OperationStatus.Done)
            bytes = [Wide, .. text.SelectMany(one => new[] { (byte)one, (byte)(one >> 8) })];
        RaftJournalException.ThrowIfAbove(bytes.Length, JournalLimits.NameBytes, "A persistence id or a tag");
        return bytes;
    }

    public static string TextOf(ReadOnlyMemory<byte> name) => name.Span is [Wide, .. var wide]
        ? new string([.. wide.ToArray().Chunk(2).Select(pair => (char)BinaryPrimitives.ReadUInt16LittleEndian(pair))])
        : Encoding.UTF8.GetString(name.Span);
}

/// <summary>A serialized event or snapshot.</summary>
/// <param name="Serializer">The id of its serializer. Old imported rows have none, and a type as the manifest.</param>
/// <param name="Manifest">The serializer's manifest.</param>
/// <param name="Bytes">The serializer's bytes.</param>
internal readonly record struct Payload(int? Serializer, string Manifest, ReadOnlyMemory<byte> Bytes)
{
    private const byte WithoutId = 1, WithId = 2;

    public static Payload Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new CompactReader(bytes);
        return Whole(Read(ref reader), reader);
    }

    public static Payload Read(ref CompactReader reader) => new(
        reader.Byte() switch { WithId => (int)reader.Signed(), WithoutId => null, _ => reader.Fail<int?>(null) },
        reader.Text(), reader.Blob());

    public static T Whole<T>(T read, in CompactReader reader) => reader.Complete
        ? read
        : throw new InvalidDataException("A later version of RaftAkka.Persistence has written this event or snapshot.");

    public CompactWriter Write()
    {
        var writer = new CompactWriter(Bytes.Length + Manifest.Length + 80);
        _ = Serializer is { } id ? writer.Byte(WithId).Signed(id) : writer.Byte(WithoutId);
        return writer.Text(Manifest).Blob(Bytes.Span);
    }
}

/// <summary>The part of an event that the nodes do not read.</summary>
/// <param name="Payload">The event.</param>
/// <param name="Ticks">Its timestamp.</param>
/// <param name="Writer">The id of the actor's life that has written it.</param>
/// <param name="AdapterManifest">
/// The event adapter's manifest. Null for an imported event: Akka.Persistence.Sql gives adapters the serializer's.
/// </param>
internal readonly record struct EventBody(Payload Payload, long Ticks, string Writer, string? AdapterManifest)
{
    public static EventBody Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new CompactReader(bytes);
        var body = new EventBody(Payload.Read(ref from), from.Fixed(), from.Text(), from.Flag() ? from.Text() : null);
        return Payload.Whole(body, from);
    }

    public static JournalEvent EventIn(PageItem item) =>
        JournalEvent.Read(item.Bytes) ?? throw new InvalidDataException($"Event {item.Number} cannot be read.");

    /// <exception cref="RaftJournalException">The event is too large.</exception>
    public JournalEvent ToEvent(ReadOnlyMemory<byte> id, long number, IEnumerable<string>? tags)
    {
        RaftJournalException.ThrowIfAbove(Payload.Bytes.Length, JournalLimits.EventBytes, "An event");
        var body = Payload.Write().Fixed(Ticks).Text(Writer).Flag(AdapterManifest is not null);
        var stored = JournalEvent.Of(
            id, number, tags is null ? [] : [.. tags.Distinct(StringComparer.Ordinal).Select(StoredName.Of)],
            (AdapterManifest is null ? body : body.Text(AdapterManifest)).Written.Span);
        RaftJournalException.ThrowIfAbove(stored.Bytes.Length, JournalLimits.EventBytes, "An event with its names");
        return stored;
    }
}
