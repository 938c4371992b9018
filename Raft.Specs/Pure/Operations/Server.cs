using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>
/// A machine of the operator, with its node and its configuration file. It checks each state that the node gets: only
/// <see cref="Forget"/> may take a write from its disk.
/// </summary>
internal sealed class Server(SimulatedNode node, SimulatedCluster cluster, WriteTree writes) : TurnObserver
{
    /// <summary>No client uses this register, so a wrong value stays in it.</summary>
    private const int WrongKey = RegisterMachine.Keys - 1;

    private NodeDriver _driver = null!;
    private Step? _step;
    private bool _wasWrong;
    private ClientAnswer? _answer;
    private bool _wasEmpty;

    public SimulatedNode Node => node;

    public NodeId Id => node.Id;

    public int Port { get; set; } = 1;

    /// <summary>The name of its machine. A renamed node keeps that of the former one.</summary>
    public string Host { get; set; } = node.Id.Value;

    public Member Member => new(Id, $"{Host}:{Port}");

    /// <summary>The members in its configuration file; none with <c>raft.join</c>.</summary>
    public ClusterConfiguration File { get; set; } = ClusterConfiguration.Empty;

    /// <summary>Whether the operator runs it. Then it is started again after an outage.</summary>
    public bool IsInUse { get; private set; }

    /// <summary>Whether a mistake, a restore or a recovery has left it outside of the history to keep.</summary>
    public bool IsStray { get; set; }

    /// <summary>Whether its state was made wrong, and has not been replaced since.</summary>
    public bool IsWrong { get; private set; }

    /// <summary>Whether the node was outvoted for that state.</summary>
    public bool IsOutvoted { get; private set; }

    /// <summary>The last write in its state.</summary>
    public Write State { get; private set; } = writes.Root;

    /// <summary>The last write that its disk is known to have.</summary>
    public Write Reached { get; private set; } = writes.Root;

    /// <summary>Whether an order to found has been sent to it since its start.</summary>
    public bool HasOrder { get; set; }

    /// <summary>Whether its node has been ready after any turn.</summary>
    public bool HasBeenReady { get; set; }

    public bool IsRunning => node.Role is not null;

    /// <summary>The ledger of its last start.</summary>
    public Ledger Ledger => _driver.Ledger;

    public NodeStatus Status => NodeReport.Status(_driver);

    public TurnRecord Picture => TurnRecord.Of(_driver, new Turn(_driver.Role, node.Now));

    public static bool HasWrongValue(RegisterMachine machine) => machine[WrongKey] != default;

    public void Start()
    {
        IsInUse = true;
        if (node.IsUp)
            return;
        if (node.IsOld && node.Disk.IsEmpty)
            node.Disk.Write([new NodeBootstrapped("simulated", Id, cluster.Random.NextInt64(1, long.MaxValue), File)]);
        node.Start(File);
    }

    public void Stop()
    {
        IsInUse = false;
        node.Crash(stores: true);
    }

    public void Wipe()
    {
        Stop();
        node.ReplaceDisk();
        Forget();
    }

    /// <summary>An operator has given up what the disk had.</summary>
    public void Forget() => (Reached, IsWrong, IsOutvoted) = (writes.Root, false, false);

    /// <summary>Changes the state behind the log's back.</summary>
    public void Corrupt()
    {
        node.Machine.Apply(default, new RegisterCommand(0, 0, WrongKey, 0).ToBytes());
        (IsWrong, IsOutvoted) = (true, false);
    }

    public override void Started(NodeDriver driver)
    {
        _driver = driver;
        HasOrder = false;
        cluster.OnLine?.Invoke(Trace.Began(cluster.Now, node));
        StateReplaced();
    }

    public override void Begins(Signal signal, Role role)
    {
        _step = cluster.OnLine is null ? null : new Step(node, signal, role);
        _wasEmpty = Ledger.IsEmpty;
        if (signal is SnapshotInstalled)
            StateReplaced();
    }

    public override void Ends(Turn turn)
    {
        var hasFounded = _wasEmpty && !Ledger.IsEmpty && turn.Role.Kind != NodeRole.Follower;
        if (hasFounded && cluster.Settings.Founders == Founders.None && !HasOrder)
            throw new CheckFailed($"{Id} has founded a cluster without an order");
        _wasWrong |= IsWrong;
        HasBeenReady |= _driver.Serving.IsReady;
        if (!_wasWrong && node.State?.Replay.Symptom is { } alarm)
            throw new CheckFailed($"{Id} raises an alarm: {alarm.Sentence}");
        if (_step is not { } step)
            return;
        step.Turn = turn;
        cluster.OnLine!(Trace.Line(cluster.Now, step));
    }

    public override void Applied(LogEntry entry, CommandAnswer answer)
    {
        if (entry.Kind == EntryKind.Command)
            Reach(writes.Add(State, RegisterCommand.Read(entry.Payload.Span)!.Value, node));
    }

    public bool IsAnswering(ClientAnswer answer) => ReferenceEquals(answer, _answer);

    public override void Answered(long ticket, ClientAnswer answer, TimeSpan took) => _answer = answer;

    public override void Compared(Divergence? divergence)
    {
        cluster.Say($"{Id}: {divergence?.ToString() ?? "no difference is left"}");
        if (divergence is not { StopsServing: true } || IsOutvoted)
            return;
        IsOutvoted = IsWrong ? true : throw new CheckFailed($"{Id} has the right state, but is outvoted");
    }

    public override void MetOtherHistories(IReadOnlyList<NodeId>? nodes) =>
        cluster.Say($"{Id} knows these nodes of other histories: {string.Join(' ', nodes ?? [])}");

    public override void Warns(string what, Exception? cause) => cluster.Say($"{Id}: {what} {cause?.Message}");

    private void StateReplaced()
    {
        if (HasWrongValue(node.Machine) && !IsWrong)
            throw new CheckFailed($"the wrong state of an outvoted node has replaced the right state of {Id}");
        Reach(writes.Find(node.Machine));
    }

    private void Reach(Write write)
    {
        // A repair begins with an empty state, while the wrong one may still be on the disk.
        IsWrong &= write == writes.Root || HasWrongValue(node.Machine);
        State = write;
        Reached = write.Later(Reached) ?? throw new CheckFailed(
            $"the data of another history, up to {write}, has replaced the data of {Id} up to {Reached}");
    }
}
