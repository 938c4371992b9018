using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Bench;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// Many watchers of one prefix, on all nodes, while a client writes at a fixed rate. Each value has the time at which
/// its write was due, so a write that is late counts too.
/// </summary>
internal sealed class Watchers
{
    public const int Count = 1000;
    public const int PutsPerSecond = 1000;

    private const string Prefix = "watched/";
    private const int StreamsPerNode = 4, ValueBytes = 128;
    private const int WarmUpSeconds = 4, Seconds = 4;

    private readonly Stopwatch _clock = new();

    // The beginning of each value. A client that parsed a million events a second would leave no core to the nodes.
    private static ReadOnlySpan<byte> Mark => "was due:"u8;

    /// <summary>Returns the times from a write to its events, for each node.</summary>
    public async Task<IReadOnlyList<LatencyHistogram>> Run(Contender target)
    {
        var streams = target.Nodes.Count * StreamsPerNode;
        var created = new CountdownEvent(Count);
        var watching = Enumerable.Range(0, streams).Select(stream => Task.Run(() => Watch(
            target.Nodes[stream / StreamsPerNode], (Count + stream) / streams, created))).ToList();
        using (created)
        {
            Assert.True(created.Wait(ProcessCluster.MaxWait), "not all watches were created");
            await Write(target.Leader);
            var times = await Task.WhenAll(watching).WaitAsync(ProcessCluster.MaxWait);
            return [.. times.Chunk(StreamsPerNode).Select(Sum)];
        }
    }

    private static LatencyHistogram Sum(LatencyHistogram[] parts)
    {
        var all = new LatencyHistogram();
        foreach (var part in parts)
            all.Add(part);
        return all;
    }

    private async Task Write(Uri leader)
    {
        await using var target = new EtcdTarget(leader, clients: 1, ProcessCluster.MaxWait);
        var puts = new List<Task<BenchResult>>();
        _clock.Start();
        for (var number = 0; number < (WarmUpSeconds + Seconds) * PutsPerSecond; number++)
        {
            var due = TimeSpan.FromSeconds((double)number / PutsPerSecond);
            if (due > _clock.Elapsed)
                await Task.Delay(1);
            var value = new byte[ValueBytes];
            Mark.CopyTo(value);
            BinaryPrimitives.WriteInt64LittleEndian(
                value.AsSpan(Mark.Length), Math.Min(due.Ticks, _clock.Elapsed.Ticks));
            puts.Add(target.Put(0, $"{Prefix}{number % 100}", value, CancellationToken.None));
        }

        Assert.All(await Task.WhenAll(puts), put => Assert.True(put.Ok, put.Error));
    }

    /// <summary>Reads the events of some watches on one stream, until each of them has all writes.</summary>
    private async Task<LatencyHistogram> Watch(Uri node, int watches, CountdownEvent created)
    {
        using var channel = Pages.Channel(node);
        var (times, left) = (new LatencyHistogram(), watches * (WarmUpSeconds + Seconds) * PutsPerSecond);
        var method = new Method<WatchRequest, WatchResponse>(
            MethodType.DuplexStreaming, "etcdserverpb.Watch", "Watch",
            Marshallers.Create(request => request.ToByteArray(), WatchRequest.Parser.ParseFrom),
            Marshallers.Create((_, _) => { }, message =>
            {
                var bytes = message.PayloadAsReadOnlySequence();
                var events = Record(bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray(), times);
                left -= events;
                return events > 0 ? new WatchResponse() : WatchResponse.Parser.ParseFrom(bytes);
            }));
        using var call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(method, null, default);
        var create = new WatchCreateRequest { Key = ByteString.CopyFromUtf8(Prefix), RangeEnd = Pages.EndOf(Prefix) };
        for (var i = 0; i < watches; i++)
            await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = create });
        while (left > 0)
        {
            Assert.True(await call.ResponseStream.MoveNext(), "the stream has ended");
            var response = call.ResponseStream.Current;
            Assert.False(response.Canceled, response.CancelReason);
            if (response.Created)
                created.Signal();
        }

        return times;
    }

    /// <summary>Records the times of the events in a response, and returns their number.</summary>
    private int Record(ReadOnlySpan<byte> response, LatencyHistogram times)
    {
        var (events, now) = (0, _clock.Elapsed);
        for (; response.IndexOf(Mark) is >= 0 and var at; events++, response = response[(at + ValueBytes)..])
        {
            var due = TimeSpan.FromTicks(BinaryPrimitives.ReadInt64LittleEndian(response[(at + Mark.Length)..]));
            if (due.TotalSeconds >= WarmUpSeconds)
                times.Add(now - due);
        }

        return events;
    }
}
