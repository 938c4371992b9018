using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Gives a history (a cluster's log since its founding or restore) a random identity, so that nodes can recognise a
/// foreign cluster. Raft assumes that entries with the same index and term are equal, which holds only within one
/// history.
/// <para>
/// A leader proposes the identity in an entry, and stores it once that entry is committed. Followers store it when
/// their leader reports it as committed. Until then another leader's proposal can replace it.
/// </para>
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
/// <param name="random">A random number of this start of the node.</param>
internal sealed class HistoryIdentity(Replica replica, long random)
{
    private readonly Dictionary<NodeId, HistoryClaim> _followers = [];

    private Ledger Ledger => replica.Ledger;

    /// <summary>The stored identity, or else the proposed one, or else 0.</summary>
    public long Id => Ledger.History?.Id ?? Ledger.ProposedHistory?.Id ?? 0;

    /// <summary>
    /// The identity together with the epoch, as one number for clients and operators; 0 while either is unknown.
    /// </summary>
    public long Name => NameOf(Id, Ledger);

    /// <summary>Hashes an identity and an epoch into the one number that clients and operators see.</summary>
    public static long NameOf(long id, long epoch) => (long)FieldHash.Empty.And(id).And(epoch).Value;

    /// <summary>The name of a stored identity as operators see it, or null.</summary>
    public static string? TextOf(Ledger ledger) =>
        ledger.History is { } own && ledger.DataEpoch is { } epoch ? TextOf(own.Id, epoch) : null;

    /// <summary>The same for an identity and an epoch. It is null for the identity 0.</summary>
    public static string? TextOf(long id, long epoch) => id == 0 ? null : $"{NameOf(id, epoch):x16}";

    /// <summary>
    /// Whether the log begins with a proposal that is not known to be committed. A leader appends no commands until
    /// then, so each disk that has a command also has the identity.
    /// </summary>
    public bool IsFounding => Ledger is { History: null, ProposedHistory.Index: var index }
        && BeginsAfter(index - 1) && Math.Max(replica.CommitIndex, Ledger.Committed) < index;

    /// <summary>Whether the disk has a restored backup, and does not know yet which history continues it.</summary>
    public bool IsRestored => Ledger is { History: null, Bootstrap.StartIndex: > 0 };

    /// <summary>
    /// Whether a log lacks entries that were already committed when this disk joined the cluster. A node with such a
    /// log must not lead. Otherwise two wiped nodes could elect each other, with the members from their settings.
    /// </summary>
    /// <param name="lastIndex">The end of the log.</param>
    /// <param name="epoch">
    /// The epoch of the node that has this log. Null means this node's own, which is 0 while it is empty.
    /// </param>
    public bool IsTooShort(long lastIndex, long? epoch = null) =>
        ClusterConfiguration.PositionOf(epoch ?? Ledger.Configuration.Epoch, lastIndex) < Ledger.History?.Awaited;

    /// <summary>Whether the last leader knows this member with another disk, and so ignores it.</summary>
    public bool IsOnOtherDisk { get; private set; }

    /// <summary>What a message to a peer says about the history.</summary>
    public HistoryClaim ClaimFor(NodeId to) => new(
        Id,
        Ledger.History is null ? 0 : Math.Max(1, Ledger.PositionOf(Math.Max(replica.CommitIndex, Ledger.Committed))),
        Ledger.Configuration.Members.GetValueOrDefault(to)?.Incarnation ?? 0);

    /// <summary>
    /// The first entry of a new leader, which is a no-op.
    /// <para>
    /// In a new log, the no-op proposes the identity. It also carries the first feature levels, and the members,
    /// because the other nodes' settings may list different ones.
    /// </para>
    /// <para>
    /// After a restore, it makes the positions jump ahead, so that clients never see a number twice. Nodes that were
    /// restored separately have chosen different jumps, and the one that is committed wins.
    /// </para>
    /// <para>
    /// It repeats a hold, because one that was set on stopped nodes is in no entry yet.
    /// </para>
    /// </summary>
    public LogEntry FirstEntry(LogEntry noOp)
    {
        _followers.Clear();
        var isFirst = Id == 0 && BeginsAfter(Ledger.Log.LastIndex);
        var first = (isFirst ? NewId() : Missing()) is { } id ? noOp.Proposing(id) : noOp;
        var (members, jump) = (Ledger.Configuration, Ledger.Configuration.Base.Jump);
        if (!isFirst && jump == 0)
            return members.IsOnHold ? first with { Configuration = members } : first;
        members = members.At(members.Levels.And(replica.Levels.OfNewHistory)).OrWith(replica.Settings.NewTokenKey);
        var start = new PositionBase(noOp.Index, Math.Max(jump, members.PositionAt(noOp.Index)));
        return first with { Configuration = jump == 0 ? members : members.From(start, members.AwaitedVoters) };
    }

    /// <summary>
    /// The identity that the leader should propose now if its log has none, or null. Older versions leave the identity
    /// out of their snapshots, so a follower may still know one that the leader has lost, and that one is reused. A new
    /// one is therefore drawn only after all members have answered, not just a majority.
    /// </summary>
    public long? Missing()
    {
        if (Id != 0)
            return null;
        if (_followers.Values.FirstOrDefault(claim => claim.Committed > 0) is { } stored)
            return stored.Id;
        var members = Ledger.Configuration;
        var isSilent = members.Members.Values.Any(member => member.Node != replica.Self
            && (members.IsVoter(member.Node) || member.Incarnation != 0) && !_followers.ContainsKey(member.Node));
        return isSilent ? null : _followers.Values.FirstOrDefault(claim => claim.Id != 0)?.Id ?? NewId();
    }

    /// <summary>A leader has committed entries. It stores the identity before it answers any client.</summary>
    public void Committed(Turn turn)
    {
        if (Ledger is { History: null, ProposedHistory: var (index, id) } && index <= replica.CommitIndex)
            Join(new JoinedHistory(id, 0), turn);
    }

    /// <summary>Processes what a peer's message of the current term says about the sender's history.</summary>
    public void Heard(Received received, Turn turn)
    {
        if (received.History is not { } claim)
            return;
        if (received.Message is AppendEntries && claim.Committed > 0)
            CompareDisk(received.From, claim, turn);
        if (Ledger.History is not null)
            return;
        if (received.Message is AppendReply && Ledger.Configuration.IsMember(received.From))
            _followers[received.From] = claim;
        if (received.Message is not (AppendEntries or InstallSnapshot) || replica.Installing)
            return;
        // This node holds the uncommitted first entry of a rival founder. It can have the same index and term as the
        // leader's, so Raft's log matching would not notice the conflict. Delete it here.
        if (IsFounding && claim.Id != 0 && claim.Id != Id)
            turn.Record(new EntriesAppended(Ledger.ProposedHistory!.Value.Index - 1, []));
        if (claim.Committed > 0)
            Join(new JoinedHistory(claim.Id, claim.Committed), turn);
    }

    /// <summary>Whether a new history begins after an index: that of an empty log, or of a restored snapshot.</summary>
    private bool BeginsAfter(long index) =>
        index == Ledger.Bootstrap!.StartIndex || Ledger.ConfigurationAt(index).Base.Jump != 0;

    private void CompareDisk(NodeId leader, HistoryClaim claim, Turn turn)
    {
        var isOther = claim.ReceiverDisk != 0 && claim.ReceiverDisk != Ledger.Bootstrap!.Incarnation;
        if (isOther && !IsOnOtherDisk)
            turn.Note(new Decision.DiskReplaced(leader));
        IsOnOtherDisk = isOther;
    }

    private static long NameOf(long id, Ledger ledger) =>
        id != 0 && ledger.DataEpoch is { } epoch ? NameOf(id, epoch) : 0;

    private void Join(JoinedHistory history, Turn turn) =>
        turn.Record(new EntriesAppended(Ledger.Log.LastIndex, []) { History = history });

    private long NewId() => (long)FieldHash.Empty.And(random).And(Ledger.Bootstrap!.Incarnation).Value | 1;
}
