namespace Raft.Actors.Autopilot;

/// <summary>What autopilot or placement knows of a member of Akka.Cluster from its own messages.</summary>
internal enum Liveness
{
    /// <summary>Nothing, for example because the member has another role.</summary>
    Unknown,
    Responds,
    Silent,

    /// <summary>It has been silent for too long, and should be downed.</summary>
    Dead,

    /// <summary>Its node responds at another address, so it should be downed, but is on this side.</summary>
    Moved,
}

/// <summary>A member of Akka.Cluster with any role that is neither down nor exiting.</summary>
/// <param name="Address">Its address, as <c>host:port</c>.</param>
/// <param name="IsUp">Whether it is a full member. During a partition, each side can admit only weak ones.</param>
/// <param name="IsReachable">The verdict of Akka.Cluster's failure detector.</param>
/// <param name="Liveness">Our own verdict.</param>
/// <param name="Counts">Whether it has the role whose majority the resolver keeps, if that names one.</param>
internal sealed record ClusterPeer(string Address, bool IsUp, bool IsReachable, Liveness Liveness, bool Counts = true);

/// <summary>
/// Decides when autopilot or placement downs a member of Akka.Cluster. While one is unreachable, no other can join or
/// leave completely. But if both sides of a partition downed each other, there would be two clusters, each with its own
/// singletons. So only a side with more than half of all members downs anyone.
/// </summary>
/// <param name="self">The address of this member.</param>
/// <param name="hasOtherResolver">
/// Whether a split-brain resolver chooses the side by another rule, such as a lease. Then it decides alone.
/// </param>
internal sealed class DowningRule(string self, bool hasOtherResolver = false)
{
    /// <summary>The failure detector does not mark all members beyond a partition at the same moment.</summary>
    public static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(10);

    private readonly HashSet<string> _quarantinedBy = [];
    private HashSet<string> _cutOff = [];
    private TimeSpan _changedAt;

    /// <summary>A member will never talk to this process again, so one of the two has to go.</summary>
    public void QuarantinedBy(string member) => _quarantinedBy.Add(member);

    /// <summary>The addresses to down now. If that is this member's own, the others have removed it.</summary>
    public List<string> Decide(IReadOnlyList<ClusterPeer> members, TimeSpan now)
    {
        _quarantinedBy.IntersectWith(members.Select(one => one.Address));
        if (hasOtherResolver && _quarantinedBy.Count > 0)
            return [self];
        var cutOff = members.Where(one => one.Address != self && IsCutOff(one)).Select(one => one.Address).ToHashSet();
        if (!cutOff.SetEquals(_cutOff))
            (_cutOff, _changedAt) = (cutOff, now);
        var isStable = now - _changedAt >= StableAfter;
        var counted = members.Where(one => one.Counts).ToList();
        var side = counted.Where(one => one.Liveness == Liveness.Moved || (one.IsUp && !cutOff.Contains(one.Address)))
            .ToList();
        // A weak member beyond the partition may be a full one there already.
        var all = counted.Count(one => one.IsUp || cutOff.Contains(one.Address));
        var certain = side.Count(one => isStable || one.Liveness != Liveness.Unknown);
        if (2 * certain <= all)
            return _quarantinedBy.Count > 0 && 2 * side.Count <= all ? [self] : [];
        return
        [
            .. from one in members
               where one is { IsReachable: false, Liveness: Liveness.Moved }
                   || (one is { IsReachable: false, Liveness: Liveness.Dead } && !hasOtherResolver)
                   || (isStable && _quarantinedBy.Contains(one.Address))
               select one.Address,
        ];
    }

    private bool IsCutOff(ClusterPeer member) => !member.IsReachable || _quarantinedBy.Contains(member.Address)
        || member.Liveness is not (Liveness.Unknown or Liveness.Responds);
}
