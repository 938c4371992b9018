using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>A node in this process, as the clients of its group see it.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Actor">Its guardian.</param>
/// <param name="Link">What it shows to this process.</param>
/// <param name="Peers">The network to the other members.</param>
/// <param name="Stopped">Completes when it has stopped, and fails with the reason if it could not continue.</param>
internal sealed record OwnNode(NodeId Id, IActorRef Actor, NodeLink Link, IPeers Peers, Task Stopped)
{
    /// <summary>
    /// For a shard: the members of all shards here, whose hosts may have this one too. Each pass reads them anew.
    /// </summary>
    public IEnumerable<ClusterConfiguration> Neighbours { get; init; } = [];

    /// <summary>Whether requests should go to other members, if there are any that serve.</summary>
    public bool CannotServe => IsOut || Link.Health.Disk.DelaysRequests;

    /// <summary>Whether it would not serve however long a request waited.</summary>
    public bool IsOut => Link.CannotServe || Link.Members?.IsMember(Id) == false || Location is { IsElsewhere: true };

    /// <summary>What its host knows of a shard of a placed set, once that is founded. Otherwise null.</summary>
    public Consensus.ShardLocation? Location =>
        Link.Location?.Invoke() is { IsSetFounded: true } location ? location : null;

    /// <summary>What its replica is to the group. In a placed set a replica counts only from when it votes.</summary>
    public ReplicaState State
    {
        get
        {
            var isEmpty = Link is { Shard: not null, Members: not null, LastTerm: 0, CannotServe: true };
            // Under autopilot, a group that waits for its bootstrap has no members yet, here or anywhere else.
            var isUnlisted = (Link.Members?.IsMember(Id) == false && !Link.Serving.IsUnfounded)
                || (isEmpty && Link.Heard?.IsMember(Id) == false);
            if (Location?.IsElsewhere ?? (Link.IsDeleted || (isUnlisted && !Stopped.IsFaulted)))
                return Link.Shard is null ? ReplicaState.NoMember : ReplicaState.Elsewhere;
            return isEmpty || (Stopped.IsCompleted && Link is { Shard: not null, History: null })
                ? ReplicaState.Empty
                : ReplicaState.Member;
        }
    }

    /// <summary>Whether its process learns the history from the members, like a client without a node.</summary>
    public bool LearnsHistory =>
        State == ReplicaState.Elsewhere || (State == ReplicaState.Empty && Link.History is null);

    /// <summary>The configurations with the nodes that may serve in its place. The most reliable one is last.</summary>
    public IEnumerable<ClusterConfiguration> Known => Location?.Entry is { } placed
        ? [Link.Members ?? ClusterConfiguration.Empty, placed.Members]
        : Neighbours.Append(Link.Members ?? ClusterConfiguration.Empty);

    /// <summary>Whether it knows another node, and can tell whether that one belongs to its group.</summary>
    public bool HasOthers =>
        (Link.History is not null || LearnsHistory) && Known.Any(known => known.Members.Keys.Any(one => one != Id));

    /// <summary>Why it has stopped, or null while it runs.</summary>
    public StopCause? StopCause =>
        Stopped.IsFaulted ? Link.Health.StopCause : Stopped.IsCompleted ? Protocol.StopCause.Requested : null;

    /// <summary>The reason if it has stopped, as a sentence; otherwise null.</summary>
    public string? EndedBecause => Stopped switch
    {
        { Exception: { } failure } => $"this node has stopped: {failure.GetBaseException().Message}",
        { IsCompleted: true } => "this node has stopped",
        _ => null,
    };

    /// <summary>Why no request can succeed since its stop, as a sentence; null if one can.</summary>
    /// <param name="mayLeave">Whether another member may get the request.</param>
    public string? EndOfRequests(bool mayLeave) =>
        EndedBecause is { } reason && !(mayLeave && HasOthers) ? reason : null;
}

/// <summary>What the replica in this process is to its group.</summary>
internal enum ReplicaState
{
    Member,

    /// <summary>A single group has not added it yet, or it is removed or deleted.</summary>
    NoMember,

    /// <summary>The same for a shard: it only holds the place of one that runs on other hosts.</summary>
    Elsewhere,

    /// <summary>It shows no log of its shard, and finds no leader. The shard may serve on other hosts.</summary>
    Empty,
}

/// <summary>The requests that a client may send to other members while the node of its process cannot serve.</summary>
internal enum Reach
{
    /// <summary>None.</summary>
    OwnNode,

    /// <summary>Commands, holds, and queries that must see all commands. Any member gives the same answer.</summary>
    Group,

    /// <summary>Also barriers, stale reads and the requests about one node, for a caller to whom any will do.</summary>
    AnyMember,
}

/// <summary>The rule of <see cref="Reach"/>.</summary>
internal static class Reaches
{
    /// <summary>Whether a request may go to another member.</summary>
    public static bool Covers(this Reach reach, IClientRequest request) => reach switch
    {
        Reach.Group => request is ClientCommand or OpenSession or ChangeHold
            or ClientRead { Consistency: not ReadConsistency.Stale, Query.IsEmpty: false },
        _ => reach == Reach.AnyMember,
    };
}
