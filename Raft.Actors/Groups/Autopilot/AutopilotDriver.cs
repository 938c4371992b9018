using System.Globalization;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>
/// All decisions of autopilot, in pure code. It gets the members of Akka.Cluster and the status of the group's nodes,
/// and returns at most one order at a time. In a process an actor carries out the orders, in the specs the simulation.
/// </summary>
/// <remarks>
/// Only one node may bootstrap the group, <see cref="AutopilotSettings.Founder"/>, and its disk shows whether it did
/// so. So there are never two groups. Later only the group's leader gives orders.
/// </remarks>
/// <param name="settings">The settings.</param>
/// <param name="address">The address of this node's Akka.Remote, as <c>host:port</c>.</param>
/// <param name="answersWithin">A member that answered the leader within this time is alive.</param>
internal sealed class AutopilotDriver(AutopilotSettings settings, string address, TimeSpan answersWithin)
{
    private readonly MemberHealth _health = new(answersWithin, settings.Interval);
    private readonly HashSet<string> _absentSeeds = [.. settings.AwaitedSeeds];
    private readonly HashSet<string> _joined = [];
    private NodeId? _seenInGroup;

    /// <summary>The members of Akka.Cluster with the group's role.</summary>
    public ClusterMembers ClusterMembers { get; } = new();

    /// <summary>Whether one of them has said that it is in the group.</summary>
    public bool SeesGroup => ClusterMembers.Nodes.Any(node => node.HasGroup);

    /// <summary>A member with any role has joined Akka.Cluster.</summary>
    public void Joined(string member)
    {
        _absentSeeds.Remove(member);
        if (settings.AwaitedContacts > 0)
            _joined.Add(member);
    }

    /// <summary>A member with the group's role is gone, perhaps before it has said whether it is in a group.</summary>
    public void Left(string member, TimeSpan now)
    {
        if (ClusterMembers.At(member) is { HasGroup: true, Answer: { } answer })
            _seenInGroup = answer.Node;
        _absentSeeds.UnionWith(settings.AwaitedSeeds.Intersect([member]));
        _joined.Remove(member);
        ClusterMembers.Remove(member, now);
    }

    /// <summary>Makes the next decision.</summary>
    /// <param name="own">The status of this process's node.</param>
    /// <param name="now">The time, on a monotonic clock.</param>
    public AutopilotDecision Decide(NodeStatus own, TimeSpan now)
    {
        ClusterMembers.RemoveUnused(own.Configuration);
        if (ClusterMembers.At(address) is not { IsUp: true })
            return new("This node is joining or leaving the cluster");
        if (own.Configuration.Members.IsEmpty)
            return Bootstrap(own);
        _joined.Clear();        // only a node without a group needs it
        if (own.Role != NodeRole.Leader)
            return own.Leader is { } leader
                ? AutopilotDecision.Settled($"The leader {leader} manages the members")
                : new("No leader is known, and only a leader can change the members");
        _health.Update(own, now);
        return Lead(own, now);
    }

    /// <summary>
    /// The nodes that answer, and vote in another history than this node's. An empty disk has no history, even if it
    /// has stored the members of its settings.
    /// </summary>
    public IReadOnlyList<NodeId> Strangers(NodeStatus own) => own.LastIndex == 0 ? [] :
    [
        .. ClusterMembers.Nodes.Where(n => n.Name is { } name && n.Address != address && n.IsOfOtherHistory(own)
            && n.Answer!.LastIndex > 0 && n.Answer.Configuration.IsVoter(name)).Select(n => n.Name!.Value),
    ];

    private AutopilotDecision Lead(NodeStatus own, TimeSpan now)
    {
        AutopilotDecision? waits = null;
        foreach (var decision in Steps(own, now))
        {
            if (decision.Order is not null)
                return decision;
            waits ??= decision;
        }

        return waits!;
    }

    /// <summary>
    /// What the <see cref="DowningRule"/> needs to know of an address. Only the leader declares one dead, and none that
    /// a member of the group has. It gets <c>dead-server</c> to answer, unless its node has moved: while an address is
    /// unreachable, Akka.Cluster admits no process at an address that it has known.
    /// </summary>
    public Liveness LivenessOf(string place, NodeStatus own) => ClusterMembers.At(place) switch
    {
        null => Liveness.Unknown,
        { Unanswered: <= 1 } => Liveness.Responds,
        _ when own.Role != NodeRole.Leader || own.Configuration.Members.Values.Any(one => one.Place == place) =>
            Liveness.Silent,
        var former when HasMoved(former, own) => Liveness.Moved,
        var silent => silent.Unanswered * settings.Interval >= settings.DeadServer ? Liveness.Dead : Liveness.Silent,
    };

    private bool HasMoved(ClusterNode former, NodeStatus own) => former.Answer?.Node is { } name
        && own.Configuration.Members.TryGetValue(name, out var member) && ClusterMembers.At(member.Place)?.Name == name;

    /// <summary>
    /// The possible decisions, the most urgent first. A decision without an order has the reason for waiting.
    /// </summary>
    private IEnumerable<AutopilotDecision> Steps(NodeStatus own, TimeSpan now)
    {
        if (Continue(own) is { } underWay)
            return [underWay];
        var plan = new VoterPlan(settings, ClusterMembers, _health, own, now);
        // The leader may refuse to remove a member that responds. That must not hold up the steps that would help.
        return Move(own).Concat(Readmit(own)).Concat(Remove(own, plan, now, areAlive: false)).Concat(Add(own))
            .Concat(Remove(own, plan, now, areAlive: true)).Concat(Fill(own, plan));
    }

    private IEnumerable<AutopilotDecision> Fill(NodeStatus own, VoterPlan plan)
    {
        var next = plan.Next();
        yield return next.State == AutopilotState.Settled && settings.Shard is { } shard
            && PreferredLeader.ByTurn(own.Configuration.Voters, shard) is { } wanted
            && PreferredLeader.Change(own.Configuration, wanted) is { } change
                ? Order(
                    AutopilotAction.Prefer, own, change,
                    $"Prefers {wanted} as the leader, to spread the leaders of the shards")
                : next;
    }

    /// <summary>
    /// Bootstraps the group, if all nodes have answered that they are not in a group. If one is in a group, its leader
    /// adds this node.
    /// </summary>
    private AutopilotDecision Bootstrap(NodeStatus own)
    {
        var nodes = ClusterMembers.Nodes;
        if (nodes.FirstOrDefault(n => n.HasGroup) is { Answer: { } member })
            return new($"Waits until the group of {member.Node} adds this node");
        // A node that joins an existing group must not ask for the order just because its own answer came first.
        if (own.Serving.Has(Blockers.AwaitsBootstrap) && nodes.FirstOrDefault(n => n.Answer is null) is { } unheard)
            return Unanswered(unheard);
        if (nodes.FirstOrDefault(n => n.Answer?.Veto is not null) is { Answer: { } objector })
            return AutopilotDecision.ForOperator($"{objector.Node} objects to a new group: {objector.Veto}");
        if (address != settings.Founder)
            return new($"Waits until {settings.Founder} bootstraps the group, or until a leader adds this node");
        if (_seenInGroup is { } former && (settings.AwaitedSeeds.Count > 0 || settings.AwaitedContacts > 0))
            return new($"Waits until the group of {former} is back and adds this node");
        if (settings.AwaitedSeeds.FirstOrDefault(_absentSeeds.Contains) is { } seed)
            return new($"Waits for the seed node {seed}, which may have the group already. To bootstrap without it, "
                + "set raft.autopilot.wait-for-seeds = off");
        if (_joined.Count < settings.AwaitedContacts)
            return new($"{_joined.Count} of the {settings.AwaitedContacts} members that discovery requires have "
                + "joined, and the others may have the group already. To bootstrap without them, set "
                + "raft.autopilot.wait-for-seeds = off");
        var up = nodes.Where(n => n.IsUp).OrderBy(n => n.Address != address).Take(settings.BootstrapExpect).ToList();
        if (up.Count < settings.BootstrapExpect)
            return new($"{up.Count} of {settings.BootstrapExpect} nodes are up to bootstrap the group "
                + "(raft.autopilot.bootstrap-expect)");
        if (nodes.FirstOrDefault(n => n.Name is null) is { } silent)
            return Unanswered(silent);
        if (nodes.GroupBy(n => n.Name).FirstOrDefault(n => n.Count() > 1) is { } same)
            return SameName(string.Join(" and ", same.Select(n => n.Address)), same.Key!.Value);
        var members = up.Select(n => new Member(n.Name!.Value, n.Address)).ToList();
        return new(
            $"Bootstraps the group with {string.Join(", ", members.Select(m => m.Node))}",
            new AutopilotRequest(
                AutopilotAction.Found, new ChangeMembership(members, [.. members.Select(m => m.Node)])));
    }

    /// <summary>Waits for the membership change in progress, or aborts it if its learner has failed.</summary>
    private AutopilotDecision? Continue(NodeStatus own)
    {
        var now = own.Configuration;
        if (now.IsJoint)
            return new("A membership change is in progress");
        if (now.Target is not { } target)
            return null;
        var failed = target.Where(n => !now.IsVoter(n) && _health.SilentFor(n) > settings.Stabilisation).ToList();
        return failed.Count == 0
            ? new($"{string.Join(", ", target.Except(now.Voters))} must catch up before the members change")
            : Order(AutopilotAction.Abort, own, Reconfiguration.Abort(now),
                $"Aborts the membership change: {failed[0]} does not respond");
    }

    /// <summary>Updates the address of a member that is back at another address.</summary>
    private IEnumerable<AutopilotDecision> Move(NodeStatus own)
    {
        foreach (var node in ClusterMembers.Nodes.Where(n => n.IsUp))
        {
            if (node.Name is not { } name || !own.Configuration.Members.TryGetValue(name, out var member)
                || member.Place == node.Address || node.IsOfOtherHistory(own))
                continue;
            yield return ClusterMembers.At(member.Place)?.Name == name
                ? SameName($"{node.Address} and {member.Address}", name)
                : Order(
                    AutopilotAction.Move, own,
                    Reconfiguration.With(
                        own.Configuration, member with { Address = node.Address }, own.Configuration.IsVoter(name)),
                    $"Changes the address of {name} from {member.Address} to {node.Address}");
        }
    }

    /// <summary>Adds a member again that has lost its disk.</summary>
    private IEnumerable<AutopilotDecision> Readmit(NodeStatus own) =>
        from member in own.Configuration.Members.Values
        where ClusterMembers.At(member.Place) is { IsUp: true, Answer: { } answer } node && node.Name == member.Node
            && answer.Serving.Has(Blockers.OtherDisk) && answer.Term == own.Term && !_health.IsAlive(member.Node)
        select Order(
            AutopilotAction.Add, own, Reconfiguration.With(own.Configuration, member,
                own.Configuration.IsVoter(member.Node)),
            $"Adds {member.Node} again, because it has a new disk");

    /// <summary>Removes failed members. Learners are first, because their removal is always possible.</summary>
    private IEnumerable<AutopilotDecision> Remove(NodeStatus own, VoterPlan plan, TimeSpan now, bool areAlive)
    {
        foreach (var member in own.Configuration.Members.Values.OrderBy(m => own.Configuration.IsVoter(m.Node)))
        {
            if (member.Node != own.Node && _health.IsAlive(member.Node) == areAlive
                && ReasonToRemove(member, now) is { } why)
                yield return plan.Remove(member.Node, why);
        }
    }

    /// <summary>The reason to remove a member, or null. A member that is unreachable for a short time stays.</summary>
    private string? ReasonToRemove(Member member, TimeSpan now)
    {
        if (ClusterMembers.TimeSinceRemoval(member.Place, now) >= settings.Stabilisation)
            return "it left the cluster";
        var silence = _health.SilentFor(member.Node);
        return silence >= settings.DeadServer
            ? string.Create(CultureInfo.InvariantCulture, $"it has not responded for {silence.TotalSeconds:0} s")
            : null;
    }

    /// <summary>Adds new nodes as learners. If a learner fails, this does not affect the group.</summary>
    private IEnumerable<AutopilotDecision> Add(NodeStatus own)
    {
        foreach (var node in ClusterMembers.Nodes.Where(n => n.IsUp))
        {
            if (node.Name is not { } name || own.Configuration.IsMember(name))
                continue;
            yield return node.IsOfOtherHistory(own)
                ? AutopilotDecision.ForOperator(
                    $"{name} at {node.Address} is in another group. Find out which group has the right data. Then "
                    + "move the data folders of the other one aside, and start its nodes again")
                : Order(
                    AutopilotAction.Add, own,
                    Reconfiguration.With(own.Configuration, new Member(name, node.Address), votes: false),
                    $"Adds {name} at {node.Address} as a learner");
        }
    }

    private static AutopilotDecision Unanswered(ClusterNode node) =>
        new($"{node.Address} has not said yet whether it is in a group");

    private static AutopilotDecision SameName(string addresses, NodeId name) =>
        AutopilotDecision.ForOperator($"{addresses} have the same name, {name}: set another raft.node for each");

    internal static AutopilotDecision Order(
        AutopilotAction action, NodeStatus own, ChangeMembership members, string reason) =>
        new(reason, new AutopilotRequest(action, members with
        {
            ExpectedConfigurationIndex = own.LastIndex,
            ExpectedConfiguration = own.Configuration,
        }));
}
