using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The operations of a node of a group.</summary>
/// <param name="group">The group in this process. The facts that need no message are those of its node.</param>
/// <param name="client">The client of that node, or one that sends all requests to another member.</param>
internal class GroupNode(RaftGroup group, RaftClient client) : IRunningNode
{
    // A status is one message to an actor; a node that takes longer than this has a problem.
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    public RaftClient Client => client;

    public virtual NodeId? LastLeader => group.Link.Role.Now?.Leader;

    public bool IsCutOff => Serving.Has(Blockers.NoLeaderForLong);

    public bool IsRemoved => Serving.Has(Blockers.Removed);

    public Serving Serving => group.Link.Serving;

    Serving IRunningNode.Serving => Serving;

    RaftGroup? IRunningNode.Group => group;

    NodeStatus? IRunningNode.SilentStatus => client.Link is null ? null
        : group.KnownStatus() is var known && known.Symptoms.Any(one => one.Code == ProblemCode.NodeStopped) ? known
        : known with { Symptoms = [.. known.Symptoms, ServingSymptoms.Hanging(known.Node)] };

    public string? Autopilot => group.Autopilot;

    public Divergence? Divergence => group.Link.Divergence;

    public GroupMembers Members => client.Members;

    public async Task<NodeStatus?> Status(CancellationToken cancel)
    {
        try
        {
            return client.Link is not null && group.IsHeldByPlacement
                ? group.KnownStatus()
                : await client.Status(StatusTimeout, cancel);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    Task<IReadOnlyList<GroupProblem>> IRunningNode.Problems(NodeStatus status, bool ofAllMembers) =>
        ofAllMembers ? MemberProblems.Of(group, status) : Task.FromResult(group.Judge.Of(status));

    public Task<string?> CatchUp(TimeSpan timeout, CancellationToken cancel) =>
        CatchUp(new Freshness(ReadConsistency.Linearizable), timeout, cancel);

    public Task<string?> CatchUp(Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        client.CatchUp(freshness, timeout, cancel);

    public Task<(NodeId? Leader, long Term)> NextLeader(long term, TimeSpan timeout, CancellationToken cancel) =>
        group.Leadership.GetNextLeader(term, timeout, cancel);

    public Task<CommandAnswer> Order(IClientRequest<CommandAnswer> order, TimeSpan timeout, CancellationToken cancel) =>
        client.Order(order, timeout, cancel);

    public Task<LogPage> ReadLog(long from, int count, TimeSpan timeout, CancellationToken cancel) =>
        client.ReadLog(from, count, timeout, cancel);

    public Task<StateHash> Hash(long index, TimeSpan timeout, CancellationToken cancel) =>
        client.Hash(index, timeout, cancel);

    public virtual Task<Backup> Backup(TimeSpan timeout, CancellationToken cancel) => client.Backup(timeout, cancel);

    /// <summary>The state of a client's node; null if it does not answer in time.</summary>
    public static async Task<TurnRecord?> PictureOf(RaftClient client, CancellationToken cancel)
    {
        try
        {
            var status = await client.Status(StatusTimeout, cancel);
            var from = Math.Max(1, status.LastIndex - TurnRecord.TailEntries + 1);
            var page = await client.ReadLog(from, TurnRecord.TailEntries, StatusTimeout, cancel);
            return PictureOf(status, page.Entries);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <summary>The state of a node with a status, and with the last entries of its log.</summary>
    public static TurnRecord PictureOf(NodeStatus status, IReadOnlyList<LogEntry> tail) => new()
    {
        Node = status.Node,
        At = TimeSpan.Zero,
        Role = status.Role,
        Term = status.Term,
        Leader = status.Leader,
        VotedFor = status.VotedFor,
        Voters = status.Configuration.Voters,
        CommitIndex = status.CommitIndex,
        AppliedIndex = status.AppliedIndex,
        LastIndex = tail is [.., var last] ? last.Index : status.LastIndex,
        SnapshotIndex = status.SnapshotIndex,
        Tail = tail,
    };
}
