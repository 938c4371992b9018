using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>A cluster of real roles on one thread in virtual time. One seed decides all faults.</summary>
internal sealed partial class SimulatedCluster
{
    /// <summary>The maximum number of nodes, including removed ones.</summary>
    public const int MaxNodes = 16;

    private const int MaxSteps = 2_000_000;
    private const int MaxPendingWork = 500_000;
    private const int MaxAtOnce = 100_000;

    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _pendingWork = new();
    private readonly SortedDictionary<NodeId, SimulatedNode> _nodes = [];
    private readonly List<SimulatedNode> _all = [];
    private readonly ClusterConfiguration _first;
    private readonly InvariantChecker _invariants;
    private long _order;
    private int _atOnce;
    private long _calls;

    /// <summary>Starts the nodes <c>n1</c> to <c>nK</c>.</summary>
    public SimulatedCluster(
        int nodes, int seed = 1, ConsensusSettings? settings = null, IUserMachine? user = null,
        bool mixesVersions = false, bool restsOnDisk = false)
    {
        (User, MixesVersions, RestsOnDisk) = (user, mixesVersions, restsOnDisk && user is null);
        Settings = settings ?? new ConsensusSettings();
        Random = new Random(seed);
        Agreement = new Agreement();
        AnswerChecker = new AnswerChecker(Agreement, user);
        _invariants = new InvariantChecker(this, Agreement);
        _first = ClusterConfiguration.Of(
            Enumerable.Range(1, nodes).Select(i => new Member(new NodeId($"n{i}"), $"host{i}:1")));
        foreach (var id in _first.Members.Keys)
            Make(id);
        foreach (var node in _all)
            node.Start(_first);
    }

    /// <summary>The state machine under test, or null.</summary>
    public IUserMachine? User { get; }

    public ConsensusSettings Settings { get; }

    /// <summary>The members at the start.</summary>
    public ClusterConfiguration First => _first;

    /// <summary>The random numbers for everything except faults.</summary>
    public Random Random { get; }

    public TimeSpan Now { get; private set; }

    public IReadOnlyDictionary<NodeId, SimulatedNode> Nodes => _nodes;

    /// <summary>The nodes in the order of their creation.</summary>
    public IReadOnlyList<SimulatedNode> All => _all;

    /// <summary>The faults of messages and writes.</summary>
    public FaultMix Faults { get; set; } = FaultMix.None;

    /// <summary>The number of entries after which a node takes a snapshot, or 0 for none.</summary>
    public int SnapshotEvery
    {
        get;
        set
        {
            field = value;
            Configure();
        }
    }

    /// <summary>The number of entries before a snapshot that stay in the log.</summary>
    public int Retain
    {
        get;
        set
        {
            field = value;
            Configure();
        }
    }

    /// <summary>
    /// Whether a node replays its log before it takes a role, as one with a user's state machine does. Otherwise it
    /// waits for a leader's commit index, as in the paper, and as the library's own state machines do.
    /// </summary>
    public bool ReplaysFirst { get; init; }

    /// <summary>Changes the settings of each node, or null.</summary>
    public Func<NodeSettings, NodeSettings>? Adjusts
    {
        get;
        set
        {
            field = value;
            Configure();
        }
    }

    /// <summary>A session ends after this time without a command.</summary>
    public TimeSpan SessionIdleLimit
    {
        get;
        set
        {
            field = value;
            Configure();
        }
    } = TimeSpan.FromHours(1);

    /// <summary>Whether a crash breaks the connections of the node, so that the others notice it at once.</summary>
    public bool BreaksConnections { get; set; }

    /// <summary>
    /// Whether each third snapshot takes so long that the next one begins, or a snapshot of the leader arrives, before
    /// it is stored. Each fourth work on another thread is slow too, such as the write of an image.
    /// </summary>
    public bool SavesSlowly { get; set; }

    /// <summary>Whether each second node runs the previous version.</summary>
    public bool MixesVersions { get; }

    /// <summary>
    /// Whether the registers rest on the disk when more of them are in use than the memory has room for. An operator
    /// changes this room: each node has another one after each of its restarts.
    /// </summary>
    public bool RestsOnDisk { get; }

    /// <summary>
    /// Whether an operator changes the settings of leases: each node has others after each of its restarts.
    /// </summary>
    public bool ChangesLeases { get; init; }

    /// <summary>The log that all nodes agreed on.</summary>
    public Agreement Agreement { get; }

    public AnswerChecker AnswerChecker { get; }

    /// <summary>The number of turns.</summary>
    public long Steps { get; private set; }

    /// <summary>Gets each line of the trace, or null.</summary>
    public Action<string>? OnLine { get; set; }

    /// <summary>Gets each completed turn, or null.</summary>
    public Action<Step>? OnStep { get; set; }

    /// <summary>The message that a node handles now. A failure report includes it.</summary>
    public Step? Current { get; private set; }

    /// <summary>The answers by the number of their call.</summary>
    public Dictionary<long, ClientAnswer> Answers { get; } = [];

    /// <summary>The node with a number, from 1.</summary>
    public SimulatedNode this[int number] => _nodes[new NodeId($"n{number}")];

    /// <summary>The leader of the highest term, or null.</summary>
    public SimulatedNode? Leader
    {
        get
        {
            SimulatedNode? leader = null;
            foreach (var node in _all)
            {
                if (node.Role is Leader && (leader is null || node.Replica.Ledger.Term > leader.Replica.Ledger.Term))
                    leader = node;
            }

            return leader;
        }
    }

    /// <summary>Advances the virtual time.</summary>
    public void Run(TimeSpan span) => RunUntil(() => false, span);

    /// <summary>Advances the virtual time until a condition holds. Returns whether it holds.</summary>
    public bool RunUntil(Func<bool> holds, TimeSpan limit)
    {
        var end = Now + limit;
        while (!holds())
        {
            if (!_pendingWork.TryPeek(out _, out var due) || due.At > end)
            {
                Now = end;
                return holds();
            }

            var action = _pendingWork.Dequeue();
            _atOnce = due.At > Now ? 0 : _atOnce + 1;
            if (_atOnce > MaxAtOnce)
                throw new CheckFailed($"the cluster handled {MaxAtOnce} events at one virtual time");
            Now = due.At > Now ? due.At : Now;
            action();
        }

        return true;
    }

    /// <summary>Advances the time until a majority has confirmed a leader.</summary>
    public SimulatedNode Elect(TimeSpan? limit = null)
    {
        if (!RunUntil(() => Leader is { } leader && IsConfirmed(leader.Replica), limit ?? TimeSpan.FromSeconds(30)))
            throw new CheckFailed("termination: no leader was elected in time");
        return Leader!;
    }

    /// <summary>Proposes a command to a node. Returns the number of the call.</summary>
    public long Propose(SimulatedNode at, string command) =>
        Ask(at, new ClientCommand(System.Text.Encoding.UTF8.GetBytes(command)));

    /// <summary>Sends a request to this node, which does not forward it. Returns the number of the call.</summary>
    public long Ask(SimulatedNode at, IClientRequest request)
    {
        var call = ++_calls;
        at.Ask(new ClientCall(call, request, 0, IsForwarded: true), answer => Answers[call] = answer);
        return call;
    }

    /// <summary>A command for a register, and one for the state machine under test.</summary>
    public ClientCommand Command(RegisterCommand set, Random random) =>
        new(set.ToBytes(User is null ? default : User.Command(random).Span));

    /// <summary>A query of a register, and one for the state machine under test.</summary>
    public ClientRead Query(Random random, ReadConsistency consistency)
    {
        var key = (byte)random.Next(4);
        return new ClientRead(User is null ? new[] { key } : (byte[])[key, .. User.Query(random).Span], consistency);
    }

    /// <summary>Starts a node that is not a member yet.</summary>
    public SimulatedNode Add(string name)
    {
        var node = Make(new NodeId(name));
        node.Start(ClusterConfiguration.Empty);
        return node;
    }

    /// <summary>Starts a node that is down.</summary>
    public void Restart(SimulatedNode node) =>
        node.Start(_first.IsMember(node.Id) ? _first : ClusterConfiguration.Empty);

    /// <summary>Writes an event of the simulation into the trace.</summary>
    public void Say(string what) => OnLine?.Invoke(Trace.World(Now, what));

    internal void After(TimeSpan delay, Action action) => _pendingWork.Enqueue(action, (Now + delay, _order++));

    internal void Begin(Step step) => Current = step;

    internal void Finish(Step step)
    {
        if (++Steps > MaxSteps || _pendingWork.Count > MaxPendingWork)
            throw new CheckFailed(
                $"the cluster needed {Steps} steps for only {Now.TotalSeconds:0} s");
        OnLine?.Invoke(Trace.Line(Now, step));
        OnStep?.Invoke(step);
        _invariants.Check(step);
        Current = null;
    }

    /// <summary>The messages and the answers of such a turn have their checks, and it changes nothing else.</summary>
    internal void PassedWrite(Step step)
    {
        OnLine?.Invoke(Trace.Line(Now, step));
        OnStep?.Invoke(step);
    }

    internal void Began(SimulatedNode node)
    {
        OnLine?.Invoke(Trace.Began(Now, node));
        Agreement.Keep(_all.Max(one => one.Disk.LastIndex));
        _invariants.Began(node);
        Agreement.CheckState(node);
    }

    internal void Ended(SimulatedNode node, bool stored)
    {
        OnLine?.Invoke(Trace.Ended(Now, node, stored));
        if (BreaksConnections)
            ReportBrokenConnection(node);
    }

    /// <summary>How far all clocks have been set forward.</summary>
    internal TimeSpan ClockStep { get; set; }

    /// <summary>The time of day of a clock without a fault of its own.</summary>
    internal DateTimeOffset UtcNow => new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero) + Now + ClockStep;

    internal void Applied(SimulatedNode node, Step step, LogEntry entry, CommandAnswer answer)
    {
        if (!Agreement.Applied(node, entry, answer))
            return;
        AnswerChecker.Agreed(entry);
        if (entry is { Kind: EntryKind.Level or EntryKind.LibraryLevel, Configuration: { Level: > 0 } members }
            && members.Members.Values.Where(member => member.Incarnation != 0)
                .Any(member => _nodes.TryGetValue(member.Node, out var old) && old.IsOld))
            throw new CheckFailed($"{entry} raises the feature level, but a member has the previous version");
        if (User is null && node.Machine.Stamps is not null)
            RegisterStamps.Check(entry, Agreement.Configuration, UtcNow);
        if (step.Before is Leader)
            _invariants.CheckIsDurable(step, entry);
    }

    internal void Restored(SimulatedNode node) => Agreement.CheckState(node);

    internal void Saved(SimulatedNode node, LedgerSnapshot snapshot, bool installs)
    {
        if (installs)
            node.Disk.NoteInstalled();
        OnLine?.Invoke(Trace.Saved(Now, node, snapshot, installs));
    }

    internal NodeSettings SettingsOf(NodeId node) => Adjusts?.Invoke(UsualSettings(node))
        ?? (User as IMachineOnFiles)?.Adjust(_nodes[node], UsualSettings(node)) ?? UsualSettings(node);

    private NodeSettings UsualSettings(NodeId node) => new()
    {
        Node = node,
        ClusterId = "simulated",
        InitialConfiguration = _first,
        Consensus = ChangesLeases && _nodes.TryGetValue(node, out var at) ? ChangeLease(at) : Settings,
        SnapshotEveryEntries = SnapshotEvery > 0 ? SnapshotEvery : long.MaxValue,
        SnapshotEveryBytes = long.MaxValue,
        ReadBudget = TimeSpan.FromMilliseconds(SavesSlowly ? 0 : 10),       // queries take no time here
        CompareInterval = 3 * Settings.HeartbeatInterval,
        StateMemoryBytes = _nodes.TryGetValue(node, out var one) ? ((one.Ordinal + one.Crashes) % 4) switch
        {
            2 => 2,
            3 => RegisterMachine.Keys,
            _ => 0,
        } : 0,
        RetainEntries = Retain,
        SessionIdleLimit = SessionIdleLimit,
        MarkInterval = TimeSpan.FromMilliseconds(20),
        OnReplayChange = ReplaysFirst ? ReplayChangeAction.Stop : ReplayChangeAction.Report,
    };

    private ConsensusSettings ChangeLease(SimulatedNode node) => ((node.Ordinal + node.Crashes) % 3) switch
    {
        0 => Settings,
        1 => Settings with { LeaseReads = !Settings.LeaseReads },
        _ => Settings with
        {
            LeaseReads = true,
            ElectionTimeoutMin = Settings.ElectionTimeoutMin * 2,
            ElectionTimeoutMax = Settings.ElectionTimeoutMax * 2,
        },
    };

    private void Configure()
    {
        foreach (var node in _all)
            node.Configure(SettingsOf(node.Id));
    }

    private static bool IsConfirmed(Replica replica) =>
        replica.CommitIndex > 0 && replica.Ledger.Log.TermAt(replica.CommitIndex) == replica.Ledger.Term;

    /// <summary>Creates a node that does not run yet.</summary>
    public SimulatedNode Make(NodeId id)
    {
        if (_all.Count == MaxNodes)
            throw new InvalidOperationException($"a simulated cluster has room for {MaxNodes} nodes");
        var node = new SimulatedNode(id, _all.Count, this);
        node.Clock.Run(1, Now);
        _all.Add(node);
        return _nodes[id] = node;
    }
}
