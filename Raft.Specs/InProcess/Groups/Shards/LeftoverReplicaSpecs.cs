using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups.Shards;

/// <summary>
/// Without placement, the copy of a moved shard stays until someone deletes it, and keeps its old class. Its log need
/// not show that it was removed, so the host cannot tell it from a member.
/// </summary>
public sealed class LeftoverReplicaSpecs
{
    [Fact]
    public void A_replica_of_a_deleted_class_keeps_a_host_without_placement_unready()
    {
        IReadOnlyList<RaftGroup> shards = [];
        Func<RaftMachine> release = () => new Cafe(price: 10);
        using var cluster = new RaftTestCluster(
            node => shards = RaftGroups.Get(node.System).StartShards("cafe", 2, release), nodes: 1);
        cluster.Wait(cluster.Start(() => shards[0].Client.For<Cafe>().Send(new Cafe.Sell())));

        release = () => new Second();
        cluster.Restart(cluster.Nodes[0]);
        cluster.Advance(TimeSpan.FromSeconds(5));

        Assert.IsType<MissingClassException>(shards[0].Stopped.Exception?.InnerException?.GetBaseException());
        var ready = cluster.Wait(cluster.Start(() => NodeChecks.Of(HealthProbe.Ready, shards)));
        Assert.Equal(HealthStatus.Unhealthy, ready.Status);
        Assert.Contains("cafe-1: The node has failed", ready.Description);
    }

    private sealed class Second : RaftMachine<int>
    {
        public Second() : base(0) => Succeeds(version: 2);
    }
}
