using System.Buffers;
using System.Buffers.Binary;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Serialization;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes and reads the tokens of pages. A token has a checksum and the position of a page's last item. The checksum
/// also covers the shape of the key, the index and the direction, so a token fits no other order. The group's
/// <see cref="TokenKey"/> encrypts all that. Tokens outlive upgrades, so the format never changes.
/// </summary>
/// <remarks>
/// A position can lie within two prefixes, which then differ in length. So a token has the length of its prefix, in
/// binary digits of white space after its first text. Readers that do not know of it take that for part of the JSON.
/// </remarks>
/// <param name="index">The indexed members, or none for the order of the keys.</param>
internal sealed class PageTokens<TPosition>(IEnumerable<StoredMember> index)
{
    public static readonly PageTokens<TPosition> OfKeys = new([]);

    private const int ChecksumBytes = sizeof(uint);

    private readonly uint _order =
        Crc32C.Of(Encoding.UTF8.GetBytes($"{string.Join(',', index.Select(NameOf))}:{ShapeOf(typeof(TPosition))}"));

    public string Write(TPosition position, bool isDescending, int? prefixLength = null)
    {
        var body = new CompactWriter();
        var mark = MarkOf(prefixLength);
        WriteValue(body, typeof(TPosition), position, ref mark);
        byte[] token = [.. new byte[ChecksumBytes], .. body.Written.Span];
        BinaryPrimitives.WriteUInt32LittleEndian(token, ChecksumOf(body.Written.Span, isDescending));
        return TokenKey.Seal(token);
    }

    /// <exception cref="InvalidPageTokenException">The token is not one of this order.</exception>
    public TPosition Read(string token, bool isDescending, int? prefixLength = null)
    {
        if (TokenKey.Open(token) is not { Length: >= ChecksumBytes } bytes)
            throw new InvalidPageTokenException();
        var body = bytes.AsMemory(ChecksumBytes);
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes) != ChecksumOf(body.Span, isDescending))
            throw new InvalidPageTokenException();
        var reader = new CompactReader(body);
        var position = ReadValue(ref reader, typeof(TPosition), MarkOf(prefixLength));
        return reader.Complete ? (TPosition)position! : throw new InvalidPageTokenException();
    }

    /// <summary>Null outside a query: a command of any kind of machine must keep its earlier results.</summary>
    private static byte[]? MarkOf(int? prefixLength) => !ValueScope.IsInQuery ? null
        : [.. $"{prefixLength:b}".Select(digit => (byte)(digit == '0' ? ' ' : '\t'))];

    private static ReadOnlyMemory<byte> Checked(ReadOnlyMemory<byte> json, byte[]? mark)
    {
        var found = json.Span[json.Span.TrimEnd(" \t"u8).Length..];
        return mark is null || found.IsEmpty || found.SequenceEqual(mark)
            ? json
            : throw new InvalidPageTokenException();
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
    private static void WriteValue(CompactWriter to, Type type, object? value, ref byte[]? mark)
    {
        to.Flag(value is not null);
        if (value is null)
            return;
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (StorableTypes.IsAtom(type))
        {
            var json = new ArrayBufferWriter<byte>();
            JsonFormat.OfStorable(null).Write(value, type, json);
            if (value is string)
            {
                json.Write(mark);
                mark = null;
            }

            to.Blob(json.WrittenSpan);
            return;
        }

        foreach (var (field, _, _) in StoredRecord.Of(type).Members)
            WriteValue(to, field.FieldType, field.GetValue(value), ref mark);
    }

    private static object? ReadValue(ref CompactReader from, Type type, byte[]? mark)
    {
        if (!from.Flag())
            return JsonContracts.ZeroOf(type) is null ? null : throw new InvalidPageTokenException();
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (StorableTypes.IsAtom(type))
            return JsonFormat.OfStorable(null).Read("", Checked(from.Blob(), mark), type).Value
                ?? throw new InvalidPageTokenException();
        var value = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var (field, _, _) in StoredRecord.Of(type).Members)
            field.SetValue(value, ReadValue(ref from, field.FieldType, mark));
        return value;
    }

    private uint ChecksumOf(ReadOnlySpan<byte> body, bool isDescending) =>
        Crc32C.Append(isDescending ? ~_order : _order, body);
}
