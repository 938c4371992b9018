using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Testing;
using Raft.Testing.Simulation;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>A process of a <see cref="RaftTestCluster"/> with one node, whose messages and state are checked.</summary>
internal sealed class VirtualNode
{
    /// <summary>The name of the group in these specs.</summary>
    public const string GroupName = "specs";

    /// <summary>The reference.conf of the library.</summary>
    public static readonly string Defaults = ReadDefaults();

    private readonly RaftTestCluster _cluster;
    private readonly VirtualWorld _world;
    private readonly VirtualAudit _audit;
    private readonly Func<IStateMachine>? _machine;
    private readonly List<LeadershipChanged> _views = [];
    private RaftGroup? _group;
    private Recorder? _asker;
    private int _asked;

    public VirtualNode(
        RaftTestCluster cluster, VirtualAudit audit, RaftSettings settings, Func<IStateMachine>? machine = null)
    {
        (_cluster, _world) = (cluster, cluster.World);
        _audit = audit;
        _machine = machine;
        Settings = settings;
        Process = cluster.Add(Id.Value, Run);
        Start();
    }

    /// <summary>The settings. A spec can change them between a crash and the next start.</summary>
    public RaftSettings Settings { get; set; }

    public TestNode Process { get; }

    public NodeId Id => Settings.Node;

    /// <summary>The persistence id of the node's journal and snapshots.</summary>
    public string PersistenceId => $"raft-{GroupName}-{Id}";

    /// <summary>The files of the node's large snapshots.</summary>
    public MemoryImages Images => Process.ImagesOf(GroupName);

    /// <summary>Whether the process runs. The node actor in it can be stopped.</summary>
    public bool IsUp => Process.IsUp;

    public ActorSystem System => Process.System;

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
        View = null;
        if (_world.Disk.HighestSequenceNr(PersistenceId) == 0)
            Images.Clear();
        _cluster.Restart(Process);
        // Probes send to the node by its name alone.
        _world.Network.Register(Id.Value, System, ((IInternalActorRef)Group.Node).GetChild([RaftGuardian.NodeName]));
    }

    /// <summary>Crashes the process. The disk still completes pending writes, unless the machine crashes too.</summary>
    public void Crash(bool machine = false)
    {
        if (!IsUp)
            return;
        (_group, View) = (null, null);
        _cluster.Crash(Process);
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
        if (Group.Local.AnswerIfEnded(request) is { } last)
            waiting.TrySetResult(last);         // as RaftClient does
        return waiting.Task;
    }

    public override string ToString() => Id.Value;

    private void Run(TestNode process)
    {
        var system = process.System;
        _audit.Promises.Watch(Id, system, PersistenceId);
        _world.Spawn(system, Props.Create(() => new Witness(this)), "witness");
        _asker = _world.Record(system, "asker");
        _group = RaftGroups.Get(system).Start(new NodeRecipe(
            GroupName, Settings, () => Machine = new AuditedMachine(Id, _audit.Agreement, _machine?.Invoke()))
        {
            Adjust = setup =>
                setup with { Peers = Peers = new VirtualPeers(_world, Id, _audit.Promises), Observer = Observer },
        });
    }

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
        public object? Answer => Returns.FirstOrDefault()?.Answer;

        /// <summary>The number of answers.</summary>
        public int Count => Returns.Count();

        private IEnumerable<ClientReturn> Returns => asker.Of<ClientReturn>()
            .Concat(asker.Of<ReturnBatch>().SelectMany(batch => batch.Returns)).Where(r => r.Call == call);
    }

    private sealed class Witness(VirtualNode node) : UntypedActor
    {
        protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(LeadershipChanged));

        protected override void OnReceive(object message) => node.Saw((LeadershipChanged)message);
    }
}
