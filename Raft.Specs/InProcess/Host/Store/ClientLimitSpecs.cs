using System.Collections.Concurrent;
using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Configuration;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Live;
using Raft.Host.Nodes;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>The budgets for clients follow the memory, leave room for others, and name their setting.</summary>
public sealed class ClientLimitSpecs
{
    private const long MiB = 1 << 20;

    private readonly ConcurrentQueue<string> _log = [];

    [Theory]
    [InlineData(128)]
    [InlineData(192)]
    [InlineData(4096)]
    public void All_budgets_together_fit_into_the_share_for_clients(long mebibytes)
    {
        var (memory, reference) = (new ClientMemory(mebibytes * MiB), NodePlan.Reference());
        var config = memory.Defaults(reference).WithFallback(reference);
        var responses = MemoryBudget.ForResponses(0, memory);
        for (var client = 0; responses.For(new IPAddress(client)).Resize(MemoryBudget.SmallBytes);)
            client++;

        var all = responses.Used + memory.Connections + memory.Pins
            + config.GetByteSize("raft.host.http.max-body-memory") + config.GetByteSize("raft.host.watch.history-size");

        Assert.InRange(all!.Value, memory.Bytes / 2, memory.Bytes);
    }

    [Fact]
    public async Task Estimates_of_writes_do_not_overtake_a_larger_request()
    {
        var budget = new MemoryBudget(100, least: 100);
        var (one, other, later) = (budget.For(null), budget.For(null), budget.For(null));
        Assert.True(one.Resize(40, MemoryUse.Estimate) && other.Resize(40, MemoryUse.Estimate));
        var read = budget.For(null).WaitFor(70, ThreeProtocols.MaxWait, default);

        one.Dispose();
        Assert.False(later.Resize(40, MemoryUse.Estimate));
        other.Dispose();

        Assert.True(await read && later.Resize(30, MemoryUse.Estimate));
    }

    [Fact]
    public void Watches_whose_clients_do_not_read_leave_memory_for_reads()
    {
        var budget = new MemoryBudget(8 * MiB, least: 8 * MiB);

        Assert.Equal(6, Enumerable.Range(0, 9).Count(_ => budget.For(null).Resize(MiB, MemoryUse.Events)));
        Assert.True(budget.For(null).Resize(100_000, MemoryUse.Events));
        Assert.True(budget.For(null).Resize(MiB, MemoryUse.Pages));
    }

    [Fact]
    public async Task A_waiting_watch_evicts_the_one_that_has_stalled_longest()
    {
        var (clock, evicted) = (new Clock(), new List<int>());
        var budget = new MemoryBudget(8 * MiB, least: 8 * MiB) { Time = clock };
        foreach (var number in Enumerable.Range(0, 6))
        {
            var share = budget.For(new IPAddress(number));
            (share.Evict, clock.Seconds) = (() => evicted.Add(number), number == 4 ? 0 : 1);
            share.Resize(MiB, MemoryUse.Events);
        }

        await budget.For(null).WaitFor(MiB, TimeSpan.Zero, default, MemoryUse.Events);
        Assert.Empty(evicted);
        clock.Seconds = 9;
        await budget.For(null).WaitFor(MiB, TimeSpan.Zero, default, MemoryUse.Events);

        Assert.Equal([4], evicted);
    }

    [Fact]
    public async Task A_stream_that_does_not_read_is_broken_off_for_one_that_does()
    {
        await using var node = await Start(new HttpLimits());
        using ThreeProtocols paused = new(node.Address), healthy = new(node.Address);
        var all = ByteString.CopyFrom(0);
        var create = new WatchRequest { CreateRequest = new() { Key = all, RangeEnd = all, StartRevision = 1 } };
        await node.Set("a", new string('v', 1_000_000));
        var streams = Enumerable.Range(0, 7).Select(n => (n < 6 ? paused : healthy).Open("Watch", null)).ToList();
        foreach (var stream in streams)
        {
            await stream.RequestStream.WriteAsync(create.ToByteArray());
            Assert.True(await stream.ResponseStream.MoveNext());
        }

        Assert.True(await streams[^1].ResponseStream.MoveNext());
        Assert.Single(WatchResponse.Parser.ParseFrom(streams[^1].ResponseStream.Current).Events);
        streams.ForEach(stream => stream.Dispose());
    }

    [Fact]
    public void One_worst_case_at_a_time_passes_beside_slow_readers()
    {
        var budget = new MemoryBudget(48, least: 40);
        budget.For(null).Force(20);

        Assert.Equal(1, Enumerable.Range(0, 3).Count(_ => budget.For(null).Resize(32, MemoryUse.Estimate)));
    }

    [Fact]
    public async Task A_burst_of_calls_on_one_connection_waits()
    {
        await using var node = await Start(new HttpLimits { MaxConnectionMemory = 4 * MiB });
        using var client = new ThreeProtocols(node.Address, () => new() { EnableMultipleHttp2Connections = false });
        await client.Grpc("LeaseLeases", []);

        var calls = await Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => client.Grpc("LeaseLeases", [])));

        Assert.All(calls, call => Assert.Equal(Status.DefaultSuccess, call.Status));
    }

    [Fact]
    public async Task Watches_are_refused_before_other_requests_and_return_their_memory()
    {
        await using var node = await Start(new HttpLimits { MaxConnectionMemory = MiB });
        using var client = new ThreeProtocols(node.Address);
        using var stream = client.Open("Watch", token: null);
        var create = new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFrom(new byte[10_000]) } };
        var responses = new List<WatchResponse>();
        while (responses.Count < 40)
            responses.Add(await Send(create));

        Assert.InRange(responses.Count(response => !response.Canceled), 20, 30);
        Assert.Contains("max-connection-memory", responses[^1].CancelReason, StringComparison.Ordinal);
        await Send(new WatchRequest { CancelRequest = new() { WatchId = responses[0].WatchId } });
        Assert.False((await Send(create)).Canceled);
        Assert.Equal(Status.DefaultSuccess, (await client.Grpc("LeaseKeepAlive", [8, 1])).Status);
        Assert.Equal(503, (await client.Http("GET", "/v1/watch")).Status);
        Assert.Equal(200, (await client.Http("PUT", "/v1/kv/a", "1")).Status);
        await client.Must<RangeResponse>("Range", new RangeRequest { Key = ByteString.CopyFromUtf8("a") });
        Assert.Contains("raft.host.http.max-connection-memory", Assert.Single(_log), StringComparison.Ordinal);

        async Task<WatchResponse> Send(WatchRequest request)
        {
            await stream.RequestStream.WriteAsync(request.ToByteArray());
            Assert.True(await stream.ResponseStream.MoveNext());
            return WatchResponse.Parser.ParseFrom(stream.ResponseStream.Current);
        }
    }

    [Fact]
    public async Task Connections_and_calls_count_in_the_same_memory()
    {
        await using var node = await Start(new HttpLimits());
        using var client = new ThreeProtocols(node.Address);
        await client.Must<LeaseLeasesResponse>("LeaseLeases", new LeaseLeasesRequest());
        node.Service.Connections.For(IPAddress.Loopback).Force(node.Service.Connections.MostOfOne);

        Assert.Contains("max-connection-memory", (await client.Grpc("LeaseLeases", [])).Status.Detail);
        Assert.Contains("max-connection-memory", (await client.Http("GET", "/v1/kv")).Line);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(12 * MiB)]
    public async Task Without_room_on_the_disk_a_node_serves_what_fits_and_names_the_setting(long diskBytes)
    {
        await using var node = await Start(new HttpLimits { MaxResponseDisk = diskBytes });
        using var client = new ThreeProtocols(node.Address);
        for (var key = 0; key < 9; key++)
            await node.Set($"{key}", new string('v', 1_000_000));
        var all = new RangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };

        var (refused, _) = await client.Grpc("Range", all.ToByteArray());

        Assert.Equal(StatusCode.ResourceExhausted, refused.StatusCode);
        Assert.All([refused.Detail, Assert.Single(_log)], text => Assert.Contains("max-response-disk", text));
        Assert.Equal(5, (await client.Must<RangeResponse>("Range", new RangeRequest(all) { Limit = 5 })).Kvs.Count);
    }

    [Fact]
    public async Task An_error_whose_text_clients_compare_names_its_setting_in_a_trailer()
    {
        await using var node = await Start(new HttpLimits());
        using var client = new ThreeProtocols(node.Address);
        var put = new PutRequest { Key = ByteString.CopyFrom(new byte[2_000_000]) };
        using var call = client.Open("Put", token: null);
        await call.RequestStream.WriteAsync(put.ToByteArray());
        await call.RequestStream.CompleteAsync();

        var refused = await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext());
        using var json = await client.Begin("POST", "/v3/kv/put", $"{put}");

        Assert.Equal("etcdserver: request is too large", refused.Status.Detail);
        Assert.All(
            [refused.Trailers.GetValue("raft-limit"), json.Headers.GetValues("raft-limit").Single(), _log.Single()],
            text => Assert.Contains("raft.max-command-size", text));
    }

    [Fact]
    public async Task A_larger_command_size_raises_the_limits_of_all_protocols()
    {
        await using var node = await FakeNode.Start(change: all => all with { MaxCommandBytes = 8 << 20 });
        using var client = new ThreeProtocols(node.Address);
        using var channel = Grpc.Net.Client.GrpcChannel.ForAddress(node.Address);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFrom(new byte[6 << 20]) };
        var puts = Enumerable.Range(0, 6)
            .Select(key => $$"""{"put":"{{key}}","value":"{{new string('x', 1 << 20)}}"}""");

        var stored = await new KV.KVClient(channel).PutAsync(put);
        using var json = await client.Begin("POST", "/v3/kv/put", $"{put}");
        using var own = await client.Begin("POST", "/v1/txn", $"{{\"then\":[{string.Join(',', puts)}]}}");

        Assert.True(stored.Header.Revision > 0);
        Assert.Equal((200, 200), ((int)json.StatusCode, (int)own.StatusCode));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_watch_that_a_large_revision_ends_is_logged()
    {
        await using var node = await FakeNode.Start(
            watch: WatchSettings.Default with { Memory = new ClientMemory(128 * MiB) },
            change: all => all with { Refused = _log.Enqueue });
        using var client = new ThreeProtocols(node.Address);
        var (first, end) = (ByteString.CopyFromUtf8("a/"), ByteString.CopyFromUtf8("a0"));
        var put = new PutRequest { Value = ByteString.CopyFrom(new byte[MiB]) };
        for (var key = 0; key <= node.Watches.Engine.MaxRevisionBytes / MiB; key++)
            await client.Must<PutResponse>("Put", new PutRequest(put) { Key = ByteString.CopyFromUtf8($"a/{key}") });
        using var watch = client.Open("Watch", token: null);
        var create = new WatchCreateRequest { Key = first, RangeEnd = end, PrevKv = true };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = create }.ToByteArray());
        Assert.True(await watch.ResponseStream.MoveNext());

        await client.Must<DeleteRangeResponse>("DeleteRange", new DeleteRangeRequest { Key = first, RangeEnd = end });

        Assert.True(await watch.ResponseStream.MoveNext());
        Assert.True(WatchResponse.Parser.ParseFrom(watch.ResponseStream.Current).Canceled);
        Assert.Contains(Limit.LargeRevision.Text, _log.Single());
    }

    [Fact]
    public void The_log_has_one_line_a_minute_for_each_limit()
    {
        var clock = new Clock();
        var log = new LimitLog(_log.Enqueue, clock);
        for (; clock.Seconds <= 60; clock.Seconds++)
            log.Refused(Limit.Watchers);
        log.Refused(Limit.BodyRate);

        Assert.Equal(
            [
                $"a request was refused: {Limit.Watchers.Text}",
                $"a request was refused (and 59 more since the last such line): {Limit.Watchers.Text}",
                "a request was refused: The body arrived too slowly. See raft.host.http.min-body-rate.",
            ],
            _log);
    }

    private Task<FakeNode> Start(HttpLimits limits) => FakeNode.Start(
        limits: limits, responses: new MemoryBudget(16 * MiB), change: all => all with { Refused = _log.Enqueue });

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
