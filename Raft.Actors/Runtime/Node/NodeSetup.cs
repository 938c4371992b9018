using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Machines;

namespace Raft.Actors.Node;

/// <summary>
/// The dependencies of a node. Specs replace them by virtual time, a virtual network and seeded random numbers.
/// </summary>
internal sealed record NodeSetup
{
    /// <summary>The name of the node's group.</summary>
    public required string Group { get; init; }

    /// <summary>The node's settings.</summary>
    public required NodeSettings Settings { get; init; }

    /// <summary>Creates the state machine. A node that restarts creates a new one.</summary>
    public required Func<IStateMachine> Machine { get; init; }

    /// <summary>Sends messages to the other nodes.</summary>
    public required IPeers Peers { get; init; }

    /// <summary>The monotonic clock.</summary>
    public required Func<TimeSpan> Clock { get; init; }

    /// <summary>Stores images that are too large for one record. Null uses the node's snapshot plug-in.</summary>
    public IImageStore? Images { get; init; }

    /// <summary>
    /// Runs long work on another thread and sends its result to an actor. The work blocks, so it must not use a thread
    /// of the pool: actors need those, for heartbeats too.
    /// </summary>
    public Action<Func<object>, IActorRef> Background { get; init; } = (work, to) =>
        Threads.WorkerThreads.Background.Run(() => to.Tell(work(), ActorRefs.NoSender));

    /// <summary>What the shards of a set share for their background queries; null for any other group.</summary>
    public Threads.QueryLanes? QueryLanes { get; init; }

    /// <summary>Timers for times that are shorter than the steps of Akka's scheduler.</summary>
    public TimeProvider ShortTimers { get; init; } = TimeProvider.System;

    /// <inheritdoc cref="INodeEffects.PoolDelay"/>
    public Func<TimeSpan> PoolDelay { get; init; } = Threads.PoolProbe.Delay;

    /// <summary>The source of random election timeouts and of the disk's incarnation.</summary>
    public required Random Random { get; init; }

    /// <summary>What the node shows to its process.</summary>
    public NodeLink Link { get; init; } = new(TimeProvider.System);

    /// <summary>The node writes nothing before this completes, and stops if it fails.</summary>
    public Task Permit { get; init; } = Task.CompletedTask;

    /// <summary>Why the <see cref="Permit"/> is refused already, or null. The node must then open no file.</summary>
    public ConfigurationException? Refusal => Permit.Exception?.InnerException as ConfigurationException;

    /// <summary>Called when the node could take a role. It waits for the task, and stops if that fails.</summary>
    public Func<Task> WhenAllReplayed { get; init; } = () => Task.CompletedTask;

    /// <summary>Lists the data of the group that stopped nodes have in folders beside the node's own.</summary>
    public Func<IEnumerable<StoredNode>> DataBeside { get; init; } = () => [];

    /// <summary>For an empty shard: returns its <see cref="EmptyShardCheck"/>, or null. It may block.</summary>
    public Func<string?> SetVeto { get; init; } = () => null;

    /// <inheritdoc cref="Consensus.Founding.HostVeto"/>
    public Func<string?>? HostVeto { get; init; }

    /// <summary>For a shard: called after each turn while <see cref="Consensus.Founding.IsBeingAdded"/>.</summary>
    public Action? WasAdded { get; init; }

    /// <summary>The repairs of the node. They outlive its actor.</summary>
    public Repairs Repairs { get; } = new();

    /// <summary>Observes the node's turns, or null.</summary>
    public INodeObserver? Observer { get; init; }

    /// <summary>What the node needs of its group. The guardian has it before it creates the node.</summary>
    public NodeServices? Services { get; init; }
}

/// <summary>The parts of a node that need its guardian's address. This message makes the guardian start it.</summary>
/// <param name="Runner">The actor for the effects of a leader.</param>
/// <param name="Front">The actor for the messages of the application.</param>
/// <param name="Around">Sends a plain request to another member if this node cannot serve; or returns null.</param>
internal sealed record NodeServices(
    Func<Handlers, EffectAttempts, Props> Runner, Props Front,
    Func<Protocol.IClientRequest, Task<Protocol.ClientAnswer>?> Around) : INoSerializationVerificationNeeded;

/// <summary>Replaces the network, the disk and the random numbers of all nodes of an actor system in a test.</summary>
internal sealed class NodeEnvironment(Func<NodeSetup, NodeSetup> adjust) : Akka.Actor.Setup.Setup
{
    public NodeSetup Adjust(NodeSetup setup) => adjust(setup);
}
