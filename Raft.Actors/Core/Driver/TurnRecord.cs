using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The state of a node after a turn, and the messages that it sent in the turn.</summary>
internal sealed record TurnRecord
{
    /// <summary>The most entries of <see cref="Tail"/>.</summary>
    public const int TailEntries = 24;

    /// <summary>The node.</summary>
    public required NodeId Node { get; init; }

    /// <summary>The time at which the turn began, on the node's clock.</summary>
    public required TimeSpan At { get; init; }

    /// <summary>The node's role.</summary>
    public required NodeRole Role { get; init; }

    /// <summary>Whether the node is in a pre-vote.</summary>
    public bool IsPreVote { get; init; }

    /// <summary>Why the node has started an election or stepped down in this turn; null if it has not.</summary>
    public string? Reason { get; init; }

    /// <summary>The current term.</summary>
    public required long Term { get; init; }

    /// <summary>The leader of the term, or null.</summary>
    public NodeId? Leader { get; init; }

    /// <summary>The candidate that the node voted for in this term, or null.</summary>
    public NodeId? VotedFor { get; init; }

    /// <summary>The voters in the node's current configuration.</summary>
    public IReadOnlyCollection<NodeId> Voters { get; init; } = [];

    /// <summary>The node's commit index.</summary>
    public required long CommitIndex { get; init; }

    /// <summary>The last applied index.</summary>
    public required long AppliedIndex { get; init; }

    /// <summary>The last index of the log.</summary>
    public required long LastIndex { get; init; }

    /// <summary>The last index that a snapshot covers, or 0.</summary>
    public required long SnapshotIndex { get; init; }

    /// <summary>The time until the node's timer fires: the election timer, or a leader's heartbeat timer.</summary>
    public TimeSpan? WakesIn { get; init; }

    /// <summary>The last entries of the log, at most <see cref="TailEntries"/>.</summary>
    public required IReadOnlyList<LogEntry> Tail { get; init; }

    /// <summary>The messages that the node sent in this turn, without chunks of snapshots.</summary>
    public IReadOnlyList<Outbound> Sent { get; init; } = [];

    internal static TurnRecord Of(INodeState node, Turn turn)
    {
        var (role, replica, log) = (node.Role, node.Role.Replica, node.Ledger.Log);
        return new TurnRecord
        {
            Node = replica.Self,
            At = turn.Now,
            Role = role.Kind,
            IsPreVote = role is Candidate { IsPreVote: true },
            Reason = turn.Decisions.Select(ReasonOf).LastOrDefault(reason => reason is not null),
            Term = node.Ledger.Term,
            Leader = replica.Leader,
            VotedFor = node.Ledger.VotedFor,
            Voters = node.Ledger.Configuration.Voters,
            CommitIndex = replica.CommitIndex,
            AppliedIndex = node.Applier.AppliedIndex,
            LastIndex = log.LastIndex,
            SnapshotIndex = replica.Snapshot?.Index ?? 0,
            WakesIn = role.Wake.At - node.Now,
            Tail = NodeReport.LastShown(node) < log.LastIndex ? [] : log.Slice(
                Math.Max(log.BaseIndex + 1, log.LastIndex - TailEntries + 1), TailEntries, long.MaxValue),
            Sent = turn.Requests.Count == 0 ? turn.Promises : [.. turn.Requests, .. turn.Promises],
        };
    }

    private static string? ReasonOf(Decision decision) => decision switch
    {
        Decision.ElectionStarted started => started.Reason,
        Decision.SteppedDown steppedDown => steppedDown.Reason,
        _ => null,
    };
}
