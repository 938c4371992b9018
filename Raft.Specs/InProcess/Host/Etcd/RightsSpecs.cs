using System.Text;
using Grpc.Core;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>Clients of etcd have the rights of their token, as those of the HTTP API.</summary>
public sealed class RightsSpecs
{
    private const string Reader = "reader-0123456789";
    private const string Admin = "admin-0123456789";

    private static readonly AccessTokens Tokens =
        AccessTokens.None.With(Right.Read, Reader).With(Right.Admin, Admin);

    [Theory]
    [InlineData("token", Reader)]
    [InlineData("authorization", Reader)]
    [InlineData("authorization", "Bearer " + Reader)]
    public async Task A_client_sends_its_token_in_one_of_two_fields(string field, string value)
    {
        await using var node = await Start(Tokens);
        var headers = new Metadata { { field, value } };
        var ana = new RangeRequest { Key = Bytes("ana") };

        Assert.Equal(0, (await node.Keys.RangeAsync(ana, headers)).Count);
        Assert.Equal(
            (StatusCode.PermissionDenied, "etcdserver: permission denied"),
            await Refusal(node.Keys.PutAsync(new PutRequest { Key = Bytes("ana") }, headers)));
        Assert.Equal(
            (StatusCode.PermissionDenied, "etcdserver: permission denied"),
            await Refusal(node.Cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = 1 }, headers)));
    }

    [Fact]
    public async Task Without_a_valid_token_no_call_is_served()
    {
        await using var node = await Start(Tokens);
        var wrong = new Metadata { { "token", "wrong-0123456789" } };

        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: user name is empty"),
            await Refusal(node.Keys.RangeAsync(new RangeRequest { Key = Bytes("ana") })));
        (string Name, Func<Task> Call)[] calls =
        [
            ("Range", async () => await node.Keys.RangeAsync(new RangeRequest { Key = Bytes("ana") }, wrong)),
            ("Put", async () => await node.Keys.PutAsync(new PutRequest { Key = Bytes("ana") }, wrong)),
            ("Txn", async () => await node.Keys.TxnAsync(new TxnRequest(), wrong)),
            ("Compact", async () => await node.Keys.CompactAsync(new CompactionRequest { Revision = 1 }, wrong)),
            ("Watch", async () => await Next(node.Watches.Watch(wrong).ResponseStream)),
            ("LeaseGrant", async () => await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 9 }, wrong)),
            ("LeaseLeases", async () => await node.Leases.LeaseLeasesAsync(new LeaseLeasesRequest(), wrong)),
            ("Lock", async () => await node.Locks.LockAsync(new LockRequest { Name = Bytes("ana") }, wrong)),
            ("MemberList", async () => await node.Cluster.MemberListAsync(new MemberListRequest(), wrong)),
            ("Status", async () => await node.Maintenance.StatusAsync(new StatusRequest(), wrong)),
            ("Snapshot", async () =>
                await Next(node.Maintenance.Snapshot(new SnapshotRequest(), wrong).ResponseStream)),
        ];
        foreach (var (name, call) in calls)
        {
            var refused = await Assert.ThrowsAsync<RpcException>(call);
            Assert.Equal((name, StatusCode.Unauthenticated), (name, refused.StatusCode));
        }
    }

    [Fact]
    public async Task The_HTTP_API_needs_a_token_whatever_type_the_content_has()
    {
        await using var node = await Start(Tokens);
        using var client = new HttpClient { BaseAddress = node.Node.Address };
        using var content = new StringContent("4", Encoding.UTF8, "application/grpc");

        using var answer = await client.PutAsync(new Uri("v1/kv/ana", UriKind.Relative), content);

        Assert.Equal(System.Net.HttpStatusCode.Unauthorized, answer.StatusCode);
    }

    [Theory]
    [InlineData("app/", "app0", true)]       // '0' follows '/'
    [InlineData("app/a", "app/b", true)]
    [InlineData("app/a", null, true)]
    [InlineData("app/", "app1", false)]
    [InlineData("app/", "", false)]          // no end
    [InlineData("apo", "app/b", false)]
    [InlineData("bob", null, false)]
    public void A_range_needs_the_right_for_each_of_its_keys(string start, string? end, bool expected)
    {
        var access = new Access("ana", [new Grant(Right.Read, "app/")]);
        var first = Encoding.UTF8.GetBytes(start);

        var keys = end is null ? KeyRange.Of(first) : KeyRange.Between(first, Encoding.UTF8.GetBytes(end));

        Assert.Equal(expected, access.May(Right.Read, keys));
    }
}
