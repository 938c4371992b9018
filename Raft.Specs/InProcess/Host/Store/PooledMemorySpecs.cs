using System.Collections.Concurrent;
using System.Diagnostics.Tracing;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>
/// The shared pool of arrays keeps what a request has rented, outside of all budgets. So no response rents an array for
/// a whole value. The pool belongs to the process, so nothing runs beside these specs.
/// </summary>
[CollectionDefinition(nameof(PooledMemorySpecs), DisableParallelization = true)]
[Collection(nameof(PooledMemorySpecs))]
public sealed class PooledMemorySpecs : ServiceFixture
{
    private const int Size = 700_000;

    /// <summary>A value of control characters, which JSON escapes, and one whose Base64 has plus signs.</summary>
    [Theory]
    [InlineData(0x01)]
    [InlineData(0xFB)]
    public async Task No_response_rents_an_array_as_large_as_its_value(byte filling)
    {
        var value = Enumerable.Repeat(filling, Size).ToArray();
        var put = new PutRequest { Key = Bytes("a/1"), Value = ByteString.CopyFrom(value) };
        await Client.Must<PutResponse>("Put", put, Ana);
        var index = (await Client.Must<PutResponse>("Put", put, Ana)).Header.Revision;
        var command = KeyValueCodec.Encode(new KeyValueCommand.Put("a/1", value));
        Node.Operations.Page = new LogPage(
            1, 1, 1, [new LogEntry { Index = 1, Term = 1, Kind = EntryKind.Command, Payload = command }]);

        using var rents = new Rents();
        var get = await Body("GET", "/v1/kv/a/1");
        var list = await Body("GET", "/v1/kv?prefix=a/");
        var read = await Body("POST", "/v1/txn", """{"then":[{"get":"a/1"}]}""");
        var range = await Body("POST", "/v3/kv/range", $"{new RangeRequest { Key = put.Key }}");
        var log = await Body("GET", "/v1/log");
        var events = await Body("GET", $"/v1/watch?key=a/1&previous&from={index}", events: 2);
        Assert.DoesNotContain(rents.Lengths, length => length > Size);

        var item = JsonSerializer.Deserialize(get, ApiJson.Bodies.ItemBody)!;
        var stored = new KeyValueItem("a/1", value, index, item.Term);
        Assert.Equal(ItemBody.Of(stored), item);
        Assert.Equal([ListItemBody.Of(stored)], JsonSerializer.Deserialize(list, ApiJson.Bodies.ListBody)!.Items);
        Assert.Equal(put.Value, RangeResponse.Parser.ParseJson(range).Kvs.Single().Value);
        Assert.Contains(get, read, StringComparison.Ordinal);
        Assert.Equal(
            CommandBody.Of(command), JsonSerializer.Deserialize(log, ApiJson.Bodies.LogBody)!.Entries[0].Command);
        Assert.Equal(
            WatchBody.Of(stored) with { Event = "change", Previous = item.Value, PreviousBase64 = item.ValueBase64 },
            JsonSerializer.Deserialize(events.Split("data: ")[2].Split('\n')[0], WatchJson.Bodies.WatchBody));
    }

    // The methods that read a line or a whole body rent arrays themselves.
    private async Task<string> Body(string method, string path, string? body = null, int events = int.MaxValue)
    {
        using var response = await Client.Begin(method, path, body, Admin);
        using var reader = new StreamReader(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
        var (text, part) = (new StringBuilder(), new char[16 * 1024]);
        while (events > 0
            && await reader.ReadAsync(part, 0, part.Length).WaitAsync(ThreeProtocols.MaxWait) is > 0 and var count)
        {
            text.Append(part, 0, count);
            events -= part.AsSpan(0, count).Count('}');
        }

        if (path.StartsWith("/v1/kv", StringComparison.Ordinal))
            Assert.Equal(text.Length, response.Content.Headers.ContentLength);
        return text.ToString();
    }

    /// <summary>Records the lengths of the arrays that this process rents.</summary>
    private sealed class Rents : EventListener
    {
        public ConcurrentQueue<int> Lengths { get; } = new();

        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name == "System.Buffers.ArrayPoolEventSource")
                EnableEvents(eventSource, EventLevel.Verbose);
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            if (eventData is { EventName: "BufferRented", Payload: [_, int length, ..] })
                Lengths.Enqueue(length);
        }
    }
}
