using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.Library.Node;

/// <summary>A real node with its guardian and its client gateway, in its own ActorSystem in virtual time.</summary>
internal sealed class VirtualNode
{
    /// <summary>The name of the group in these specs.</summary>
    public const string GroupName = "specs";

    /// <summary>The reference.conf of the library.</summary>
    public static readonly string Defaults = ReadDefaults();

    private readonly VirtualWorld _world;
    private readonly VirtualAudit _audit;
    private readonly Func<IStateMachine>? _machine;
    private readonly List<LeadershipChanged> _views = [];
    private ActorSystem? _system;
    private RaftGroup? _group;
    private Recorder? _asker;
    private int _lives;
    private int _asked;

    public VirtualNode(
        VirtualWorld world, VirtualAudit audit, RaftSettings settings, Func<IStateMachine>? machine = null)
    {
        _world = world;
        _audit = audit;
        _machine = machine;
        Settings = settings;
        Start();
    }

    /// <summary>The settings. A spec can change them between a crash and the next start.</summary>
    public RaftSettings Settings { get; set; }

    public NodeId Id => Settings.Node;

    /// <summary>The persistence id of the node's journal and snapshots.</summary>
    public string PersistenceId => $"raft-{GroupName}-{Id}";

    /// <summary>The files of the node's large snapshots.</summary>
    public MemoryImages Images { get; } = new();

    /// <summary>Whether the process runs. The node actor in it can be stopped.</summary>
    public bool IsUp => _system is not null;

    public ActorSystem System => _system ?? throw new InvalidOperationException($"{Id} is down");

    /// <summary>The state machine since the last start.</summary>
    public AuditedMachine Machine { get; private set; } = null!;

    /// <summary>All changes of role, term and leader, over all starts.</summary>
    public IReadOnlyList<LeadershipChanged> Views => _views;

    /// <summary>The last change since the last start, or null.</summary>
    public LeadershipChanged? View { get; private set; }

    /// <summary>Whether the node runs and is a leader, as far as it knows.</summary>
    public bool Leads => IsUp && View is { Role: NodeRole.Leader };

    /// <summary>Records the pictures of the node while a spec sets <c>IsWatched</c>.</summary>
    public RecordingObserver Observer { get; } = new();

    /// <summary>The network of the node since the last start.</summary>
    public VirtualPeers Peers { get; private set; } = null!;

    public RaftGroup Group => _group ?? throw new InvalidOperationException($"{Id} is down");

    /// <summary>The reason if the node stopped itself, or null.</summary>
    public string? StoppedBecause => (Group.Stopped.Exception?.InnerException as RaftNodeFailedException)?.Message;

    /// <summary>The warnings and errors that the node logged.</summary>
    public IEnumerable<string> LogLines => _world.Log.Where(l => l.Contains($"//{Id}/", StringComparison.Ordinal));

    /// <summary>The ledger that the node would recover after a restart.</summary>
    public Raft.Actors.Consensus.Ledger OnDisk => _audit.Promises.OnDisk(Id);

    /// <summary>Starts the node. It recovers from its disk.</summary>
    public void Start()
    {
        _lives++;
        View = null;
        if (_world.Disk.HighestSequenceNr(PersistenceId) == 0)
            Images.Clear();
        _system = _world.StartSystem(Id.Value, Defaults);
        _audit.Promises.Watch(Id, _system, PersistenceId);
        _world.Spawn(_system, Props.Create(() => new Witness(this)), "witness");
        _asker = _world.Record(_system, "asker");
        var setup = new NodeSetup
        {
            Group = GroupName,
            Settings = Settings,
            Machine = () => Machine = new AuditedMachine(Id, _audit.Agreement, _machine?.Invoke()),
            Peers = Peers = new VirtualPeers(_world, Id, _audit.Promises),
            Clock = () => _world.Now,
            Background = (work, to) => to.Tell(work(), ActorRefs.NoSender),
            ShortTimers = new VirtualTimers(_world.Clock),
            Images = Images,
            Random = new Random(HashOf(_world.Seed, Id.Value, _lives)),
            Observer = Observer,
        };
        _group = RaftGroups.For(_system).Start(setup, Settings);
        _world.Queue.Drain();
        var node = ((ExtendedActorSystem)_system).Provider.ResolveActorRef(
            $"akka://{Id}{RemotePeers.LocalPath(GroupName)}");
        _world.Network.Register(Id.Value, _system, node);
    }

    /// <summary>Crashes the process. The disk still completes pending writes, unless the machine crashes too.</summary>
    public void Crash(bool machine = false)
    {
        if (_system is not { } system)
            return;
        (_system, _group, View) = (null, null, null);
        _world.Abort(system);
        if (machine)
            _world.Disk.LosePending(PersistenceId);
    }

    /// <summary>The status of the node, or null if it does not answer at once, for example during a write.</summary>
    public NodeStatus? Status() => Ask(GetStatus.Instance) as NodeStatus;

    public IReadOnlyDictionary<string, string> Content() => KeyValues.ContentOf(Machine);

    /// <summary>Sends a message to the node actor.</summary>
    public void Tell(object message, IActorRef? sender = null)
    {
        Group.Node.Tell(message, sender ?? ActorRefs.NoSender);
        _world.Queue.Drain();
    }

    /// <summary>Sends a request to the node actor. Returns the answer if it comes without a delay, or null.</summary>
    public object? Ask(IClientRequest request)
    {
        var reply = Request(request);
        return reply.Answer;
    }

    /// <summary>Sends a request to the node actor. The answer can come later.</summary>
    public Reply Request(IClientRequest request, int timeoutMs = 5000) =>
        RequestTogether([request], timeoutMs)[0];

    /// <summary>Sends several requests in one message.</summary>
    public IReadOnlyList<Reply> RequestTogether(IReadOnlyList<IClientRequest> requests, int timeoutMs = 5000)
    {
        var calls = requests.Select(request => new ClientCall(++_asked, request, timeoutMs)).ToList();
        Tell(CallBatch.Of(calls), _asker!.Ref);
        return [.. calls.Select(call => new Reply(_asker, call.Call))];
    }

    /// <summary>Sends a request through the client gateway of the process.</summary>
    public Task<ClientAnswer> Submit(IClientRequest request, TimeSpan? timeout = null, string? traceParent = null)
    {
        var waiting = new TaskCompletionSource<ClientAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        Group.Client.Gateway.Tell(
            new ClientGateway.Submit(request, timeout ?? TimeSpan.FromSeconds(5), waiting, traceParent),
            ActorRefs.NoSender);
        _world.Queue.Drain();
        if (Group.Client.AnswerIfEnded(request) is { } last)
            waiting.TrySetResult(last);         // as RaftClient does
        return waiting.Task;
    }

    public override string ToString() => Id.Value;

    private static int HashOf(int seed, string name, int life) => unchecked((((seed * 31) + name[^1]) * 31) + life);

    private static string ReadDefaults()
    {
        using var stream = typeof(RaftSettings).Assembly.GetManifestResourceStream("Raft.Actors.reference.conf")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    private void Saw(LeadershipChanged change)
    {
        View = change;
        _views.Add(change);
        _audit.Saw(change);
        _world.Trace.Note($"{Id} is {change.Role} of term {change.Term} under {change.Leader?.Value ?? "nobody"}");
    }

    /// <summary>The answer to a request.</summary>
    public sealed class Reply(Recorder asker, long call)
    {
        /// <summary>The answer, or null if there is none yet.</summary>
        public object? Answer => asker.Of<ClientReturn>().FirstOrDefault(r => r.Call == call)?.Answer;

        /// <summary>The number of answers.</summary>
        public int Count => asker.Of<ClientReturn>().Count(r => r.Call == call);
    }

    private sealed class Witness(VirtualNode node) : UntypedActor
    {
        protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(LeadershipChanged));

        protected override void OnReceive(object message) => node.Saw((LeadershipChanged)message);
    }
}
