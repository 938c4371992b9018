using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;
using Raft.Testing.Simulation;

namespace Raft.Testing;

/// <summary>
/// One process of a <see cref="RaftTestCluster"/>: an actor system with a node of each group. Its disk remains when it
/// crashes.
/// </summary>
public sealed class TestNode
{
    private readonly RaftTestCluster _cluster;
    private readonly Config _config;
    private readonly Dictionary<string, MemoryImages> _images = new(StringComparer.Ordinal);
    private readonly List<string> _groups = [];
    private Action<TestNode> _start;
    private ActorSystem? _system;
    private TimeSpan _clockOffset;
    private int _lives;

    internal TestNode(RaftTestCluster cluster, string name, Config config, Action<TestNode> start) =>
        (_cluster, Name, _config, _start) = (cluster, name, config, start);

    /// <summary>The name: <c>node-1</c>, <c>node-2</c> and so on.</summary>
    public string Name { get; }

    /// <summary>Whether the process runs.</summary>
    public bool IsUp => _system is not null;

    /// <summary>The actor system since the last start.</summary>
    /// <exception cref="InvalidOperationException">The process is down.</exception>
    public ActorSystem System => _system ?? throw new InvalidOperationException($"{Name} is down");

    /// <summary>The virtual time, for <c>Task.Delay</c> and <c>PeriodicTimer</c>. A crash ends its timers.</summary>
    public TimeProvider Time => SystemTime.Of(System);

    /// <summary>
    /// How far this process's time of day is ahead of <see cref="RaftTestCluster.UtcNow"/>, also after restarts. Its
    /// timers keep their pace.
    /// </summary>
    public TimeSpan ClockOffset
    {
        get => _clockOffset;
        set
        {
            _clockOffset = value;
            if (IsUp)
                ((VirtualTime.VirtualTimers)Time).Offset = value;
        }
    }

    /// <summary>How long its thread pool seems to be blocked.</summary>
    internal TimeSpan PoolDelay { get; set; }

    /// <summary>How long work on another thread seems to take.</summary>
    internal TimeSpan BackgroundDelay { get; set; }

    /// <summary>Why the running process could not create a state machine, or null.</summary>
    internal ExceptionDispatchInfo? Mistake { get; private set; }

    /// <summary>Starts a group. <c>RaftGroups.Get(node.System).Start</c> does the same.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="machine">Creates the state machine.</param>
    public RaftGroup Start(string group, Func<IStateMachine> machine) => RaftGroups.Get(System).Start(group, machine);

    /// <summary>Returns a group of this process.</summary>
    /// <param name="name">The group's name, or null for the first one that the process has started.</param>
    /// <exception cref="InvalidOperationException">The process is down, or has not started the group.</exception>
    public RaftGroup Group(string? name = null) =>
        RaftGroups.Get(System).Latest(name ?? _groups.FirstOrDefault() ?? "")
        ?? throw new InvalidOperationException($"{Name} has not started {name ?? "a group"}");

    /// <inheritdoc/>
    public override string ToString() => Name;

    /// <summary>The large snapshots of a group.</summary>
    internal MemoryImages ImagesOf(string group) => _images.TryGetValue(group, out var images)
        ? images
        : _images[group] = new MemoryImages { StateFolder = Path.Combine(_cluster.Folder, Name, group) };

    /// <summary>Gives a node of this process its virtual network, disk, timers and random numbers.</summary>
    private void Deliver(object result, IActorRef to)
    {
        if (BackgroundDelay == TimeSpan.Zero)
            to.Tell(result, ActorRefs.NoSender);
        else
            _system?.Scheduler.ScheduleTellOnce(BackgroundDelay, to, result, ActorRefs.NoSender);
    }

    private NodeSetup Surround(NodeSetup setup)
    {
        var world = _cluster.World;
        if (!_groups.Contains(setup.Group))
            _groups.Add(setup.Group);
        var (others, create) = (_groups.IndexOf(setup.Group), setup.Machine);
        // A seed repeats its page tokens too.
        var tokenKey = TokenKey.Of(SHA256.HashData(Encoding.UTF8.GetBytes($"{world.Seed} {setup.Group}")));
        return setup with
        {
            Settings = setup.Settings with { Consensus = setup.Settings.Consensus with { NewTokenKey = tokenKey } },
            Machine = () => Create(create),
            Peers = new TestPeers(world.Network, Name, setup.Group),
            Background = (work, to) => Deliver(work(), to),
            ShortTimers = Time,
            PoolDelay = () => PoolDelay,
            Images = ImagesOf(setup.Group),
            Random = new Random(unchecked((world.Seed * 961) + (Name[^1] * 31) + _lives + (others * 7919))),
        };
    }

    private IStateMachine Create(Func<IStateMachine> create)
    {
        try
        {
            var machine = create();
            _ = (machine as RaftTableMachine)?.Engine;      // it checks the declarations as a whole
            return machine;
        }
        catch (Exception mistake)
        {
            Mistake = ExceptionDispatchInfo.Capture(mistake);
            throw;
        }
    }

    internal void Boot(Action<TestNode>? start)
    {
        (_start, _lives) = (start ?? _start, _lives + 1);
        _groups.Clear();
        _system = _cluster.World.StartSystem(Name, _config, new NodeEnvironment(Surround));
        ClockOffset = _clockOffset;
        _cluster.World.Network.Register(Name, _system, null);
        if (_config.HasPath("akka.persistence.query"))
        {
            // The first stream would block the world's only thread until the supervisor of streams has started.
            Akka.Streams.ActorMaterializerExtensions.Materializer(_system);
            _cluster.World.Queue.Drain();
        }

        _start(this);
    }

    internal void Abort()
    {
        if (_system is not { } system)
            return;
        (_system, Mistake) = (null, null);
        _cluster.World.Abort(system);
    }
}
