using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The behaviour of a follower, a candidate or a leader. A role handles one message at a time. It only decides: it
/// returns a <see cref="Turn"/> with the actions. This class has the rules for all roles (§5.1, §5.4.1).
/// </summary>
internal abstract class Role(Replica replica)
{
    /// <summary>The state that all roles of the node use.</summary>
    public Replica Replica => replica;

    /// <summary>The kind of the role.</summary>
    public abstract NodeRole Kind { get; }

    /// <summary>The signal of the role's next timer, and its time.</summary>
    public abstract (Signal Signal, TimeSpan At) Wake { get; }

    /// <summary>The snapshots that a leader is sending to followers. It still needs their images.</summary>
    internal virtual IReadOnlyCollection<SnapshotHeader> SentSnapshots => [];

    /// <summary>
    /// The end of the election timeout; null for a leader. Only a message from a leader or a granted vote restarts the
    /// timer. The election of another node does not: otherwise a node that cannot win could prevent the election of the
    /// only node that can (§5.2).
    /// </summary>
    protected virtual TimeSpan? Deadline => null;

    /// <summary>The ledger.</summary>
    protected Ledger Ledger => replica.Ledger;

    /// <summary>The log.</summary>
    protected EntryLog Log => replica.Ledger.Log;

    /// <summary>The settings of the consensus.</summary>
    protected ConsensusSettings Settings => replica.Settings;

    /// <summary>Handles one message or signal.</summary>
    /// <param name="message">A peer's message (<see cref="Received"/>) or another signal.</param>
    /// <param name="now">The time, on the node's monotonic clock.</param>
    public Turn On(Signal message, TimeSpan now)
    {
        var turn = new Turn(this, now);
        if (message is Received received)
            Receive(received, turn);
        else if (message is SnapshotSaved saved)
            Saved(saved);
        else if (message is ImageWritten written)
            replica.Image = written.Image;
        else if (message is StopAnnounced)
            replica.IsLeaving = true;
        else if (message is PrepareStop)
            PrepareToStop(turn);
        else if (message is StatesCompared compared)
            Compared(compared, turn);
        else if (message is Resign)
            HandOver("it replaces its state", turn);
        else if (message is PartStored part)
            replica.Receiver.Stored(part, mayInstall: this is Follower, turn);
        else if (message is SnapshotInstalled installed)
            replica.Receiver.Installed(installed, turn);
        else
            Handle(message, turn);
        return turn;
    }

    /// <summary>
    /// Whether reads may be served while the journal writes a batch. This is allowed for one heartbeat interval only:
    /// confirming reads sends heartbeats, which would keep a leader with a hung disk from being replaced.
    /// </summary>
    /// <param name="writing">The turn whose events the journal writes.</param>
    /// <param name="took">The time since the write began.</param>
    public bool LetsReadsPass(Turn writing, TimeSpan took) =>
        writing is { IsWritingBatch: true, ChangesRole: false } && took < Settings.HeartbeatInterval;

    /// <summary>Whether a read can be handled while the journal writes a batch.</summary>
    public virtual bool ServesDuringWrite(ClientRead read) => false;

    /// <summary>Whether a peer's message helps reads while the journal writes a batch.</summary>
    public bool ServesDuringWrite(Received received) =>
        received.Message.Term == Ledger.Term && ConcernsReads(received);

    /// <summary>
    /// Handles a read, or the part of a message that confirms reads, while the journal writes a batch of an earlier
    /// turn. This is safe because the term is durable, and no client knows of that batch yet. The turn has no events
    /// and commits nothing. The rest of an AppendEntries or its answer needs <see cref="On"/> after the write.
    /// </summary>
    /// <param name="signal">A signal for which <c>ServesDuringWrite</c> is true.</param>
    /// <param name="now">The time, on the node's monotonic clock.</param>
    public Turn DuringWrite(Signal signal, TimeSpan now)
    {
        var turn = new Turn(this, now) { IsWritingBatch = true };
        if (signal is Received received)
            HandleDuringWrite(received, turn);
        else
            Handle(signal, turn);
        InvariantViolation.Unless(
            turn is { Events.Count: 0, Committed.Count: 0, ChangesRole: false },
            $"{signal} has changed the ledger during a write");
        return turn;
    }

    /// <summary>
    /// Commits earlier batches while the journal writes a later one. Like <see cref="DuringWrite"/> the turn has no
    /// events, and the message needs <see cref="On"/> after the write too.
    /// </summary>
    /// <returns>The turn, or null if the message commits nothing now.</returns>
    public virtual Turn? CommitDuringWrite(Received received, TimeSpan now) => null;

    /// <summary>Whether a message of the current term is a request for a read, or belongs to a round.</summary>
    protected virtual bool ConcernsReads(Received received) => false;

    /// <summary>Handles such a message during a write.</summary>
    protected virtual void HandleDuringWrite(Received received, Turn turn)
    {
    }

    /// <summary>Handles a signal of this node.</summary>
    internal abstract void Handle(Signal signal, Turn turn);

    /// <summary>Handles a peer's message of the current term.</summary>
    internal abstract void Handle(NodeId from, PeerMessage message, Turn turn);

    /// <summary>Handles a follower's request for a read index. Only a leader can confirm one.</summary>
    internal virtual void OnReadIndexRequest(Received received, ReadIndexRequest request, Turn turn) =>
        turn.Promise(received.From, new ReadIndexReply(Ledger.Term, request.Read, 0));

    /// <summary>Called when the turn's events are durable.</summary>
    internal virtual void Durable(Turn turn)
    {
    }

    /// <summary>Called when the role ends: it answers all waiting requests.</summary>
    internal virtual void Leave(Turn turn)
    {
    }

    /// <summary>
    /// Whether a leader other than the candidate was active within the shortest election timeout. If so, this node
    /// refuses its vote (leader stickiness, §4.2.3 of the thesis).
    /// </summary>
    internal virtual bool HasOtherLeader(NodeId candidate, TimeSpan now) => false;

    /// <summary>Whether a follower lacks a recent round trip to its leader, or a leader one to a majority.</summary>
    internal virtual bool IsCutOff(TimeSpan now) => false;

    /// <summary>Called when this node has refused a vote or a pre-vote.</summary>
    internal virtual void OnVoteRefused(TimeSpan now)
    {
    }

    /// <summary>Called when this node has granted a pre-vote.</summary>
    internal virtual void OnPreVoteGranted(NodeId candidate, Turn turn)
    {
    }

    /// <summary>Becomes a follower, in <paramref name="term"/> if that is later than the current term.</summary>
    protected void StepDown(long term, NodeId? leader, string reason, Turn turn)
    {
        if (Kind != NodeRole.Follower)
            turn.Note(new Decision.SteppedDown(Kind, Ledger.Term, reason));
        if (term > Ledger.Term)
        {
            turn.Record(new TermStarted(term));
            replica.LeaderContactAt = null;
        }

        turn.Become(new Follower(replica, turn.Now, Deadline));
        replica.Leader = leader;
    }

    /// <summary>Starts an election at once, without a pre-vote, if this node may lead.</summary>
    /// <param name="reason">The reason, for the log.</param>
    /// <param name="order">Who ordered the election.</param>
    /// <param name="turn">The turn.</param>
    protected void Campaign(string reason, ElectionTrigger order, Turn turn)
    {
        if (replica.MayLead)
            Candidate.StartElection(replica, reason, order, turn);
    }

    protected void TakeOver(NodeId leader, TimeoutNow order, Turn turn)
    {
        replica.ChosenTerm = order.IsOrdered ? order.Term + 1 : 0;
        Campaign($"{leader} transfers leadership", ElectionTrigger.Leader, turn);
    }

    /// <summary>
    /// Starts an election because an operator requested it. The others vote although they have a leader, but not while
    /// it may have a lease. This node's own vote follows the same rule.
    /// </summary>
    protected void CampaignOnRequest(Turn turn)
    {
        if (replica.IsInLease(turn.Now))
            turn.Note(new Decision.CampaignRefused());
        else
            Campaign("an operator requested it", ElectionTrigger.Operator, turn);
    }

    private void Receive(Received received, Turn turn)
    {
        var (from, message, incarnation) = received;
        if (replica.Founding.Objects(received, turn))
            return;
        if (NeedsSendersState(message) && IsOnAnotherDisk(from, incarnation))
        {
            turn.ReportIncarnationMismatch(from);
            if (replica.IsFirstMismatch(from, incarnation))
                turn.Note(new Decision.MemberIgnored(from));
            if (message is AppendReply or SnapshotReply && message.Term == Ledger.Term)
                OnReplyOfOtherDisk(from);
            else if (message is RequestVote { LastLogIndex: 0, PreVote: true } founder)
                TellLogEnd(from, founder, incarnation, turn);       // so that it founds no second cluster
            return;
        }

        replica.Founding.Heard(received, turn.Now);
        replica.Levels.Heard(received);
        RecordSender(received, turn);
        if (message is RequestVote request)
            HandleRequestVote(received, request, turn);
        else if (message.Term < Ledger.Term && message is not VoteReply)
            RejectStaleTerm(from, message, turn);
        else
            HandleCurrentTerm(received, turn);
    }

    /// <summary>
    /// Whether a message can be trusted only if the sender still has its original disk, with its vote and its
    /// acknowledged entries. A leader's messages are exempt, because a majority elected it. It may even have been
    /// re-added with a new disk by an entry that this node has not received yet.
    /// </summary>
    private static bool NeedsSendersState(PeerMessage message) =>
        message is RequestVote or VoteReply or AppendReply or SnapshotReply;

    /// <summary>
    /// Whether a member has another disk than the one with which it joined. It lost its votes and its acknowledged
    /// entries, so to count them could lose committed entries.
    /// </summary>
    private bool IsOnAnotherDisk(NodeId from, long incarnation) =>
        incarnation != 0 && IncarnationOf(from) is var known && known != 0 && known != incarnation;

    /// <summary>The incarnation of the disk with which a member joined, or 0 if it is not known yet.</summary>
    internal virtual long IncarnationOf(NodeId member) =>
        replica.Lost.MarkedMembers.Members.TryGetValue(member, out var known) ? known.Incarnation : 0;

    /// <summary>Records the disk of a member, and what it has applied.</summary>
    internal virtual void RecordSender(Received received, Turn turn)
    {
    }

    /// <summary>Called when a member has replied to this term's leader from another disk.</summary>
    internal virtual void OnReplyOfOtherDisk(NodeId from)
    {
    }

    private void PrepareToStop(Turn turn)
    {
        replica.IsStopping = true;
        if (Kind == NodeRole.Candidate)
            StepDown(Ledger.Term, null, "it stops", turn);
    }

    private void Compared(StatesCompared compared, Turn turn)
    {
        replica.Diverged = compared.Diverged;
        if (Kind != NodeRole.Follower && replica.Diverged.Contains(replica.Self))
            HandOver("its state differs from the majority", turn);
    }

    private void HandOver(string reason, Turn turn)
    {
        (this as Leader)?.AskSuccessor(reason, turn);
        StepDown(Ledger.Term, null, reason, turn);
    }

    private void Saved(SnapshotSaved saved)
    {
        InvariantViolation.Unless(
            saved.RetainFrom <= saved.Header.Index,
            $"the entries up to {saved.RetainFrom} are needed, because the snapshot ends at {saved.Header.Index}");
        (replica.Snapshot, replica.Image) = (saved.Header, saved.Image);
        Ledger.CompactTo(Math.Min(saved.RetainFrom, replica.CommitIndex));
    }

    /// <summary>
    /// Handles all messages except RequestVote. A message with a later term makes any node a follower (§5.1). Only a
    /// granted pre-vote does not: the voter may be in the term already for which this node requests votes.
    /// </summary>
    private void HandleCurrentTerm(Received received, Turn turn)
    {
        var (from, message, _) = received;
        if (message.Term > Ledger.Term && message is not VoteReply { PreVote: true, Granted: true })
            StepDown(message.Term, null, $"{from} is in term {message.Term}", turn);
        replica.History.Heard(received, turn);
        if (message is ReadIndexRequest request)
            turn.Role.OnReadIndexRequest(received, request, turn);
        else
            turn.Role.Handle(from, message, turn);
    }

    /// <summary>
    /// Answers a request of an earlier term, with the current term only. The sender may be the leader of the current
    /// term when the answer arrives. It must not use the answer as one to a request of the current term.
    /// </summary>
    private void RejectStaleTerm(NodeId from, PeerMessage message, Turn turn)
    {
        switch (message)
        {
            case AppendEntries or InstallSnapshot:
                turn.Promise(from, new AppendReply(Ledger.Term, false, 0, 0, 0, 0, 0));
                break;
            case ReadIndexRequest read:
                turn.Promise(from, new ReadIndexReply(Ledger.Term, read.Read, 0));
                break;
            default:
                break;                          // answers to requests of an earlier term
        }
    }

    /// <summary>Grants or refuses a vote (§5.2, §5.4.1) or a pre-vote (§9.6 of the thesis).</summary>
    private void HandleRequestVote(Received received, RequestVote request, Turn turn)
    {
        var (from, _, incarnation) = received;
        if (request.AsksLogEnd)
        {
            // The sender asks where the log ends, and does not campaign. So only here can a voter with priority 0 learn
            // that its log is ahead, and that it may have to lead.
            replica.HasNewerLog |= !EntryLog.Covers((request.LastLogTerm, request.LastLogIndex), Log.End);
            turn.Role.OnVoteRefused(turn.Now);
            TellLogEnd(from, request, incarnation, turn);
            return;
        }

        var refusal = IgnoreReason(from, request, turn.Now);
        if (refusal is null)
        {
            if (request.Term > Ledger.Term && !request.PreVote)
            {
                StepDown(request.Term, null, $"{from} started an election in term {request.Term}", turn);
                replica.IsElectionPlanned = request.Transfer;
            }
            refusal = RefusalReason(from, request, received.Epoch);
            if (refusal is not null && request is { Transfer: true, IsOrdered: false })
                (turn.Role as Follower)?.OnTransfereeRefused(turn.Now);
        }

        if (refusal is null && !request.PreVote)
        {
            if (Ledger.VotedFor is null)
                turn.Record(new VoteCast(request.Term, from));
            (turn.Role as Follower)?.RestartElectionTimer(turn.Now);
        }

        if (refusal is not null)
            turn.Role.OnVoteRefused(turn.Now);
        else if (request.PreVote)
            turn.Role.OnPreVoteGranted(from, turn);
        turn.Note(refusal is null
            ? new Decision.VoteGranted(from, request.Term, request.PreVote)
            : new Decision.VoteRefused(from, request.Term, request.PreVote, refusal));
        turn.Promise(from, new VoteReply(Ledger.Term, request.Term, refusal is null, request.PreVote, incarnation)
        {
            IdleClockMs = replica.IdleClock.MsOf(request.LastLogTerm),
        });
    }

    private void TellLogEnd(NodeId asker, RequestVote request, long incarnation, Turn turn) => turn.Promise(
        asker, replica.Lost.WithLogEnd(new VoteReply(Ledger.Term, request.Term, false, request.PreVote, incarnation)));

    /// <summary>The reason to refuse a request without adopting its later term, or null.</summary>
    private string? IgnoreReason(NodeId from, RequestVote request, TimeSpan now)
    {
        if (request.Term < Ledger.Term)
            return $"the current term is {Ledger.Term}";
        if (request.Transfer && !(request.IsOrdered && replica.IsInLease(now)))
            return null;
        if (HasOtherLeader(from, now))
            return $"{replica.Leader} is the leader of term {Ledger.Term}";
        return replica.IsInLease(now) ? "a leader may still have a lease" : null;
    }

    /// <summary>
    /// The reason to refuse a vote, or null. A node votes once in a term (§5.2), and only for a candidate whose log is
    /// at least as up to date as its own (§5.4.1).
    /// </summary>
    private string? RefusalReason(NodeId from, RequestVote request, long? epoch)
    {
        if (request.Term == Ledger.Term && Ledger.VotedFor is { } other && other != from)
            return $"this node voted for {other} in this term already";
        if (replica.History.IsTooShort(request.LastLogIndex, epoch))
            return "it lacks entries that a leader has reported as committed";
        if (request.LastLogIndex == 0 && replica.Founding.MayHideData)
            return "it is empty, and a listed member has data";
        if (replica.Lost.AwaitsBound)
            return "this node's journal has lost events, and not all voters have said where their logs end";
        var promised = replica.PromisedEnd;
        if (EntryLog.Covers((request.LastLogTerm, request.LastLogIndex), promised))
            return null;
        replica.HasNewerLog = true;
        return $"its last entry is {request.LastLogIndex} of term {request.LastLogTerm}, "
            + $"and this node's last entry is {promised.Index} of term {promised.Term}";
    }
}
