using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>One budget covers the responses of all protocols that their clients have not read.</summary>
public sealed class ResponseMemorySpecs : ServiceFixture
{
    private const int Large = 1_000_000;

    private static readonly RangeRequest All = new() { Key = Bytes("a/"), RangeEnd = Bytes("a0") };

    [Fact]
    public async Task Clients_that_do_not_read_hold_little_memory_and_get_the_revision_of_their_request()
    {
        for (var n = 0; n < 100; n++)
            await Put($"a/{n}", Large / 10);
        using var http = new HttpClient { BaseAddress = Node.Address };
        var stalled = await Task.WhenAll(
            Enumerable.Range(0, 6).Select(_ => Stall(http, "/etcdserverpb.KV/Range", All)));
        var expected = await Client.Must<RangeResponse>("Range", All, Ana);

        Assert.InRange(Responses.Used, Large, 2 * Large);
        Assert.InRange(Node.Service.Spools.Budget.Used, 60 * Large, 71 * Large);
        await Client.Http("DELETE", "/v1/kv?prefix=a/", token: Ana);
        await Client.Must<CompactionResponse>(
            "Compact", new CompactionRequest { Revision = Node.Service.Revision }, Admin);

        var whole = await stalled[0].Content.ReadAsByteArrayAsync();
        Assert.True(expected.Equals(RangeResponse.Parser.ParseFrom(whole.AsSpan(5))));
        Array.ForEach(stalled, response => response.Dispose());
        foreach (var budget in new[] { Responses, Node.Service.Spools.Budget })
            Assert.True(
                await budget.For(IPAddress.Loopback).WaitFor(budget.MostOfOne, ThreeProtocols.MaxWait, default));
    }

    [Theory]
    [InlineData("GET", "/v1/kv/a/0?", null)]
    [InlineData("GET", "/v1/kv?prefix=a/&", null)]
    [InlineData("POST", "/v1/txn?", """{"then":[{"list":"a/"}]}""")]
    public async Task A_read_waits_for_memory_up_to_its_time_limit(string method, string path, string? body)
    {
        await Fill(keys: 3);
        await Put("small", bytes: 10_000);
        using var others = Responses.For(IPAddress.Loopback);
        others.Force(Responses.MostOfOne);

        var patient = Client.Http(method, path + "timeout=60s", body, Ana);
        var (status, line) = await Client.Http(method, path + "timeout=200ms", body, Ana);

        Assert.Equal((503, false), (status, patient.IsCompleted));
        Assert.Contains("raft.host.http.max-response-memory", line, StringComparison.Ordinal);
        Assert.Equal(200, (await Client.Http("GET", "/v1/kv/small", token: Admin)).Status);
        others.Dispose();
        Assert.Equal(200, (await patient).Status);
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
