using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Tracks log entries that this node may have acknowledged, but no longer has, because its disk lost them or because it
/// discarded a damaged state. Until a leader has sent them again, the node does not campaign, and votes only for
/// candidates that have them.
/// <para>
/// The entries may never have reached another node. So while there is no leader, the node asks all voters where their
/// logs end, and gives up what none of them has, if too few can have stored it for a commit. Otherwise the entries may
/// have been acknowledged, and only an operator can accept their loss.
/// </para>
/// <para>
/// A node whose disk lost entries knows only of those before its last mark, and may have acknowledged later ones. To
/// protect these too, it waits for a <see cref="Bound"/>.
/// </para>
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
internal sealed class LostEntries(Replica replica)
{
    private const int RoundsBeforeWarning = 10;

    /// <summary>
    /// How many more times the node asks before it stops for lack of an intact copy. Other damaged nodes need its
    /// answers meanwhile, to reach the same conclusion.
    /// </summary>
    private const int RoundsBeforeStop = 3;

    private static readonly (long Term, long Index) Unknown = (long.MaxValue, long.MaxValue);

    private readonly SortedSet<NodeId> _silent = [];
    private readonly Dictionary<NodeId, (long Term, long Index)> _ends = [];
    private readonly Dictionary<NodeId, (long Term, long Index)> _damaged = [];     // what their journals once had
    private NodeId[] _overdue = [];             // those that were still silent at the end of the previous round
    private (long Term, long Index) _longest;
    private (long Term, long Index) _longestSound;
    private (int Round, TimeSpan LeaderAt)? _hopelessSince;
    private ClusterConfiguration? _marked;
    private int _rounds;
    private long _boundTerm;                    // of the leader that has set the bound

    /// <summary>
    /// The end of the log before the loss, or (0, 0) if no loss is known. If no voter has these entries, it becomes the
    /// end of the voters' longest log.
    /// </summary>
    public (long Term, long Index) End { get; set; }

    /// <summary>
    /// The end of a log that has every committed entry that this node has lost, also after <see cref="End"/>. A leader
    /// or the answers of all voters tell it. It is (0, 0) unless the node was told to <see cref="AwaitBound"/>.
    /// </summary>
    public (long Term, long Index) Bound { get; private set; }

    /// <summary>Whether the node cannot judge any candidate's log yet.</summary>
    public bool AwaitsBound => Bound == Unknown;

    /// <summary>The voters whose silence keeps this voter from judging a candidate by its own log.</summary>
    public IEnumerable<NodeId> Awaited =>
        IsBelowBound && replica.Leader is null && Voters.Contains(replica.Self) ? _overdue.Intersect(_silent) : [];

    /// <summary>The entries that may have been committed, and that no voter has; or null.</summary>
    public (long First, long Last)? Gone { get => replica.Leader is null && MayBeMissing ? field : null; private set; }

    /// <summary>Whether the log ends before <see cref="End"/> or before <see cref="Bound"/>.</summary>
    public bool MayBeMissing => AreMissing || IsBelowBound;

    /// <summary>Whether the log still lacks entries that a leader can send again.</summary>
    public bool AreMissing => !EntryLog.Covers(replica.Ledger.Log.End, End);

    /// <summary>
    /// The log end, commit index and members that the node had before it discarded its state for a repair, or null.
    /// </summary>
    public LostState? State { get; set; }

    /// <summary>Whether the node gave up its state, and does not have its log again yet.</summary>
    public bool LacksState => State is not null && AreMissing;

    /// <summary>
    /// The members as of <see cref="End"/>. The ledger's own configuration may be outdated, because the lost entries
    /// can include changes of the members.
    /// </summary>
    public ClusterConfiguration Members => LacksState ? State!.Members : MarkedMembers;

    /// <summary>Whether the node takes its members from its mark, because its journal lacks entries.</summary>
    public bool ReliesOnMark => _marked is not null && AreMissing;

    /// <summary>The members in the mark while the node relies on it, and otherwise those of the log.</summary>
    public ClusterConfiguration MarkedMembers => ReliesOnMark ? _marked! : replica.Ledger.Configuration;

    /// <summary>
    /// Whether a repair is impossible: all voters have answered, and none with an intact state can win an election.
    /// </summary>
    public bool HasNoCopy => _hopelessSince is var (round, leaderAt)
        && leaderAt == replica.LeaseSince && _rounds >= round + RoundsBeforeStop;

    private IEnumerable<NodeId> Voters => Members.Voters.Union(Members.Outgoing);

    private bool IsBelowBound => !EntryLog.Covers(replica.Ledger.Log.End, Bound);

    /// <summary>Whether the disk has lost entries. Unlike a node under repair, it cannot say how many.</summary>
    private bool IsJournalDamaged => IsBelowBound || (State is null && AreMissing);

    /// <summary>Makes the node withhold its vote until it knows a <see cref="Bound"/>.</summary>
    /// <param name="marked">The members before the loss, or null if they are not known.</param>
    public void AwaitBound(ClusterConfiguration? marked) => (Bound, _marked) = (Unknown, marked);

    /// <summary>
    /// A leader has announced its commit index. A log that reaches this index and has an entry of the leader's term has
    /// all that is committed. Only its first announcement counts, so that a busy leader cannot keep the bound ahead.
    /// </summary>
    public void LeaderHeard(long term, long committed)
    {
        if (!IsBelowBound)
            Bound = default;
        else if (_boundTerm != term)
            (Bound, _boundTerm) = ((term, committed), term);
    }

    /// <summary>
    /// There is no leader: asks each other voter for the end of its log. Earlier answers do not count any more, because
    /// the voters may have new entries.
    /// </summary>
    public void Ask(Turn turn)
    {
        _overdue = [.. _silent];
        if (++_rounds % RoundsBeforeWarning == 0 && _silent.Count > 0)
            turn.Note(new Decision.EntriesAwaited(End.Index, _overdue));
        var (ledger, log) = (replica.Ledger, replica.Ledger.Log);
        _silent.Clear();
        _ends.Clear();
        _damaged.Clear();
        if (IsJournalDamaged)
            _damaged[replica.Self] = End;
        (_longest, _longestSound) = (log.End, default);
        foreach (var voter in Voters)
        {
            if (voter == replica.Self)
                continue;
            _silent.Add(voter);
            turn.Request(voter, new RequestVote(ledger.Term + 1, log.LastIndex, log.LastTerm, PreVote: true)
            {
                AsksLogEnd = true,
            });
        }

        Conclude(turn);
    }

    /// <summary>This node's own answer to that question.</summary>
    public VoteReply WithLogEnd(VoteReply refusal)
    {
        var end = LacksState ? End : replica.Ledger.Log.End;
        if (IsJournalDamaged)
            refusal = refusal with { LostTerm = End.Term, LostIndex = End.Index };
        return refusal with { LogEndTerm = end.Term, LogEndIndex = end.Index, LacksState = LacksState };
    }

    /// <summary>Handles a voter's answer.</summary>
    public void Answered(NodeId from, VoteReply reply, Turn turn)
    {
        if (!MayBeMissing || reply.LogEndIndex is not { } index || reply.Asked != replica.Ledger.Term + 1
            || reply.AskedBy != replica.Ledger.Bootstrap!.Incarnation || !_silent.Remove(from))
            return;
        if (!EntryLog.Covers(_longest, (reply.LogEndTerm, index)))
            _longest = (reply.LogEndTerm, index);
        _ends[from] = (reply.LogEndTerm, index);
        if (reply.LostIndex > 0)
            _damaged[from] = (reply.LostTerm, reply.LostIndex);
        if (!reply.LacksState && !EntryLog.Covers(_longestSound, _ends[from]))
            _longestSound = _ends[from];
        Conclude(turn);
    }

    private void Conclude(Turn turn)
    {
        if (_silent.Count == 0 && FindsLoss(turn))
            return;
        if (_silent.Count == 0 && IsBelowBound)
            Bound = _longestSound;
        if (_silent.Count == 0 && LacksState && !FindsCopy())
            return;
        if (_silent.Count > 0 || EntryLog.Covers(_longest, End))
            return;
        End = _longest;
    }

    /// <summary>
    /// Whether a voter is known to have had more than the longest log that is left, and a majority may have had that.
    /// </summary>
    private bool FindsLoss(Turn turn)
    {
        var own = LacksState ? default : replica.Ledger.Log.End;
        var left = EntryLog.Covers(own, _longestSound) ? own : _longestSound;
        _ends[replica.Self] = LacksState ? End : own;
        var had = _damaged.Values.Concat(_ends.Values).Max();
        var isLost = _damaged.Count > 0 && !EntryLog.Covers(left, had)
            && Quorum.Reached(Members, voter => MayHaveHadMore(voter) ? 1 : 0) == 1;
        var before = Gone;
        Gone = isLost ? (Math.Min(left.Index + 1, had.Index), had.Index) : null;
        if (Gone is var (first, last) && before != Gone)
            turn.Note(new Decision.EntriesLost(first, last));
        return isLost;

        bool MayHaveHadMore(NodeId voter) =>
            _damaged.ContainsKey(voter) || !EntryLog.Covers(left, _ends.GetValueOrDefault(voter));
    }

    /// <summary>
    /// Whether a repair has a source: among the voters with an intact state, the one with the longest log could win an
    /// election. If it could not, it may lack committed entries.
    /// </summary>
    private bool FindsCopy()
    {
        _ends[replica.Self] = EntryLog.Covers(_longest, End) ? End : _longest;
        return Hopes(_longestSound.Index >= State!.Committed
            && Quorum.Reached(Members, voter => EntryLog.Covers(_longestSound, EndOf(voter)) ? 1 : 0) == 1);

        (long, long) EndOf(NodeId voter) => _ends.GetValueOrDefault(voter, End);
    }

    /// <summary>Records whether this round has found a source, and returns that.</summary>
    private bool Hopes(bool isThere)
    {
        if (isThere)
            _hopelessSince = null;
        else if (_hopelessSince?.LeaderAt != replica.LeaseSince)
            _hopelessSince = (_rounds, replica.LeaseSince);
        return isThere;
    }
}
