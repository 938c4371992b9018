using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The entries that this node's disk lost after the node may have acknowledged them. A leader that has them sends them
/// again. If each voter lost them, there can be no such leader. So this node asks all voters, and then waits only for
/// the entries that one of them has.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
internal sealed class LostEntries(Replica replica)
{
    private const int RoundsBeforeWarning = 10;

    private readonly SortedSet<NodeId> _silent = [];
    private (long Term, long Index) _longest;
    private int _rounds;

    /// <summary>
    /// The end of the log before the loss, or (0, 0) if no loss is known. If no voter has these entries, it becomes the
    /// end of the voters' longest log.
    /// </summary>
    public (long Term, long Index) End { get; set; }

    /// <summary>Whether the log still lacks entries that a leader can send again.</summary>
    public bool AreMissing => !EntryLog.Covers(replica.Ledger.Log.End, End);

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
        _longest = log.End;
        foreach (var voter in ledger.Configuration.Voters.Union(ledger.Configuration.Outgoing))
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
        Conclude(turn);
    }

    private void Conclude(Turn turn)
    {
        if (_silent.Count > 0 || EntryLog.Covers(_longest, End))
            return;
        turn.Note(new Decision.EntriesLost(_longest.Index, End.Index));
        End = _longest;
    }
}
