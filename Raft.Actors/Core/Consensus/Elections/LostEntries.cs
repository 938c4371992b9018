using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Tracks log entries that this node may have acknowledged, but no longer has, because its disk lost them or because it
/// discarded a damaged state. Until a leader has sent them again, the node does not campaign, and votes only for
/// candidates that have them.
/// <para>
/// If every voter lost the same entries, that wait would never end. So while there is no leader, the node asks all
/// voters where their logs end, and then waits only for entries that one of them still has.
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

    private readonly SortedSet<NodeId> _silent = [];
    private readonly Dictionary<NodeId, (long Term, long Index)> _ends = [];
    private (long Term, long Index) _longest;
    private (long Term, long Index) _longestSound;
    private (int Round, TimeSpan LeaderAt)? _hopelessSince;
    private int _rounds;

    /// <summary>
    /// The end of the log before the loss, or (0, 0) if no loss is known. If no voter has these entries, it becomes the
    /// end of the voters' longest log.
    /// </summary>
    public (long Term, long Index) End { get; set; }

    /// <summary>Whether the entries may still be on another disk, so that only an operator may give them up.</summary>
    public bool NeedsConsent { get; set; }

    /// <summary>Whether the log still lacks entries that a leader can send again.</summary>
    public bool AreMissing => !EntryLog.Covers(replica.Ledger.Log.End, End);

    /// <summary>
    /// The log end, commit index and members that the node had before it discarded its state for a repair, or null.
    /// </summary>
    public LostState? State { get; set; }

    /// <summary>Whether the node gave up its state, and does not have its log again yet.</summary>
    public bool LacksState => State is not null && AreMissing;

    /// <summary>
    /// The members as of <see cref="End"/>. While a repair refills the log from its beginning, the ledger's own
    /// configuration is an outdated one.
    /// </summary>
    public ClusterConfiguration Members => LacksState ? State!.Members : replica.Ledger.Configuration;

    /// <summary>
    /// Whether a repair is impossible: all voters have answered, and none with an intact state can win an election. Or
    /// none has the entries, and the node <see cref="NeedsConsent"/>.
    /// </summary>
    public bool HasNoCopy => _hopelessSince is var (round, leaderAt)
        && leaderAt == replica.LeaseSince && _rounds >= round + RoundsBeforeStop;

    /// <summary>
    /// There is no leader: asks each other voter for the end of its log. Earlier answers do not count any more, because
    /// the voters may have new entries.
    /// </summary>
    public void Ask(Turn turn)
    {
        if (++_rounds % RoundsBeforeWarning == 0 && _silent.Count > 0)
            turn.Note(new Decision.EntriesAwaited(End.Index, [.. _silent]));
        var (ledger, log) = (replica.Ledger, replica.Ledger.Log);
        _silent.Clear();
        _ends.Clear();
        (_longest, _longestSound) = (log.End, default);
        foreach (var voter in Members.Voters.Union(Members.Outgoing))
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

    /// <summary>Handles a voter's answer.</summary>
    public void Answered(NodeId from, VoteReply reply, Turn turn)
    {
        if (!AreMissing || reply.LogEndIndex is not { } index || reply.Asked != replica.Ledger.Term + 1
            || reply.AskedBy != replica.Ledger.Bootstrap!.Incarnation || !_silent.Remove(from))
            return;
        if (!EntryLog.Covers(_longest, (reply.LogEndTerm, index)))
            _longest = (reply.LogEndTerm, index);
        _ends[from] = (reply.LogEndTerm, index);
        if (!reply.LacksState && !EntryLog.Covers(_longestSound, _ends[from]))
            _longestSound = _ends[from];
        Conclude(turn);
    }

    private void Conclude(Turn turn)
    {
        if (_silent.Count == 0 && LacksState && !FindsCopy())
            return;
        if (_silent.Count == 0 && !LacksState && NeedsConsent && !Hopes(EntryLog.Covers(_longest, End)))
            return;
        if (_silent.Count > 0 || EntryLog.Covers(_longest, End))
            return;
        if (!LacksState)                        // otherwise the others have all that was committed
            turn.Note(new Decision.EntriesLost(_longest.Index, End.Index));
        End = _longest;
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
