using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// All rules of a membership change (§6), as pure functions. A caller creates the request from the members that it
/// knows. It lists all members after the change, with the result of a change in progress: so it does not undo that one.
/// Then the leader goes from one configuration to the next. Each has everything that a new leader needs to continue the
/// change. <list type="number"> <item>New members join as learners.
/// <see cref="ClusterConfiguration.Target"/> has the voters after the change.</item> <item>When all future voters have
/// caught up, the joint configuration follows: it needs a majority of the old and of the new voters. A change that
/// removes no voter takes this step as soon as one learner has caught up.</item> <item>When the joint configuration is
/// committed, the new one follows.</item> </list>
/// </summary>
internal static class Reconfiguration
{
    /// <summary>Adds a member, or changes the role, the address or the priority of a member.</summary>
    public static ChangeMembership With(ClusterConfiguration now, Member wanted, bool votes)
    {
        var voters = VotersOf(now);
        return new ChangeMembership(
            [.. Staying(now).Where(m => m.Node != wanted.Node), wanted],
            [.. votes ? voters.Add(wanted.Node) : voters.Remove(wanted.Node)])
        {
            ChangedNode = wanted.Node,
        };
    }

    /// <summary>Makes a member a voter or a learner. Returns null if the node is not a member.</summary>
    public static ChangeMembership? As(ClusterConfiguration now, NodeId node, bool votes) =>
        now.Members.TryGetValue(node, out var member) ? With(now, member, votes) : null;

    /// <summary>Removes a member. Returns null if the node is not a member.</summary>
    public static ChangeMembership? Without(ClusterConfiguration now, NodeId node)
    {
        if (!now.IsMember(node))
            return null;
        return new ChangeMembership([.. Staying(now).Where(m => m.Node != node)], [.. VotersOf(now).Remove(node)])
        {
            ChangedNode = node,
        };
    }

    /// <summary>
    /// The next of two changes that put a node in the place of a member: its addition, and then the member's removal.
    /// As one change, the removal would stay planned if the operator gave up on the new node and removed it.
    /// </summary>
    /// <param name="now">The present members.</param>
    /// <param name="former">The member that leaves.</param>
    /// <param name="next">The node that takes its place.</param>
    /// <param name="votes">Whether that node is to vote.</param>
    /// <param name="hasData">Whether it has shown that it has the log. A learner is listed before it has any.</param>
    public static ChangeMembership Replace(
        ClusterConfiguration now, NodeId former, Member next, bool votes, bool hasData) =>
        // The leader records the disk only of a node that has answered it within this history.
        With(now, next, votes) is var adding && hasData && IsDone(now, adding)
        && now.Members[next.Node].Incarnation != 0 ? Without(now, former)! : adding;

    /// <summary>Aborts a change that waits for a learner. The voters and learners stay the same.</summary>
    public static ChangeMembership Abort(ClusterConfiguration now) => new([.. now.Members.Values], [.. now.Voters]);

    /// <summary>Whether the configuration has the requested members already.</summary>
    public static bool IsDone(ClusterConfiguration now, ChangeMembership order) =>
        !now.IsJoint && order.ChangedNode switch
        {
            { } node => now.Voters.Contains(node) == order.Voters.Contains(node)
                && VotersOf(now).Contains(node) == order.Voters.Contains(node)
                && (order.Members.FirstOrDefault(member => member.Node == node) is { } wanted
                    ? Has(now, wanted)
                    : !now.IsMember(node)),
            _ => now.Target is null && now.Voters.SetEquals(order.Voters)
                && now.Members.Count == order.Members.Count && order.Members.All(wanted => Has(now, wanted)),
        };

    private static bool Has(ClusterConfiguration now, Member wanted) =>
        now.Members.TryGetValue(wanted.Node, out var known)
        && known.Place == wanted.Place && known.Priority == wanted.Priority;

    /// <summary>Whether a change takes the vote from a voter that would otherwise keep it.</summary>
    public static bool TakesVote(ClusterConfiguration now, ChangeMembership change) =>
        now.Voters.Intersect(VotersOf(now)).Except(change.Voters).Count > 0;

    private static ImmutableSortedSet<NodeId> VotersOf(ClusterConfiguration now) =>
        now.Target ?? now.Voters;

    private static IEnumerable<Member> Staying(ClusterConfiguration now) =>
        now.Members.Values.Where(m => !now.IsVoter(m.Node) || VotersOf(now).Contains(m.Node));

    /// <summary>The reason why the change is not valid, or null if it is valid.</summary>
    /// <param name="current">The latest configuration in the log.</param>
    /// <param name="change">The requested change.</param>
    public static string? Refuse(ClusterConfiguration current, ChangeMembership change)
    {
        if (MemberRules.FindProblem(change.Members) is { } problem)
            return problem;
        var known = change.Members.Select(m => m.Node).ToHashSet();
        if (change.Voters.Count == 0)
            return "a cluster needs at least one voter";
        if (known.Count != change.Members.Count)
            return "the change lists a member twice";
        if (change.Voters.FirstOrDefault(v => !known.Contains(v)) is { Value: not null } unknown)
            return $"the change lists {unknown} as a voter but not as a member";
        // The present voters elect the leaders until the new ones have caught up.
        var present = Begin(current, change);
        var sets = new IReadOnlyList<NodeId>[] { present.Voters, change.Voters };
        return sets.All(voters => voters.Any(v => present.Members[v].Priority > 0))
            ? null
            : "before and after the change, one voter needs a priority above 0, or no voter can be elected";
    }

    /// <summary>
    /// Whether a change can start now. If not, the caller should wait, read the members again, and send a new request.
    /// </summary>
    /// <param name="current">The latest configuration in the log.</param>
    /// <param name="committed">Whether it is committed.</param>
    public static bool MayBegin(ClusterConfiguration current, bool committed) => committed && !current.IsJoint;

    /// <summary>The first configuration of a change. It has the same voters, and all new members as learners.</summary>
    public static ClusterConfiguration Begin(ClusterConfiguration current, ChangeMembership change)
    {
        var members = change.Members.Select(m => Known(current, m))
            .Concat(current.Members.Values.Where(m => current.IsVoter(m.Node)))
            .DistinctBy(m => m.Node);
        var target = current.Voters.SetEquals(change.Voters) ? null : change.Voters;
        var demoted = change.Members.Select(m => m.Node).Where(m => current.IsVoter(m) && !change.Voters.Contains(m));
        return ClusterConfiguration.Create(members, current.Voters, target: target, demoted: demoted);
    }

    /// <summary>
    /// Whether two configurations have the same members with the same roles. Their incarnations and levels do not
    /// matter, because the leader adds those by itself.
    /// </summary>
    public static bool AreSame(ClusterConfiguration one, ClusterConfiguration other)
    {
        return WithoutDisks(one).Equals(WithoutDisks(other));

        static ClusterConfiguration WithoutDisks(ClusterConfiguration configuration) =>
            With(
                configuration,
                [.. configuration.Members.Values.Select(m => m with { Incarnation = 0, Levels = default })]);
    }

    /// <summary>
    /// The same configuration with the incarnations of the members' disks and with their levels, or null if none is
    /// new.
    /// </summary>
    /// <param name="current">The latest configuration in the log.</param>
    /// <param name="incarnationOf">The incarnation of a member's disk, or 0 if it is not known yet.</param>
    /// <param name="levelOf">The feature level of a member.</param>
    public static ClusterConfiguration? Identify(
        ClusterConfiguration current, Func<NodeId, long> incarnationOf, Func<NodeId, FeatureLevel> levelOf)
    {
        var members = current.Members.Values
            .Select(m => m.Incarnation == 0 ? m with { Incarnation = incarnationOf(m.Node) } : m)
            .Select(m => m with { Levels = levelOf(m.Node) })
            .ToList();
        return members.SequenceEqual(current.Members.Values)
            ? null
            : With(current, members);
    }

    /// <summary>The same configuration with the addresses that its members have in another one.</summary>
    public static ClusterConfiguration Move(ClusterConfiguration current, ClusterConfiguration addresses) =>
        With(current, [.. current.Members.Values.Select(m => m with
        {
            Address = addresses.Members.GetValueOrDefault(m.Node, m).Address,
        })]).After(current);

    private static ClusterConfiguration With(ClusterConfiguration current, IReadOnlyList<Member> members) =>
        ClusterConfiguration.Create(members, current.Voters, current.Outgoing, current.Target, current.Demoted);

    private static Member Known(ClusterConfiguration current, Member wanted) =>
        current.Members.TryGetValue(wanted.Node, out var known)
            ? wanted with { Incarnation = known.Incarnation, Levels = known.Levels }
            : wanted;

    /// <summary>The next configuration, or null if the present one stays.</summary>
    /// <param name="current">The latest configuration in the log.</param>
    /// <param name="committed">Whether it is committed. Until then no other configuration may follow.</param>
    /// <param name="caughtUp">Whether a node lacks only recent entries.</param>
    public static ClusterConfiguration? Next(ClusterConfiguration current, bool committed, Func<NodeId, bool> caughtUp)
    {
        if (!committed)
            return null;
        if (current.IsJoint)
        {
            var staying = current.Members.Values.Where(
                m => current.Voters.Contains(m.Node) || !current.Outgoing.Contains(m.Node)
                    || current.Demoted?.Contains(m.Node) == true);
            var rest = current.Target?.SetEquals(current.Voters) == true ? null : current.Target;
            return ClusterConfiguration.Create(staying, current.Voters, target: rest);
        }

        if (current.Target is not { } target)
            return null;
        var ready = target.Where(v => current.Voters.Contains(v) || caughtUp(v)).ToImmutableSortedSet();
        if (ready.Count == target.Count)
        {
            return ClusterConfiguration.Create(
                current.Members.Values, target, current.Voters, demoted: current.Demoted);
        }

        // A change that only adds voters does not wait for the slowest of them: one dead learner must not block others.
        return current.Voters.IsProperSubsetOf(ready)
            ? ClusterConfiguration.Create(current.Members.Values, ready, current.Voters, target)
            : null;
    }

    /// <summary>
    /// The joint configuration that removes one voter ahead of a pending change whose new voters have never started.
    /// That change stays pending. Returns null if more than this one voter is leaving, if a new voter has started, or
    /// if no remaining voter could be elected.
    /// </summary>
    /// <param name="current">The latest configuration in the log. It is committed and not joint.</param>
    /// <param name="leaving">The node.</param>
    /// <param name="hasStarted">Whether a member has ever answered.</param>
    public static ClusterConfiguration? Ahead(
        ClusterConfiguration current, NodeId leaving, Func<Member, bool> hasStarted)
    {
        var staying = current.Voters.Remove(leaving);
        return current.Target is { } target && current.Voters.Except(target).SetEquals([leaving])
            && !target.Except(staying).Any(future => hasStarted(current.Members[future]))
            && staying.Any(voter => current.Members[voter].Priority > 0)
            ? ClusterConfiguration.Create(current.Members.Values, staying, current.Voters, target, current.Demoted)
            : null;
    }
}
