using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Serialization;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes and reads the tokens of pages. A token has a checksum and the position of a page's last item. The checksum
/// also covers the shape of the key, the index and the direction, so a token fits no other order. Anyone can forge
/// one, which only selects another start within the range. Tokens outlive upgrades, so the format never changes.
/// </summary>
/// <param name="index">The indexed members, or none for the order of the keys.</param>
internal sealed class PageTokens<TPosition>(IEnumerable<StoredMember> index)
{
    public static readonly PageTokens<TPosition> OfKeys = new([]);

    private const int ChecksumBytes = sizeof(uint);

    private readonly uint _order =
        Crc32C.Of(Encoding.UTF8.GetBytes($"{string.Join(',', index.Select(NameOf))}:{ShapeOf(typeof(TPosition))}"));

    public string Write(TPosition position, bool isDescending)
    {
        var body = new CompactWriter();
        WriteValue(body, typeof(TPosition), position);
        byte[] token = [.. new byte[ChecksumBytes], .. body.Written.Span];
        BinaryPrimitives.WriteUInt32LittleEndian(token, ChecksumOf(body.Written.Span, isDescending));
        return Base64Url.EncodeToString(token);
    }

    /// <exception cref="InvalidPageTokenException">The token is not one of this order.</exception>
    public TPosition Read(string token, bool isDescending)
    {
        var bytes = new byte[Base64Url.GetMaxDecodedLength(token.Length)];
        if (Base64Url.DecodeFromChars(token, bytes, out _, out var length) != OperationStatus.Done
            || length < ChecksumBytes)
            throw new InvalidPageTokenException();
        var body = bytes.AsMemory(ChecksumBytes..length);
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes) != ChecksumOf(body.Span, isDescending))
            throw new InvalidPageTokenException();
        var reader = new CompactReader(body);
        var position = ReadValue(ref reader, typeof(TPosition));
        return reader.Complete ? (TPosition)position! : throw new InvalidPageTokenException();
    }

    // A release may rename a type, and a property if it keeps the stored name.
    private static string NameOf(StoredMember member) =>
        (member.Mark<RaftRenamedAttribute>()?.StoredName
            ?? member.Declared.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? member.Declared.Name)
        .ToUpperInvariant();

    private static string ShapeOf(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (StorableTypes.IsAtom(type))
            return type.IsEnum ? nameof(Enum) : type.Name;
        var members = StoredRecord.Of(type).Members.Select(one => $"{NameOf(one)} {ShapeOf(one.Field.FieldType)}");
        return $"({string.Join(',', members)})";
    }

    // Like KeyOrder, this goes by a record's fields. Its JSON could need a converter that only the machine knows.
    private static void WriteValue(CompactWriter to, Type type, object? value)
    {
        to.Flag(value is not null);
        if (value is null)
            return;
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (StorableTypes.IsAtom(type))
        {
            var json = new ArrayBufferWriter<byte>();
            JsonFormat.OfStorable(null).Write(value, type, json);
            to.Blob(json.WrittenSpan);
            return;
        }

        foreach (var (field, _, _) in StoredRecord.Of(type).Members)
            WriteValue(to, field.FieldType, field.GetValue(value));
    }

    private static object? ReadValue(ref CompactReader from, Type type)
    {
        if (!from.Flag())
            return JsonContracts.ZeroOf(type) is null ? null : throw new InvalidPageTokenException();
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (StorableTypes.IsAtom(type))
            return JsonFormat.OfStorable(null).Read("", from.Blob(), type).Value
                ?? throw new InvalidPageTokenException();
        var value = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var (field, _, _) in StoredRecord.Of(type).Members)
            field.SetValue(value, ReadValue(ref from, field.FieldType));
        return value;
    }

    private uint ChecksumOf(ReadOnlySpan<byte> body, bool isDescending) =>
        Crc32C.Append(isDescending ? ~_order : _order, body);
}
