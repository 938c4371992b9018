using Grpc.Core;
using Raft.Actors.Protocol;
using Raft.Host.Etcd;
using Raft.Host.Etcd.Protocol;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>What clients of both APIs see of nodes whose states differ.</summary>
public sealed class DivergedNodeSpecs
{
    [Theory]
    [InlineData("node-1", 503)]
    [InlineData("node-2", 200)]
    public async Task Each_node_reports_it_and_only_the_one_that_differs_refuses_keys(string odd, int status)
    {
        await using var node = await Start();
        using var http = new HttpClient { BaseAddress = node.Node.Address };
        await node.Put("a", "1");

        Diverge(node, odd);

        var alarm = Assert.Single((await node.Maintenance.AlarmAsync(new AlarmRequest())).Alarms);
        Assert.Equal((AlarmType.Corrupt, EtcdCalls.NumberOf(odd)), (alarm.Alarm, alarm.MemberID));
        foreach (var path in (string[])["/health/ready", "/health", "/v1/kv/a?consistency=stale", "/v1/kv"])
        {
            using var response = await http.GetAsync(new Uri(path, UriKind.Relative));
            Assert.Equal((path, status), (path, (int)response.StatusCode));
        }

        var shown = await http.GetStringAsync(new Uri("/v1/status", UriKind.Relative));
        Assert.Contains($"the state of {odd} differs", shown);
        Assert.NotEqual(0, (await node.Maintenance.HashKVAsync(new HashKVRequest())).HashRevision);
    }

    [Fact]
    public async Task The_watches_of_a_node_that_differs_end_so_that_their_clients_use_another()
    {
        await using var node = await Start();
        using var watch = node.Watches.Watch(deadline: DateTime.UtcNow.AddMinutes(1));
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Bytes("a") } });
        await watch.ResponseStream.MoveNext(CancellationToken.None);

        Diverge(node, "node-1");

        var ended = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(CancellationToken.None));
        Assert.Equal(StatusCode.Unavailable, ended.StatusCode);
    }

    [Fact]
    public async Task The_hash_at_a_revision_shows_other_keys_and_not_later_writes()
    {
        await using EtcdNode one = await Start(), same = await Start(), other = await Start();
        var revision = await one.Put("a", "1000");
        await same.Put("a", "1000");
        await other.Put("a", "9000");

        await same.Put("a", "later");

        var request = new HashKVRequest { Revision = revision };
        var hash = await one.Maintenance.HashKVAsync(request);
        Assert.Equal(revision, hash.HashRevision);
        Assert.Equal(hash.Hash, (await same.Maintenance.HashKVAsync(request)).Hash);
        Assert.NotEqual(hash.Hash, (await other.Maintenance.HashKVAsync(request)).Hash);
        Assert.NotEqual(hash.Hash, (await same.Maintenance.HashKVAsync(new HashKVRequest())).Hash);
    }

    private static void Diverge(EtcdNode node, string odd) => node.Node.Status = node.Node.Status! with
    {
        Divergence = new Divergence(7, [new NodeId(odd)], HasMajority: true, StopsServing: odd == "node-1"),
    };
}
