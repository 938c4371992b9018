using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Consensus;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Threads;
using Raft.Specs.InProcess.Fixtures;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>Hosts with many groups send each other the messages of all of them together.</summary>
public sealed class BundleSpecs
{
    private static readonly PeerEnvelope Heartbeat = new("raft", new("h0"), 1, new("h1"), new TimeoutNow(1));

    [Theory]
    [InlineData(LoadScaling.Many, true)]
    [InlineData(LoadScaling.Many - 1, false)]
    public async Task Only_many_groups_send_bundles(int groups, bool isBundled)
    {
        await using var hosts = new GroupHosts(others: 1);
        using var inbox = Inbox.Create(hosts.Systems[1]);
        var (bundles, peer) = await Connect(hosts, inbox, groups);

        bundles.Heard(peer);
        bundles.Send("g", peer, Heartbeat, ActorRefs.Nobody);

        Assert.IsType(isBundled ? typeof(Bundle) : typeof(PeerEnvelope), await inbox.ReceiveAsync(MaxWait));
    }

    [Fact]
    public async Task The_requests_of_autopilot_for_all_groups_are_one_message()
    {
        await using var hosts = new GroupHosts(others: 1);
        using var inbox = Inbox.Create(hosts.Systems[1]);
        var (bundles, peer) = await Connect(hosts, inbox, LoadScaling.Many);
        var groups = Enumerable.Range(1, 100).Select(number => $"bank-{number}").ToList();
        var caller = ((ExtendedActorSystem)hosts.Systems[0]).Guardian;

        groups.ForEach(group => bundles.SendWithin(TimeSpan.FromSeconds(1), group, peer, GetStatus.Instance, caller));

        Assert.Equal(groups, Assert.IsType<Bundle>(await inbox.ReceiveAsync(MaxWait)).Items.Select(item => item.Group));
    }

    [Fact]
    public async Task A_wrong_item_is_dropped_and_the_others_arrive_with_their_senders()
    {
        await using var hosts = new GroupHosts(others: 1);
        await Write(hosts[0].Start("g", Ballast.Create).Client);
        using var inbox = Inbox.Create(hosts.Systems[1]);
        var good = new BundleItem(
            "g", inbox.Receiver.Path.ToStringWithoutAddress(), RaftCodec.ManifestOf(GetStatus.Instance), default);
        BundleItem[] wrong =
        [
            good with { Group = "../g" }, good with { Group = "other" }, good with { Manifest = "??" },
            good with { Manifest = "PE", Message = new byte[] { 0xFF } }, good with { Manifest = "BU" },
            good with { Caller = "no path" },
        ];

        inbox.Send(Resolve(hosts, 1, $"{hosts.AddressOf(0)}/system/{BundleReader.Name}"), new Bundle([.. wrong, good]));

        Assert.Equal(new NodeId("h0"), Assert.IsType<NodeStatus>(await inbox.ReceiveAsync(MaxWait)).Node);
    }

    [Fact]
    public async Task Shards_with_a_secret_replicate_and_answer_through_any_host_also_after_its_restart()
    {
        await using var hosts = new GroupHosts(3, hocon: "raft.secret.text = \"sixteen bytes or more\"");
        var shards = Enumerable.Range(0, 3).Select(Start).ToList();
        await Task.WhenAll(shards.SelectMany(all => all).Select(shard => Write(shard.Client)));

        await hosts.Restart(2);
        shards[2] = Start(2);

        var largest = new byte[1 << 20];
        largest[0] = 7;
        foreach (var shard in shards[2].Take(3))
            Assert.IsType<CommandAnswer.Committed>(await shard.Client.Execute(largest, MaxWait));
        foreach (var shard in shards.SelectMany(all => all.Take(3)))
            Assert.Equal(7, await Read(shard.Client));

        IReadOnlyList<RaftGroup> Start(int host) => hosts[host].StartShards("bank", LoadScaling.Many, Ballast.Create);
    }

    [Fact]
    public void The_estimate_of_the_load_rises_with_many_long_waits_and_falls_within_seconds()
    {
        var now = TimeSpan.Zero;
        var load = Join(new HostLoad(() => now), LoadScaling.Many);

        load.Waited(TimeSpan.FromHours(1));
        Assert.InRange(load.LoadScaling.Lag.TotalSeconds, 0.1, 0.4);
        for (var i = 0; i < 100; i++)
        {
            load.Waited(TimeSpan.FromSeconds(2));
            load.Waited(TimeSpan.Zero);
        }

        Assert.InRange(load.LoadScaling.Lag.TotalSeconds, 1.9, 2);
        for (; now < TimeSpan.FromSeconds(15); now += TimeSpan.FromMilliseconds(10))
            load.Waited(TimeSpan.Zero);
        Assert.InRange(load.LoadScaling.Lag.TotalSeconds, 0, 0.02);
    }

    private static HostLoad Join(HostLoad load, int groups)
    {
        for (var i = 0; i < groups; i++)
            load.Join();
        return load;
    }

    private static IActorRef Resolve(GroupHosts hosts, int host, string path) =>
        ((ExtendedActorSystem)hosts.Systems[host]).Provider.ResolveActorRef(path);

    /// <summary>The second host has no groups. Its inbox stands for a node, and also gets the bundles.</summary>
    private static async Task<(Bundles Bundles, IActorRef Peer)> Connect(GroupHosts hosts, Inbox inbox, int groups)
    {
        var receiver = inbox.Receiver;
        ((ExtendedActorSystem)hosts.Systems[1]).SystemActorOf(
            Props.Create(() => new Forwarder(receiver)), BundleReader.Name);
        var peer = Resolve(hosts, 0, receiver.Path.ToStringWithAddress(hosts.AddressOf(1)));
        await peer.Ask<ActorIdentity>(new Identify(1), MaxWait);
        Join(HostLoad.Of(hosts.Systems[0]), groups);
        var bundles = Bundles.Of(hosts.Systems[0]);
        bundles.Heard(peer);
        return (bundles, peer);
    }

    private sealed class Forwarder(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Forward(message);
    }
}
