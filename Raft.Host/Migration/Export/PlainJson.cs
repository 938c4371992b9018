using System.Buffers;
using System.Text;
using System.Text.Json;
using Raft.Actors.Machines;

namespace Raft.Host.Migration;

/// <summary>
/// Rewrites stored JSON for <c>json_each</c>. The stored form names the comparer of strings, as in
/// <c>{"Ordinal":["a"]}</c>, and has a map as an array of pairs. Here a set is an array, and a map an object. Single
/// values are copied as bytes, because a reader refuses half of a surrogate pair.
/// </summary>
internal sealed class PlainJson
{
    private readonly ArrayBufferWriter<byte> _plain = new();

    /// <summary>Whether the stored form of a shape can differ from the plain one.</summary>
    public static bool Changes(Shape shape) => shape.Flatten().Any(
        part => part is { Kind: ShapeKind.Recursive } or { Kind: ShapeKind.Collection, Type: Shape.Map or Shape.Set });

    /// <summary>The result is valid until the next call.</summary>
    public ReadOnlySpan<byte> Of(ReadOnlySpan<byte> stored, ShapePlace place)
    {
        _plain.ResetWrittenCount();
        var reader = new Utf8JsonReader(stored, new JsonReaderOptions { MaxDepth = int.MaxValue });
        reader.Read();
        Value(ref reader, stored, place);
        return _plain.WrittenSpan;
    }

    /// <summary>Passes the present value, and returns its bytes.</summary>
    private static ReadOnlySpan<byte> Raw(scoped ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return json[start..(int)reader.BytesConsumed];
    }

    private void Value(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, ShapePlace place)
    {
        switch (place.Stored.Kind, reader.TokenType)
        {
            case (ShapeKind.Record, JsonTokenType.StartObject):
                Record(ref reader, json, place);
                break;
            case (ShapeKind.Collection, JsonTokenType.StartArray):
                Items(ref reader, json, place);
                break;
            case (ShapeKind.Collection, JsonTokenType.StartObject):
                reader.Read();                  // the comparer
                reader.Read();
                Items(ref reader, json, place);
                reader.Read();
                break;
            default:
                _plain.Write(Raw(ref reader, json));
                break;
        }
    }

    private void Record(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, ShapePlace record)
    {
        var variant = record;
        _plain.Write("{"u8);
        for (var comma = ""u8; reader.Read() && reader.TokenType == JsonTokenType.PropertyName; comma = ","u8)
        {
            var name = reader.GetString()!;
            _plain.Write(comma);
            _plain.Write(json[(int)reader.TokenStartIndex..(int)reader.BytesConsumed]);     // with its colon
            reader.Read();
            if (variant.Stored.Find(name) is { } property)
            {
                Value(ref reader, json, variant.Enter(property));
                continue;
            }

            var subclass = reader.TokenType == JsonTokenType.String
                ? reader.GetString()!
                : Encoding.UTF8.GetString(reader.ValueSpan);
            variant = record.Enter((name == record.Stored.Type ? record.Stored.Find(subclass, isChoice: true) : null)
                ?? throw new InvalidDataException($"a value of {record.Path} has a name that its catalog lacks"));
            _plain.Write(Raw(ref reader, json));
        }

        _plain.Write("}"u8);
    }

    private void Items(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, ShapePlace collection)
    {
        var (first, isMap) = (collection.Item(0), collection.Stored.Type == Shape.Map);
        var hasNames = isMap && first.Stored.Kind != ShapeKind.Record;
        _plain.Write(hasNames ? "{"u8 : "["u8);
        for (var comma = ""u8; reader.Read() && reader.TokenType != JsonTokenType.EndArray; comma = ","u8)
        {
            _plain.Write(comma);
            if (!isMap)
            {
                Value(ref reader, json, first);
                continue;
            }

            reader.Read();
            if (hasNames)
                Name(Raw(ref reader, json));
            else
            {
                _plain.Write("{\"key\":"u8);
                Value(ref reader, json, first);
                _plain.Write(",\"value\":"u8);
            }

            reader.Read();
            Value(ref reader, json, collection.Item(1));
            reader.Read();
            _plain.Write(hasNames ? ""u8 : "}"u8);
        }

        _plain.Write(hasNames ? "}"u8 : "]"u8);
    }

    /// <summary>A key that is no string, such as a number, becomes the text of its JSON.</summary>
    private void Name(ReadOnlySpan<byte> key)
    {
        _plain.Write("\""u8);
        _plain.Write(key[0] == '"' ? key[1..^1] : JsonEncodedText.Encode(key).EncodedUtf8Bytes);
        _plain.Write("\":"u8);
    }
}
