using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Host.Users;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>Streams and waiting calls, and leases that several users could share.</summary>
public sealed class OpenCallSpecs : ServiceFixture
{
    [Theory]
    [InlineData("deleted", StatusCode.Unauthenticated)]
    [InlineData("expired", StatusCode.Unauthenticated)]
    [InlineData("revoked", StatusCode.PermissionDenied)]
    public async Task Every_open_call_ends_when_its_user_loses_the_right(string how, StatusCode expected)
    {
        Node.Users.Do(new UserCommand.SetToken("ana", Node.Users.Administration.HashToken(Ana, TimeSpan.FromHours(1))));
        await Grant(1);
        await Grant(2);
        await Client.Must<LockResponse>("Lock", new LockRequest { Name = Bytes("a/lock"), Lease = 1 }, Admin);
        using var watch = await Open("Watch", new WatchRequest { CreateRequest = new() { Key = Bytes("a/lock/2") } });
        using var renewals = await Open("LeaseKeepAlive", new LeaseKeepAliveRequest { ID = 2 });
        using var observer = await Open("Observe", new LeaderRequest { Name = Bytes("a/lock") });
        using var events = await Client.Begin("GET", "/v1/watch", token: Ana);
        var waiting = Client.Grpc("Lock", new LockRequest { Name = Bytes("a/lock"), Lease = 2 }.ToByteArray(), Ana);
        await Next(watch.ResponseStream);

        if (how == "expired")
            Node.Users.NowMs += 3_600_000;
        else
            Node.Users.Do(how == "deleted"
                ? new UserCommand.Remove("ana")
                : new UserCommand.Deny("ana", new Grant(Right.Write, "a/")));

        foreach (var stream in new[] { watch, renewals, observer })
            Assert.Equal(expected, (await Assert.ThrowsAsync<RpcException>(stream.ResponseStream.MoveNext)).StatusCode);
        await events.Content.ReadAsStringAsync().WaitAsync(ThreeProtocols.MaxWait);
        Assert.Equal(expected, (await waiting).Status.StatusCode);
        Assert.Equal(404, (await Client.Http("GET", "/v1/kv/a/lock/2", token: Admin)).Status);
        Assert.Equal(5, (await Audit()).Count(line => line is { Who: "ana", Outcome: "denied" }));
    }

    [Fact]
    public async Task A_revoke_is_denied_if_a_key_of_another_user_joins_the_lease_after_its_check()
    {
        await Grant(1);
        Node.Store.BeforeNextCommand = () => Node.Store.Client.Execute(
            Transaction.Of(new Operation.Put("b/1"u8.ToArray(), default) { Lease = 1 }), null, default);

        var (status, _) = await Client.Grpc("LeaseRevoke", new LeaseRevokeRequest { ID = 1 }.ToByteArray(), Ana);

        Assert.Equal(StatusCode.PermissionDenied, status.StatusCode);
        Assert.Equal(200, (await Client.Http("GET", "/v1/kv/b/1", token: Admin)).Status);
    }

    [Fact]
    public async Task An_observer_sees_each_value_and_the_next_leader()
    {
        await Grant(1);
        await Grant(2);
        var first = await Campaign(1, "A");
        using var observer = await Open("Observe", new LeaderRequest { Name = Bytes("a/lead") });
        using var watch = await Open("Watch", new WatchRequest { CreateRequest = new() { Key = Bytes("a/lead/2") } });
        var second = Campaign(2, "B");
        await Next(watch.ResponseStream);

        await Client.Must<ProclaimResponse>(
            "Proclaim", new ProclaimRequest { Leader = first.Leader, Value = Bytes("A2") }, Ana);
        await Client.Must<ResignResponse>("Resign", new ResignRequest { Leader = first.Leader }, Ana);
        await second;
        Assert.Equal(["A2", "B"], [await Seen(), await Seen()]);
        await Campaign(2, "B2");
        Assert.Equal("B2", await Seen());

        async Task<string> Seen() =>
            LeaderResponse.Parser.ParseFrom(await Next(observer.ResponseStream)).Kv.Value.ToStringUtf8();
    }

    [Fact]
    public async Task A_stream_answers_many_renewals_in_their_order()
    {
        await Grant(7);
        using var renewals = Client.Open("LeaseKeepAlive", Ana);

        for (var id = -5; id < 50; id++)
            await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = id }.ToByteArray());
        await renewals.RequestStream.CompleteAsync();

        Assert.Equal(
            Enumerable.Range(-5, 55).Select(id => ((long)id, id == 7 ? 600L : 0)),
            await renewals.ResponseStream.ReadAllAsync().Select(LeaseKeepAliveResponse.Parser.ParseFrom)
                .Select(response => (response.ID, response.TTL)).ToListAsync());
    }

    private Task<CampaignResponse> Campaign(long lease, string value) => Client.Must<CampaignResponse>(
        "Campaign", new CampaignRequest { Name = Bytes("a/lead"), Lease = lease, Value = Bytes(value) }, Ana);

    /// <summary>Opens a stream of ana, and reads its first response.</summary>
    private async Task<AsyncDuplexStreamingCall<byte[], byte[]>> Open(string method, IMessage request)
    {
        var call = Client.Open(method, Ana);
        await call.RequestStream.WriteAsync(request.ToByteArray());
        if (!ThreeProtocols.MethodOf(method).IsClientStreaming)
            await call.RequestStream.CompleteAsync();
        await Next(call.ResponseStream);
        return call;
    }
}
