using System.Net;
using System.Net.Sockets;
using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Store;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;
using Serving = Raft.Host.Etcd.Protocol.HealthCheckResponse.Types.ServingStatus;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>What is true for all calls: headers, health and limits.</summary>
public sealed class ServerSpecs
{
    [Fact]
    public async Task Each_answer_has_the_ids_of_the_cluster_and_the_member_and_the_term()
    {
        await using var node = await Start();
        node.Node.Follow("node-2");

        var header = (await node.Keys.PutAsync(new PutRequest { Key = Bytes("ana") })).Header;

        Assert.Equal((1, 7UL), (header.Revision, header.RaftTerm));
        Assert.Equal(
            (header.ClusterId, header.MemberId),
            ((await node.List("a")).Header.ClusterId, (await node.List("a")).Header.MemberId));
        Assert.DoesNotContain(0UL, new[] { header.ClusterId, header.MemberId });
    }

    [Fact]
    public async Task A_node_is_healthy_while_it_has_a_leader_and_says_so_without_a_token()
    {
        await using var node = await Start(AccessTokens.None.With(Right.Admin, "admin-0123456789"));
        var status = node.Node.Status!;
        node.Node.Status = status with { Leader = null };
        Assert.Equal(Serving.NotServing, (await node.Health.CheckAsync(new HealthCheckRequest())).Status);
        using var stream = node.Health.Watch(new HealthCheckRequest());
        Assert.Equal(Serving.NotServing, (await Next(stream.ResponseStream)).Status);

        node.Node.Status = status;
        node.Node.Follow("node-2");

        Assert.Equal(Serving.Serving, (await Next(stream.ResponseStream)).Status);
        Assert.Equal(Serving.Serving, (await node.Health.CheckAsync(new HealthCheckRequest())).Status);
        Assert.Equal(
            (StatusCode.NotFound, "unknown service"),
            await Refusal(node.Health.CheckAsync(new HealthCheckRequest { Service = "shop" })));
    }

    /// <summary>The HTTP client of .NET corrects the authority, so these are the bytes of a call.</summary>
    [Theory]
    [InlineData("http", "http://127.0.0.1:8001")]
    [InlineData("http", "#initially=[127.0.0.1:2379;127.0.0.2:2379]")]
    [InlineData("http", "/run/etcd.sock")]
    [InlineData("http", "a:1,b:2")]
    [InlineData("http", "::1:2379")]
    [InlineData("http", "a:")]
    [InlineData("http", "[::1]:2379")]
    [InlineData("https", "etcd.default.svc:2379")]
    public async Task A_call_may_have_any_authority_and_the_scheme_of_a_proxy(string scheme, string host)
    {
        const byte headers = 1, end = 5, postMethod = 0x83, path = 0x04, authority = 0x01, ok = 0x88;
        await using var node = await Start();
        byte[] fields =
        [
            postMethod, (byte)(scheme == "http" ? 0x86 : 0x87), path, 28, .. "/grpc.health.v1.Health/Check"u8,
            authority, (byte)host.Length, .. Encoding.ASCII.GetBytes(host),
            0x0F, 0x10, 16, .. "application/grpc"u8,        // content-type
        ];
        using var client = new TcpClient();
        await client.ConnectAsync(node.Node.Address.Host, node.Node.Address.Port);
        var stream = client.GetStream();

        await stream.WriteAsync((byte[])
        [
            .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, 4, 0, 0, 0, 0, 0,       // no settings
            0, 0, (byte)fields.Length, headers, end, 0, 0, 0, 1, .. fields,
        ]);

        // The first frame of the call has its status, or the reason why it ended.
        var (frame, body) = (new byte[9], Array.Empty<byte>());
        while (frame[8] != 1)
        {
            await stream.ReadExactlyAsync(frame);
            body = new byte[(frame[1] << 8) | frame[2]];
            await stream.ReadExactlyAsync(body);
        }

        Assert.Equal(headers, frame[3]);
        Assert.Contains(ok, body);
    }

    [Fact]
    public async Task A_connection_that_its_client_closes_during_a_watch_ends_without_an_error()
    {
        await using var node = await Start();
        using var relay = new TcpListener(IPAddress.Loopback, 0);
        relay.Start();
        using var channel = GrpcChannel.ForAddress($"http://{relay.LocalEndpoint}");
        using var stream = new Watch.WatchClient(channel).Watch();
        var asked = stream.RequestStream.WriteAsync(
            new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Bytes("ana") } });
        using var client = await relay.AcceptTcpClientAsync();
        using var server = new TcpClient();
        await server.ConnectAsync(node.Node.Address.Host, node.Node.Address.Port);
        _ = client.GetStream().CopyToAsync(server.GetStream());
        var answers = server.GetStream().CopyToAsync(client.GetStream());
        await asked;
        await Next(stream.ResponseStream);

        server.Client.Shutdown(SocketShutdown.Send);

        // This throws if the node resets the connection.
        await answers;

        // The specs' project has turned this on in advance. The program relies on its server to do that.
        const string closes = "Microsoft.AspNetCore.Server.Kestrel.FinOnError";
        AppContext.SetSwitch(closes, false);
        await using var next = await Start();
        Assert.True(AppContext.TryGetSwitch(closes, out var isOn) && isOn);
    }

    [Fact]
    public async Task The_bodies_of_calls_count_in_the_memory_for_all_bodies()
    {
        await using var node = await Start(limits: new HttpLimits { MaxBodyMemory = 64 * 1024 });

        Assert.Equal(1, await node.Put("ana", new string('x', 32 * 1024)));
        Assert.Equal(
            (StatusCode.ResourceExhausted, $"etcdserver: too many requests: {Limit.BodyMemory.Text}"),
            await Refusal(node.Keys.PutAsync(
                new PutRequest { Key = Bytes("ana"), Value = Bytes(new string('x', 96 * 1024)) })));
        Assert.Equal(2, await node.Put("ana", new string('x', 32 * 1024)));
    }

    [Fact]
    public async Task A_client_can_have_a_thousand_watches_on_one_connection()
    {
        await using var node = await Start();
        var streams = new List<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>>();
        for (var i = 0; i < 1000; i++)
            streams.Add(await node.Watch(new WatchCreateRequest { Key = Bytes("ana") }));
        foreach (var stream in streams)
            Assert.True((await Next(stream.ResponseStream)).Created);

        await node.Put("ana", "4");

        foreach (var stream in streams)
        {
            Assert.Single((await Next(stream.ResponseStream)).Events);
            stream.Dispose();
        }
    }
}
