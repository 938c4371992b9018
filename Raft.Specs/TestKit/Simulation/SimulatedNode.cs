using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// A node in the simulation: the driver of a real node with a simulated disk, network and clock. This class makes no
/// decisions.
/// </summary>
internal sealed class SimulatedNode(NodeId id, int ordinal, SimulatedCluster cluster) : INodeEffects
{
    private readonly Queue<Action> _whilePaused = new();
    private NodeDriver? _driver;
    private IReadOnlyList<RaftEvent>? _writing;
    private Repairs _repairs = new();
    private bool _isStarting;
    private TimeSpan? _suspendedAt;
    private long _alarm;
    private long _backgroundWorks;

    public NodeId Id => id;

    /// <summary>The index of the node in the tables of the cluster.</summary>
    public int Ordinal => ordinal;

    /// <summary>The groups and the load of the node's process.</summary>
    public LoadScaling LoadScaling { get; set; }

    public SimulatedDisk Disk { get; private set; } = new();

    public SimulatedClock Clock { get; } = new();

    /// <summary>The role, or null while the node is down.</summary>
    public Role? Role => _driver?.Role;

    public INodeState? State => _driver;

    public bool IsUp => _driver is not null;

    /// <summary>Whether the node is paused, for example by a debugger or a long garbage collection.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>The state of the consensus. Only while the node runs.</summary>
    public Replica Replica => Role!.Replica;

    public long AppliedIndex => _driver?.Applier.AppliedIndex ?? 0;

    public RegisterMachine Machine { get; private set; } = new();

    /// <summary>A hash of all applied entries.</summary>
    public ulong? StateHash => _driver?.Applier.Hashes.At(AppliedIndex).Hash;

    /// <summary>
    /// Whether the node runs the previous version: its state machine lacks some commands, and it raises no level by
    /// itself. It also writes events as the first release did, with fewer fields. Its second restart is an upgrade.
    /// </summary>
    public bool IsOld => RunsOldVersion ?? (cluster.MixesVersions && ordinal % 2 == 1 && Crashes < 2);

    /// <summary>
    /// An operator's choice of the version, or null. Only this old version also loses the identity of its history,
    /// because a removed node that still has it needs an operator.
    /// </summary>
    public bool? RunsOldVersion { get; set; }

    /// <summary>Replaces the usual checks, which assume that all nodes have one history; or null.</summary>
    public TurnObserver? Observer { get; set; }

    /// <summary>Looks at the other data in the node's folder, or null if the disk is the node's alone.</summary>
    public Func<string?>? FindVeto { get; set; }

    /// <summary>The fault of the release with which it starts next, or null.</summary>
    public MachineDefect? Defect { get; set; }

    /// <summary>Why it has last stopped by itself, or null.</summary>
    public StopCause? StopCause { get; private set; }

    /// <summary>The number of crashes.</summary>
    public long Crashes { get; private set; }

    /// <summary>The number of disks so far.</summary>
    public int Disks { get; private set; } = 1;

    /// <summary>The number of requests without an answer.</summary>
    public int Unanswered => _driver is { } driver ? driver.WaitingCount + driver.ParkedCount : 0;

    public TimeSpan Now => Clock.At(cluster.Now);

    /// <summary>The true time, but the first node's clock is a year ahead after every other crash.</summary>
    public DateTimeOffset UtcNow => cluster.UtcNow.AddYears(ordinal == 0 && Crashes % 2 == 1 ? 1 : 0);

    /// <summary>The picture of the node after a turn, for observers.</summary>
    internal TurnRecord Picture(Turn turn) => TurnRecord.Of(_driver!, turn);

    internal PeerEnvelope Envelope(NodeId to, PeerMessage message) => _driver!.Gate.Envelope(to, message);

    /// <summary>Starts the node. It recovers from its disk.</summary>
    public void Start(ClusterConfiguration first)
    {
        var onFiles = cluster.User as IMachineOnFiles;
        Machine = new RegisterMachine(
            onFiles is null ? cluster.User?.Create() : null,
            !cluster.MixesVersions ? null : IsOld ? 0 : RegisterMachine.NewLevel,
            cluster.RestsOnDisk && !IsOld ? Disk.Registers : null);
        Machine.Defect = Defect;
        var incarnation = Disk.Written == 0 ? cluster.Random.NextInt64(1, long.MaxValue) : 0;
        var settings = cluster.SettingsOf(id) with { InitialConfiguration = first };
        if (IsOld)
            settings = settings with { CompareInterval = TimeSpan.Zero, LibraryLevel = 0 };
        var driver = new NodeDriver(
            settings, this, onFiles?.Start(this, Machine) ?? Machine, Disk, new Random(cluster.Random.Next()),
            Observer ?? new StepObserver(this, cluster), IsOld ? null : Disk.Archive);
        (_driver, _isStarting) = (driver, true);
        Disk.Recover(driver);
        driver.Start(incarnation, _repairs, FindVeto);
        while (_whilePaused.TryDequeue(out var next))
            next();
        _isStarting = false;
    }

    /// <summary>Changes the settings.</summary>
    public void Configure(NodeSettings settings)
    {
        if (_driver is { } driver)
            driver.Settings = settings;
    }

    /// <summary>Crashes the node. Its memory is lost.</summary>
    /// <param name="stores">Whether the disk still completes the current write.</param>
    public void Crash(bool stores = false)
    {
        if (!IsUp)
            return;
        if (stores && _writing is { } events)
            Disk.Write(events);
        if (Crashes % 4 == 2)
            Disk.Archive.LosePower();
        if (Crashes++ % 2 == 0)
            Disk.LosePower();                   // of the whole machine
        _alarm++;
        _driver!.Applier.Disk.Dispose();
        _driver.DiskRoom.Account.Leave();
        (_driver, _writing, IsPaused, _suspendedAt) = (null, null, false, null);
        _whilePaused.Clear();
        _repairs = new Repairs();
        cluster.Ended(this, stores);
    }

    /// <summary>Restarts the node with the present version, if it has the previous one.</summary>
    public void Upgrade()
    {
        if (!IsOld)
            return;
        Crash();
        Crashes = Math.Max(Crashes, 2);
        cluster.Restart(this);
    }

    /// <summary>Gives the node a new, empty disk. Only while it is down.</summary>
    public void ReplaceDisk()
    {
        Disk.Wipe();
        Disks++;
    }

    /// <summary>Gives the node another disk, and leaves its present one as it is. Only while it is down.</summary>
    public void Mount(SimulatedDisk disk) => (Disk, Disks) = (disk, Disks + 1);

    /// <summary>The node handles nothing, but its clock continues.</summary>
    public void Pause() => IsPaused = IsUp;

    /// <summary>The machine is suspended. Its clock counts this time, and its timers do not.</summary>
    public void Suspend()
    {
        if (IsUp && !IsPaused)
            _suspendedAt = cluster.Now;
        Pause();
    }

    /// <summary>Ends a pause.</summary>
    public void Resume()
    {
        _suspendedAt = null;
        IsPaused = false;
        while (!IsPaused && _whilePaused.TryDequeue(out var next))
            next();
    }

    public void Tell(Signal signal) => Do(driver => driver.Receive(signal));

    /// <summary>A request arrives. The node answers it once, unless it crashes before.</summary>
    public void Ask(ClientCall call, Action<ClientAnswer> answer, object? client = null)
    {
        if (call.Request is ClientCommand command)
            cluster.AnswerChecker.Asked(command.Command.Span);
        Ask(call, new Caller(this, call, answer) { Client = client });
    }

    internal void Ask(ClientCall call, ICaller caller) => Do(driver => driver.Receive(call, caller));

    /// <summary>Takes a snapshot now.</summary>
    public void TakeImage() => Ask(new ClientCall(0, TakeSnapshot.Instance, 0), _ => { });

    /// <summary>Advances the node's clock to the deadline of its role.</summary>
    public void EndElectionTimeout()
    {
        Clock.Jump(Clock.Until(Step.TimerOf(Role!), cluster.Now) + TimeSpan.FromTicks(1));
        cluster.After(TimeSpan.Zero, WhileUp(driver => driver.Wake()));
    }

    public void Send(NodeId to, PeerMessage message) => cluster.Send(this, new Outbound(to, message));

    public void Forward(NodeId leader, ClientCall call, ICaller caller) => cluster.Forward(this, leader, call, caller);

    public void Write(IReadOnlyList<RaftEvent> events)
    {
        var stored = IsOld ? OldFormat.Of(events) : events;
        if (RunsOldVersion == true)
            stored = [.. stored.Select(OldFormat.WithoutHistory)];
        _writing = stored;
        AfterWriteTime(() =>
        {
            Disk.Write(stored);
            _writing = null;
        }, driver => driver.Written());
    }

    public void SaveSnapshot(LedgerSnapshot snapshot, long position, Action<Exception?> done)
    {
        var wait = cluster.SavesSlowly && position % 3 == 0 ? TimeSpan.FromMilliseconds(500) : TimeSpan.Zero;
        var failure = FailingSaves-- > 0 ? new IOException("the disk is full") : null;
        cluster.After(wait, WhileUp(_ => AfterWriteTime(
            () =>
            {
                if (failure is null)
                    Disk.Save(RunsOldVersion == true ? OldFormat.WithoutHistory(snapshot) : snapshot, position);
            },
            _ => done(failure))));
    }

    /// <summary>The number of next snapshots that the store refuses.</summary>
    public int FailingSaves { get; set; }

    public void DeleteEvents(long upTo, Action done) => AfterWriteTime(() => Disk.DeleteEvents(upTo), _ => done());

    public void DeleteSnapshots(long upTo) => AfterWriteTime(() => Disk.DeleteSnapshots(upTo), _ => { });

    public void Background(Action work, Action<Exception?> done)
    {
        if (!_isStarting && cluster.SavesSlowly && ++_backgroundWorks % 4 == 0)
            cluster.After(TimeSpan.FromMilliseconds(200), WhileUp(_ => RunInBackground(work, done)));
        else
            RunInBackground(work, done);
    }

    private void RunInBackground(Action work, Action<Exception?> done)
    {
        Exception? failure = null;
        AfterWriteTime(
            () =>
            {
                try
                {
                    work();
                }
                catch (Exception e) when (e is not CheckFailed)
                {
                    failure = e;
                }
            },
            _ => done(failure));
    }

    public void WakeAt(TimeSpan at)
    {
        var alarm = ++_alarm;
        cluster.After(Clock.Until(at, cluster.Now), () => Wake(alarm));
    }

    /// <summary>Fires the timer, unless the node has set it again or crashed.</summary>
    private void Wake(long alarm)
    {
        if (alarm != _alarm)
            return;
        if (_suspendedAt is { } since && cluster.Now - since is var left)
            _whilePaused.Enqueue(() => cluster.After(left, () => Wake(alarm)));
        else if (IsPaused)
            _whilePaused.Enqueue(() => Wake(alarm));
        else
            _driver!.Wake();
    }

    /// <summary>The members whose addresses a real transport would have got last.</summary>
    public ClusterConfiguration? Reachable { get; private set; }

    public void UpdateMembers(ClusterConfiguration configuration) => Reachable = configuration;

    public void Restart() => cluster.After(TimeSpan.Zero, WhileUp(_ =>
    {
        var repairs = _repairs;
        Crash();
        (_repairs, Disk.HasLostEvents) = (repairs, true);
        cluster.Restart(this);
    }));

    public void Stop(string reason, Exception? cause)
    {
        if (cause is CheckFailed broken)
            throw broken;
        var isExpected = reason.Contains(
            cause is null ? "has not responded" : "cannot be replaced: the disk is full", StringComparison.Ordinal);
        if (!isExpected && cluster.OnStop?.Invoke(reason) != true)
            throw new CheckFailed($"{id} stops: {reason}");
        StopCause = _driver?.CauseOf(cause);
        Crash();
        cluster.OnCrash?.Invoke(this);
    }

    /// <summary>The disk needs time for an operation. The node can crash during it.</summary>
    private void AfterWriteTime(Action work, Action<NodeDriver> then)
    {
        if (_isStarting)
        {
            work();
            _whilePaused.Enqueue(() => then(_driver!));
            return;
        }

        cluster.Write(this, work, then);
    }

    /// <summary>Executes an action on the node's thread.</summary>
    internal void Do(Action<NodeDriver> action)
    {
        if (IsPaused)
            _whilePaused.Enqueue(() => Do(action));
        else if (_driver is { } driver)
            action(driver);
    }

    private Action WhileUp(Action<NodeDriver> action)
    {
        var life = Crashes;
        return () =>
        {
            if (life == Crashes)
                Do(action);
        };
    }

    private sealed class Caller(SimulatedNode node, ClientCall call, Action<ClientAnswer> answer) : ICaller
    {
        private bool _isAnswered;

        public object? Client { get; init; }

        public void Answer(ClientAnswer given)
        {
            if (_isAnswered)
                throw new CheckFailed($"{node.Id} answered {call.Request} twice, now with {given}");
            _isAnswered = true;
            answer(given);
        }
    }
}
