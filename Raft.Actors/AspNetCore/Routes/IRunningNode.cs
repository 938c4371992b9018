using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>What a running node does besides keys: its status, its log, and the orders of operators.</summary>
internal interface IRunningNode
{
    /// <summary>The last leader that the node followed, also if it has stopped since; null if there was none.</summary>
    NodeId? LastLeader { get; }

    /// <summary>Whether the node has had no leader for longer than an election takes.</summary>
    bool IsCutOff => false;

    /// <summary>Whether the node was removed from the cluster, and so gets no more changes.</summary>
    bool IsRemoved => false;

    /// <summary>What the node may serve. Reading it sends no message.</summary>
    internal Serving Serving => new(
        (IsCutOff ? Blockers.NoLeader | Blockers.NoLeaderForLong : 0) | (IsRemoved ? Blockers.Removed : 0));

    /// <summary>What autopilot does with the members, or waits for; null while it is off.</summary>
    string? Autopilot => null;

    /// <summary>The members whose states differ, or null. Reading it sends no message.</summary>
    Divergence? Divergence => null;

    /// <summary>The node's group in this process, or null.</summary>
    internal Actors.RaftGroup? Group => null;

    /// <summary>Changes the members.</summary>
    GroupMembers Members { get; }

    /// <summary>The node's status; null if it does not answer in time.</summary>
    Task<NodeStatus?> Status(CancellationToken cancel);

    /// <summary>What this process knows of its own node after that has not answered; null for any other node.</summary>
    internal NodeStatus? SilentStatus => null;

    /// <summary>The problems in a status of this node, and if asked those that the other members know.</summary>
    internal Task<IReadOnlyList<GroupProblem>> Problems(NodeStatus status, bool ofAllMembers) =>
        Task.FromResult(new GroupProblems(null).Of(status));

    /// <summary>
    /// Waits until this node has applied everything that was committed before. Returns null then, or the reason why it
    /// cannot.
    /// </summary>
    Task<string?> CatchUp(TimeSpan timeout, CancellationToken cancel);

    /// <summary>
    /// Waits until the data of this node is as fresh as a read asks for. Returns null then, or the reason why it is
    /// not.
    /// </summary>
    Task<string?> CatchUp(Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        freshness is { Consistency: ReadConsistency.Stale, MaxStaleness: null }
            ? Task.FromResult<string?>(null)
            : CatchUp(timeout, cancel);

    /// <summary>Waits until a later term than a given one has a leader.</summary>
    /// <returns>The leader, or null after the time limit; and the node's term.</returns>
    Task<(NodeId? Leader, long Term)> NextLeader(long term, TimeSpan timeout, CancellationToken cancel);

    /// <summary>Sends an operator's request: see <see cref="RaftClient.Order"/>.</summary>
    Task<CommandAnswer> Order(IClientRequest<CommandAnswer> order, TimeSpan timeout, CancellationToken cancel);

    /// <summary>A part of this node's log.</summary>
    /// <exception cref="TimeoutException">
    /// The node did not answer in time. The next two methods throw it too.
    /// </exception>
    Task<LogPage> ReadLog(long from, int count, TimeSpan timeout, CancellationToken cancel);

    /// <summary>The hash over all that this node applied up to an index; 0 means the last.</summary>
    Task<StateHash> Hash(long index, TimeSpan timeout, CancellationToken cancel);

    /// <summary>A backup of what this node has applied.</summary>
    Task<Backup> Backup(TimeSpan timeout, CancellationToken cancel);
}
