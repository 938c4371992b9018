using System.IO.Compression;
using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Protocol;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>A request counts with the memory that it needs, and not with its bytes on the wire.</summary>
public sealed class RequestMemorySpecs
{
    private static readonly HttpLimits Small = new() { MaxBodyMemory = 4 << 20 };

    [Fact]
    public async Task A_compressed_request_counts_with_its_inflated_size()
    {
        await using var node = await FakeNode.Start(limits: Small);
        using var http = new HttpClient { BaseAddress = node.Address, Timeout = ThreeProtocols.MaxWait };
        using var held = new SemaphoreSlim(0);
        var reply = new TaskCompletionSource<CommandAnswer>();
        node.Store.Hold = () =>
        {
            held.Release();
            return reply.Task;
        };
        var waiting = new[] { Zipped(http, Put(1_500_000)), Zipped(http, Put(1_500_000)) };
        foreach (var _ in waiting)
            Assert.True(await held.WaitAsync(ThreeProtocols.MaxWait));

        Assert.Matches("^etcdserver: too many requests: .*max-body-memory", await Zipped(http, Put(1_500_000)));
        Assert.Equal("etcdserver: request is too large", await Zipped(http, Put(20_000_000)));
        reply.SetResult(new CommandAnswer.Busy("enough"));
        await Task.WhenAll(waiting);
    }

    [Fact]
    public async Task An_idle_stream_holds_no_request()
    {
        await using var node = await FakeNode.Start(limits: Small);
        using var client = new ThreeProtocols(node.Address);
        var watch = new WatchRequest { CreateRequest = new() { Key = Zeros(1_500_000) } }.ToByteArray();
        var streams = Enumerable.Range(0, 5).Select(_ => client.Open("Watch", token: null)).ToList();
        foreach (var stream in streams)
        {
            await stream.RequestStream.WriteAsync(watch);
            Assert.True(await stream.ResponseStream.MoveNext());
        }

        Assert.Equal(StatusCode.OK, (await client.Grpc("Put", Put(1_500_000))).Status.StatusCode);
        streams.ForEach(stream => stream.Dispose());
    }

    [Fact]
    public async Task Unknown_fields_are_not_kept_and_an_error_quotes_little_of_its_request()
    {
        await using var node = await FakeNode.Start();
        using var client = new ThreeProtocols(node.Address);
        byte[] unknown = [0x7A, 0x80, 0x80, 0x80, 1];       // field 15 with 2 MiB, more than a request may have
        var name = new string('<', 1_000_000);

        var (put, _) = await client.Grpc("Put", [.. Put(1), .. unknown, .. new byte[2 << 20]]);
        var (status, problem) = await client.Http("POST", "/v1/txn", $$"""{"{{name}}":1}""");
        var (range, _) = await client.Json("Range", $$"""{"limit":"{{name}}"}""");

        Assert.Equal((StatusCode.OK, 400, StatusCode.InvalidArgument), (put.StatusCode, status, range.StatusCode));
        Assert.Contains("is unknown", problem, StringComparison.Ordinal);
        Assert.InRange(problem.Length + range.Detail.Length, 1, 20_000);
    }

    private static ByteString Zeros(int bytes) => ByteString.CopyFrom(new byte[bytes]);

    private static byte[] Put(int bytes) => new PutRequest { Key = Zeros(1), Value = Zeros(bytes) }.ToByteArray();

    /// <summary>Sends a put with gzip. Returns the message of its error.</summary>
    private static async Task<string> Zipped(HttpClient http, byte[] put)
    {
        using var bytes = new MemoryStream();
        await using (var zip = new GZipStream(bytes, CompressionLevel.Fastest, leaveOpen: true))
            await zip.WriteAsync(put);
        var length = BitConverter.GetBytes(IPAddress.HostToNetworkOrder((int)bytes.Length));
        using var call = new HttpRequestMessage(HttpMethod.Post, "/etcdserverpb.KV/Put")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "grpc-encoding", "gzip" } },
            Content = new ByteArrayContent([1, .. length, .. bytes.ToArray()])
            {
                Headers = { ContentType = new("application/grpc") },
            },
        };
        using var response = await http.SendAsync(call);
        return Uri.UnescapeDataString(response.Headers.GetValues("grpc-message").Single());
    }
}
