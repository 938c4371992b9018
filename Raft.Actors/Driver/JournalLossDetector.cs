using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Detects that the journal lost its last events, for example because its database takes a damaged record for the end
/// of its log. A high-water mark in the snapshot store has the journal's last event. No write waits for the mark, so it
/// does not detect the loss of events that were written just before a crash. The mark also keeps the verdict of
/// <see cref="StateComparison"/> over a restart.
/// </summary>
internal sealed class JournalLossDetector(INodeState node, INodeThread thread, IImageStore images)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private HighWaterMark? _latest;
    private TimeSpan _next;
    private bool _isSaving;

    /// <summary>The time to save the mark, or <see cref="TimeSpan.MaxValue"/> if it is up to date.</summary>
    public TimeSpan DueAt => _isSaving || node.IsWriting || IsUpToDate ? TimeSpan.MaxValue : _next;

    /// <summary><see cref="HighWaterMark.DivergedAt"/> of the mark that <see cref="FindLoss"/> has read.</summary>
    public long DivergedAt { get; private set; }

    /// <summary>While the log lacks lost entries, the mark must not change.</summary>
    private bool IsUpToDate => node.Role is not { } role || role.Replica.LacksEntries
        || (_latest?.Position == node.Position && _latest.DivergedAt == node.Comparison.StoppedAt);

    /// <summary>
    /// Reads the mark, and returns it if the journal has fewer events. The mark then stays the same over restarts until
    /// the log has the lost entries again. This method blocks.
    /// </summary>
    public HighWaterMark? FindLoss()
    {
        var ledger = node.Ledger;
        if (images.LoadMark() is not { } mark || mark.Incarnation != ledger.Bootstrap!.Incarnation
            || (ledger.Epoch is { } epoch && epoch != mark.ClusterEpoch))
            return null;
        DivergedAt = mark.DivergedAt;
        if (mark.Position <= node.Position)
            return null;
        if (mark.Position != long.MaxValue)
            images.SaveMark(mark with { Position = long.MaxValue });
        return mark;
    }

    /// <summary>The events that restore the term and the vote that the journal lost.</summary>
    public IReadOnlyList<RaftEvent> LostTermAndVote(HighWaterMark mark)
    {
        var ledger = node.Ledger;
        thread.Warn(
            $"The journal lost its last events: its last entry was {mark.LastLogIndex} in term {mark.Term}, and now it "
            + $"is {ledger.Log.LastIndex} in term {ledger.Term}. A leader sends the lost entries again. "
            + "Until then this node starts no election, and votes only for a node that has them. If no voter has them, "
            + "it continues without them. Check the disk", null);
        List<RaftEvent> lost = [];
        if (mark.Term > ledger.Term)
            lost.Add(new TermStarted(mark.Term));
        if (mark.VotedFor is { } vote && (lost.Count > 0 || (mark.Term == ledger.Term && ledger.VotedFor is null)))
            lost.Add(new VoteCast(mark.Term, vote));
        return lost;
    }

    /// <summary>Saves the mark if it is due. Call this only when all events in the ledger are durable.</summary>
    public void SaveIfDue(TimeSpan now)
    {
        if (now >= DueAt)
            Save(now);
    }

    // A method of its own: in SaveIfDue each turn would allocate the closure.
    private void Save(TimeSpan now)
    {
        var ledger = node.Ledger;
        var mark = new HighWaterMark(
            ledger.Bootstrap!.Incarnation, ledger.Epoch ?? 0, node.Position, ledger.Term, ledger.VotedFor,
            ledger.Log.LastTerm, ledger.Log.LastIndex)
        {
            DivergedAt = node.Comparison.StoppedAt,
        };
        (_isSaving, _next) = (true, now + node.Settings.MarkInterval);
        thread.Background(() => images.SaveMark(mark), failure =>
        {
            _isSaving = false;
            if (failure is null)
                _latest = mark;
            else
            {
                // Not at once: a plug-in with a circuit breaker would then refuse everything, also snapshots.
                _next = node.Now + RetryDelay;
                thread.Warn(
                    "The journal's high-water mark was not saved. The node tries again",
                    failure.InnerException ?? failure);
            }

            thread.Arm();
            return null;
        });
    }
}
