using Raft.Actors.Consensus;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Keeps out nodes of another history, called <em>strangers</em> here: members of a cluster that was founded or
/// restored separately from the same settings. It also keeps out versions that are too old. Every peer message and
/// forwarded request passes this gate before the rest of the node sees it.
/// </summary>
internal sealed class PeerGate(INodeState node, INodeEffects effects, TurnObserver observer, StarvedLeader pool)
{
    private const int LongestFailure = 600;

    private static readonly TimeSpan AnswerInterval = TimeSpan.FromSeconds(1);

    // The strangers that were heard recently. Disk is the incarnation that the configuration had for that name at the
    // time, so a change shows that the member has been re-added.
    private readonly SortedDictionary<NodeId, (TimeSpan HeardAt, TimeSpan AnswerAt, long Disk)> _strangers = [];

    private string? _failure;

    private enum Sender
    {
        Ours,
        Stranger,

        /// <summary>
        /// The sender's history differs but may not be committed, so it is ignored without an alarm. Usually it is a
        /// founder whose first entry lost against another's.
        /// </summary>
        Unsettled,
    }

    /// <summary>The nodes of other histories that were heard recently, or null.</summary>
    public IReadOnlyList<NodeId>? Strangers { get; private set; }

    /// <summary>The senders whose messages have not even reached this gate.</summary>
    public DroppedSenders Dropped => field ??= new(node, () => Memory);

    public OldPeers Old => field ??= new(node, observer, () => Memory);

    private Ledger Ledger => node.Ledger;

    private Replica Replica => node.Role.Replica;

    private bool IsReluctant => Replica.IsLeaving || SlowDisk.IsSlow(effects.WriteDelay)
        || node.Results?.IsCompatible(node.Settings.Node) == false;

    /// <summary>
    /// How long a silent stranger keeps the alarm on: long enough for it to reconnect after a broken connection.
    /// </summary>
    private TimeSpan Memory => TimeSpan.FromSeconds(10)
        + (2 * (node.Settings.Consensus.IdlePause + node.Settings.Consensus.ElectionTimeoutMax));

    /// <summary>Puts a message into the envelope that the gate of its receiver checks.</summary>
    public PeerEnvelope Envelope(NodeId to, PeerMessage message) =>
        new(node.Settings.ClusterId, node.Settings.Node, Ledger.Bootstrap!.Incarnation, to, message)
        {
            HasApplied = message is not AppendReply ? null : node.Applier.IsRestoring ? 0 : node.Applier.AppliedIndex,
            Failure = _failure,
            Epoch = Ledger.DataEpoch,
            Level = node.Applier.MachineLevel,
            LibraryLevel = node.Settings.LibraryLevel,
            UtcMs = node.WallClock.ReadingFor(message),
            History = Replica.History.ClaimFor(to),
            MachineReport = node.Succession?.StoredVersion ?? node.Results?.Report ?? 0,
            Knowledge = message is AppendReply && node.Results is { } results ? results.Knowledge : default,
            Classes = Replica.Levels.Classes,
            Shards = node.Settings.Shard?.Count ?? 0,
            Shortage = node.Memory.Shortage | pool.Shortage | (IsReluctant ? Shortage.Reluctant : 0)
                | (node.Results?.Shortage ?? 0) | node.DiskRoom.Shortage,
        };

    /// <summary>
    /// Tells the leader why this node stops, because it would only notice the silence. The envelope has the reason, and
    /// leaders of all versions ignore the message in it.
    /// </summary>
    public void ReportFailure(string reason)
    {
        if (node.Role is not Follower { Replica.Leader: { } leader })
            return;
        _failure = reason[..Math.Min(reason.Length, LongestFailure)];
        effects.Send(leader, new ReadIndexReply(Ledger.Term, 0, 0));
    }

    /// <summary>Whether an envelope has the right address. Only then is it opened.</summary>
    public bool IsForThisNode(PeerEnvelope envelope) => envelope.ClusterId == node.Settings.ClusterId
        && envelope.To == node.Settings.Node && envelope.From != node.Settings.Node
        && node.Settings.Shard?.Differs(envelope.Shards) != true;

    /// <summary>Whether the role may handle a signal. Autopilot's report of strangers is consumed here.</summary>
    public bool Admits(Signal signal)
    {
        if (signal is not ForeignNodesSeen seen)
            return signal is not Received received || Admits(received);
        foreach (var stranger in seen.Voters.Where(HasRoomFor))
            _strangers[stranger] = (node.Now, _strangers.GetValueOrDefault(stranger).AnswerAt, DiskOf(stranger));
        Publish();
        return false;
    }

    /// <summary>
    /// Whether the node may handle a message. If it is from a stranger, this raises the alarm, and replies so that the
    /// stranger raises it too.
    /// </summary>
    public bool Admits(Received received)
    {
        if (Old.Refuses(received))
            return false;
        var sender = Judge(received);
        if (sender == Sender.Ours)
        {
            effects.RecordSender(received);
            node.Memory.Heard(received.From, received.Shortage);
            node.WallClock.Heard(received);
            node.Succession?.Heard(received);
            node.Results?.Heard(received);
            pool.Heard(received);
            return true;
        }

        observer.Ignored(received);
        if (sender == Sender.Stranger)
            Report(received);
        return false;
    }

    /// <summary>Whether the node may handle a request.</summary>
    public bool Admits(ClientCall call) =>
        call.History == 0 || (Replica.History.Name is var own && (own == 0 || own == call.History));

    /// <summary>Ends the alarm for the strangers that have become silent, or have joined with a new disk.</summary>
    public void TurnEnded()
    {
        if (Strangers is null)
            return;
        foreach (var stranger in Strangers)
        {
            var (heardAt, _, disk) = _strangers[stranger];
            if (node.Now - heardAt > Memory || (DiskOf(stranger) is not 0 and var now && now != disk))
                _strangers.Remove(stranger);
        }

        Publish();
    }

    private Sender Judge(Received received)
    {
        var own = Replica.History.Id;
        if (Ledger.IsOtherEpoch(received.Epoch))
            return Sender.Stranger;
        // An OtherHistory reply from our own history was meant for a stranger that uses this node's address. It is no
        // reason for an alarm here.
        if (received.Message is OtherHistory)
            return own != 0 && received.History?.Id == own ? Sender.Unsettled : Sender.Stranger;
        // Two nodes that were force-recovered separately share an identity, and can both lead the same term. An empty
        // node follows the first of them that it hears, and ignores the other.
        if (Ledger.DataEpoch is null && IsSecondLeader(received))
            return Sender.Unsettled;
        if (received.History is not { } claim || (claim.Id == own && own != 0))
            return Sender.Ours;
        if (claim.Committed > 0 && (Ledger.History is not null || WasRestoredAgain(claim)))
            return Sender.Stranger;
        var leads = received.Message is AppendEntries or InstallSnapshot;
        if (!leads && (received.Message is not RequestVote || claim.Id == 0))
            return Sender.Ours;                 // it has no identity yet, and answers or asks like an empty disk
        if (Ledger.History is not null && claim.Id != 0)
            return Sender.Unsettled;
        if (Replica.History.IsFounding && IsSecondLeader(received))
            return Sender.Unsettled;
        return !HasNoCommonDisk(received, claim) ? Sender.Ours : leads ? Sender.Stranger : Sender.Unsettled;
    }

    /// <summary>
    /// Whether this node was restored from the same backup as the sender's cluster, but later. Both have the same
    /// epoch, so the only sign is that the sender knows this member with another disk. Joining it would bring back the
    /// writes that the operator wanted to undo by restoring again.
    /// </summary>
    private bool WasRestoredAgain(HistoryClaim claim) =>
        Replica.History.IsRestored && claim.ReceiverDisk != 0 && claim.ReceiverDisk != Ledger.Bootstrap!.Incarnation;

    private bool IsSecondLeader(Received received) => received.Message is AppendEntries or InstallSnapshot
        && received.Message.Term == Ledger.Term && Replica.Leader is { } leader && leader != received.From;

    /// <summary>
    /// Recognises a stranger by its disks, for data of older versions, which has no history identity. The sender is
    /// foreign if neither side's configuration has the other's present disk. Once a disk is in a committed
    /// configuration, every leader of that history knows it, unless the member was removed.
    /// </summary>
    private bool HasNoCommonDisk(Received received, HistoryClaim claim)
    {
        var (self, disk, members) = (node.Settings.Node, Ledger.Bootstrap!.Incarnation, Ledger.Configuration.Members);
        var listed = members.GetValueOrDefault(received.From)?.Incarnation;
        var mayBeUnaware = listed == 0 && Ledger.ConfigurationIndex > Math.Max(Ledger.Committed, Replica.CommitIndex);
        return members.GetValueOrDefault(self)?.Incarnation == disk && claim.ReceiverDisk != disk
            && listed != received.Incarnation && !mayBeUnaware;
    }

    private void Report(Received received)
    {
        var now = node.Now;
        if (!HasRoomFor(received.From))
            return;
        var known = _strangers.GetValueOrDefault(received.From);
        var answers = received.Message is not OtherHistory && now >= known.AnswerAt;       // at most once a second
        _strangers[received.From] = (now, answers ? now + AnswerInterval : known.AnswerAt, DiskOf(received.From));
        // Blame the member only if this is a reply to our own message. An unsolicited one may come from a foreign node
        // that merely has the same name.
        if (received.Message is OtherHistory)
            (node.Role as Leader)?.Peers.GetValueOrDefault(received.From)?.HasOtherHistory = true;
        if (answers)
            effects.Reply(received, new OtherHistory(0));
        Publish();
    }

    private long DiskOf(NodeId member) => Ledger.Configuration.Members.GetValueOrDefault(member)?.Incarnation ?? 0;

    private bool HasRoomFor(NodeId stranger) =>
        _strangers.Count < MemberRules.MaxMembers || _strangers.ContainsKey(stranger);

    private void Publish()
    {
        if (_strangers.Count == (Strangers?.Count ?? 0))
            return;
        Strangers = _strangers.Count == 0 ? null : [.. _strangers.Keys];
        observer.MetOtherHistories(Strangers);
    }
}
