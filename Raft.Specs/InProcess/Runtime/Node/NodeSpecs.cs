using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Raft.Actors;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// The base class for specs of node actors: a TestKit in virtual time. Its ActorSystem and those of the nodes share one
/// scheduler and one thread. The spec advances the time. So a spec needs no real time, and a probe has each message at
/// once.
/// </summary>
public abstract class NodeSpecs : TestKit
{
    protected NodeSpecs()
        : this(new VirtualWorld(seed: 1, shuffle: true))
    {
    }

    private NodeSpecs(VirtualWorld world)
        : base(BeginIn(world))
    {
        world.Queue.EndInline();
        World = world;
    }

    /// <summary>Contains the ActorSystems of the TestKit and of the nodes.</summary>
    internal VirtualWorld World { get; }

    /// <summary>Creates the cluster of the spec.</summary>
    internal VirtualRaft Cluster(int nodes, Func<RaftSettings, RaftSettings>? tune = null) =>
        new(nodes, tune: tune, world: World);

    /// <summary>Creates one node whose peers are probes.</summary>
    internal SingleNode StartNode(Func<RaftSettings, RaftSettings>? tune = null) => new(this, tune);

    /// <summary>Creates a probe. TestKit waits for its start, so it starts on this thread.</summary>
    internal TestProbe Probe(string name) => World.Queue.Inline(() => CreateTestProbe(name));

    /// <inheritdoc/>
    protected override void AfterAll() => World.Dispose();

    // TestKit's constructor waits for the start of its actor.
    private static ActorSystem BeginIn(VirtualWorld world)
    {
        var system = world.StartSystem("spec", VirtualNode.Defaults);
        world.Queue.BeginInline();
        return system;
    }
}
