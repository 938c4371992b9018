using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>One signal that a node handles. The trace and the checks use it.</summary>
internal sealed class Step(SimulatedNode node, Signal message, Role before)
{
    public SimulatedNode Node => node;

    public Signal Message => message;

    /// <summary>The role that got the signal.</summary>
    public Role Before => before;

    /// <summary>The configuration before the signal.</summary>
    public ClusterConfiguration ConfigurationBefore { get; } = before.Replica.Ledger.Configuration;

    public long LastIndexBefore { get; } = before.Replica.Ledger.Log.LastIndex;

    /// <summary>The leader that the node followed before the signal, and the time of its last message.</summary>
    public (NodeId? Leader, TimeSpan? ContactAt) FollowedBefore { get; } =
        (before.Replica.Leader, before.Replica.LeaderContactAt);

    /// <summary>The pause that this leader had announced.</summary>
    public TimeSpan PauseBefore { get; } = before.Replica.LeaderPause;

    public long ConfigurationIndexBefore { get; } = before.Replica.Ledger.ConfigurationIndex;

    /// <summary>Whether the node was installing a snapshot before the signal.</summary>
    public bool WasInstalling { get; } = before.Replica.Installing;

    public long CommitBefore { get; } = before.Replica.CommitIndex;

    public long TermBefore { get; } = before.Replica.Ledger.Term;

    public NodeId? VoteBefore { get; } = before.Replica.Ledger.VotedFor;

    public long LastTermBefore { get; } = before.Replica.Ledger.Log.LastTerm;

    /// <summary>The deadline of the role before the signal.</summary>
    public TimeSpan WakeBefore { get; } = TimerOf(before);

    /// <summary>The time of a role's timer, apart from that with which a follower asks for a read index.</summary>
    public static TimeSpan TimerOf(Role role) => (role as Follower)?.ElectionAt ?? role.Wake.At;

    public Turn Turn { get; set; } = null!;
}

/// <summary>Checks each turn of a node and writes it into the trace.</summary>
internal sealed class StepObserver(SimulatedNode node, SimulatedCluster cluster) : TurnObserver
{
    private Step? _step;

    public override void Started(NodeDriver driver) => cluster.Began(node);

    public override void Begins(Signal signal, Role role)
    {
        _step = new Step(node, signal, role);
        cluster.Begin(_step);
        if (signal is SnapshotInstalled)
            cluster.Restored(node);
    }

    public override void Wrote(IReadOnlyList<RaftEvent> events, TimeSpan took) => cluster.Begin(_step!);

    public override void Applied(LogEntry entry, CommandAnswer answer) => cluster.Applied(node, _step!, entry, answer);

    public override void Saved(LedgerSnapshot snapshot, bool isInstalled) => cluster.Saved(node, snapshot, isInstalled);

    public override void Compared(Divergence? divergence)
    {
        if (!cluster.ExpectsAlarms)
            throw new CheckFailed($"{node.Id} raises an alarm: {divergence}");
    }

    public override void MetOtherHistories(IReadOnlyList<NodeId>? nodes) =>
        throw new CheckFailed($"{node.Id} takes {nodes?[0]} for a node of another history");

    public override void PassedWrite(Signal signal, Turn turn) =>
        cluster.PassedWrite(new Step(node, signal, turn.Role) { Turn = turn });

    public override void Ends(Turn turn)
    {
        _step!.Turn = turn;
        cluster.Finish(_step);
        if (!cluster.ExpectsAlarms && node.State is { } state
            && (state.Replay.Symptom ?? state.Comparison.Releases.Symptom) is { } alarm)
            throw new CheckFailed($"{node.Id} raises an alarm: {alarm.Sentence}");
    }
}
