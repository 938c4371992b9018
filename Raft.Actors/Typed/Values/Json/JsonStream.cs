using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Reads JSON of any size with a small buffer. System.Text.Json streams objects and lists itself, but buffers the whole
/// value for a converter. So this class reads each large collection of <see cref="JsonCollections"/> item by item, and
/// gives the serializer only a number for it, with which the converter takes the finished <see cref="Part"/>.
/// </summary>
/// <param name="source">The stream. This class reads no more than the JSON from it.</param>
/// <param name="length">The length of the JSON.</param>
/// <param name="options">The options of the format.</param>
/// <param name="check">Takes the large collections of a value that is only read to be compared; or null.</param>
internal sealed class JsonStream(Stream source, long length, JsonSerializerOptions options, ReadBackCheck? check = null)
{
    private const int WindowBytes = 64 << 10;

    [ThreadStatic]
    private static List<object>? _parts;

    private byte[] _buffer = new byte[Math.Min(length, 4 * WindowBytes)];
    private Memory<byte> _unread;
    private long _left = length;

    /// <summary>The collection that a number stands for.</summary>
    public static object Part(int number) => _parts?.ElementAtOrDefault(number) ?? throw new JsonException();

    /// <summary>Reads the next value.</summary>
    public T Read<T>() => (T)Read(typeof(T))!;

    /// <summary>Reads the next value.</summary>
    /// <param name="type">Its declared type.</param>
    /// <param name="written">For the check: what it was written from.</param>
    public object? Read(Type type, object? written = null)
    {
        var outer = _parts;
        try
        {
            _parts = null;
            if (TakeSmall() is { } whole)
                return JsonSerializer.Deserialize(whole.Span, options.GetTypeInfo(type));
            _parts = [];
            using var pieces = new Pieces(Copy(type, written).GetEnumerator());
            return JsonSerializer.Deserialize(pieces, options.GetTypeInfo(type));
        }
        finally
        {
            _parts = outer;
        }
    }

    /// <summary>
    /// Begins a large collection of <see cref="JsonCollections"/>. Returns the name before its items, and a sequence
    /// that stops before each item. The caller enumerates it once, and reads an item at each stop.
    /// </summary>
    public (string Head, IEnumerable<JsonStream> Items) OpenCollection()
    {
        var head = Take('{') ? TextOf(TakeName()) : null;
        if (head is not null)
            Expect(':');
        return (head ?? "", Items());

        IEnumerable<JsonStream> Items()
        {
            Expect('[');
            do
                yield return this;
            while (Take(','));
            Expect(']');
            if (head is not null)
                Expect('}');
        }
    }

    /// <summary>Takes a character of the syntax, which must be the next one.</summary>
    public void Expect(char sign)
    {
        if (!Take(sign))
            throw new JsonException($"'{sign}' is missing");
    }

    private static string TextOf(ReadOnlyMemory<byte> value) => JsonElement.Parse(value.Span).ToString();

    private ReadOnlyMemory<byte> TakeName() => TakeSmall() ?? throw new JsonException("a name is missing");

    private bool Take(char sign)
    {
        if (Peek() != sign)
            return false;
        _unread = _unread[1..];
        return true;
    }

    private char Peek()
    {
        for (; ; _unread = _unread[1..])
        {
            if (_unread.Length < WindowBytes && _left > 0)
                Fill();
            if (_unread.IsEmpty)
                throw new JsonException("the JSON ends too early");
            if (_unread.Span[0] > ' ')
                return (char)_unread.Span[0];
        }
    }

    private void Fill()
    {
        if (_unread.Length == _buffer.Length)
            _buffer = new byte[2L * _buffer.Length];
        _unread.CopyTo(_buffer);
        var wanted = (int)Math.Min(_left, _buffer.Length - _unread.Length);
        var got = source.ReadAtLeast(_buffer.AsSpan(_unread.Length, wanted), wanted, throwOnEndOfStream: false);
        _left = got < wanted ? 0 : _left - got;
        _unread = _buffer.AsMemory(0, _unread.Length + got);
    }

    /// <summary>Takes the next value, unless it is an array or an object that the buffer does not have whole.</summary>
    private ReadOnlyMemory<byte>? TakeSmall()
    {
        for (var first = Peek(); ; Fill())
        {
            var reader = new Utf8JsonReader(_unread.Span, _left == 0, new(new() { MaxDepth = options.MaxDepth }));
            if (reader.Read() && reader.TrySkip())
            {
                var value = _unread[..(int)reader.BytesConsumed];
                _unread = _unread[value.Length..];
                return value;
            }

            if (first is '[' or '{')
                return null;
        }
    }

    /// <summary>The pieces of the next value. Its type is null if a user's converter reads it.</summary>
    private IEnumerable<ReadOnlyMemory<byte>> Copy(Type? type, object? written)
    {
        if (TakeSmall() is { } whole)
            return [whole];
        var contract = type is null ? null : options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        if (written is not null && StorableTypes.IsCollection(contract!.Type)
            && (contract.Kind == JsonTypeInfoKind.Enumerable || contract.Converter is JsonCollections.IConverter))
        {
            check!.CompareItems(this, contract.Type, written);
            return ["null"u8.ToArray()];
        }

        if (contract?.Converter is not JsonCollections.IConverter collection)
            return CopyContents(contract, written);
        _parts!.Add(collection.Read(this));
        return [Encoding.UTF8.GetBytes((_parts.Count - 1).ToString(CultureInfo.InvariantCulture))];
    }

    private IEnumerable<ReadOnlyMemory<byte>> CopyContents(JsonTypeInfo? contract, object? written)
    {
        var isObject = Peek() == '{';
        do
        {
            yield return TakeSign();
            var type = contract?.Kind == JsonTypeInfoKind.Enumerable && !isObject ? contract.ElementType : null;
            var (name, part) = (default(string), default(object));
            if (isObject)
            {
                var quoted = TakeName();
                name = TextOf(quoted);
                var member = contract?.Properties
                    .FirstOrDefault(one => one.Name == name && one.CustomConverter is null);
                type = member?.PropertyType;
                part = written is null || member is null || IsReadWhole(member, contract!)
                    ? null
                    : member.Get!(written);
                yield return quoted;
                yield return TakeSign();
            }

            foreach (var piece in Copy(type, part))
            {
                if (contract?.PolymorphismOptions is { } family && name == family.TypeDiscriminatorPropertyName)
                    contract = family.DerivedTypes.Where(one => $"{one.TypeDiscriminator}" == TextOf(piece))
                        .Select(one => options.GetTypeInfo(one.DerivedType)).FirstOrDefault();
                yield return piece;
            }
        }
        while (Peek() == ',');
        yield return TakeSign();
    }

    // A callback expects its whole object, and only the serializer applies [JsonNumberHandling] to a list's numbers.
    private bool IsReadWhole(JsonPropertyInfo member, JsonTypeInfo owner) => owner.OnDeserialized is not null
        || ((member.NumberHandling ?? owner.NumberHandling) is not null
            && options.GetTypeInfo(member.PropertyType) is { Kind: JsonTypeInfoKind.Enumerable, ElementType: { } item }
            && StorableTypes.IsAtom(Nullable.GetUnderlyingType(item) ?? item));

    // The serializer checks that it is the right one.
    private Memory<byte> TakeSign()
    {
        Peek();
        var sign = _unread[..1];
        _unread = _unread[1..];
        return sign;
    }

    private sealed class Pieces(IEnumerator<ReadOnlyMemory<byte>> all) : SimpleStream
    {
        private ReadOnlyMemory<byte> _piece;

        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            if (_piece.IsEmpty && all.MoveNext())
                _piece = all.Current;
            var count = Math.Min(buffer.Length, _piece.Length);
            _piece.Span[..count].CopyTo(buffer);
            _piece = _piece[count..];
            return count;
        }
    }
}
