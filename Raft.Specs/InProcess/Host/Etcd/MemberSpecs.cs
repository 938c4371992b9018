using Grpc.Core;
using Raft.Actors.Protocol;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.InProcess.Host.Security;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;
using Kind = Raft.Host.Etcd.Protocol.AlarmRequest.Types.AlarmAction;
using Member = Raft.Actors.Protocol.Member;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>The members of a cluster, as <c>etcdctl member</c> and <c>etcdctl move-leader</c> change them.</summary>
public sealed class MemberSpecs
{
    private static readonly Member[] Three =
    [
        new(new NodeId("node-1"), "10.0.0.1:9001", Incarnation: 1),
        new(new NodeId("node-2"), "10.0.0.2:9001", Incarnation: 2),
        new(new NodeId("10.0.0.3"), "10.0.0.3:9001", Incarnation: 3),
    ];

    [Theory]
    [InlineData("http://node-4@10.0.0.4:9001", "node-4", "10.0.0.4:9001")]
    [InlineData("http://10.0.0.4:9001/node-4", "node-4", "10.0.0.4:9001")]
    [InlineData("http://node-4:9001", "node-4", "node-4:9001")]
    [InlineData("http://10.0.0.3:9002", "10.0.0.3-9002", "10.0.0.3:9002")]
    public async Task The_address_of_a_new_member_has_its_name(string url, string name, string address)
    {
        await using var node = await StartThree();

        var added = await node.Cluster.MemberAddAsync(new MemberAddRequest { PeerURLs = { url }, IsLearner = true });

        Assert.Equal((name, $"http://{address}"), (added.Member.Name, Assert.Single(added.Member.PeerURLs)));
        var order = Assert.IsType<ChangeMembership>(Assert.Single(node.Node.Operations.Orders));
        Assert.Contains(new Member(new NodeId(name), address), order.Members);
    }

    [Fact]
    public async Task An_IP_address_is_no_name_in_a_cluster_whose_nodes_have_names()
    {
        await using var node = await StartThree();
        node.Node.Status = node.Node.Status! with { Configuration = ClusterConfiguration.Of(Three[..2]) };

        Assert.Equal(
            (StatusCode.FailedPrecondition, "The URL must have the name of the new node: https://NAME@10.0.0.4:2380."),
            await Refusal(node.Cluster.MemberAddAsync(new() { PeerURLs = { "https://10.0.0.4:2380" } })));
        Assert.Empty(node.Node.Operations.Orders);
    }

    [Theory]
    [InlineData(0, 9, "", "", false)]           // added again, and not started yet
    [InlineData(4, 9, "node-4", "", true)]
    [InlineData(4, 4, "node-4", "https://db-4:8001", true)]
    [InlineData(0, 0, "node-4", "https://db-4:8001", true)]
    public async Task A_future_voter_is_listed_as_it_is_now(
        long disk, long publishedBy, string name, string url, bool isLearner)
    {
        await using var node = await StartThree();
        Member[] four = [.. Three, new(new NodeId("node-4"), "10.0.0.4:9001", Incarnation: disk)];
        node.Node.Status = node.Node.Status! with
        {
            Configuration = ClusterConfiguration.Create(
                four, Three.Select(member => member.Node), target: four.Select(member => member.Node)),
        };
        node.Node.Users.Do(new UserCommand.Publish(new("node-4", publishedBy, "https://db-4:8001"), []));

        var listed = (await node.Cluster.MemberListAsync(new MemberListRequest())).Members[^1];

        Assert.Equal(
            (name, url, isLearner, "http://10.0.0.4:9001"),
            (listed.Name, string.Concat(listed.ClientURLs), listed.IsLearner, listed.PeerURLs.Single()));
    }

    [Fact]
    public async Task A_member_publishes_its_address_once_and_never_raises_the_feature_level_for_it()
    {
        var users = new LocalUsers();
        var all = Three.ToDictionary(member => member.Node.Value, _ => "http://configured");
        var urls = new ClientUrls(users.Administration, "http://own", () => all);
        var now = FakeStatus.Of("node-1") with { Configuration = ClusterConfiguration.Of(Three).At(new(4, 0)) };
        Assert.False(urls.IsDue(now));

        all.Remove("node-2");

        Assert.False(urls.IsDue(now with { Configuration = now.Configuration.At(new(3, 0)) }));
        Assert.True(urls.IsDue(now));
        users.Do(new UserCommand.Publish(new("removed", 1, "http://gone"), []));
        await urls.Publish(now, TimeSpan.FromSeconds(1), CancellationToken.None);
        Assert.Equal([new ClientUrl("node-1", 1, "http://own")], users.View.List.ClientUrls);
        Assert.False(urls.IsDue(now));
    }

    [Fact]
    public async Task A_new_voter_is_a_member_before_its_node_runs()
    {
        await using var node = await StartThree();
        var waiting = new Member(new NodeId("node-4"), "10.0.0.4:9001");
        // The leader begins the change. It does not end, because the new node never has the log.
        node.Node.Operations.Answer = cancel =>
        {
            node.Node.Status = node.Node.Status! with
            {
                Configuration = ClusterConfiguration.Create(
                    [.. Three, waiting], Three.Select(member => member.Node),
                    target: Three.Append(waiting).Select(member => member.Node)),
            };
            return new TaskCompletionSource<CommandAnswer>().Task.WaitAsync(cancel);
        };

        // The answer comes only after the call has given up the change. Otherwise it would add a removed node again.
        var members = (await node.Cluster.MemberAddAsync(
            new MemberAddRequest { PeerURLs = { "http://node-4@10.0.0.4:9001" } },
            deadline: DateTime.UtcNow.AddSeconds(20))).Members;

        Assert.Equal(4, members.Count);
        Assert.DoesNotContain(members, member => member.IsLearner);
        Assert.Single(node.Node.Operations.Orders);
    }

    [Fact]
    public async Task A_refused_change_has_the_error_of_etcd()
    {
        await using var node = await StartThree();
        var ids = (await node.Cluster.MemberListAsync(new MemberListRequest())).Members
            .ToDictionary(member => member.Name, member => member.ID);

        Assert.Equal(
            (StatusCode.FailedPrecondition, "etcdserver: Peer URLs already exists"),
            await Refusal(node.Cluster.MemberAddAsync(
                new MemberAddRequest { PeerURLs = { "http://node-4@10.0.0.2:9001" } })));
        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: given member URLs are invalid"),
            await Refusal(node.Cluster.MemberAddAsync(new MemberAddRequest { PeerURLs = { "node-4" } })));
        Assert.Equal(
            (StatusCode.FailedPrecondition, "etcdserver: can only promote a learner member"),
            await Refusal(node.Cluster.MemberPromoteAsync(new MemberPromoteRequest { ID = ids["node-2"] })));
        Assert.Equal(
            (StatusCode.NotFound, "etcdserver: member not found"),
            await Refusal(node.Cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = 12 })));
        Assert.Equal(
            (StatusCode.FailedPrecondition, "etcdserver: bad leader transferee"),
            await Refusal(node.Maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = 12 })));
        await node.Maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = ids["node-1"] });
        node.Node.Status = node.Node.Status! with { Leader = new NodeId("node-2") };
        Assert.Equal(
            (StatusCode.FailedPrecondition, "etcdserver: not leader"),
            await Refusal(node.Maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = ids["node-1"] })));
        Assert.Empty(node.Node.Operations.Orders);
    }

    [Fact]
    public async Task A_hash_has_a_revision_that_exists()
    {
        await using var node = await StartThree();

        var hash = (await node.Maintenance.HashAsync(new HashRequest())).Hash;

        Assert.Equal(hash, (await node.Maintenance.HashKVAsync(new HashKVRequest())).Hash);
        Assert.Equal(
            (StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision"),
            await Refusal(node.Maintenance.HashKVAsync(new HashKVRequest { Revision = 99 })));
    }

    [Fact]
    public async Task An_alarm_of_a_client_lasts_until_it_is_cleared()
    {
        await using var node = await StartThree();
        var alarm = new AlarmRequest { Action = Kind.Activate, MemberID = 12, Alarm = AlarmType.Nospace };

        Assert.Equal(12UL, Assert.Single((await node.Maintenance.AlarmAsync(alarm)).Alarms).MemberID);
        Assert.Single((await node.Maintenance.AlarmAsync(alarm)).Alarms);
        Assert.Single((await node.Maintenance.AlarmAsync(new AlarmRequest())).Alarms);
        alarm.Action = Kind.Deactivate;
        Assert.Single((await node.Maintenance.AlarmAsync(alarm)).Alarms);
        Assert.Empty((await node.Maintenance.AlarmAsync(alarm)).Alarms);
        Assert.Empty((await node.Maintenance.AlarmAsync(new AlarmRequest())).Alarms);

        alarm.Action = Kind.Activate;
        for (alarm.MemberID = 1; alarm.MemberID <= 1000; alarm.MemberID++)
            await node.Maintenance.AlarmAsync(alarm);
        Assert.Contains("disarm them first", (await Assert.ThrowsAsync<RpcException>(
            async () => await node.Maintenance.AlarmAsync(alarm))).Status.Detail, StringComparison.Ordinal);
    }

    private static async Task<EtcdNode> StartThree()
    {
        var node = await Start();
        node.Node.Status = FakeStatus.Of("node-1") with { Configuration = ClusterConfiguration.Of(Three) };
        return node;
    }
}
