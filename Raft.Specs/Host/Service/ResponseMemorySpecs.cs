using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;
using static Raft.Specs.Etcd.EtcdNode;

namespace Raft.Specs.Host.Service;

/// <summary>One budget covers the responses of all protocols that their clients have not read.</summary>
public sealed class ResponseMemorySpecs : ServiceFixture
{
    private const int Large = 1_000_000;

    private static readonly RangeRequest All = new() { Key = Bytes("a/"), RangeEnd = Bytes("a0") };

    [Fact]
    public async Task A_response_that_is_not_read_counts_against_large_reads_of_all_protocols()
    {
        await Fill(keys: 8);
        await Put("small", bytes: 10_000);
        using var http = new HttpClient { BaseAddress = Node.Address };
        using (var stalled = await Stall(http, "/etcdserverpb.KV/Range", All))
        {
            Assert.False(stalled.Headers.Contains("grpc-status"), $"{stalled.Headers}");
            var one = new RangeRequest { Key = Bytes("a/0") };
            var (busy, _) = await Client.Grpc("Range", one.ToByteArray(), Ana);
            Assert.Equal("etcdserver: too many requests", busy.Detail);
            Assert.Equal(StatusCode.ResourceExhausted, (await Client.Json("Range", $"{one}", Ana)).Status.StatusCode);
            Assert.Equal(503, (await Client.Http("GET", "/v1/kv/a/0", token: Ana)).Status);
            Assert.Equal(503, (await Client.Http("GET", "/v1/kv?prefix=a/", token: Ana)).Status);
            Assert.Equal(503, (await Client.Http("POST", "/v1/txn", """{"then":[{"get":"a/0"}]}""", Ana)).Status);
            Assert.Equal(200, (await Client.Http("GET", "/v1/kv/small", token: Admin)).Status);
            await Put("a/8", Large);
        }

        using var all = Responses.For(IPAddress.Loopback);
        Assert.True(await all.WaitFor(Responses.MostOfOne, ThreeProtocols.MaxWait, default));
    }

    [Fact]
    public async Task A_write_is_refused_before_it_is_sent_if_its_response_may_not_fit()
    {
        await Fill(keys: 1);
        using var others = Responses.For(IPAddress.Loopback);
        others.Force(Responses.MostOfOne);

        var (status, line) = await Client.Http(
            "POST", "/v1/txn?timeout=50ms", """{"then":[{"get":"a/0"},{"delete":"a/0"}]}""", Ana);

        Assert.Equal((503, true), (status, line.Contains("notCommitted", StringComparison.Ordinal)));
        others.Dispose();
        Assert.Equal(200, (await Client.Http("GET", "/v1/kv/a/0", token: Ana)).Status);
    }

    [Fact]
    public async Task Only_four_writes_with_ranges_are_in_progress_at_a_time()
    {
        using var sent = new SemaphoreSlim(0);
        var reply = new TaskCompletionSource<CommandAnswer>();
        Node.Store.Hold = () =>
        {
            sent.Release();
            return reply.Task;
        };
        var four = Enumerable.Range(0, 4).Select(_ => Client.Http("DELETE", "/v1/kv?prefix=a/", token: Ana)).ToList();
        foreach (var _ in four)
            Assert.True(await sent.WaitAsync(ThreeProtocols.MaxWait));
        Node.Store.Hold = null;

        Assert.Equal(503, (await Client.Http("DELETE", "/v1/kv?prefix=a/&timeout=50ms", token: Ana)).Status);
        await Put("a/1");
        reply.SetResult(new CommandAnswer.Unknown("no answer"));
        await Task.WhenAll(four);
        Assert.Equal(200, (await Client.Http("DELETE", "/v1/kv?prefix=a/", token: Ana)).Status);
    }

    [Fact]
    public async Task A_watch_waits_for_memory_and_answers_requests_meanwhile()
    {
        using var others = Responses.For(IPAddress.Loopback);
        others.Force(Responses.MostOfOne);
        using var watch = Client.Open("Watch", Ana);
        await Create("a/0");
        await Fill(keys: 1);

        Assert.True((await Create("a/1")).Created);
        others.Dispose();

        Assert.Equal(Large, WatchResponse.Parser.ParseFrom(await Next(watch.ResponseStream)).Events[0].Kv.Value.Length);

        async Task<WatchResponse> Create(string key)
        {
            await watch.RequestStream.WriteAsync(
                new WatchRequest { CreateRequest = new() { Key = Bytes(key) } }.ToByteArray());
            return WatchResponse.Parser.ParseFrom(await Next(watch.ResponseStream));
        }
    }

    [Fact]
    public async Task A_result_that_can_never_fit_is_refused_with_its_reason()
    {
        await Fill(keys: 9);

        var (status, _) = await Client.Grpc("Range", All.ToByteArray(), Ana);

        Assert.Equal(StatusCode.ResourceExhausted, status.StatusCode);
        Assert.StartsWith("The result is too large", status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task JSON_that_is_written_in_parts_has_the_whole_result()
    {
        var text = string.Concat(Enumerable.Repeat("ä\u0001€😀", 90_000));
        var bytes = new byte[Large + 1];
        new Random(1).NextBytes(bytes);
        foreach (var (n, value) in new[] { Bytes(text), ByteString.CopyFrom(bytes), Bytes(text) }.Index())
            await Client.Must<PutResponse>("Put", new PutRequest { Key = Bytes($"a/{n}"), Value = value }, Ana);
        var read = new TxnRequest { Success = { new RequestOp { RequestRange = All } } };

        var (_, gateway) = await Client.Json("Txn", $"{read}", Ana);
        var (_, http) = await Client.Http("POST", "/v1/txn", """{"then":[{"list":"a/"}]}""", Ana);

        Assert.Equal(await Client.Must<TxnResponse>("Txn", read, Ana), TxnResponse.Parser.ParseJson(gateway));
        var items = JsonSerializer.Deserialize(http, TransactionJson.Bodies.TransactionAnswerBody)!.Results[0].Items!;
        Assert.Equal([text, Convert.ToBase64String(bytes), text], items.Select(item => item.Value ?? item.ValueBase64));
    }

    [Fact]
    public async Task Those_who_wait_get_memory_in_their_order_and_one_address_gets_half()
    {
        var (budget, from, ever) = (new MemoryBudget(100), IPAddress.Loopback, Timeout.InfiniteTimeSpan);
        var (held, first, second) = (budget.For(from), budget.For(from), budget.For(from));
        Assert.Equal((false, true), (held.Resize(51), held.Resize(50)));
        Assert.True(budget.For(IPAddress.IPv6Loopback).Resize(50));
        var (one, other) = (first.WaitFor(30, ever, default), second.WaitFor(30, ever, default));

        held.Dispose();
        Assert.Equal((30, 0), (first.Size, second.Size));
        first.Dispose();

        Assert.True(await one && await other);
    }

    private async Task Fill(int keys)
    {
        for (var n = 0; n < keys; n++)
            await Put($"a/{n}", Large);
    }

    /// <summary>Sends a call, and reads only the headers of its response.</summary>
    private static async Task<HttpResponseMessage> Stall(HttpClient http, string path, IMessage request)
    {
        var bytes = request.ToByteArray();
        using var call = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "token", Ana } },
            Content = new ByteArrayContent([0, 0, 0, 0, (byte)bytes.Length, .. bytes])
            {
                Headers = { ContentType = new("application/grpc") },
            },
        };
        return await http.SendAsync(call, HttpCompletionOption.ResponseHeadersRead);
    }
}
