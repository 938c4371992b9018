using Akka.Configuration;
using Akka.Remote;
using Raft.Actors;
using Raft.Specs.InProcess.Fixtures;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Runtime.Remoting;

/// <summary>Nodes in several actor systems find each other again, over Akka.Remote.</summary>
public sealed class LoopbackSpecs
{
    // The detector's time is 7 s. The rest is for an election on a busy machine.
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Nodes_that_start_again_in_their_actor_systems_are_found_by_their_peers()
    {
        await using var hosts = new GroupHosts(3);
        var group = hosts.Start("ballast", Ballast.Create);
        await Write(group[0].Client);

        for (var node = 0; node < group.Length; node++)
        {
            await group[node].Stop().WaitAsync(MaxWait);
            group[node] = hosts[node].Start("ballast", Ballast.Create);

            Assert.NotNull(await group[node].Leadership.GetLeader(Soon));
            await Write(group[node].Client, 10 + node).WaitAsync(Soon);
            Assert.Equal(10 + node, await Read(group[(node + 1) % group.Length].Client).WaitAsync(Soon));
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Nodes_replace_connections_that_became_silent()
    {
        await using var hosts = new GroupHosts(3, _ => "", hasRelays: true);
        var group = hosts.Start("ballast", Ballast.Create);
        await Write(group[0].Client, 1);
        Assert.Equal(1, await Read(group[1].Client));

        hosts.SilenceConnections();

        await Write(group[0].Client, 2).WaitAsync(Soon);
        Assert.Equal(2, await Read(group[1].Client).WaitAsync(Soon));
    }

    /// <summary>An old client loses answers if the connection to it is closed between two heartbeats.</summary>
    [Fact]
    public void A_peer_with_the_defaults_of_Akka_Remote_is_not_taken_for_silent()
    {
        const string detector = "akka.remote.transport-failure-detector";
        var theirs = ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf");
        var late = theirs.GetTimeSpan($"{detector}.heartbeat-interval") * 1.5;
        var now = 0L;
        var ours = RaftSettings.DefaultConfig().GetConfig(detector);
        var connection = new DeadlineFailureDetector(
            ours.GetTimeSpan("acceptable-heartbeat-pause"), ours.GetTimeSpan("heartbeat-interval"), () => now);

        connection.HeartBeat();
        now += (long)late.TotalMilliseconds;

        Assert.True(connection.IsAvailable);
    }
}
