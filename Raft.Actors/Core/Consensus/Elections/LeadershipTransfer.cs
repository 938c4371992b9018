using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Transfers leadership to a voter, the transferee (§3.10 of the thesis). The leader accepts no new commands, sends the
/// transferee all missing entries, and then sends it TimeoutNow, which starts an election at once.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
/// <param name="pace">Shows which followers answer.</param>
/// <param name="electedAt">The time of the leader's election.</param>
internal sealed class LeadershipTransfer(Replica replica, HeartbeatPace pace, TimeSpan electedAt)
{
    // Among many groups, the first elections go before those that only spread the leaders.
    private readonly TimeSpan _offersFrom = electedAt + replica.DrawDelay();
    private NodeId? _transferee;
    private long _ticket;
    private TimeSpan _until;
    private long _term;                         // the term of the transfer; the ledger may have a later one at its end
    private bool _isAsked;
    private bool _isOrdered;

    /// <summary>Whether a transfer is in progress. The leader accepts no commands during a transfer.</summary>
    public bool IsInProgress => _transferee is not null;

    /// <summary>
    /// Whether the present transferee was sent TimeoutNow. New entries would make it lose its election.
    /// </summary>
    public bool HasAsked => _isAsked;

    /// <summary>
    /// Whether this leader has sent TimeoutNow to any node. The receiver may start its election late, and voters do not
    /// wait for the end of a lease then. So the leader has no lease any more.
    /// </summary>
    public bool HasSentTimeoutNow { get; private set; }

    private ClusterConfiguration Configuration => replica.Ledger.Configuration;

    private ConsensusSettings Settings => replica.Settings;

    /// <summary>Starts a requested transfer, or refuses it with the reason.</summary>
    public void Begin(StartTransfer order, SortedList<NodeId, Progress> peers, Turn turn)
    {
        if (IsInProgress)
        {
            turn.Answer(order.Ticket, new CommandAnswer.Refused(
                $"a leadership transfer to {_transferee} is in progress"));
        }
        else if ((order.To ?? BestVoter(peers, turn.Now)) is { } to && to != replica.Self && MayLead(to, peers))
            Begin(to, peers[to], order, turn);
        else
        {
            if (order.To == replica.Self)
                replica.ChosenTerm = replica.Ledger.Term;
            turn.Answer(order.Ticket, new CommandAnswer.Refused(RefusalReason(order.To)));
        }
    }

    /// <summary>
    /// Transfers leadership to a voter with a higher priority that answers and keeps up with the log. There is a pause
    /// between two tries.
    /// </summary>
    public void OfferToHigherPriority(SortedList<NodeId, Progress> peers, Turn turn)
    {
        if (IsInProgress
            || !replica.Offers.MayOffer(turn.Now) || !Configuration.Members.TryGetValue(replica.Self, out var me))
            return;
        if (turn.Now < _offersFrom + replica.LoadScaling.Patience)
            return;
        var differs = replica.Diverged.Contains(replica.Self);      // it leads only to pass on its last entries
        foreach (var (peer, progress) in peers)
        {
            if (!MayLead(peer, peers) || (Configuration.Members[peer].Priority <= me.Priority && !differs)
                || progress.State != ProgressState.Replicate || !pace.IsAnswered(progress, turn.Now))
                continue;
            if (replica.Reluctant.Contains(peer) || (!differs && replica.HasWrongClock(peer)))
                continue;
            if (!differs && me.Priority > 0 && !replica.KnowsAsMuch(peer))
                continue;
            if (differs && progress.Match < replica.Ledger.Log.LastIndex)
                continue;                       // it may wait for a snapshot, which this node does not send
            replica.Offers.Offered(peer, turn.Now);
            var reason = differs ? "its state differs from the majority" : "its priority is higher";
            Begin(peer, progress, new(0, peer, reason), turn);
            return;
        }
    }

    /// <summary>Sends TimeoutNow to the transferee when it has the whole log.</summary>
    public void Continue(NodeId peer, Progress progress, Turn turn)
    {
        if (_transferee != peer || progress.Match != replica.Ledger.Log.LastIndex)
            return;
        (_isAsked, HasSentTimeoutNow) = (true, true);
        turn.Request(peer, new TimeoutNow(replica.Ledger.Term) { IsOrdered = _isOrdered });
    }

    /// <summary>Sends TimeoutNow to the best voter, because this leader steps down.</summary>
    public void AskBestVoter(SortedList<NodeId, Progress> peers, string reason, Turn turn)
    {
        if (BestVoter(peers, turn.Now) is not { } next)
            return;
        turn.Note(new Decision.TransferStarted(next, replica.Ledger.Term, reason));
        turn.Request(next, new TimeoutNow(replica.Ledger.Term));
    }

    /// <summary>
    /// Ends a transfer if the transferee was not elected in time. The leader then accepts commands again.
    /// </summary>
    public void EndWhenOverdue(Turn turn)
    {
        if (IsInProgress && turn.Now >= _until)
            End(new CommandAnswer.NotCommitted($"{_transferee} did not become the leader in time"), turn);
    }

    /// <summary>
    /// This node is not the leader any more. If it sent TimeoutNow to the transferee, the transfer was the reason;
    /// otherwise its outcome is unknown.
    /// </summary>
    public void Abandon(Turn turn)
    {
        if (_isAsked)
            End(new CommandAnswer.Committed(replica.CommitIndex, _term, default), turn);
        else
            End(new CommandAnswer.Unknown("this node lost its leadership before the transfer"), turn);
    }

    private string RefusalReason(NodeId? wanted) => wanted switch
    {
        null => "no other voter can be the leader",
        { } self when self == replica.Self => $"{self} is the leader already",
        { } other when replica.Diverged.Contains(other) =>
            $"{other} cannot be the leader: its state differs from the majority",
        { } other when Configuration.IsVoter(other) && IsLessFit(other) =>
            $"{other} cannot be the leader: it has not shown that its release can use the tables",
        { } other => $"{other} cannot be the leader: it is not a voter, or its priority is 0",
    };

    private void Begin(NodeId transferee, Progress progress, StartTransfer order, Turn turn)
    {
        turn.Note(new Decision.TransferStarted(transferee, replica.Ledger.Term, order.Reason));
        (_transferee, _ticket, _term) = (transferee, order.Ticket, replica.Ledger.Term);
        _isOrdered = order is { To: not null, Reason: StartTransfer.Ordered };
        _until = turn.Now + Settings.ElectionTimeoutMax + replica.LoadScaling.Patience;
        Continue(transferee, progress, turn);
    }

    /// <summary>
    /// Chooses the next leader. In order of importance, it prefers a voter that has answered recently, that is neither
    /// reluctant nor has a wrong clock, that lacks at most one batch, whose release knows as much as this
    /// one, and that has been up the longest.
    /// <para>
    /// Log length alone would mislead: without writes, a dead node's log is as long as the others'. Uptime counts
    /// because a node that has just started is slow at first.
    /// </para>
    /// </summary>
    private NodeId? BestVoter(SortedList<NodeId, Progress> peers, TimeSpan now)
    {
        NodeId? best = null;
        foreach (var (peer, progress) in peers)
        {
            if (MayLead(peer, peers)
                && (best is not { } other || Rank(peer, progress).CompareTo(Rank(other, peers[other])) > 0))
                best = peer;
        }

        return best;

        (bool, bool, bool, bool, TimeSpan, long) Rank(NodeId peer, Progress progress) => (
            pace.IsAnswered(progress, now), !replica.Reluctant.Contains(peer) && !replica.HasWrongClock(peer),
            progress.Match + Settings.MaxBatchEntries >= replica.CommitIndex, replica.KnowsAsMuch(peer),
            -progress.AnsweredSince, progress.Match);
    }

    private void End(CommandAnswer outcome, Turn turn)
    {
        if (_ticket != 0)
            turn.Answer(_ticket, outcome);
        (_transferee, _ticket, _isAsked) = (null, 0, false);
    }

    private bool MayLead(NodeId node, SortedList<NodeId, Progress> peers) =>
        Configuration.Voters.Contains(node) && peers.ContainsKey(node) && Configuration.Members[node].Priority > 0
        && !replica.Diverged.Contains(node) && !IsLessFit(node);

    private bool IsLessFit(NodeId node) => !replica.IsCompatible(node) && replica.IsCompatible(replica.Self);
}
