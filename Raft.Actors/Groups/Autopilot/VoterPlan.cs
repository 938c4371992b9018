using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>
/// Decides which members vote: an odd number of them, in different zones if possible. The leader refuses voters
/// without a majority that responds, as it does for any caller.
/// </summary>
internal sealed class VoterPlan(
    AutopilotSettings settings, ClusterMembers cluster, MemberHealth health, NodeStatus own, TimeSpan now)
{
    private readonly ClusterConfiguration _members = own.Configuration;

    private IEnumerable<NodeId> Learners => _members.Members.Keys.Where(m => !_members.IsVoter(m));

    /// <summary>The learners that may become voters: they have kept up with the log for long enough.</summary>
    private IEnumerable<NodeId> Ready => Present.Where(m => health.KeepsUpFor(m, now) >= settings.Stabilisation);

    private IEnumerable<NodeId> Present => Learners.Where(
        m => health.IsAlive(m) && cluster.At(_members.Members[m].Place) is { IsUp: true });

    /// <summary>Removes a failed member. If it is a voter, a ready learner replaces it.</summary>
    public AutopilotDecision Remove(NodeId gone, string why)
    {
        var order = Reconfiguration.Without(_members, gone)!;
        if (!_members.IsVoter(gone))
            return AutopilotDriver.Order(AutopilotAction.Remove, own, order, $"Removes {gone}: {why}");
        if (NextVoter(but: gone) is { } learner && _members.Voters.Count <= Wanted(but: gone))
            return Replace(learner, order, $"Replaces voter {gone} by {learner}: {why}");
        return ReasonToKeep(order.Voters) is { } reason
            ? AutopilotDecision.ForOperator($"Cannot remove {gone} ({why}): {reason}")
            : AutopilotDriver.Order(AutopilotAction.Remove, own, order, $"Removes {gone}: {why}");
    }

    /// <summary>
    /// Changes the voters if their number or their zones can be better. Otherwise returns the reason to wait.
    /// </summary>
    public AutopilotDecision Next()
    {
        var (voters, wanted) = (_members.Voters, Wanted());
        if (voters.Count < wanted && NextVoter() is { } next)
            return AutopilotDriver.Order(
                AutopilotAction.Promote, own, Reconfiguration.As(_members, next, votes: true)!,
                $"Makes {next} a voter: it has kept up with the log for long enough");
        if (Present.Except(Ready).FirstOrDefault() is { Value: not null } coming)
            return new($"{coming} must keep up for {settings.Stabilisation.TotalSeconds:0.#} s before it may vote");
        if (voters.FirstOrDefault(v => !health.IsAlive(v)) is { Value: not null } silent)
            return new($"{silent} does not respond. It is removed when it has left the cluster, or after "
                + $"{settings.DeadServer.TotalSeconds:0} s");
        if (voters.Count > wanted && SurplusVoter() is { } surplus
            && Reconfiguration.As(_members, surplus, votes: false) is { } fewer && ReasonToKeep(fewer.Voters) is null)
            return AutopilotDriver.Order(
                AutopilotAction.Demote, own, fewer,
                $"Makes {surplus} a learner: {voters.Count} voters tolerate no more failures than {wanted}");
        if (NextVoter() is { } learner && SurplusVoter() is { } old && ZoneVoters(old) - ZoneVoters(learner) >= 2)
            return Replace(learner, Reconfiguration.As(_members, old, votes: false)!,
                $"Replaces voter {old} by {learner}, which is in a zone with fewer voters");
        return AutopilotDecision.Settled(Learners.Any()
            ? $"Nothing to do: {voters.Count} voters, and {string.Join(", ", Learners)} can replace a failed one"
            : $"Nothing to do: {voters.Count} voters");
    }

    private AutopilotDecision Replace(NodeId learner, ChangeMembership order, string reason) =>
        AutopilotDriver.Order(AutopilotAction.Replace, own, order with { Voters = [.. order.Voters, learner] }, reason);

    /// <summary>The reason why a change must not leave these voters, or null if it may.</summary>
    private string? ReasonToKeep(IReadOnlyCollection<NodeId> voters) =>
        voters.Count < _members.Voters.Count && voters.Count < settings.MinQuorum
            ? $"there would be fewer than {settings.MinQuorum} voters (raft.autopilot.min-quorum)"
            : null;

    /// <summary>The best number of voters: as many as possible, odd, and at most <c>max-voters</c>.</summary>
    /// <remarks>A restored group takes an even number too, if that ends its wait.</remarks>
    private int Wanted(NodeId? but = null)
    {
        var able = Math.Min(
            settings.MaxVoters, _members.Voters.Count(v => v != but && health.IsAlive(v)) + Ready.Count(r => r != but));
        var endsWait = _members.AwaitedVoters > 0 && able >= Quorum.Majority(_members.AwaitedVoters);
        return able % 2 == 0 && !endsWait ? able - 1 : able;
    }

    /// <summary>The next learner to become a voter: from the zone with the fewest voters.</summary>
    private NodeId? NextVoter(NodeId? but = null) =>
        Ready.OrderBy(m => ZoneVoters(m, but)).Cast<NodeId?>().FirstOrDefault();

    /// <summary>The voter to replace first: from the zone with the most voters, and never the leader.</summary>
    private NodeId? SurplusVoter() => _members.Voters.Where(v => v != own.Node).OrderByDescending(v => ZoneVoters(v))
        .ThenByDescending(v => v).Cast<NodeId?>().FirstOrDefault();

    /// <summary>The number of voters in the zone of a member.</summary>
    private int ZoneVoters(NodeId member, NodeId? but = null) =>
        _members.Voters.Count(v => v != but && ZoneOf(v) == ZoneOf(member));

    private string ZoneOf(NodeId member) => cluster.At(_members.Members[member].Place)?.Zone ?? "";
}
