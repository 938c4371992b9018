using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Remoting;
using Raft.Host.Bench;
using Raft.Host.Nodes;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>How a node handles the bytes from another Akka system before an actor gets a message.</summary>
public sealed class AkkaMessageSpecs : IAsyncLifetime
{
    // Serializers of Akka that we do not replace. We checked each one. They create texts, numbers, messages that
    // Protobuf or Akka.Persistence knows by type, and envelopes. The serializers here read the content of the
    // envelopes.
    private static readonly string[] Harmless =
    [
        "akka-containers", "primitive", "proto", "bytes", "akka-persistence-message", "akka-persistence-snapshot",
    ];

    private ActorSystem _system = null!;

    public Task InitializeAsync()
    {
        _system = ActorSystem.Create("raft", ConfigurationFactory
            .ParseString("akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }")
            .WithFallback(NodePlan.Reference()));
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => _system.Terminate();

    [Theory]
    [InlineData(1, "System.IO.FileInfo, System.Private.CoreLib")]
    [InlineData(1, "")]
    [InlineData(3, "")]
    [InlineData(16, "K")]
    [InlineData(16, "PP")]
    [InlineData(22, "Akka.Dispatch.SysMsg.Suspend, Akka")]
    [InlineData(22, "Akka.Dispatch.SysMsg.Recreate, Akka")]
    [InlineData(22, "Akka.Dispatch.SysMsg.Failed, Akka")]
    public void Messages_that_stop_actors_or_create_objects_are_refused(int serializer, string manifest) =>
        Assert.Same(RefusedMessage.Instance, _system.Serialization.Deserialize([], serializer, manifest));

    [Fact]
    public async Task The_port_of_the_benchmark_has_the_same_protection()
    {
        var own = ((ExtendedActorSystem)_system).Provider.DefaultAddress;
        var bench = ActorSystem.Create("bench", AkkaTarget.SettingsFor(own, secretFile: null));

        var read = bench.Serialization.Deserialize("{}"u8.ToArray(), 1, "");
        await bench.Terminate();

        Assert.Same(RefusedMessage.Instance, read);
    }

    [Fact]
    public void Each_serializer_of_Akka_is_replaced_or_reviewed()
    {
        var unknown = _system.Settings.Config.GetConfig("akka.actor.serializers").AsEnumerable()
            .Where(named => !named.Value.GetString().Contains("Raft.", StringComparison.Ordinal))
            .Select(named => named.Key)
            .Except(Harmless);

        Assert.Empty(unknown);
    }
}
