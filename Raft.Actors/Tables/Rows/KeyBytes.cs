using System.Numerics;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Encodes the JSON of a key so that its bytes sort as <see cref="KeyOrder"/> does. No key's bytes begin with those of
/// another, so they can be concatenated. It needs only a <see cref="Shape"/>, which lets any release maintain any
/// index. Stored rows are found by these bytes, so they never change.
/// </summary>
internal static class KeyBytes
{
    /// <summary>The first byte of each value.</summary>
    public const byte Null = 0, NotNull = 1;

    /// <summary>The integer that stands for NaN, below that of any other float or double.</summary>
    public const long RankOfNaN = long.MinValue;

    private const int MaxScale = 28, MaxShortLength = 0x7E;

    /// <summary>Whether a shape has an order. A new name for a combination of flags would move stored keys.</summary>
    public static bool Supports(Shape key) => key.Flatten().All(part =>
        part is { Kind: ShapeKind.Atom or ShapeKind.Record or ShapeKind.EnumMember }
            or { Kind: ShapeKind.Enum, Type: not Shape.Flags });

    /// <summary>Whether a key would move if a later release gave one of its numbers a name.</summary>
    public static bool HasUnnamedEnum(JsonElement value, Shape shape) => value.ValueKind == JsonValueKind.Object
        ? shape.Parts.Any(part => HasUnnamedEnum(value.GetProperty(part.Name), part))
        : shape.Kind == ShapeKind.Enum && value.ValueKind == JsonValueKind.Number;

    /// <summary>The first bytes of all rows of a table or an index.</summary>
    public static byte[] PrefixOf(long id) => new CompactWriter(8).Number(id).Written.ToArray();

    /// <summary>The lowest name above all that have a prefix.</summary>
    public static byte[] After(ReadOnlySpan<byte> prefix)
    {
        var next = prefix.TrimEnd(byte.MaxValue).ToArray();
        next[^1]++;
        return next;
    }

    /// <summary>The bytes of <see cref="Key"/> for the usual keys, without their JSON. Otherwise null.</summary>
    public static CompactWriter? UsualKey(this CompactWriter to, object key, Shape shape) => (key, shape) switch
    {
        (_, { Kind: not ShapeKind.Atom }) => null,
        (int number, { Type: nameof(Int32) }) => to.Byte(NotNull).Integer(number),
        (long number, { Type: nameof(Int64) }) => to.Byte(NotNull).Integer(number),
        (string text, { Type: nameof(String) }) => to.TextKey(text),
        (Guid id, { Type: nameof(Guid) }) => to.Byte(NotNull).Id(id),
        _ => null,
    };

    public static CompactWriter Key(this CompactWriter to, JsonElement value, Shape shape)
    {
        if (value.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined)
            return to.Byte(Null);
        to.Byte(NotNull);
        if (shape.Kind == ShapeKind.Enum)
            return to.Characters(value.ToString()).Byte(0);
        if (shape.Kind == ShapeKind.Atom)
            return Atom(to, value, shape.Type);
        foreach (var part in shape.Parts)
            to.Key(value.GetProperty(part.Name), part);
        return to;
    }

    /// <summary>The bytes of <see cref="Key"/> for a string.</summary>
    public static CompactWriter TextKey(this CompactWriter to, string text) =>
        to.Byte(NotNull).Characters(text).Byte(0);

    /// <summary>
    /// Writes UTF-16 code units, because UTF-8 sorts surrogates differently. None begins with a zero.
    /// </summary>
    public static CompactWriter Characters(this CompactWriter to, ReadOnlySpan<char> text)
    {
        if (!text.ContainsAnyExceptInRange('\0', '~'))
        {
            var bytes = to.Take(text.Length);
            for (var at = 0; at < bytes.Length; at++)
                bytes[at] = (byte)(text[at] + 1);
            return to;
        }

        foreach (var unit in text)
        {
            _ = unit < 0x7F ? to.Byte((byte)(unit + 1))
                : unit < 0x4000 ? to.Byte((byte)(0x80 | (unit >> 8))).Byte((byte)unit)
                : to.Byte(0xC0).Byte((byte)(unit >> 8)).Byte((byte)unit);
        }

        return to;
    }

    /// <summary>Writes the sign and the length, and then the two's complement.</summary>
    public static CompactWriter Integer(this CompactWriter to, BigInteger number)
    {
        var bytes = number.ToByteArray(isBigEndian: true);
        var (length, flip) = (bytes.Length, number.Sign < 0 ? 0xFF : 0);
        if (length <= MaxShortLength)
            return to.Byte((byte)((0x80 + length) ^ flip)).Raw(bytes);
        length = Math.Min(length, ushort.MaxValue);         // only a bound can be that long
        return to.Byte((byte)~flip).Byte((byte)((length >> 8) ^ flip)).Byte((byte)(length ^ flip)).Raw(bytes);
    }

    /// <summary>The same bytes, without an allocation.</summary>
    public static CompactWriter Integer(this CompactWriter to, long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        var length = ((64 - (int)long.LeadingZeroCount(number < 0 ? ~number : number)) / 8) + 1;
        return to.Byte((byte)((0x80 + length) ^ (number < 0 ? 0xFF : 0))).Raw(bytes[^length..]);
    }

    private static CompactWriter Id(this CompactWriter to, Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        id.TryWriteBytes(bytes, bigEndian: true, out _);
        return to.Raw(bytes);
    }

    private static CompactWriter Atom(CompactWriter to, JsonElement value, string type) => type switch
    {
        nameof(String) or nameof(Char) => to.Characters(Read<string>(value)).Byte(0),
        nameof(RaftBytes) => to.Characters(System.Text.Encoding.Latin1.GetString(value.GetBytesFromBase64())).Byte(0),
        nameof(Boolean) => to.Flag(value.GetBoolean()),
        nameof(Guid) => to.Id(value.GetGuid()),
        nameof(Single) => to.Integer(Rank(Read<float>(value))),
        nameof(Double) => to.Integer(Rank(Read<double>(value))),
        nameof(Decimal) => to.Integer(Unscaled(value.GetDecimal())),
        nameof(DateTime) => to.Integer(Read<DateTime>(value).Ticks),
        nameof(DateTimeOffset) => to.Integer(value.GetDateTimeOffset().UtcTicks),
        nameof(DateOnly) => to.Integer(Read<DateOnly>(value).DayNumber),
        nameof(TimeOnly) => to.Integer(Read<TimeOnly>(value).Ticks),
        nameof(TimeSpan) => to.Integer(Read<TimeSpan>(value).Ticks),
        _ when value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var small) => to.Integer(small),
        _ => to.Integer(BigInteger.Parse(value.ToString(), System.Globalization.CultureInfo.InvariantCulture)),
    };

    /// <summary>Reads an atom. Unlike the methods of its element, this keeps half of a surrogate pair.</summary>
    public static T Read<T>(JsonElement value) => value.Deserialize(AtomJson.Of<T>())!;

    // NaN comes first, and the two zeros are one key.
    private static long Rank(double number) =>
        double.IsNaN(number) ? RankOfNaN : Math.Sign(number) * BitConverter.DoubleToInt64Bits(Math.Abs(number));

    // 1.0 and 1.00 are one key.
    private static BigInteger Unscaled(decimal number)
    {
        var bits = decimal.GetBits(number);
        return new BigInteger(new decimal(bits[0], bits[1], bits[2], number < 0, 0))
            * BigInteger.Pow(10, MaxScale - number.Scale);
    }
}
