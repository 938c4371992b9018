using Akka.Actor;
using Akka.Event;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;
using Raft.Actors.Tracing;

namespace Raft.Actors.Node;

/// <summary>
/// Publishes the activity of a node as metrics, traces, log lines and pictures for the dashboard. It decides nothing,
/// and afterwards shows the <see cref="NodePublisher"/> what concerns the application.
/// </summary>
internal sealed class NodeTelemetry : TurnObserver
{
    private readonly NodeSetup _setup;
    private readonly PlainLog _log;
    private readonly NodePublisher _outlet;
    private readonly NodeMetrics _metrics;
    private readonly ReplicationTimes _replicationTimes;
    private readonly NodeTraces _traces;
    private readonly LogThrottle _throttle;
    private readonly ApplyTimes _applyTimes;
    private NodeDriver _driver = null!;
    private NodeId? _leader;
    private int _strangers;
    private bool _hasLoggedReplay;

    public NodeTelemetry(NodeSetup setup, ILoggingAdapter log, NodePublisher outlet)
    {
        (_setup, _log, _outlet) = (setup, new(log), outlet);
        _metrics = new NodeMetrics(setup.Group, setup.Settings.Node);
        _replicationTimes = new ReplicationTimes(_metrics);
        _traces = new NodeTraces(setup.Group, setup.Settings.Node);
        _throttle = new LogThrottle(setup.Clock);
        _applyTimes = new ApplyTimes(setup.Clock);
    }

    public override void Started(NodeDriver driver)
    {
        _driver = driver;
        if (driver.Ledger.Configuration.Members.Count == 0 && !_setup.Settings.HasAutopilot)
            _log.Warning(
                "{0} has no members and waits until a cluster adds it. If the cluster has never run, set raft.members "
                + "to its nodes and raft.join = off, and use new data folders: a folder keeps its first members",
                _setup.Settings.Node);
        _outlet.Started(driver);
    }

    public override void Begins(Signal signal, Role role)
    {
        if (signal is not Received received)
            return;
        _traces.Received(received);
        _replicationTimes.Received(received.From, received.Message, _setup.Clock());
    }

    public override void Writes(IReadOnlyList<RaftEvent> events, Role role) => _traces.Writes(events, role as Leader);

    public override void Wrote(IReadOnlyList<RaftEvent> events, TimeSpan took)
    {
        _traces.Wrote();
        _metrics.Wrote(events, took);
    }

    /// <summary>A message is sent. Returns its traceparent, or null.</summary>
    public string? Sends(NodeId to, PeerMessage message)
    {
        _metrics.Sent(message);
        _replicationTimes.Sent(to, message, _setup.Clock());
        return _traces.Sends(to, message, _driver.Role as Leader);
    }

    public override void Applies(LogEntry entry, long ticket)
    {
        _traces.Applies(entry, ticket);
        _applyTimes.Applies();
    }

    public override void Applied(LogEntry entry, CommandAnswer answer)
    {
        _applyTimes.Applied(entry);
        _traces.Applied();
        _outlet.Applied(entry, answer);
    }

    public override void HandlerRan(string name, double usedShare) => _metrics.HandlerRan(name, usedShare);

    public override void HandlerThrew(string reason, Exception bug)
    {
        if (_throttle.Allows(bug.GetType()))
            _log.Error(
                bug, "A command of group {0} has failed and changed nothing: {1}. Correct the handler{2}",
                _setup.Group, reason.TrimEnd('.'),
                bug is CommandFailedException ? ""
                    : ", or throw a CommandFailedException to reject a command on purpose");
    }

    public override void Ends(Turn turn)
    {
        if (!_hasLoggedReplay && _driver.Replay.Passed is { } covered)
        {
            _hasLoggedReplay = true;
            _log.Info("Group {0}: the replay has reproduced the past. It has compared {1}", _setup.Group, covered);
        }

        if (turn is { ChangesRole: true, Role: Candidate { IsPreVote: false } })
            _metrics.StartedElection();
        foreach (var decision in turn.Decisions)
            Log(decision);
        if (turn.IncarnationMismatch is not null)
            _metrics.Refused();

        if (_applyTimes.End() is { } applied)
            ReportApplied(applied.Took, applied.SlowestIndex, applied.Slowest);
        _traces.TurnEnded();
        if (_leader != turn.Role.Replica.Leader)
            _metrics.LeaderChanged();
        _leader = turn.Role.Replica.Leader;
        _metrics.Show(_driver);
        Draw(turn);
        _outlet.Ends(turn);
    }

    public override void Queued(Turn turn) => Draw(turn);

    public override void PassedWrite(Signal signal, Turn turn)
    {
        if (_applyTimes.End() is { } applied)
            ReportApplied(applied.Took, applied.SlowestIndex, applied.Slowest);
        Draw(turn);
    }

    public override void Admitted(long ticket, ClientCall call) => _traces.Admitted(ticket, call);

    public override void Answered(long ticket, ClientAnswer answer, TimeSpan took)
    {
        _metrics.Answered(answer, took);
        _traces.Answered(ticket, answer);
    }

    public override void Saved(LedgerSnapshot snapshot, bool isInstalled)
    {
        _metrics.SavedSnapshot(snapshot.Snapshot.SizeBytes);
        _log.Info(
            "{0} snapshot up to entry {1}: {2} bytes", isInstalled ? "Received" : "Took", snapshot.Snapshot.Index,
            snapshot.Snapshot.SizeBytes);
        _outlet.Saved(isInstalled);
    }

    public override void Progresses(string text) => _log.Info("{0}", text);

    public override void Warns(string what, Exception? cause) =>
        _log.Warning("{0}", cause is null ? what : $"{what}: {cause.Message}");

    public override void Repairs(string what, Exception? cause) =>
        _log.Warning("{0}", new RepairNote(cause is null ? what : $"{what}: {cause.Message}"));

    public override void Compared(Divergence? divergence)
    {
        if (divergence is null)
            _log.Info("Group {0}: no difference between the nodes is known any more", _setup.Group);
        else
            _log.Error(
                "Group {0}: {1} Find out which state is right, and reset each other node (raft reset, or the request "
                + "ResetState)", _setup.Group, divergence);
        _outlet.Compared(divergence);
    }

    public override void Ignored(Received received) => _metrics.Refused();

    public override void MetOtherHistories(IReadOnlyList<NodeId>? nodes)
    {
        (var before, _strangers) = (_strangers, nodes?.Count ?? 0);
        _metrics.Show(_driver);
        if (nodes is null)
            _log.Info("Group {0}: no node of another history sends messages any more", _setup.Group);
        else if (nodes.Count > before)
            _log.Error("Group {0}: {1}", _setup.Group, NodeStatus.HistoryAlarm(nodes));
        _outlet.ShowStatus();
    }

    public override void CannotRestore(long index, string problem)
    {
        _log.Error(
            "Group {0} keeps its log, because the snapshot up to entry {1} would not restore the state: {2}. No data "
            + "is lost, but the log grows on disk and in memory until you remove the cause",
            _setup.Group, index, problem);
        _outlet.CannotRestore(problem);
    }

    private void Draw(Turn turn)
    {
        if ((_setup.Observer ?? _setup.Link.Observer) is { IsWatched: true } observer)
            observer.TurnEnded(TurnRecord.Of(_driver, turn));
    }

    /// <summary>Warns before the state machine is so slow that the others elect another leader.</summary>
    private void ReportApplied(TimeSpan took, long slowestIndex, TimeSpan slowest)
    {
        _metrics.AppliedIn(took);
        var limit = _setup.Settings.Consensus.ElectionTimeoutMin;
        if (took > limit / 2)
            _log.Warning(
                "The state machine needed {0:0} ms for the last commands, and {1:0} ms of them for entry {2}. A leader "
                + "sends no heartbeats during this time, so after {3:0} ms the others elect another one. Make Apply "
                + "faster, or increase raft.election-timeout", took.TotalMilliseconds, slowest.TotalMilliseconds,
                slowestIndex, limit.TotalMilliseconds);
    }

    private void Log(Decision decision)
    {
        if (decision.IsFault)
            _log.Warning("{0}", decision);
        else if (decision.IsImportant)
            _log.Info("{0}", decision);
        else
            _log.Debug("{0}", decision);
    }

    /// <summary>Reports a message that was dropped because it had no valid tag.</summary>
    public void Unauthenticated(Address from, bool hasTag)
    {
        _metrics.Refused();
        if (_throttle.Allows(from))
            _log.Warning(
                "Rejects messages from {0}: {1}. Use the same raft.secret on all nodes", from,
                hasTag ? "raft.secret does not match" : "they have no tag");
    }

    /// <summary>Reports a message that is for another node, cluster or number of shards.</summary>
    public void WrongAddress(Address from, PeerEnvelope envelope)
    {
        _metrics.Refused();
        if (!_throttle.Allows(from))
            return;
        if (_setup.Settings.Shard is { } shard && shard.Differs(envelope.Shards))
            _log.Error(
                "Group {0} ignores {1}, which has {2} shards of {3}, and this node has {4}. Start each host with the "
                + "number that the data was written with", _setup.Group, envelope.From, envelope.Shards, shard.Name,
                shard.Count);
        else
            _log.Warning(
                "Ignores messages from {0}: they are for {1} of cluster {2}, and this is {3} of cluster {4}. "
                + "Check the addresses in raft.members", from, envelope.To, envelope.ClusterId, _setup.Settings.Node,
                _setup.Settings.ClusterId);
    }

    /// <summary>Ends the node's metrics and its open traces.</summary>
    public void End()
    {
        _metrics.End();
        _traces.End();
    }
}
