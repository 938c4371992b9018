using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Hosting.Shards;

/// <summary>A set without placement gets a release that cannot apply the log of its first shard.</summary>
public sealed class StrictReadinessSpecs
{
    [Theory]
    [InlineData(false, HealthStatus.Unhealthy)]
    [InlineData(true, HealthStatus.Degraded)]
    public void The_host_halts_the_rollout_unless_the_replica_is_left_over(bool isRemoved, HealthStatus ready)
    {
        Func<RaftMachine> release = () => new Cafe(price: 10);
        using var cluster = new RaftTestCluster(node => RaftGroups.Get(node.System).StartShards("cafe", 2, release));
        var (host, client) = (cluster.Nodes[2], cluster.Nodes[0].Group("cafe-1").Client);
        cluster.Wait(cluster.Start(() => client.For<Cafe>().Send(new Cafe.Sell())));
        cluster.Advance(TimeSpan.FromSeconds(5));
        cluster.Crash(host);
        if (isRemoved)
            cluster.Wait(cluster.Start(() => client.Members.Remove(new(host.Name), TimeSpan.FromSeconds(30))));

        release = () => new WithoutTheOldClass();
        cluster.Restart(host);
        cluster.Advance(TimeSpan.FromSeconds(10));
        if (!isRemoved)                         // a removal after the failed start changes nothing
            cluster.Wait(cluster.Start(() => client.Members.Remove(new(host.Name), TimeSpan.FromSeconds(30))));
        cluster.Advance(TimeSpan.FromSeconds(60));

        var shards = RaftGroups.Get(host.System).SetOf("cafe")!.Shards;
        var verdict = cluster.Wait(cluster.Start(() => NodeChecks.Of(HealthProbe.Ready, shards)));
        Assert.Equal([true, false], shards.Select(shard => shard.Stopped.IsFaulted));
        Assert.Equal(ready, verdict.Status);
        Assert.Contains("node-stopped", (string[])verdict.Data["problems"]);
    }

    private sealed class WithoutTheOldClass : RaftMachine<int>
    {
        public WithoutTheOldClass() : base(0) => Succeeds(version: 2);
    }
}
