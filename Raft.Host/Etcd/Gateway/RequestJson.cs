using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>
/// Reads a request from JSON, and skips unknown fields. Google's parser does not suffice: it reads each number as a
/// double, which rounds the ids of leases and members, and it copies a large value character by character.
/// </summary>
internal static class RequestJson
{
    // A nested transaction has three levels of JSON, and Protobuf allows 50 of them.
    private const int MaxDepth = 150;

    private const NumberStyles Spellings =
        NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;

    /// <summary>Reads the messages of a body. An empty body has none.</summary>
    /// <param name="json">The body.</param>
    /// <param name="type">The type of the messages.</param>
    /// <param name="most">The most messages.</param>
    /// <exception cref="JsonException">The text is no such message.</exception>
    /// <exception cref="InvalidOperationException">A text in it is not Unicode.</exception>
    public static List<IMessage> Read(ReadOnlySpan<byte> json, MessageDescriptor type, int most)
    {
        var messages = new List<IMessage>(1);
        var reader = new Utf8JsonReader(json, new() { AllowMultipleValues = most > 1, MaxDepth = MaxDepth });
        while (!json.IsEmpty && reader.Read())
        {
            if (messages.Count == most)
                throw EtcdError.TooLarge(new Limit($"A body may have {most} requests.", null));
            messages.Add(ReadMessage(ref reader, type) ?? throw new JsonException("a request must be an object"));
        }

        return messages;
    }

    private static IMessage? ReadMessage(ref Utf8JsonReader reader, MessageDescriptor type)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
            return null;
        var message = type.Parser.ParseFrom(ByteString.Empty);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var field = FieldOf(ref reader, type);
            reader.Read();
            if (field is null || reader.TokenType == JsonTokenType.Null)
                reader.Skip();
            else if (field.ContainingOneof?.Accessor.GetCaseFieldDescriptor(message) is { } other)
                throw new JsonException($"{other.Name} and {field.Name} exclude each other");
            else if (field.IsRepeated)
                ReadList(ref reader, field, (IList)field.Accessor.GetValue(message));
            else
                field.Accessor.SetValue(message, ReadValue(ref reader, field));
        }

        return message;
    }

    private static FieldDescriptor? FieldOf(ref Utf8JsonReader reader, MessageDescriptor type)
    {
        foreach (var field in type.Fields.InDeclarationOrder())
        {
            if (reader.ValueTextEquals(field.Name) || reader.ValueTextEquals(field.JsonName))
                return field;
        }

        return null;
    }

    private static void ReadList(ref Utf8JsonReader reader, FieldDescriptor field, IList items)
    {
        if (reader.TokenType != JsonTokenType.StartArray)
            throw new JsonException($"{field.Name} must be an array");
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            items.Add(ReadValue(ref reader, field));
    }

    private static object ReadValue(ref Utf8JsonReader reader, FieldDescriptor field)
    {
        var value = (field.FieldType, reader.TokenType) switch
        {
            (FieldType.Message, _) => ReadMessage(ref reader, field.MessageType),
            (FieldType.Bytes, JsonTokenType.String) => ReadBytes(ref reader),
            (FieldType.String, JsonTokenType.String) => reader.GetString(),
            (FieldType.Bool, JsonTokenType.True or JsonTokenType.False) => reader.GetBoolean(),
            (FieldType.Enum, JsonTokenType.String) => field.EnumType.FindValueByName(reader.GetString())?.Number,
            (FieldType.Enum, _) => ReadInteger<int>(ref reader),
            (FieldType.Int64, _) => ReadInteger<long>(ref reader),
            (FieldType.UInt64, _) => ReadInteger<ulong>(ref reader),
            (FieldType.UInt32, _) => ReadInteger<uint>(ref reader),
            _ => null,
        };
        return value ?? throw new JsonException($"{field.Name} must be " + field.FieldType switch
        {
            FieldType.Message => "an object",
            FieldType.Bytes => "a string in Base64",
            FieldType.Enum => $"one of {string.Join(", ", field.EnumType.Values.Select(one => one.Name))}",
            var other => $"of the type {other.ToString().ToLowerInvariant()}",
        });
    }

    /// <summary>An integer may be in quotes, and may have an exponent or zeros after a point.</summary>
    private static object? ReadInteger<T>(ref Utf8JsonReader reader)
        where T : IBinaryInteger<T> =>
        reader.TokenType is JsonTokenType.Number or JsonTokenType.String
        && T.TryParse(reader.ValueSpan, Spellings, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>As in etcd, Base64 may lack its padding, and may use the alphabet for URLs.</summary>
    private static ByteString? ReadBytes(ref Utf8JsonReader reader)
    {
        if (reader.TryGetBytesFromBase64(out var bytes))
            return UnsafeByteOperations.UnsafeWrap(bytes);
        var text = reader.GetString()!.Replace('-', '+').Replace('_', '/');
        bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out var length)
            || Convert.TryFromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='), bytes, out length)
            ? ByteString.CopyFrom(bytes, 0, length)
            : null;
    }
}
