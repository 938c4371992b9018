using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// A membership change, from one configuration to the next (§6). It decides which configuration follows and when; the
/// leader appends it. The configuration has everything that a new leader needs to continue the change.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
/// <param name="noOpIndex">
/// The first entry of this leader's term. Until it is committed, the latest configuration may be one that no majority
/// has.
/// </param>
/// <param name="since">The time at which this leader was elected.</param>
/// <param name="clockMs">The cluster's clock, which gives entries their time.</param>
internal sealed class MembershipChange(
    Replica replica, long noOpIndex, TimeSpan since, Func<TimeSpan, long> clockMs)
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
        var change = request.Change;
        if (IsOutdated(change))
            turn.Answer(request.Ticket, new CommandAnswer.MembersChanged(replica.Ledger.ConfigurationIndex));
        else if (!Reconfiguration.MayBegin(Configuration, IsCommitted) || _callers.Count == MaxCallers)
            turn.Answer(request.Ticket, new CommandAnswer.Busy("another membership change is in progress"));
        else if (Reconfiguration.Refuse(Configuration, change) is { } reason)
            turn.Answer(request.Ticket, new CommandAnswer.Refused(reason));
        else
        {
            // Another change may still wait for learners. Its caller waits on, unless this change undoes it.
            End(
                caller => !caller.IsDone([.. change.Voters]),
                new CommandAnswer.NotCommitted("another membership change replaced this one"), turn);
            _callers.Add(new Caller(request.Ticket, change));
            IsInProgress = true;
            return Reconfiguration.Begin(Configuration, change);
        }

        return null;
    }

    /// <summary>The next configuration of the change, or null if the present one stays.</summary>
    public ClusterConfiguration? Next(SortedList<NodeId, Progress> peers, TimeSpan now) =>
        MayContinue
            ? Reconfiguration.Next(Configuration, committed: true, node => HasCaughtUp(node, peers, now))
                ?? NextForOneNode(peers)
            : null;

    /// <summary>
    /// Answers each caller whose nodes have their new roles, and ends the change if its last configuration is
    /// committed.
    /// </summary>
    public void Conclude(Turn turn)
    {
        if (!MayContinue || Configuration.IsJoint)
            return;
        End(
            caller => caller.IsDone(Configuration.Voters),
            new CommandAnswer.Committed(replica.Ledger.ConfigurationIndex, replica.Ledger.Term, default), turn);
        IsInProgress = Configuration.Target is not null;
    }

    /// <summary>
    /// The same configuration with the incarnations of the disks that members answer from, and with their levels, or
    /// null if none is new. It waits until all new members have answered, but at most an election timeout. Afterwards
    /// nodes ignore a member that has another disk.
    /// </summary>
    public ClusterConfiguration? Identify(Replication replication, TimeSpan now)
    {
        if (IsInProgress || !IsCommitted)
            return null;
        var (unknown, silent) = (false, false);
        foreach (var (node, member) in Configuration.Members)
        {
            unknown |= member.Incarnation == 0 || member.Levels != replica.Levels.Of(node);
            silent |= member.Incarnation == 0 && replication.IncarnationOf(node) == 0;
        }

        if (!unknown || (silent && now - since < replica.Settings.ElectionTimeoutMax))
            return null;
        var identified = Reconfiguration.Identify(Configuration, replication.IncarnationOf, replica.Levels.Of);
        IsInProgress = identified is not null;
        return identified;
    }

    /// <summary>This node is not the leader any more: the outcome of the change is unknown.</summary>
    public void Abandon(Turn turn) =>
        End(_ => true, new CommandAnswer.Unknown("the next leader continues the membership change"), turn);

    /// <summary>A request for one voter does not wait for members that another request added, and nobody ran.</summary>
    private ClusterConfiguration? NextForOneNode(SortedList<NodeId, Progress> peers) => _callers
        .Select(caller => caller.Change.ChangedNode).OfType<NodeId>()
        .Select(node => Reconfiguration.Ahead(
            Configuration, node,
            member => member.Incarnation != 0 || peers.GetValueOrDefault(member.Node)?.AnsweredAt is not null))
        .FirstOrDefault(next => next is not null);

    private void End(Predicate<Caller> which, CommandAnswer outcome, Turn turn)
    {
        foreach (var caller in _callers.FindAll(which))
            turn.Answer(caller.Ticket, outcome);
        _callers.RemoveAll(which);
    }

    /// <summary>
    /// Whether the members are not those that the caller expects. It may have read them on a node with entries that are
    /// not in this log.
    /// </summary>
    private bool IsOutdated(ChangeMembership change)
    {
        var (index, ledger) = (change.ExpectedConfigurationIndex ?? 0, replica.Ledger);
        return (change.ExpectedConfiguration is { } seen && !Reconfiguration.AreSame(Configuration, seen))
            || index > ledger.Log.LastIndex
            || (index != 0 && !Reconfiguration.AreSame(Configuration, ledger.ConfigurationAt(index)));
    }

    /// <summary>
    /// Whether a learner has caught up, so that its vote does not delay commits (§4.2.1 of the thesis): it answered
    /// recently, and it lacks only entries that are younger than an election timeout. So the write rate does not
    /// matter. Entries have a time, so this needs no rounds as in the thesis.
    /// </summary>
    private bool HasCaughtUp(NodeId node, SortedList<NodeId, Progress> peers, TimeSpan now)
    {
        if (node == replica.Self)
            return true;
        var (log, most) = (replica.Ledger.Log, replica.Settings.ElectionTimeoutMin);
        if (!peers.TryGetValue(node, out var progress) || progress.Match == 0 || progress.Match < log.BaseIndex
            || progress.AnsweredAt is not { } answered || now - answered >= most)
            return false;
        return progress.Match == log.LastIndex
            || clockMs(now) - log[progress.Match + 1].ClockMs < most.TotalMilliseconds;
    }

    /// <summary>A request that has no answer yet.</summary>
    private sealed record Caller(long Ticket, ChangeMembership Change)
    {
        /// <summary>Whether the members that the request changes have their new roles.</summary>
        public bool IsDone(ImmutableSortedSet<NodeId> voters) => Change.ChangedNode is { } node
            ? voters.Contains(node) == Change.Voters.Contains(node)
            : voters.SetEquals(Change.Voters);
    }
}
