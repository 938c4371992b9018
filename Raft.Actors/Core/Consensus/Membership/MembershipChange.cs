using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// A membership change, from one configuration to the next (§6). It decides which configuration follows and when; the
/// leader appends it. The configuration has everything that a new leader needs to continue the change.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
/// <param name="peers">The progress of each follower.</param>
/// <param name="noOpIndex">
/// The first entry of this leader's term. Until it is committed, the latest configuration may be one that no majority
/// has.
/// </param>
/// <param name="since">The time at which this leader was elected.</param>
/// <param name="clockMs">The cluster's clock, which gives entries their time.</param>
internal sealed class MembershipChange(
    Replica replica, SortedList<NodeId, Progress> peers, long noOpIndex, TimeSpan since,
    Func<TimeSpan, long> clockMs)
{
    private const int MaxCallers = 64;

    private readonly List<Caller> _callers = [];

    /// <summary>
    /// Whether a change is in progress. True for a new leader, because an earlier leader may have started one.
    /// </summary>
    public bool IsInProgress { get; private set; } = true;

    /// <summary>
    /// Whether a change is in progress and its latest configuration is committed, so that the next one may follow.
    /// </summary>
    public bool MayContinue => IsInProgress && IsCommitted;

    private ClusterConfiguration Configuration => replica.Ledger.Configuration;

    /// <summary>Whether the latest configuration is committed. Until then no other one may follow.</summary>
    public bool IsCommitted =>
        replica.Ledger.ConfigurationIndex <= replica.CommitIndex && replica.CommitIndex >= noOpIndex;

    /// <summary>Starts a requested change. Returns its first configuration, or null if the change is refused.</summary>
    public ClusterConfiguration? Begin(ChangeMembers request, Turn turn)
    {
        var caller = CallerOf(request);
        if (Verdict(request.Change, caller.Change, turn.Now) is { } answer)
        {
            turn.Answer(request.Ticket, answer);
            return null;
        }

        // An earlier change may still be waiting for a learner to catch up. Its caller keeps waiting, unless this
        // change undoes that one, or re-adds the same member differently.
        End(
            other => !other.IsDone([.. caller.Change.Voters])
                || (other.Returning?.Member.Node == request.Change.ChangedNode && other.Returning is not null
                    && other.Returning != caller.Returning),
            _ => new CommandAnswer.NotCommitted("another membership change replaced this one"), turn);
        return Begin(caller);
    }

    /// <summary>
    /// The next configuration of the change, or null if it is too early. A joint configuration cannot be undone without
    /// a majority of its new voters. So one that removes a voter waits until that majority has shown that it is alive,
    /// by storing the current configuration.
    /// </summary>
    public ClusterConfiguration? Next(TimeSpan now)
    {
        if (!MayContinue)
            return null;
        var next = Reconfiguration.Next(Configuration, committed: true, node => MayVote(node, now))
            ?? NextForOneNode();
        return next is { IsJoint: true } && !next.Voters.IsSupersetOf(next.Outgoing)
            && Quorum.Count(next.Voters, node => HasConfiguration(node)) != VoteResult.Won
                ? null
                : next;
    }

    /// <summary>
    /// The second half of replacing a disk: once the member has been removed, adds it again with its new disk. Returns
    /// the first configuration of that addition, or null if none is due.
    /// </summary>
    public ClusterConfiguration? Readmit()
    {
        if (!MayContinue || Configuration.IsJoint
            || _callers.Find(one => one.Returning is var (member, _) && !Configuration.IsMember(member.Node))
                is not { Returning: var (returning, votes) } caller)
            return null;
        _callers.Remove(caller);
        return Begin(
            new Caller(caller.Ticket, Reconfiguration.With(Configuration, returning, votes), MemberEvidence.Added));
    }

    /// <summary>
    /// Answers each caller whose nodes have their new roles, and ends the change if its last configuration is
    /// committed.
    /// </summary>
    public void Conclude(Turn turn)
    {
        if (!MayContinue || Configuration.IsJoint)
            return;
        End(
            caller => caller.IsDone(Configuration.Voters) && caller.Returning is null,
            caller => Committed(replica.Ledger.ConfigurationIndex, caller.Evidence), turn);
        IsInProgress = Configuration.Target is not null || _callers.Count > 0;
    }

    /// <summary>
    /// Refuses the requests that wait for a learner which can never become a voter, because it cannot apply the log or
    /// its data is from another history. Returns the configuration in which it stays a learner, or null.
    /// </summary>
    public ClusterConfiguration? RefuseUnfit(Turn turn)
    {
        if (!MayContinue || Configuration is not { IsJoint: false, Target: { } target })
            return null;
        foreach (var node in target.Except(Configuration.Voters))
        {
            bool IsFor(Caller caller) => caller.Change.ChangedNode == node && caller.Returning is null;
            if (!_callers.Exists(IsFor) || WhyUnfit(node) is not { } why
                || Reconfiguration.As(Configuration, node, votes: false) is not { } undone
                || Reconfiguration.Refuse(Configuration, undone) is not null)
                continue;
            End(IsFor, _ => new CommandAnswer.Refused($"{why}. Until then it stays a learner"), turn);
            End(
                other => other.Change.ChangedNode is null && other.Change.Voters.Contains(node),
                _ => new CommandAnswer.Refused(why), turn);
            return Reconfiguration.Begin(Configuration, undone);
        }

        return null;
    }

    /// <summary>
    /// Records in the configuration which disk (incarnation) and feature level each member has. From then on, nodes
    /// ignore a member that comes back with another disk. To save entries, this waits up to an election timeout for all
    /// new members to answer. Returns the new configuration, or null if there is nothing to record yet.
    /// </summary>
    public ClusterConfiguration? Identify(Replication replication, TimeSpan now)
    {
        if (IsInProgress || !IsCommitted)
            return null;
        var (unknown, silent) = (false, false);
        foreach (var (node, member) in Configuration.Members)
        {
            unknown |= member.Incarnation == 0 || member.Levels != replica.Levels.Reported(node);
            silent |= member.Incarnation == 0 && replication.IncarnationOf(node) == 0;
        }

        if (!unknown || (silent && now - since < replica.Settings.ElectionTimeoutMax))
            return null;
        var identified = Reconfiguration.Identify(Configuration, replication.IncarnationOf, replica.Levels.Reported);
        IsInProgress = identified is not null;
        return identified;
    }

    /// <summary>Records what a member has applied. An older reply may be from another disk or release.</summary>
    public void RecordApplied(Received received)
    {
        if (received.Message.Term != replica.Ledger.Term || !peers.TryGetValue(received.From, out var progress))
            return;
        progress.Failure = received.Failure;
        if (received.Message is AppendReply reply && reply.Round >= progress.FirstRound)
            progress.Applied = received.HasApplied;
    }

    /// <summary>This node is not the leader any more: the outcome of the change is unknown.</summary>
    public void Abandon(Turn turn) =>
        End(_ => true, _ => new CommandAnswer.Unknown("the next leader continues the membership change"), turn);

    /// <summary>The member that a request adds or changes, or null.</summary>
    private static Member? AddedBy(ChangeMembership change) =>
        change.Members.FirstOrDefault(member => member.Node == change.ChangedNode);

    /// <summary>
    /// A member with another disk has lost its votes and its entries. So a request to add it removes it first.
    /// </summary>
    private Caller CallerOf(ChangeMembers request) =>
        AddedBy(request.Change) is { } added && peers.GetValueOrDefault(added.Node) is { HasOtherDisk: true }
        && Reconfiguration.Without(Configuration, added.Node) is { } removal
            ? new Caller(request.Ticket, removal, null)
            {
                Returning = (added with { Incarnation = 0, Levels = default },
                    request.Change.Voters.Contains(added.Node)),
            }
            : new Caller(request.Ticket, request.Change, EvidenceOf(request.Change));

    /// <summary>
    /// Which kind of change the caller is told about on success, so that it knows what has been verified. A new voter
    /// has caught up by the time the change commits, but a learner or a moved member may not even be running.
    /// </summary>
    private string? EvidenceOf(ChangeMembership change) => AddedBy(change) switch
    {
        null => null,
        var added when !Configuration.IsMember(added.Node)
            || Configuration.Voters.Contains(added.Node) != change.Voters.Contains(added.Node) => MemberEvidence.Added,
        var added when Configuration.Members[added.Node].Place != added.Place => MemberEvidence.Moved,
        var added => change.Voters.Contains(added.Node) ? MemberEvidence.Changed : MemberEvidence.Added,
    };

    private CommandAnswer.Committed Committed(long index, string? evidence) =>
        new(index, replica.Ledger.Term, MemberEvidence.Write(evidence));

    private ClusterConfiguration Begin(Caller caller)
    {
        // If an earlier request is between removing this member and adding it again, it now waits for this request's
        // addition. Otherwise it would wait for ever for the member to be absent.
        var added = AddedBy(caller.Change)?.Node;
        for (var i = 0; i < _callers.Count; i++)
        {
            if (_callers[i].Returning?.Member.Node is { } node && node == added && !Configuration.IsMember(node))
                _callers[i] = caller with { Ticket = _callers[i].Ticket };
        }

        _callers.Add(caller);
        IsInProgress = true;
        return Reconfiguration.Begin(Configuration, caller.Change);
    }

    /// <summary>
    /// The immediate answer to a request that is invalid, too early or already fulfilled; or null if the change should
    /// begin.
    /// </summary>
    /// <param name="asked">The request.</param>
    /// <param name="first">The change with which it would begin.</param>
    /// <param name="now">The time.</param>
    private CommandAnswer? Verdict(ChangeMembership asked, ChangeMembership first, TimeSpan now)
    {
        if (IsOutdated(asked))
            return new CommandAnswer.MembersChanged(replica.Ledger.ConfigurationIndex);
        if (!Reconfiguration.MayBegin(Configuration, IsCommitted) || _callers.Count == MaxCallers)
            return new CommandAnswer.Busy("another membership change is in progress");
        if ((Reconfiguration.Refuse(Configuration, asked) ?? Reconfiguration.Refuse(Configuration, first)) is { } why)
            return new CommandAnswer.Refused(why);
        if (AddedBy(first) is not { Node: var node } added)
            return WithoutMajority(first, now);
        var votes = first.Voters.Contains(node);
        // Refuse a member that is too old or from another history. If it has stopped responding, the operator may be
        // fixing it right now, so the answer is NotCommitted, which the client retries until its timeout.
        if ((votes || Reconfiguration.IsDone(Configuration, first))
            && Configuration.Members.GetValueOrDefault(node)?.Place == added.Place && WhyUnfit(node) is { } unfit)
            return Responds(node, now) == true
                ? new CommandAnswer.Refused(unfit)
                : new CommandAnswer.NotCommitted(unfit);
        if (!Reconfiguration.IsDone(Configuration, first))
            return WithoutMajority(first, now);
        return (votes ? WithoutEvidence(node, now) : null)
            ?? (Responds(node, now) is null && Configuration.Members[node].Incarnation != 0
                ? new CommandAnswer.Busy($"{node} has not shown yet whether it still has its disk")
                : Committed(0, MemberEvidence.Added));
    }

    /// <summary>
    /// Checks a request to add a node that is a voter already. Success needs a recent acknowledgement from its disk,
    /// because it may be down or wiped. Returns the answer if that is missing, or else null.
    /// </summary>
    private CommandAnswer? WithoutEvidence(NodeId voter, TimeSpan now) => peers.GetValueOrDefault(voter) switch
    {
        null => null,                           // this leader
        _ when Responds(voter, now) == false => new CommandAnswer.NotCommitted(
            $"{voter} is a voter already, but does not respond at {Configuration.Members[voter].Address}. Start it. If "
            + "it has lost its disk, add it again then"),
        { Match: > 0, AnsweredAt: { } at } when now - at < replica.Settings.ElectionTimeoutMin => null,
        _ => new CommandAnswer.Busy($"{voter} has not shown yet that it has the log on its present disk"),
    };

    private string? WhyUnfit(NodeId node) =>
        peers.GetValueOrDefault(node) is { } progress ? MemberDiagnosis.WhyUnfit(replica, node, progress) : null;

    /// <summary>The refusal of a change after which no majority of the voters would respond, or null.</summary>
    private CommandAnswer? WithoutMajority(ChangeMembership change, TimeSpan now)
    {
        // A change of a single member does not wait for future voters that have never started, so they are not counted.
        // A change that lists all voters does wait for them.
        var voters = change.Voters.Where(node => change.ChangedNode is null || !IsUnstarted(node))
            .ToImmutableSortedSet();
        // A voter that gets a new address is unreachable until it restarts there, so it counts as silent. If the move
        // alone costs the majority, as in a group of one or two, the pause is unavoidable and the move is allowed.
        var moving = voters.Where(node => IsMoved(node) && Responds(node, now) != false).ToHashSet();
        if (Quorum.Majority(voters.Count) > voters.Count - moving.Count)
            moving.Clear();
        if (voters.IsEmpty || (moving.Count == 0 && !Reconfiguration.TakesVote(Configuration, change)))
            return null;
        var result = Quorum.Count(voters, node => moving.Contains(node) ? false : Counts(node));
        if (result == VoteResult.Won)
            return null;
        var silent = string.Join(", ", voters.Where(node => Counts(node) != true));
        return result == VoteResult.Pending
            ? new CommandAnswer.Busy($"the change needs a response from {silent}")
            : new CommandAnswer.Refused(
                $"the cluster would stop, because no majority of the voters {string.Join(", ", voters)} responds"
                + $"{(moving.Count > 0 ? " during the move" : "")}. Start or remove {silent} first");

        bool? Counts(NodeId node) => IsUnstarted(node) ? true : Responds(node, now);

        bool IsMoved(NodeId node) => Configuration.IsVoter(node)
            && change.Members.Any(one => one.Node == node && one.Place != Configuration.Members[node].Place);
    }

    private bool? Responds(NodeId node, TimeSpan now) =>
        node == replica.Self ? true : peers.GetValueOrDefault(node)?.Responds(now, replica.Settings);

    private bool HasStarted(Member member) =>
        member.Incarnation != 0 || peers.GetValueOrDefault(member.Node)?.AnsweredAt is not null;

    private bool IsUnstarted(NodeId node) => !Configuration.IsVoter(node)
        && !(Configuration.Members.TryGetValue(node, out var member) && HasStarted(member));

    private bool HasConfiguration(NodeId node) => node == replica.Self
        || peers.GetValueOrDefault(node)?.Match >= Math.Max(replica.Ledger.ConfigurationIndex, noOpIndex);

    /// <summary>
    /// Lets the removal of a single voter proceed although an earlier change still waits for new members that have
    /// never started. Returns its joint configuration, or null.
    /// </summary>
    private ClusterConfiguration? NextForOneNode() => _callers
        .Select(caller => caller.Change.ChangedNode).OfType<NodeId>()
        .Select(node => Reconfiguration.Ahead(Configuration, node, HasStarted))
        .FirstOrDefault(next => next is not null);

    private void End(Predicate<Caller> which, Func<Caller, CommandAnswer> outcome, Turn turn)
    {
        foreach (var caller in _callers.FindAll(which))
            turn.Answer(caller.Ticket, outcome(caller));
        _callers.RemoveAll(which);
    }

    /// <summary>
    /// Whether the members differ from those on which the caller based its request. The caller may have read them from
    /// a node with uncommitted entries that this leader does not have.
    /// </summary>
    private bool IsOutdated(ChangeMembership change)
    {
        var (index, ledger) = (change.ExpectedConfigurationIndex ?? 0, replica.Ledger);
        return (change.ExpectedConfiguration is { } seen && !Reconfiguration.AreSame(Configuration, seen))
            || index > ledger.Log.LastIndex
            || (index != 0 && !Reconfiguration.AreSame(Configuration, ledger.ConfigurationAt(index)));
    }

    /// <summary>
    /// Whether a learner may become a voter. Any release can store entries, so it must also have applied them. Its
    /// replies leave before it applies, and so always lag under load. Its goal is therefore fixed when its log has
    /// caught up: all that is committed by then, which includes the entry that has added it.
    /// </summary>
    private bool MayVote(NodeId node, TimeSpan now)
    {
        if (!HasCaughtUp(node, now) || !replica.IsCompatible(node))
            return false;
        if (peers.GetValueOrDefault(node) is not { Applied: { } applied } progress)
            return true;
        if (progress.MustApply < Math.Max(replica.Ledger.ConfigurationIndex, noOpIndex))
            progress.MustApply = replica.CommitIndex;
        return applied >= progress.MustApply;
    }

    /// <summary>
    /// Whether a learner has caught up, so that its vote does not delay commits (§4.2.1 of the thesis): it answered
    /// recently, and it lacks only entries that are younger than an election timeout. So the write rate does not
    /// matter. Entries have a time, so this needs no rounds as in the thesis.
    /// </summary>
    private bool HasCaughtUp(NodeId node, TimeSpan now)
    {
        if (node == replica.Self)
            return true;
        var (log, most) = (replica.Ledger.Log, replica.Settings.ElectionTimeoutMin);
        if (!peers.TryGetValue(node, out var progress) || progress.Match == 0 || progress.Match < log.BaseIndex
            || progress.AnsweredAt is not { } answered || now - answered >= most)
            return false;
        if (progress.HasOtherDisk || WhyUnfit(node) is not null)
            return false;
        return progress.Match == log.LastIndex
            || clockMs(now) - log[progress.Match + 1].ClockMs < most.TotalMilliseconds;
    }

    /// <summary>A request that has no answer yet.</summary>
    private sealed record Caller(long Ticket, ChangeMembership Change, string? Evidence)
    {
        /// <summary>
        /// If this change is the first half of replacing a disk: the member to add again once it is removed. Otherwise
        /// null.
        /// </summary>
        public (Member Member, bool Votes)? Returning { get; init; }

        /// <summary>Whether the members that the request changes have their new roles.</summary>
        public bool IsDone(ImmutableSortedSet<NodeId> voters) => Change.ChangedNode is { } node
            ? voters.Contains(node) == Change.Voters.Contains(node)
            : voters.SetEquals(Change.Voters);
    }
}
