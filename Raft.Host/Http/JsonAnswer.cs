using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Machines;
using Raft.Host.Api;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Writes the JSON of an answer as a whole, with its length. Each thread reuses its writer.</summary>
internal static class JsonAnswer
{
    public const string ContentType = "application/json; charset=utf-8";

    // The largest buffer that a thread keeps for its next answer.
    private const int MostKept = 64 * 1024;

    private static readonly JsonEncodedText KeyName = JsonEncodedText.Encode("key");
    private static readonly JsonEncodedText ValueName = JsonEncodedText.Encode("value");
    private static readonly JsonEncodedText Base64Name = JsonEncodedText.Encode("valueBase64");
    private static readonly JsonEncodedText IndexName = JsonEncodedText.Encode("index");
    private static readonly JsonEncodedText TermName = JsonEncodedText.Encode("term");

    [ThreadStatic]
    private static Writer? _kept;

    /// <summary>Any body.</summary>
    public static Task Send<T>(HttpContext context, T body, JsonTypeInfo<T> type, string contentType = ContentType)
    {
        var writer = Begin();
        JsonSerializer.Serialize(writer.Json, body, type);
        return End(context, writer, contentType);
    }

    /// <summary>A <see cref="WrittenBody"/>, of which there is one for each write.</summary>
    public static Task Written(HttpContext context, string key, long index, long term)
    {
        var writer = Begin();
        writer.Json.WriteStartObject();
        writer.Json.WriteString(KeyName, key);
        Place(writer.Json, index, term);
        return End(context, writer, ContentType);
    }

    /// <summary>An <see cref="ItemBody"/> with a short value, of which there is one for each read.</summary>
    public static Task Item(HttpContext context, KeyValueItem item)
    {
        var writer = Begin();
        var value = item.Value.Span;
        writer.Json.WriteStartObject();
        writer.Json.WriteString(KeyName, item.Key);
        if (Utf8.IsValid(value))
            writer.Json.WriteString(ValueName, value);
        else
            writer.Json.WriteBase64String(Base64Name, value);
        Place(writer.Json, item.Index, item.Term);
        return End(context, writer, ContentType);
    }

    private static void Place(Utf8JsonWriter json, long index, long term)
    {
        json.WriteNumber(IndexName, index);
        json.WriteNumber(TermName, term);
        json.WriteEndObject();
    }

    private static Writer Begin()
    {
        var writer = _kept ?? new Writer();
        _kept = null;                           // after an exception the writer is not used again
        return writer;
    }

    private static Task End(HttpContext context, Writer writer, string contentType)
    {
        writer.Json.Flush();
        // Escapes can make JSON much larger than what the service has reserved. Only reads have large bodies here.
        if (writer.Bytes.WrittenCount > MemoryBudget.SmallBytes)
            Callers.Of(context).Reserve(writer.Bytes.WrittenCount);
        var response = context.Response;
        response.ContentType = contentType;
        response.ContentLength = writer.Bytes.WrittenCount;
        // The server sends it with the head, at the end of the request.
        response.BodyWriter.Write(writer.Bytes.WrittenSpan);
        if (writer.Bytes.Capacity <= MostKept)
        {
            writer.Bytes.ResetWrittenCount();
            writer.Json.Reset();
            _kept = writer;
        }

        return Task.CompletedTask;
    }

    private sealed class Writer
    {
        public Writer() =>
            Json = new Utf8JsonWriter(Bytes, new JsonWriterOptions { Encoder = ApiJson.Bodies.Options.Encoder });

        public ArrayBufferWriter<byte> Bytes { get; } = new(1024);

        public Utf8JsonWriter Json { get; }
    }
}
