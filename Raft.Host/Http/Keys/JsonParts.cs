using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Raft.Host.Api;
using Raft.Host.Server;

namespace Raft.Host.Http;

/// <summary>
/// Writes JSON with stored values in parts, as fast as the client reads. A value never becomes a string. Its JSON can
/// be six times as large as the memory that the service has reserved. To escape a whole value, System.Text.Json rents
/// up to 16 times its size from a pool that keeps it, outside of all budgets.
/// </summary>
internal sealed class JsonParts : IDisposable
{
    /// <summary>The most bytes of a value that are escaped at a time.</summary>
    public const int PartBytes = 16 * 1024;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly HttpContext _context;
    private long? _counted;                     // the bytes so far, while it only finds out the length

    public JsonParts(HttpContext context) =>
        (_context, Json) = (context, new(_bytes, new() { Encoder = ApiJson.Bodies.Options.Encoder }));

    /// <summary>Writes all that is short.</summary>
    public Utf8JsonWriter Json { get; }

    /// <summary>Sends a response that is one JSON text. A long one is written twice, first for its length.</summary>
    public static async Task Send(HttpContext context, Func<JsonParts, ValueTask> write)
    {
        using var to = new JsonParts(context) { _counted = 0 };
        await write(to);
        to.Json.Flush();
        var isLong = to._counted > 0;
        context.Response.ContentType = JsonAnswer.ContentType;
        context.Response.ContentLength = to._counted + to._bytes.WrittenCount;
        to._counted = null;
        if (isLong)
        {
            to._bytes.ResetWrittenCount();
            to.Json.Reset();
            await write(to);
        }

        await to.Send();
    }

    public void Dispose() => Json.Dispose();

    /// <summary>Adds a text before or after the JSON.</summary>
    public void Add(string text)
    {
        Json.Flush();
        Encoding.UTF8.GetBytes(text, _bytes);
    }

    /// <summary>Writes a key that is UTF-8.</summary>
    public ValueTask Key(ReadOnlyMemory<byte> key) => Write("key", key, isText: true);

    /// <summary>Writes a value as text, or as Base64 under a name that ends with that word.</summary>
    public ValueTask Value(string name, ReadOnlyMemory<byte> value) =>
        Utf8.IsValid(value.Span) ? Write(name, value, isText: true) : Write(name + "Base64", value, isText: false);

    /// <summary>Sends what is written.</summary>
    public async ValueTask Send()
    {
        Json.Flush();
        if (_counted is null)
        {
            var caller = Callers.Of(_context);
            caller.ChargeAtLeast(_bytes.WrittenCount);
            await _context.Response.Body.WriteAsync(_bytes.WrittenMemory, caller.Cancel);
        }

        _counted += _bytes.WrittenCount;
        _bytes.ResetWrittenCount();
    }

    private async ValueTask Write(string name, ReadOnlyMemory<byte> bytes, bool isText)
    {
        Json.WritePropertyName(name);
        do
        {
            var part = bytes[..Math.Min(PartBytes, bytes.Length)];
            bytes = bytes[part.Length..];
            if (isText)
                Json.WriteStringValueSegment(part.Span, isFinalSegment: bytes.IsEmpty);
            else
                Json.WriteBase64StringSegment(part.Span, isFinalSegment: bytes.IsEmpty);
            if (_bytes.WrittenCount + Json.BytesPending >= PartBytes)
                await Send();
        }
        while (!bytes.IsEmpty);
    }
}
