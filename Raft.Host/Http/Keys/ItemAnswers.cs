using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Api;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Writes the responses that have stored values, with <see cref="JsonParts"/>.</summary>
internal static class ItemAnswers
{
    /// <summary>An <see cref="ItemBody"/>.</summary>
    public static Task Item(HttpContext context, KeyValueItem item) => item.Value.Length <= JsonParts.PartBytes
        ? JsonAnswer.Item(context, item)
        : JsonParts.Send(context, to => Write(to, Encoding.UTF8.GetBytes(item.Key), item.Value, item.Index, item.Term));

    /// <summary>A <see cref="ListBody"/>.</summary>
    public static Task List(HttpContext context, KeyPage page) => JsonParts.Send(context, async to =>
    {
        to.Json.WriteStartObject();
        to.Json.WriteStartArray("items");
        foreach (var item in page.Items)
            await Write(to, Encoding.UTF8.GetBytes(item.Key), item.Value, item.Index, term: null);
        to.Json.WriteEndArray();
        if (page.More)
            to.Json.WriteBoolean("more", true);
        if (page.Revision is { } revision)
            to.Json.WriteNumber("revision", revision);
        if (page.Omitted > 0)
            to.Json.WriteNumber("omitted", page.Omitted);
        to.Json.WriteEndObject();
    });

    /// <summary>A <see cref="TransactionAnswerBody"/>.</summary>
    public static Task Transaction(HttpContext context, KeyValueReply.Executed done) =>
        JsonParts.Send(context, to => Write(to, done));

    /// <summary>A <see cref="WatchBody"/> for a key.</summary>
    /// <param name="to">Gets it.</param>
    /// <param name="name">The kind of the event.</param>
    /// <param name="change">The key and its value.</param>
    /// <param name="withPrevious">Whether the event has the value before.</param>
    public static async ValueTask Event(JsonParts to, string name, KeyValueChange change, bool withPrevious)
    {
        to.Json.WriteStartObject();
        to.Json.WriteString("event", name);
        to.Json.WriteNumber("index", change.Index);
        to.Json.WriteNumber("term", change.Term);
        await to.Key(Encoding.UTF8.GetBytes(change.Key));
        if (change.Value is { } value)
            await to.Value("value", value);
        else
            to.Json.WriteBoolean("deleted", true);
        if (withPrevious && change.Previous is { } previous)
            await to.Value("previous", previous);
        to.Json.WriteEndObject();
    }

    private static async ValueTask Write(JsonParts to, KeyValueReply.Executed done)
    {
        to.Json.WriteStartObject();
        to.Json.WriteBoolean("succeeded", done.Result.Succeeded);
        to.Json.WriteNumber("index", done.Index);
        to.Json.WriteNumber("term", done.Term);
        await Write(to, done.Result.Results);
        to.Json.WriteEndObject();
    }

    private static async Task Write(JsonParts to, IReadOnlyList<OperationResult> results)
    {
        to.Json.WriteStartArray("results");
        foreach (var result in results)
        {
            to.Json.WriteStartObject();
            switch (result)
            {
                case OperationResult.Read read:
                    await Write(to, read.Range);
                    break;
                case OperationResult.Delete delete:
                    to.Json.WriteNumber("deleted", delete.Count);
                    break;
                case OperationResult.Nested nested:
                    to.Json.WriteBoolean("succeeded", nested.Succeeded);
                    await Write(to, nested.Results);
                    break;
            }

            to.Json.WriteEndObject();
        }

        to.Json.WriteEndArray();
    }

    private static async Task Write(JsonParts to, RangeResult range)
    {
        to.Json.WriteStartArray("items");
        var omitted = 0;
        foreach (var item in range.Items)
        {
            if (Utf8.IsValid(item.Key.Span))
                await Write(to, item.Key, item.Value, item.Modified, item.Term);
            else
                omitted++;
        }

        to.Json.WriteEndArray();
        if (range.More)
            to.Json.WriteBoolean("more", true);
        if (omitted > 0)
            to.Json.WriteNumber("omitted", omitted);
    }

    private static async ValueTask Write(
        JsonParts to, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, long index, long? term)
    {
        to.Json.WriteStartObject();
        await to.Key(key);
        await to.Value("value", value);
        to.Json.WriteNumber("index", index);
        if (term is { } known)
            to.Json.WriteNumber("term", known);
        to.Json.WriteEndObject();
    }
}
