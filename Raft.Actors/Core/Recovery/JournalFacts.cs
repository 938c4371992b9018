using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Two numbers that 0.7.0 and 0.8.0 stored in a journal outside the data folder, and in a note.</summary>
/// <param name="Identity">A random number, which the file's copies share; 0 in any other journal.</param>
/// <param name="Generation">A counter that a repair or a recovery raised, to outdate the copies.</param>
internal sealed record JournalStamp(int Identity, int Generation)
{
    public static readonly JournalStamp None = new(0, 0);

    public bool IsCurrent(JournalStamp found) => found.Identity == Identity && found.Generation >= Generation;
}

/// <summary>Whether a journal belongs to a node's folder. The node starts only with its own.</summary>
internal enum JournalVerdict
{
    Own,                // if it is short, it is damaged, and a leader repairs it
    Another,            // or an older copy
    Outdated,           // the same for a node whose folder knows of no event, as after its deletion
}

/// <summary>
/// Decides whether a node has found its own journal, after the file has been elsewhere or missing. It would take the
/// entries that another file lacks for lost, and if all voters do so, they go on without them, although the right files
/// still exist.
/// </summary>
/// <param name="Found">The stamp of the journal that the node has found.</param>
/// <param name="Highest">The number of the node's last event in that journal, or 0.</param>
/// <param name="Noted">The stamp of the journal that it has used, or null if it has no note.</param>
/// <param name="LastEvent">See <see cref="LastEventOf"/>. Null if the node has neither a snapshot nor a mark.</param>
/// <param name="IsMarked">Whether its mark names this file, so that it has last run with a journal here.</param>
/// <param name="WasRefused">Whether it has refused this file while that was outside the folder.</param>
internal sealed record JournalFacts(
    JournalStamp Found, long Highest, JournalStamp? Noted, long? LastEvent, bool IsMarked, bool WasRefused)
{
    public JournalVerdict Verdict => LastEvent switch
    {
        null => Highest == 0 || (!WasRefused && !IsUnlikeNote) ? JournalVerdict.Own : JournalVerdict.Outdated,
        _ when !IsUnlikeNote && (Highest >= LastEvent || (IsMarked && Highest > 0)) => JournalVerdict.Own,
        0 => JournalVerdict.Outdated,
        _ => JournalVerdict.Another,
    };

    /// <summary>
    /// Whether the node has a note of another file, or of a later state of this one. A journal that has been elsewhere
    /// may have left a copy there, so a short one is never taken for damage.
    /// </summary>
    public bool IsUnlikeNote => Noted is not null && (!Noted.IsCurrent(Found) || Highest < LastEvent);

    /// <summary>
    /// The mark with which a node accepts a journal that an operator has chosen. If that has no event of the node, it
    /// starts as a new disk, to which the former entries mean nothing.
    /// </summary>
    public HighWaterMark Accepting(HighWaterMark mark, string journal) =>
        (Highest == 0 ? mark with { Position = 0, LastLogIndex = 0 } : mark) with { JournalInside = journal };

    /// <summary>
    /// The number of the last event that a node's snapshots and its mark know of. A restore saves a snapshot without
    /// any event, and leaves an earlier disk's mark in place. The mark of a known loss has no number, so only
    /// <see cref="LacksEntriesOfAnother"/> tells whether a journal reaches it.
    /// </summary>
    public static long LastEventOf(long covered, HighWaterMark? mark, IEnumerable<LedgerSnapshot> latest) =>
        mark is { LastLogIndex: > 0 } && latest.All(one => one.Bootstrap.Incarnation == mark.Incarnation)
            ? Math.Max(covered, mark.Position == long.MaxValue ? 1 : mark.Position)
            : covered;

    /// <summary>Whether a journal lacks entries, and the mark names another one, or none.</summary>
    public static bool LacksEntriesOfAnother(HighWaterMark? mark, string journal, Ledger ledger, long position) =>
        mark is { LastLogIndex: > 0 } && mark.JournalInside != journal && mark.Position > position
        && (ledger.Bootstrap is null || JournalLossDetector.LostEntries(mark, ledger) is not null);
}
