using System.Buffers;
using System.Text.Json;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Client;
using Raft.Actors.Store;
using Raft.Host.Api;

namespace Raft.Host.Http;

/// <summary>
/// Writes a <see cref="TransactionAnswerBody"/> in parts, as fast as its client reads. The transaction may be applied,
/// so its response cannot be refused, and JSON can be six times as large as the memory that the service has reserved.
/// </summary>
internal sealed class TransactionAnswer : IDisposable
{
    private const int PartBytes = 16 * 1024;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly HttpContext _context;
    private readonly Utf8JsonWriter _json;

    private TransactionAnswer(HttpContext context) =>
        (_context, _json) = (context, new(_bytes, new() { Encoder = TransactionJson.Bodies.Options.Encoder }));

    public static async Task Send(HttpContext context, KeyValueReply.Executed done)
    {
        context.Response.ContentType = "application/json; charset=utf-8";
        using var answer = new TransactionAnswer(context);
        await answer.Write(done);
    }

    public void Dispose() => _json.Dispose();

    private async Task Write(KeyValueReply.Executed done)
    {
        _json.WriteStartObject();
        _json.WriteBoolean("succeeded", done.Result.Succeeded);
        _json.WriteNumber("index", done.Index);
        _json.WriteNumber("term", done.Term);
        await Write(done.Result.Results);
        _json.WriteEndObject();
        _json.Flush();
        if (!_context.Response.HasStarted)
            _context.Response.ContentLength = _bytes.WrittenCount;
        await SendPart(least: 0);
    }

    private async Task Write(IReadOnlyList<OperationResult> results)
    {
        _json.WriteStartArray("results");
        foreach (var result in results)
        {
            _json.WriteStartObject();
            switch (result)
            {
                case OperationResult.Read read:
                    await Write(read.Range);
                    break;
                case OperationResult.Delete delete:
                    _json.WriteNumber("deleted", delete.Count);
                    break;
                case OperationResult.Nested nested:
                    _json.WriteBoolean("succeeded", nested.Succeeded);
                    await Write(nested.Results);
                    break;
            }

            _json.WriteEndObject();
        }

        _json.WriteEndArray();
    }

    private async Task Write(RangeResult range)
    {
        _json.WriteStartArray("items");
        var omitted = 0;
        foreach (var item in range.Items)
        {
            if (!Utf8.IsValid(item.Key.Span))
            {
                omitted++;
                continue;
            }

            _json.WriteStartObject();
            await Write("key", item.Key, isText: true);
            var isText = Utf8.IsValid(item.Value.Span);
            await Write(isText ? "value" : "valueBase64", item.Value, isText);
            _json.WriteNumber("index", item.Modified);
            _json.WriteNumber("term", item.Term);
            _json.WriteEndObject();
        }

        _json.WriteEndArray();
        if (range.More)
            _json.WriteBoolean("more", true);
        if (omitted > 0)
            _json.WriteNumber("omitted", omitted);
    }

    private async ValueTask Write(string name, ReadOnlyMemory<byte> bytes, bool isText)
    {
        _json.WritePropertyName(name);
        do
        {
            var part = bytes[..Math.Min(PartBytes, bytes.Length)];
            bytes = bytes[part.Length..];
            if (isText)
                _json.WriteStringValueSegment(part.Span, isFinalSegment: bytes.IsEmpty);
            else
                _json.WriteBase64StringSegment(part.Span, isFinalSegment: bytes.IsEmpty);
            await SendPart(PartBytes);
        }
        while (!bytes.IsEmpty);
    }

    private async ValueTask SendPart(int least)
    {
        if (_bytes.WrittenCount + _json.BytesPending < least)
            return;
        _json.Flush();
        await _context.Response.Body.WriteAsync(_bytes.WrittenMemory, _context.RequestAborted);
        _bytes.ResetWrittenCount();
    }
}
