using static Akka.Cluster.ClusterEvent;

namespace Raft.Specs.InProcess.AkkaFacts;

/// <summary>The events of Akka.Cluster that autopilot follows.</summary>
public sealed class MembershipSpecs
{
    /// <summary>A system with these settings ends without a message to the others, as a killed process does.</summary>
    private const string EndsInSilence = """
        akka.cluster.downing-provider-class = ""
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        akka.cluster.run-coordinated-shutdown-when-down = off
        """;

    [Fact]
    public async Task A_restarted_node_replaces_its_previous_incarnation()
    {
        var nodes = await ClusterNode.StartCluster(2, EndsInSilence);
        await using var all = new All(nodes);
        var events = await nodes[0].Subscribe(typeof(IMemberEvent));
        var before = nodes[1].Cluster.SelfUniqueAddress;
        await nodes[1].System.Terminate();

        await using var again = ClusterNode.Start(EndsInSilence, before.Address.Port!.Value);
        again.Cluster.Join(nodes[0].Address);

        Assert.Equal(before, (await events.NextOf<MemberRemoved>("for the first to be removed")).Member.UniqueAddress);
        var up = await events.NextOf<MemberUp>("for the second to be Up");
        Assert.Equal(again.Cluster.SelfUniqueAddress, up.Member.UniqueAddress);
        Assert.Equal(before.Address, up.Member.Address);
    }

    [Fact]
    public async Task A_node_gets_MemberRemoved_for_all_members_when_its_own_membership_ends()
    {
        // Otherwise the system ends too, and its actors may stop before they get the events.
        var nodes = await ClusterNode.StartCluster(
            2, "akka.coordinated-shutdown { terminate-actor-system = off, run-by-actor-system-terminate = off }");
        await using var all = new All(nodes);
        var events = nodes[1].NewRecorder("listener");
        nodes[1].System.EventStream.Subscribe(events.Ref, typeof(IClusterDomainEvent));

        nodes[1].Cluster.Leave(nodes[1].Address);

        await events.NextOf<ClusterShuttingDown>("for its membership to end");
        var first = await events.NextOf<MemberRemoved>("for a member to be removed");
        var second = await events.NextOf<MemberRemoved>("for the other to be removed");
        Assert.Equal(
            nodes.Select(node => node.Address).ToHashSet(), [first.Member.Address, second.Member.Address]);
    }
}
