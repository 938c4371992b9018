using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>
/// Checks rules whose violation loses no data. Most violations could prevent the election of a leader, or cause too
/// many elections, together with another fault.
/// </summary>
internal sealed class TurnChecker
{
    // the time of the last membership change, or of the end of the last pause, on the clock of the node
    private readonly Dictionary<NodeId, TimeSpan> _changedAt = [];
    private readonly Dictionary<NodeId, TimeSpan> _heartbeatAt = [];

    public void Check(Step step)
    {
        var (node, ledger) = (step.Node, step.Node.Replica.Ledger);
        if (ledger.Term < step.TermBefore)
            throw new CheckFailed($"the term of {node.Id} decreased from {step.TermBefore} to {ledger.Term}");
        if (!ReferenceEquals(ledger.Configuration, step.ConfigurationBefore))
            _changedAt[node.Id] = step.Turn.Now;
        if (step.Message is Received { Message: RequestVote request, From: var candidate }
            && step.Turn.IncarnationMismatch is null)
            CheckVoteReply(step, candidate, request);
        if (node.Role is Leader leader)
            CheckLeader(step, leader);
        else if (step.Turn.ChangesRole && node.Role is Candidate)
            CheckCandidate(node);
    }

    private static void CheckVoteReply(Step step, NodeId candidate, RequestVote request)
    {
        var isRefused = step.Turn.Promises.Any(o => o.Message is VoteReply { Granted: false });
        if (isRefused && !HasReason(step, candidate, request))
            throw new CheckFailed($"{step.Node.Id} refuses its vote to {candidate} without a reason");
        if ((request.PreVote || isRefused) && step.Before is not Leader
            && Step.TimerOf(step.Node.Role!) > step.WakeBefore)
            throw new CheckFailed(
                $"{step.Node.Id} refused its vote to {candidate}, but restarted its election timer (§5.2)");
    }

    /// <summary>
    /// A node may refuse its vote because of an old term, an incomplete log (also if it only lacks entries that this
    /// node lost), an earlier vote, or another active leader (§5.2, §5.4.1; §4.2.3 of the thesis).
    /// </summary>
    private static bool HasReason(Step step, NodeId candidate, RequestVote request)
    {
        var (leader, heardAt) = step.FollowedBefore;
        var settings = step.Node.Replica.Settings;
        var hearsAnother = step.Before is Follower && leader is not null && leader != candidate
            && step.Turn.Now - heardAt < settings.ElectionTimeoutMin + step.PauseBefore;
        var (lastTerm, lastIndex) = (step.LastTermBefore, step.LastIndexBefore);
        var mayHaveLease = step.Node.Replica.Lease > TimeSpan.Zero && (!request.Transfer || request.IsOrdered);
        return request.Term < step.TermBefore || step.Node.Replica.LacksEntries || request.AsksLogEnd
            || step.Node.Replica.History.IsTooShort(request.LastLogIndex)
            || mayHaveLease || (!request.Transfer && (hearsAnother || step.Before is Leader))
            || request.LastLogTerm < lastTerm || (request.LastLogTerm == lastTerm && request.LastLogIndex < lastIndex)
            || (request.Term == step.TermBefore && step.VoteBefore is { } given && given != candidate);
    }

    private void CheckLeader(Step step, Leader leader)
    {
        var (node, settings) = (step.Node, step.Node.Replica.Settings);
        foreach (var (peer, progress) in leader.Peers)
        {
            if (progress.InFlight > settings.WindowMessages)
                throw new CheckFailed(
                    $"{node.Id} has {progress.InFlight} open requests to {peer}, "
                        + $"but its window is {settings.WindowMessages}");
        }

        var isDue = step.Message is Flush || (step.Message is HeartbeatDue && step.Turn.Now >= step.WakeBefore);
        if (isDue && settings.CheckQuorum)
            CheckQuorum(step, leader);
        if (ReferenceEquals(step.Before, leader))
            CheckTransfer(step, leader);
        if (node.Replica.Ledger.Configuration is { IsJoint: true } joint && !step.ConfigurationBefore.IsJoint)
            CheckNewVoters(step, leader, joint);
    }

    /// <summary>A leader steps down without the answers of a majority (§6.2 of the thesis).</summary>
    private void CheckQuorum(Step step, Leader leader)
    {
        // After a pause the leader first gives its followers time to answer.
        var (before, settings) = (_heartbeatAt.GetValueOrDefault(step.Node.Id), step.Node.Replica.Settings);
        _heartbeatAt[step.Node.Id] = step.Turn.Now;
        if (step.Turn.Now - before > settings.ElectionTimeoutMax + settings.IdlePause)
            _changedAt[step.Node.Id] = step.Turn.Now;
        // A majority of the earlier members may have answered until the membership changed.
        var silence = step.Turn.Now - Later(LastMajorityAt(step, leader), _changedAt.GetValueOrDefault(step.Node.Id));
        // The first heartbeat without an answer can still announce a pause.
        if (silence > ((settings.ElectionTimeoutMax + settings.IdlePause) * 2) + step.Node.LoadScaling.Spread)
            throw new CheckFailed(
                $"{step.Node.Id} is still the leader, but no majority answered for {silence.TotalSeconds:0.0} s");
    }

    /// <summary>A leader transfers leadership only to a node that has all entries (§3.10 of the thesis).</summary>
    private static void CheckTransfer(Step step, Leader leader)
    {
        CheckTransfer(step, leader, step.Turn.Requests);
        CheckTransfer(step, leader, step.Turn.Promises);
    }

    private static void CheckTransfer(Step step, Leader leader, IReadOnlyList<Outbound> sent)
    {
        for (var i = 0; i < sent.Count; i++)
        {
            if (sent[i] is (var target, TimeoutNow) && leader.Peers[target].Match < step.LastIndexBefore)
                throw new CheckFailed(
                    $"{step.Node.Id} transfers leadership to {target}, "
                        + $"which has {leader.Peers[target].Match} of {step.LastIndexBefore} entries");
        }
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>
    /// A new voter must have caught up. Otherwise a majority could need it while it lacks entries (§6).
    /// </summary>
    private static void CheckNewVoters(Step step, Leader leader, ClusterConfiguration joint)
    {
        if (!ReferenceEquals(step.Before, leader))
            return;                             // it continues the change of an earlier leader
        foreach (var voter in joint.Voters.Except(joint.Outgoing))
        {
            var match = leader.Peers.TryGetValue(voter, out var progress) ? progress.Match : 0;
            var lacksForMs = match < step.LastIndexBefore
                ? leader.ClockMs(step.Turn.Now) - step.Node.Replica.Ledger.Log[match + 1].ClockMs
                : 0;
            if (match == 0 || lacksForMs >= step.Node.Replica.Settings.ElectionTimeoutMin.TotalMilliseconds)
                throw new CheckFailed(
                    $"{step.Node.Id} makes {voter} a voter, which has {match} of {step.LastIndexBefore} entries");
        }
    }

    private static void CheckCandidate(SimulatedNode node)
    {
        var ledger = node.Replica.Ledger;
        var before = ledger.ConfigurationAt(ledger.ConfigurationIndex - 1);
        if (!IsElectable(ledger.Configuration, node) && !IsElectable(before, node))
            throw new CheckFailed($"{node.Id} is a candidate, but not a voter of {ledger.Configuration}");
    }

    private static bool IsElectable(ClusterConfiguration configuration, SimulatedNode node) =>
        configuration.IsVoter(node.Id)
        && (configuration.Members[node.Id].Priority > 0 || node.Replica.HasNewerLog);

    /// <summary>
    /// The latest time at which a majority had answered. Until a new member has answered once, its time is now.
    /// </summary>
    private static TimeSpan LastMajorityAt(Step step, Leader leader)
    {
        var (self, now) = (step.Node.Id, step.Turn.Now);
        var ticks = Quorum.Reached(step.Node.Replica.Ledger.Configuration, voter => voter == self ? now.Ticks
            : leader.Peers.TryGetValue(voter, out var progress) && progress.AnsweredAt is { } answeredAt
                ? answeredAt.Ticks
                : now.Ticks);
        return TimeSpan.FromTicks(ticks);
    }
}
