using System.Buffers.Binary;
using System.Collections.Frozen;
using System.Text;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>
/// Writes and reads all messages and records, in the format of <c>raft.proto</c>. Messages have no header. Records have
/// one: the version of the format (one byte) and a CRC-32C (four bytes, little-endian) of the version, the manifest and
/// the body.
/// </summary>
internal static class RaftCodec
{
    /// <summary>The version of the records that this code writes.</summary>
    public const byte RecordVersion = 1;

    /// <summary>
    /// The version of a snapshot that older versions of the program cannot use, so they must refuse the record: they do
    /// not find an image that is a file, and cannot apply a log with a higher feature level.
    /// </summary>
    public const byte NewSnapshotVersion = 2;

    /// <summary>The version of a snapshot that has only the changes of a state on the disk.</summary>
    public const byte ChangesVersion = 3;

    /// <summary>The version of a snapshot that needs a feature level of the library, which 0.3.0 would skip.</summary>
    public const byte LibraryVersion = 4;

    /// <summary>The version of the first event and of the snapshots of a node in a placed set.</summary>
    public const byte PlacedVersion = 5;

    /// <summary>
    /// The most bytes of a message without its entries or its chunk: the envelope, addresses and fields of the
    /// transport.
    /// </summary>
    public const int FrameOverheadBytes = 16 * 1024;

    private const int HeaderBytes = sizeof(byte) + sizeof(uint);

    private static readonly Format[] Formats =
        [.. PeerCodec.Formats, .. EventCodec.Formats, .. ClientCodec.Formats, .. AdminCodec.Formats,
            .. StatusCodec.Formats, .. PartCodec.Formats, BundleCodec.Format];

    private static readonly FrozenDictionary<Type, Format> ByType = Formats.ToFrozenDictionary(f => f.Type);
    private static readonly FrozenDictionary<string, Format> ByManifest = Formats.ToFrozenDictionary(f => f.Manifest);

    /// <summary>All types that have a format, with their manifests.</summary>
    public static IEnumerable<(Type Type, string Manifest)> Types => Formats.Select(f => (f.Type, f.Manifest));

    /// <summary>Returns the manifest of a message.</summary>
    /// <exception cref="ArgumentException">The type has no format.</exception>
    public static string ManifestOf(object message) => FormatOf(message).Manifest;

    /// <summary>Whether a type is a message, which is sent and not stored.</summary>
    public static bool Travels(string manifest) => ByManifest.TryGetValue(manifest, out var format) && !format.IsRecord;

    /// <summary>Writes a message or a record.</summary>
    /// <exception cref="ArgumentException">The type has no format, or the message has an invalid node name.</exception>
    public static byte[] Encode(object message)
    {
        var format = FormatOf(message);
        using var writer = new WireWriter();
        format.Write(writer, message);
        var bytes = writer.ToArray(format.IsRecord ? HeaderBytes : 0);
        if (format.IsRecord)
            AddHeader(bytes, format.Manifest, VersionOf(message));
        return bytes;
    }

    /// <summary>Writes an event as <see cref="Encode"/> does, into a buffer that the caller returns.</summary>
    public static RentedBytes EncodeRented(RaftEvent happened)
    {
        var format = FormatOf(happened);
        using var writer = new WireWriter();
        format.Write(writer, happened);
        var record = new RentedBytes(checked(HeaderBytes + writer.Length));
        writer.CopyTo(record.Span[HeaderBytes..]);
        AddHeader(record.Span, format.Manifest, VersionOf(happened));
        return record;
    }

    /// <summary>
    /// Reads the bytes that <see cref="Encode"/> wrote. The result uses the memory of <paramref name="bytes"/>, so
    /// these must not change any more.
    /// </summary>
    /// <exception cref="UnreadableMessageException">
    /// This version does not know the manifest or a value in the bytes.
    /// </exception>
    /// <exception cref="CorruptRecordException">The checksum of a record is wrong.</exception>
    public static object Decode(string manifest, byte[] bytes)
    {
        if (!ByManifest.TryGetValue(manifest, out var format))
            throw new UnreadableMessageException(manifest, "this version does not know the manifest");
        if (format.IsRecord)
            CheckHeader(manifest, bytes);
        return Read(format, new WireReader(bytes, format.IsRecord ? HeaderBytes : 0, bytes.Length));
    }

    /// <summary>Reads a message that <see cref="Travels"/>. The result does not use the memory of the bytes.</summary>
    /// <exception cref="UnreadableMessageException">This version does not know a value in the bytes.</exception>
    public static object DecodeRented(string manifest, ArraySegment<byte> bytes) => Read(
        ByManifest[manifest], new WireReader(bytes.Array!, bytes.Offset, bytes.Offset + bytes.Count, isRented: true));

    /// <summary>Writes a message within a message: its manifest in one field, and its bytes in another field.</summary>
    internal static void WriteWithin(WireWriter to, int manifestField, int field, object message)
    {
        var format = FormatOf(message);
        to.Text(manifestField, format.Manifest);
        var start = to.Open(field);
        format.Write(to, message);
        to.Close(start);
    }

    /// <summary>Reads a message that <see cref="WriteWithin"/> wrote, if its type is allowed.</summary>
    internal static object ReadWithin(string manifest, WireReader from, Func<Type, bool> isAllowed) =>
        ByManifest.TryGetValue(manifest, out var format) && isAllowed(format.Type)
            ? format.Read(from)
            : throw new WireException($"it contains a message with manifest '{manifest}', which is not allowed there");

    private static object Read(Format format, WireReader from)
    {
        try
        {
            return format.Read(from);
        }
        catch (Exception cause) when (cause is WireException or ArgumentException)
        {
            throw new UnreadableMessageException(format.Manifest, $"{format.Type.Name}: {cause.Message}", cause);
        }
    }

    private static Format FormatOf(object message) => ByType.TryGetValue(message.GetType(), out var format)
        ? format
        : throw new ArgumentException($"{message.GetType()} has no wire format", nameof(message));

    private static byte VersionOf(object record) => record switch
    {
        NodeBootstrapped { IsPlaced: true } or LedgerSnapshot { Bootstrap.IsPlaced: true } => PlacedVersion,
        LedgerSnapshot { Snapshot.Configuration.LibraryLevel: > 0 } => LibraryVersion,
        LedgerSnapshot { ChangesSince: not null } => ChangesVersion,
        LedgerSnapshot { ImageNumber: >= ImageNumbering.FirstFile and < ImageNumbering.AfterFiles }
            or LedgerSnapshot { Snapshot.Configuration.Level: > 1 } => NewSnapshotVersion,
        _ => RecordVersion,
    };

    private static void AddHeader(Span<byte> record, string manifest, byte version)
    {
        record[0] = version;
        BinaryPrimitives.WriteUInt32LittleEndian(record[1..], Checksum(manifest, record));
    }

    private static void CheckHeader(string manifest, byte[] record)
    {
        if (record.Length < HeaderBytes)
            throw new CorruptRecordException(manifest, $"the record has only {record.Length} bytes");
        var stored = BinaryPrimitives.ReadUInt32LittleEndian(record.AsSpan(1));
        var actual = Checksum(manifest, record);
        if (stored != actual)
        {
            throw new CorruptRecordException(
                manifest, $"the checksum of its {record.Length} bytes is {actual:x8}, but the record has {stored:x8}");
        }

        var type = ByManifest[manifest].Type;
        var newest = type == typeof(LedgerSnapshot) || type == typeof(NodeBootstrapped) ? PlacedVersion : RecordVersion;
        if (record[0] is < RecordVersion || record[0] > newest)
        {
            throw new UnreadableMessageException(
                manifest, $"the record has format version {record[0]}, and this version reads up to {newest}");
        }
    }

    // The checksum includes the manifest, which is stored in another column. Otherwise a damaged manifest could make
    // the record another event.
    private static uint Checksum(string manifest, ReadOnlySpan<byte> record)
    {
        Span<byte> name = stackalloc byte[8];
        var checksum = Crc32C.Append(Crc32C.Of(record[..1]), name[..Encoding.ASCII.GetBytes(manifest, name)]);
        return Crc32C.Append(checksum, record[HeaderBytes..]);
    }
}
