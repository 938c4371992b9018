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
    public bool IsOut => Link.CannotServe || Link.Members?.IsMember(Id) == false || IsPlacedElsewhere;

    /// <summary>What its host knows of a shard of a placed set, once that is founded. Otherwise null.</summary>
    public Consensus.ShardLocation? Location =>
        Link.Location?.Invoke() is { IsSetFounded: true } location ? location : null;

    /// <summary>Whether placement has its shard's voters on other hosts.</summary>
    public bool IsPlacedElsewhere => Location is { IsElsewhere: true };

    /// <summary>
    /// Whether it is a replica of a shard that has no log and finds no leader. Its members are only those of the host's
    /// settings, and the shard may serve on other hosts.
    /// </summary>
    public bool IsEmptyShard => Link is { Shard: not null, Members: not null, LastTerm: 0, CannotServe: true };

    /// <summary>
    /// Whether it is no member: it is not added yet, or it is removed or deleted. In a placed set a replica counts only
    /// from when it votes.
    /// </summary>
    public bool IsElsewhere => Location?.IsElsewhere ?? (Link.IsDeleted
        || (!Stopped.IsFaulted && (IsUnlisted || (IsEmptyShard && Link.IsLeftOut))));

    /// <summary>
    /// Whether it only holds the place of a shard that runs on other hosts. Its process is then a client like one
    /// without a node: it learns the history from the members.
    /// </summary>
    public bool IsGuest =>
        Link.Shard is not null && (IsElsewhere || ((Stopped.IsCompleted || IsEmptyShard) && Link.History is null));

    /// <summary>The configurations with the nodes that may serve in its place. The most reliable one is last.</summary>
    public IEnumerable<ClusterConfiguration> Known => Location?.Entry is { } placed
        ? [Link.Members ?? ClusterConfiguration.Empty, placed.Members]
        : Neighbours.Append(Link.Members ?? ClusterConfiguration.Empty);

    /// <summary>Whether it knows another node, and can tell whether that one belongs to its group.</summary>
    public bool HasOthers =>
        (Link.History is not null || IsGuest) && Known.Any(known => known.Members.Keys.Any(one => one != Id));

    /// <summary>Why it has stopped, or null while it runs.</summary>
    public StopCause? StopCause => Stopped.IsCompleted ? Link.Health.StopCause : null;

    /// <summary>The reason if it has stopped, as a sentence; otherwise null.</summary>
    public string? EndedBecause => Stopped switch
    {
        { Exception: { } failure } => $"this node has stopped: {failure.GetBaseException().Message}",
        { IsCompleted: true } => "this node has stopped",
        _ => null,
    };

    // Under autopilot, a group that waits for the order has no members yet, here or anywhere else.
    private bool IsUnlisted => Link.Members?.IsMember(Id) == false && !Link.Serving.IsUnfounded;
}

/// <summary>The requests that a client may send to other members while the node of its process cannot serve.</summary>
internal enum Reach
{
    /// <summary>None.</summary>
    OwnNode,

    /// <summary>Commands, and the queries that must see all of them. Any member gives these the same answer.</summary>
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
        Reach.Group => request is ClientCommand or OpenSession
            or ClientRead { Consistency: not ReadConsistency.Stale, Query.IsEmpty: false },
        _ => reach == Reach.AnyMember,
    };
}
