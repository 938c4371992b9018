using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Raft.Actors;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Three processes of Raft.Host keep the leases of other actor systems, beside their keys.</summary>
public sealed class HostLeaseSpecs
{
    private const string Key = "akka.coordination.lease.raft";

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Other_systems_share_a_lease_that_survives_the_death_of_the_leader()
    {
        await using var cluster = await ProcessCluster.Start(3);
        using var first = System(cluster);
        using var second = System(cluster);
        var ana = LeaseProvider.Get(first).GetLease("shop", Key, "ana");
        var bob = LeaseProvider.Get(second).GetLease("shop", Key, "bob");

        Assert.True(await ana.Acquire());
        Assert.False(await bob.Acquire());
        await cluster[await cluster.Leader()].Kill();
        await cluster.Leader();
        Assert.False(await bob.Acquire());
        Assert.True(ana.CheckLease());
        Assert.True(await ana.Release());
        Assert.True(await bob.Acquire());
    }

    private static ActorSystem System(ProcessCluster cluster)
    {
        var nodes = Enumerable.Range(1, cluster.Size).Select(n => $"\"{cluster.RemoteAddressOf(n)}\"");
        return ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            {{Key}} {
              lease-class = "Raft.Actors.Leases.RaftLease, Raft.Actors"
              group = kv
              nodes = [{{string.Join(", ", nodes)}}]
              heartbeat-timeout = 120s
              heartbeat-interval = 12s
              lease-operation-timeout = 60s
            }
            """).WithFallback(RaftSettings.DefaultConfig()));
    }
}
