using Raft.Actors.Consensus;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// All decisions of a node, in pure code: the order of messages and writes, the answers to clients, and the time of
/// snapshots. In a process an actor carries out the effects; in the specs the simulation does.
/// </summary>
internal sealed partial class NodeDriver : INodeState, INodeThread
{
    private readonly INodeEffects _effects;
    private readonly TurnObserver _observer;
    private readonly Random _random;
    private readonly InputQueue _inputs = new();
    private readonly Requests _requests;
    private readonly RequestServer _server;
    private readonly SnapshotManager _snapshots;
    private readonly MachineRestorer _restorer;
    private readonly JournalLossDetector _mark;
    private readonly StateRepair _repair;
    private readonly Scrubber _scrubber;
    private readonly ServingCheck _serving;
    private readonly DueTimers _timers;
    private readonly DueLeases _leases;
    private readonly StarvedLeader _pool;
    private readonly ClockWatch _clocks;
    private readonly SlowDisk _disk;
    private readonly TurnOutput _output;
    private readonly WriteBypass _bypass;
    private readonly NodeTimer _timer;
    private readonly JournalWrite _write;
    private Turn? _writing;                     // the turn whose events the journal writes now
    private bool _isWorking;
    private bool _isStopped;
    private bool _isSuspended;

    /// <summary>Creates a node without data. Recovery follows.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="effects">Carries out the node's effects.</param>
    /// <param name="machine">The state machine.</param>
    /// <param name="images">Stores images that are too large for one record.</param>
    /// <param name="random">The source of random election timeouts.</param>
    /// <param name="observer">Gets every turn, or null.</param>
    /// <param name="archive">Stores the entries before the latest snapshot, or null.</param>
    public NodeDriver(
        NodeSettings settings, INodeEffects effects, Machines.IStateMachine machine, IImageStore images, Random random,
        TurnObserver? observer = null, IArchiveStore? archive = null)
    {
        (Settings, _effects, _random, _observer) = (settings, effects, random, observer ?? new());
        (Machine, Abilities) = (machine, machine.Abilities);
        Applier = new Applier(machine, Abilities, hashesState: settings.CompareInterval > TimeSpan.Zero);
        (_timers, _leases, _pool) = (new(this), new(this), new StarvedLeader(this, effects, _observer));
        (Comparison, _clocks) = (new StateComparison(this, this, _observer), new ClockWatch(this, _observer));
        (Gate, WallClock) = (new PeerGate(this, effects, _observer, _pool), new WallClock(this, effects, _observer));
        _restorer = new MachineRestorer(this, this, effects, images);
        (_requests, _serving) = (new Requests(this, _observer), new ServingCheck(this));
        _snapshots = new SnapshotManager(this, this, effects, images, _restorer, _observer, archive);
        (Memory, DiskRoom) = (new(this, () => _snapshots.StateBytes), new(this, images, () => _snapshots.StateBytes));
        Replay = new ReplayGuard(this, this, effects, _snapshots.Kept);
        _mark = new JournalLossDetector(this, this, effects, images);
        _repair = new StateRepair(this, this, images, _snapshots, _restorer);
        _scrubber = new Scrubber(this, this, images, () => _snapshots.Latest);
        if (Abilities.Succession is { } versions)
            Succession = new Succession(this, this, _requests, versions, () => _snapshots.Latest);
        Results = (Abilities.Rehearsal as IResultWriter)?.DutiesOn(this, this, images, _observer, Receive);
        _server = new RequestServer(this, this, effects, _requests, _snapshots, _restorer);
        _output = new TurnOutput(this, effects, _requests, _server, _snapshots, _observer);
        (_disk, _timer) = (new SlowDisk(this, effects), new NodeTimer(this, effects));
        _write = new JournalWrite(this, effects);
        _bypass = new WriteBypass(this, _server, _snapshots, _output, _observer);
    }

    public NodeSettings Settings { get; set; }

    public Ledger Ledger { get; } = new();

    public Role Role { get; private set; } = null!;

    public Applier Applier { get; }

    public StateComparison Comparison { get; }

    public ReplayGuard Replay { get; }

    public PeerGate Gate { get; }

    public WallClock WallClock { get; }

    public Succession? Succession { get; }

    public IResultDuties? Results { get; }

    public IEnumerable<Symptom> SnapshotSymptoms => _snapshots.Symptoms;

    public Serving Serving => _serving.Latest;

    public (long Count, TimeSpan Time) Commands => _requests.Commands;

    public NodeMemory Memory { get; }

    public DiskRoom DiskRoom { get; }

    public Machines.IStateMachine Machine { get; }

    public Machines.MachineAbilities Abilities { get; }

    public long Position { get; private set; }

    public bool IsWriting => _writing is not null;

    public TimeSpan Now => _effects.Now;

    /// <summary>The number of clients' requests that a role handles.</summary>
    public int WaitingCount => _requests.WaitingCount;

    /// <summary>The number of requests that wait because no leader is known.</summary>
    public int ParkedCount => _requests.ParkedCount;

    // ---- what comes in ----

    /// <summary>Handles a peer's message, or a signal of this process.</summary>
    public void Receive(Signal signal)
    {
        if (_inputs.HasRoom(signal, Memory.PendingBytes))
            Take(NodeInput.Of(signal));
    }

    /// <summary>Handles a client's request.</summary>
    /// <param name="call">The request.</param>
    /// <param name="caller">Gets exactly one answer, from this node or from the leader.</param>
    public void Receive(ClientCall call, ICaller caller)
    {
        // During a write the commands for the next batches wait too.
        var others = IsWriting && call.Request is ClientCommand && Role is Leader leader ? leader.PendingBytes : 0;
        if (_inputs.ReasonToRefuse(call, others, Settings.Consensus.MaxPendingBytes) is { } reason)
            _requests.Answer(caller, PendingCall.Busy(call.Request, reason));
        else if (call.Request is ClientCommand && _server.Admission.Delay(_inputs.ClientBytes) is { } later)
            _requests.Answer(caller, later);
        else if (call.Request is ClientCommand or OpenSession && ForwardsDuringWrite)
            Serve(call, caller);
        else
            Take(NodeInput.Of(call, caller));
    }

    /// <summary>Handles everything that is due, at the time given to <see cref="INodeEffects.WakeAt"/>.</summary>
    public void Wake()
    {
        if (_isStopped)
            return;
        _timer.Forget();
        _server.Reads.Continue();
        var now = Now;
        Role?.Replica.LoadScaling = _effects.LoadScaling;
        _snapshots.CheckDeadline(now);
        _mark.SaveIfDue(now);
        if (!_isSuspended)
            _scrubber.CheckDeadline(now);
        _requests.RefuseOverdue(now);
        if (!_isSuspended)
        {
            _timers.Fire(Receive);
            _leases.Fire(Receive);
            Results?.Continue();
        }

        if (_write.WhyOverdue(now) is { } overdue)
            StopForStorage(overdue);
        else if (_writing is null && !_isSuspended && Role is { } role && role.Wake.At <= now)
            Take(NodeInput.Of(role.Wake.Signal));
        Arm();
    }

    /// <summary>The events that <see cref="INodeEffects.Write"/> got are durable.</summary>
    public void Written()
    {
        if (_isStopped)
            return;
        var (events, took) = _write.End();
        Position += events.Count;
        if (_isSuspended)
        {
            _writing = null;
            Work();
            return;
        }

        if (_writing is not { } turn)
        {
            foreach (var happened in events)
                Ledger.Apply(happened);
            BeforeFirstRole(BecomeFollower);
            return;
        }

        _observer.Wrote(events, took);
        _writing = null;
        _isWorking = true;
        turn.Saved();
        Save(turn);
        _isWorking = false;
        Work();
    }

    /// <summary>Stores what the next replay must reproduce, because the node is about to stop.</summary>
    public void SaveDigest(Action then)
    {
        if (Role is null || _isSuspended || Abilities.IsBuiltIn)
            then();
        else
            Comparison.SampleNow(() => _mark.SaveDigest(then));
    }

    /// <summary>
    /// Suspends the node, as if its process had crashed. A write in progress still ends, or stops the node at its
    /// deadline.
    /// </summary>
    /// <param name="reason">The reason in the answers to waiting requests.</param>
    public void Suspend(string reason)
    {
        _isSuspended = true;
        _requests.RefuseParked(reason);
        _timer.Forget();
        Arm();
        Work();
    }

    // ---- a turn ----

    private void Take(NodeInput input)
    {
        if (_isStopped)
            return;
        if (!LetsReadsPass || !_bypass.PassWrite(input))
            _inputs.Add(input);
        if (input.Signal is Received { Message: AppendReply } reply && LetsReadsPass)
            _bypass.CommitDuringWrite(reply);
        Work();
    }

    // Forwarding needs no turn. On a fast disk commands wait all the same, so that more of them share a message.
    private bool ForwardsDuringWrite => _writing is { ChangesRole: false } && !_isWorking && !_isSuspended
        && !_isStopped && Role is Follower { Replica.Leader: not null } && SlowDisk.IsSlow(_effects.WriteDelay);

    // Whether reads may overtake the journal write in progress. They may not during the first replay after a start,
    // because the turn that commits the old entries applies them only after its write.
    private bool LetsReadsPass => _writing is { } turn && _write.Since is { } since && !_isWorking && !_isSuspended
        && !_bypass.IsBusy && !_serving.Latest.Has(Blockers.NotReplayed) && Role.LetsReadsPass(turn, Now - since);

    private void Work()
    {
        if (_isWorking || (Role is null && !_isSuspended))
            return;
        _isWorking = true;
        while (_writing is null && !_isStopped && _inputs.TryTake(out var input))
        {
            if (_isSuspended)
                input.Next?.Invoke();           // ends what an effect has begun; the node ignores everything else
            else if (input.Call is { } call)
                Serve(call, input.Caller!);
            else if (input.Signal is Received { Message: AppendEntries { Entries.Count: > 0 } }
                && _snapshots.BytesAheadOfTheDisk > 0)
                _snapshots.Take();              // the entries are lost, and the leader sends them again
            else if ((input.Signal ?? input.Next!()) is { } signal)
                TakeTurn(signal);
        }

        Memory.Account[MemoryShare.Pending] = _requests.Bytes + _inputs.Bytes;
        _isWorking = false;
    }

    private void Serve(ClientCall call, ICaller caller)
    {
        if (ServeUnlessDamaged(call, caller) is { } signal)
            TakeTurn(signal, isOfClient: true);
        Arm();
    }

    /// <summary>
    /// Carries out a turn in the order that Raft's safety needs: sends the requests, makes the events durable, and only
    /// then sends the promises, applies the committed entries and answers clients.
    /// </summary>
    private void TakeTurn(Signal signal, bool isOfClient = false)
    {
        if (!Gate.Admits(signal) || _repair.Holds(signal))
            return;
        _observer.Begins(signal, Role);
        if (signal is Received received)
            Comparison.Heard(received);
        Role.Replica.LoadScaling = _effects.LoadScaling;
        var turn = Role.On(signal, Now);
        _output.UpdateMembers();
        _output.Send(turn.Requests);
        // The commands of a batch share the end of one turn: that of their flush. So do the reads of a round.
        if (turn.IsEmpty && (isOfClient ? signal is Propose or Read : IsSurplusReply(signal)))
            _observer.Queued(turn);
        else
            Save(turn);
    }

    // A reply beyond the majority shares it too, if the timer is set for the next batch or the commit index.
    private bool IsSurplusReply(Signal signal) => signal is Received { Message: AppendReply { Hashes: null } }
        && Serving.IsReady && Role.Wake is (Flush or CommitIndexDue, var at) && _timer.DueAt <= at;

    private void Save(Turn turn)
    {
        var events = turn.Unsaved();
        if (events.Count == 0)
        {
            Finish(turn);
            return;
        }

        _writing = turn;
        _observer.Writes(events, Role);
        Write(events);
    }

    private void Write(IReadOnlyList<RaftEvent> events)
    {
        _write.Begin(events);
        Arm();
    }

    private void Finish(Turn turn)
    {
        Role = turn.Role;
        _output.Send(turn.Promises);
        if (!_output.Apply(turn.Committed))
            return;
        _output.Answer(turn);
        Memory.Measure();
        _snapshots.HandleTurn(turn);
        if (_server.Admission.FreeMemory() is { } freeing)
            _inputs.Add(NodeInput.Of(freeing));
        if (Comparison.Conclude() is { } compared)
            _inputs.Add(NodeInput.Of(compared));
        if (Role.Replica.Leader is not null && _requests.ParkedCount > 0)
        {
            foreach (var (call, caller) in _requests.TakeParked())
                _inputs.Add(NodeInput.Of(call, caller));
        }

        if ((Results?.TurnEnded() ?? _pool.HandOver() ?? _clocks.HandOver() ?? _disk.HandOver()) is { } transfer)
            _inputs.Add(NodeInput.Of(transfer));
        if (Succession?.TurnEnded() is { } resumed)
            _inputs.Add(NodeInput.Of(resumed));
        _timers.Update();
        _leases.Update();
        Gate.TurnEnded();
        _serving.Update();
        _observer.Ends(turn);
        _repair.TurnEnded();
        _mark.SaveIfDue(Now);
        Arm();
    }

    public void Arm()
    {
        var at = Earlier(_requests.DueAt, _server.Reads.DueAt);
        if (_write.DueAt is { } deadline)
            at = Earlier(at, deadline);
        else if (Role is not null && !_isSuspended)
            at = Earlier(at, Role.Wake.At);
        at = Earlier(at, Earlier(_snapshots.DueAt, _mark.DueAt));
        at = _isSuspended ? at : Earlier(Earlier(at, _scrubber.DueAt), Earlier(_timers.DueAt, _leases.DueAt));
        at = _isSuspended || Results is null ? at : Earlier(at, Results.DueAt);
        if (!_isStopped)
            _timer.Set(at);
    }

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    // ---- for the parts of this driver ----

    public void Background(Action work, Func<Exception?, Signal?> next) => _effects.Background(work, Then(next));

    public Action<Exception?> Then(Func<Exception?, Signal?> next) =>
        failure => Take(NodeInput.Of(() => next(failure)));

    public void Send(NodeId to, PeerMessage message)
    {
        if (!_isSuspended)
            _effects.Send(to, message);
    }

    public void LogProgress(string text) => _observer.Progresses(text);

    public void Warn(string problem, Exception? cause) => _observer.Warns(problem, cause);

    public void WarnOfRepair(string problem, Exception? cause) => _observer.Repairs(problem, cause);

    public void Stop(string reason, Exception? cause)
    {
        _isStopped = true;
        _effects.Stop(reason, cause);
    }

    public void StopForStorage(string reason)
    {
        _isStopped = true;
        _effects.StopForStorage(reason, null);
    }
}
