using Akka.Configuration;
using Akka.Remote;
using Raft.Actors;

namespace Raft.Specs.Embedding;

/// <summary>Nodes in several actor systems find each other again, over Akka.Remote.</summary>
public sealed class LoopbackSpecs
{
    // The detector's time is 7 s. The rest is for an election on a busy machine.
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Nodes_that_start_again_in_their_actor_systems_are_found_by_their_peers()
    {
        await using var group = new LoopbackGroup();
        Assert.Equal("first", await group.Write(0, "first"));

        for (var node = 0; node < LoopbackGroup.Size; node++)
        {
            await group.Restart(node);

            Assert.NotNull(await group[node].Leadership.GetLeader(Soon));
            Assert.Equal($"{node}", await group.Write(node, $"{node}").WaitAsync(Soon));
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Nodes_replace_connections_that_became_silent()
    {
        await using var group = new LoopbackGroup();
        Assert.Equal("first", await group.Write(0, "first"));

        group.SilenceConnections();

        Assert.Equal("second", await group.Write(0, "second").WaitAsync(Soon));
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
