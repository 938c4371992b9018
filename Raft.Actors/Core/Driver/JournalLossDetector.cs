using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Detects that the journal has silently lost its last events, as when SQLite mistakes a damaged record for the end of
/// its write-ahead log. The node regularly saves a <em>high-water mark</em>, the number of the last event, in the
/// snapshot store, and compares the two at startup. No write waits for the mark, so the loss of events from just before
/// a crash goes unnoticed. The mark also stores the node's <see cref="StateTrust"/> and its
/// <see cref="ReplayDigest"/>.
/// </summary>
internal sealed class JournalLossDetector(INodeState node, INodeThread thread, INodeEffects effects, IImageStore images)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private HighWaterMark? _latest;
    private HighWaterMark? _found;              // at the start
    private TimeSpan _next;
    private TimeSpan _retryAt;
    private bool _isSaving;
    private Action? _afterNext;                 // waits for the next mark

    /// <summary>The mark that <see cref="FindLoss"/> has read, also if it is of another epoch; or null.</summary>
    public HighWaterMark? Stored { get; private set; }

    /// <inheritdoc cref="HighWaterMark.JournalInside"/>
    public string? Journal { get; set; }

    /// <summary>The time to save the mark, or <see cref="TimeSpan.MaxValue"/> if it is up to date.</summary>
    public TimeSpan DueAt =>
        _isSaving || node.IsWriting || node.Role is not { Replica: { Lost.LacksState: false } replica }
            ? TimeSpan.MaxValue
        : StateTrust.Of(_latest ?? _found) != node.Comparison.StateTrust || _afterNext is not null ? _retryAt
        : (replica.LacksEntries ? HasVote : _latest?.Position == node.Position) && HasDigest ? TimeSpan.MaxValue
        : _next;

    private bool HasDigest => ReferenceEquals((_latest ?? _found)?.Digest, node.Replay.Digest());

    private bool HasVote =>
        (_latest ?? _found) is not { } mark || (mark.Term, mark.VotedFor) == (node.Ledger.Term, node.Ledger.VotedFor);

    /// <summary>Whether a mark is of the disk and the epoch of a ledger.</summary>
    public static bool BelongsTo(HighWaterMark mark, Ledger ledger) =>
        mark.Incarnation == ledger.Bootstrap?.Incarnation && (ledger.Epoch ?? mark.ClusterEpoch) == mark.ClusterEpoch;

    /// <summary>For an operator: the index at which a majority has outvoted a stopped node, or 0.</summary>
    public static long OutvotedAt(HighWaterMark? mark, Ledger ledger) =>
        mark is not null && BelongsTo(mark, ledger) ? mark.DivergedAt : 0;

    /// <summary>For an operator: the entries that a stopped node's journal once had and now lacks; or null.</summary>
    public static string? LostEntries(HighWaterMark? mark, Ledger ledger) =>
        mark is not null && BelongsTo(mark, ledger)
        && !EntryLog.Covers(ledger.Log.End, (mark.LastLogTerm, mark.LastLogIndex))
            ? $"the journal has lost its last entries: it ends at {ledger.Log.LastIndex}, and had entries up to "
                + $"{mark.LastLogIndex} or further. "
                + "The entries may have been acknowledged, so prefer a node or a copy that has them"
            : null;

    /// <summary>The standing in the mark that <see cref="FindLoss"/> has read.</summary>
    /// <param name="latest">The latest snapshot. If a leader sent it after the mark, the state is a copy.</param>
    public StateTrust StoredTrust(LedgerSnapshot? latest) =>
        latest is { IsFromLeader: true, Snapshot: var sent } && (_found is null
            || !EntryLog.Covers((_found.LastLogTerm, _found.LastLogIndex), (sent.Term, sent.Index)))
            ? StateTrust.Copy
            : StateTrust.Of(_found);

    /// <summary>
    /// Reads the mark, and returns it if the journal falls short of it. The mark then keeps its end of the log over
    /// restarts, until the log has the lost entries again. This method blocks.
    /// </summary>
    /// <param name="dropped">The end of the entries that a repair has given up on purpose.</param>
    public HighWaterMark? FindLoss((long Term, long Index) dropped)
    {
        Stored = images.LoadMark();
        if (Stored is not { } mark || !BelongsTo(mark, node.Ledger))
            return null;
        _found = mark;
        // Another copy of the journal can have more events, and still lack what the node has promised.
        if (mark.Position <= node.Position && MissingTermAndVote(mark).Count == 0
            && (EntryLog.Covers(dropped, (mark.LastLogTerm, mark.LastLogIndex)) || !LacksEntriesOfItsTerm(mark)))
            return null;
        if (mark.Position != long.MaxValue)
            images.SaveMark(mark with { Position = long.MaxValue });
        return mark;
    }

    /// <summary>The events that restore the term and the vote that the journal lost.</summary>
    public IReadOnlyList<RaftEvent> LostTermAndVote(HighWaterMark mark)
    {
        var ledger = node.Ledger;
        thread.WarnOfRepair(
            $"The journal lost its last events: its last entry was {mark.LastLogIndex} in term {mark.Term}, and now it "
            + $"is {ledger.Log.LastIndex} in term {ledger.Term}. A leader sends the lost entries again. "
            + "Until then this node starts no election, and votes only for a node that has them, once all voters "
            + "have said where their logs end. Check the disk", null);
        return MissingTermAndVote(mark);
    }

    /// <summary>Saves the mark if it is due. Call this only when all events in the ledger are durable.</summary>
    public void SaveIfDue(TimeSpan now)
    {
        if (now >= DueAt)
            Save(now);
    }

    /// <summary>Saves the present digest without the usual pause, and then continues, also after a failure.</summary>
    public void SaveDigest(Action then)
    {
        if (node.Role.Replica.Lost.LacksState || node.Now < _retryAt || HasDigest)
            then();
        else
            _afterNext += then;
        thread.Arm();
    }

    private List<RaftEvent> MissingTermAndVote(HighWaterMark mark)
    {
        var ledger = node.Ledger;
        List<RaftEvent> lost = [];
        if (mark.Term > ledger.Term)
            lost.Add(new TermStarted(mark.Term));
        if (mark.VotedFor is { } vote && (lost.Count > 0 || (mark.Term == ledger.Term && ledger.VotedFor is null)))
            lost.Add(new VoteCast(mark.Term, vote));
        return lost;
    }

    // A leader may have replaced entries of an earlier term since the mark, but never those of its own.
    private bool LacksEntriesOfItsTerm(HighWaterMark mark) => mark.LastLogTerm >= node.Ledger.Term
        && !EntryLog.Covers(node.Ledger.Log.End, (mark.LastLogTerm, mark.LastLogIndex));

    // This is separate from SaveIfDue, which runs in every turn and would otherwise allocate the closure each time.
    private void Save(TimeSpan now)
    {
        var (ledger, trust) = (node.Ledger, node.Comparison.StateTrust);
        // Until the lost entries are back, the mark must keep describing the log before the loss.
        var mark = node.Role.Replica.LacksEntries
            ? _found! with { Position = long.MaxValue, Term = ledger.Term, VotedFor = ledger.VotedFor }
            : new HighWaterMark(
                ledger.Bootstrap!.Incarnation, ledger.Epoch ?? 0, node.Position, ledger.Term, ledger.VotedFor,
                ledger.Log.LastTerm, ledger.Log.LastIndex)
            {
                LastMembers = ledger.Configuration,
            };
        mark = mark with { DivergedAt = trust.OutvotedAt, IsCopy = trust.IsCopy };
        mark = mark with { Digest = node.Replay.Digest(), JournalInside = Journal };
        var then = _afterNext;
        _afterNext = null;
        // A shared store delays the mark to batch it with other groups' marks. So the interval is split: half passes
        // here, and at most half in the store.
        var sharing = effects.MarkSharing;
        var pause = node.Settings.MarkInterval / (sharing is null ? 1 : 2);
        (_isSaving, _next) = (true, now + pause);
        // A mark with a changed standing is saved on its own. It must not wait, and that path also writes the spare.
        if (sharing is not null && StateTrust.Of(_latest ?? _found) == trust)
            sharing.Share(mark, pause, thread.Then(Saved));
        else
            thread.Background(() => images.SaveMark(mark), Saved);

        Signal? Saved(Exception? failure)
        {
            _isSaving = false;
            if (failure is null)
                node.Replay.Saved(_latest = mark);
            else
            {
                // Wait before retrying. Rapid failures would trip a plug-in's circuit breaker, which then refuses
                // snapshots too.
                _next = _retryAt = node.Now + RetryDelay;
                thread.Warn(
                    "The journal's high-water mark was not saved. The node tries again",
                    failure.InnerException ?? failure);
            }

            then?.Invoke();
            thread.Arm();
            return null;
        }
    }
}
