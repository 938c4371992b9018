using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Who ordered an election. Voters that hear from a leader normally refuse their votes, and an order overrides that.
/// </summary>
internal enum ElectionTrigger
{
    /// <summary>Nobody: the candidate campaigns on its own, usually because its election timeout has passed.</summary>
    None,

    /// <summary>
    /// The leader, which transfers leadership and has given up its read lease. Voters vote although they have a leader.
    /// </summary>
    Leader,

    /// <summary>
    /// An operator. Voters vote although they have a leader, unless that leader may still hold a read lease.
    /// </summary>
    Operator,
}

/// <summary>
/// Requests votes. It starts with a pre-vote, and starts a new term only if a majority would vote for it. So a node
/// that cannot win does not disturb the others (§5.2; §9.6 of the thesis).
/// </summary>
internal sealed class Candidate : Role
{
    private readonly VoteCount _votes;
    private readonly TimeSpan _deadline;

    private Candidate(Replica replica, VoteCount votes, bool isPreVote, TimeSpan now)
        : base(replica)
    {
        _votes = votes;
        IsPreVote = isPreVote;
        _deadline = now + (replica.DrawElectionTimeout() * replica.LoadScaling.Backoff(replica.TimedOutElections));
    }

    public override NodeRole Kind => NodeRole.Candidate;

    public override (Signal Signal, TimeSpan At) Wake =>
        (ElectionTimeout.Instance, _deadline + Replica.LoadScaling.Patience);

    protected override TimeSpan? Deadline => _deadline;

    /// <summary>Whether this is a pre-vote. A pre-vote does not start a new term.</summary>
    public bool IsPreVote { get; }

    /// <summary>
    /// Starts a pre-vote. If <see cref="ConsensusSettings.PreVote"/> is off, it starts an election at once.
    /// </summary>
    internal static void StartPreVote(Replica replica, string reason, Turn turn)
    {
        if (replica.Settings.PreVote)
            Ask(replica, replica.Ledger.Term + 1, isPreVote: true, ElectionTrigger.None, reason, turn);
        else
            StartElection(replica, reason, ElectionTrigger.None, turn);
    }

    /// <summary>Starts a new term, votes for itself and requests the other votes.</summary>
    internal static void StartElection(Replica replica, string reason, ElectionTrigger order, Turn turn)
    {
        replica.Leader = null;
        replica.Levels.Forget();
        turn.Record(new TermStarted(replica.Ledger.Term + 1));
        turn.Record(new VoteCast(replica.Ledger.Term, replica.Self));
        Ask(replica, replica.Ledger.Term, isPreVote: false, order, reason, turn);
    }

    internal override void Handle(Signal signal, Turn turn)
    {
        switch (signal)
        {
            case ElectionTimeout when turn.Now >= _deadline: OnElectionTimeout(turn); break;
            case CampaignNow: CampaignOnRequest(turn); break;
            case FoundingAllowed: Replica.Founding.Allow(turn.Now); break;
            case StepDownNow: StepDown(Ledger.Term, null, "an operator requested it", turn); break;
            case Propose propose: turn.Answer(propose.Ticket, NoLeader()); break;
            case ChangeMembers change: turn.Answer(change.Ticket, NoLeader()); break;
            case StartTransfer transfer: turn.Answer(transfer.Ticket, NoLeader()); break;
            case Read read: new FollowerReads(Replica).Add(read, turn); break;
            default: break;
        }
    }

    internal override void Handle(NodeId from, PeerMessage message, Turn turn)
    {
        switch (message)
        {
            case VoteReply reply: OnVoteReply(from, reply, turn); break;
            case AppendEntries or InstallSnapshot: FollowLeader(from, message, turn); break;
            case TimeoutNow order: TakeOver(from, order, turn); break;
            default: break;
        }
    }

    /// <summary>
    /// Two nodes that start elections at the same time split the votes, and the next try comes only after an election
    /// timeout. So one of them gives up its pre-vote.
    /// </summary>
    internal override void OnPreVoteGranted(NodeId candidate, Turn turn)
    {
        if (IsPreVote && Replica.IsAfter(candidate))
            StepDown(Ledger.Term, null, $"{candidate} starts an election too", turn);
    }

    private static CommandAnswer.NotCommitted NoLeader() => new("an election is in progress");

    private static void Ask(
        Replica replica, long term, bool isPreVote, ElectionTrigger order, string reason, Turn turn)
    {
        turn.Note(new Decision.ElectionStarted(term, isPreVote, reason));
        var configuration = replica.Ledger.Configuration;
        var candidate = new Candidate(replica, new VoteCount(configuration, term), isPreVote, turn.Now);
        turn.Become(candidate);
        var log = replica.Ledger.Log;
        var isOrdered = order == ElectionTrigger.Operator;
        // Voters of older versions ignore IsOrdered, and vote for a transfer even during a read lease. So an operator's
        // order is marked as a transfer only if no lease is in use.
        var request = new RequestVote(
            term, log.LastIndex, log.LastTerm, isPreVote,
            order == ElectionTrigger.Leader || (isOrdered && replica.Lease == TimeSpan.Zero))
        {
            IsOrdered = isOrdered,
        };
        foreach (var voter in configuration.Voters.Union(configuration.Outgoing).Where(v => v != replica.Self))
            turn.Request(voter, request);
        candidate._votes.Note(replica.Self, true);
        candidate.CheckVotes(turn);
    }

    /// <summary>No node has won the election: starts another one, with another random election timeout.</summary>
    private void OnElectionTimeout(Turn turn)
    {
        Replica.TimedOutElections += IsPreVote ? 0 : 1;
        Replica.Founding.Forget();
        if (Replica.MayLead)
            StartPreVote(Replica, $"no node won the election for term {_votes.Term} in time", turn);
        else
            StepDown(Ledger.Term, null, "it may not lead any more", turn);
    }

    /// <summary>
    /// A vote counts only for its term, for its kind (vote or pre-vote) and for the disk that requested it. If this
    /// node had another disk before, a vote for that disk was a vote for another log, which is lost.
    /// </summary>
    private void OnVoteReply(NodeId from, VoteReply reply, Turn turn)
    {
        if (Replica.Founding.MayHideData)
        {
            StepDown(Ledger.Term, null, "a listed member has data", turn);
            return;
        }

        if (reply.PreVote != IsPreVote || reply.Asked != _votes.Term || reply.LogEndIndex is not null)
            return;
        if (reply.AskedBy != 0 && reply.AskedBy != Ledger.Bootstrap!.Incarnation)
            return;
        if (!IsPreVote)                         // a late pre-vote can be for an earlier log of this node
            Replica.IdleClock.Heard(Log.LastTerm, reply.IdleClockMs);
        _votes.Note(from, reply.Granted);
        CheckVotes(turn);
    }

    private void CheckVotes(Turn turn)
    {
        switch (_votes.Result)
        {
            case VoteResult.Won when IsPreVote:
                StartElection(Replica, "a majority would vote for this node", ElectionTrigger.None, turn);
                break;
            case VoteResult.Won: Leader.Elected(Replica, turn); break;
            case VoteResult.Lost when IsPreVote:
                StepDown(Ledger.Term, null, "a majority would not vote for this node", turn);
                break;
            default: break;                     // lost: wait for the new leader or for the election timeout
        }
    }

    private void FollowLeader(NodeId leader, PeerMessage message, Turn turn)
    {
        StepDown(Ledger.Term, leader, $"{leader} leads this term", turn);
        turn.Role.Handle(leader, message, turn);
    }
}
