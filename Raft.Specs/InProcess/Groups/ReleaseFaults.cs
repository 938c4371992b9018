using Raft.Actors.Machines;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups;

/// <summary>Causes the problems of a faulty release.</summary>
internal static class ReleaseFaults
{
    public static Fault EditHandler(Ward ward) => Deploy(ward, 1, () => new Cafe(12));

    public static Fault EditBesideAddition(Ward ward) => Deploy(ward, 3, () => new Cafe.WithTips(12));

    public static Fault BreakConversion(Ward ward)
    {
        var fault = Deploy(ward, 1, () => new Cafe.Successor(10, sum => 1 / (sum - 10)));
        var client = ClientOf(ward.Cluster.WaitForLeader());
        Assert.Throws<CommandFailedException>(() => ward.Cluster.Wait(client.RehearseActivation(2)));
        return new(fault.Witness, null, _ =>
        {
            ward.Cluster.Wait(client.Send(new Cafe.Sell()));
            ward.Cluster.Wait(client.RehearseActivation(2));
        });
    }

    private static IRaftClient<RaftMachine> ClientOf(TestNode node) => node.Group().Client.For<RaftMachine>();

    /// <summary>Gives one node a release. The cure is a rollback.</summary>
    private static Fault Deploy(Ward ward, int nodes, Func<IStateMachine> release)
    {
        var isDeployed = false;
        var leader = ward.Start(
            nodes, hocon: "raft.replay.on-change = report", machine: _ => isDeployed ? release() : new Cafe(10));
        var node = nodes == 1 ? leader : ward.Follower;
        ward.Cluster.Wait(ClientOf(leader).Send(new Cafe.Sell()));
        ward.Pass(1);
        isDeployed = true;
        ward.Restart(node);
        ward.Pass(5);
        isDeployed = false;
        return new(node, node, _ => ward.Restart(node));
    }
}
