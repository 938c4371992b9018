using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>What tells the file of a journal from other journals and from its own copies.</summary>
/// <param name="Identity">A random number in the file, which its copies share; 0 until a node claims it.</param>
/// <param name="Generation">
/// A counter in the file. It grows when a node continues in this copy after a loss, or is deleted from it, and so
/// outdates the other ones.
/// </param>
/// <param name="Birth">What the file system knows the file by. A rename keeps it, and a copy has another.</param>
internal sealed record JournalStamp(int Identity, int Generation, string Birth)
{
    /// <summary>Whether a stamp is of the same file as this earlier one.</summary>
    public bool IsSameFile(JournalStamp found) =>
        found.Identity == Identity && found.Generation >= Generation && found.Birth == Birth;

    /// <summary>Whether a stamp is of a copy that this one has outdated.</summary>
    public bool Outdates(JournalStamp found) => found.Identity == Identity && found.Generation < Generation;
}

/// <summary>
/// Decides whether a node has found another journal than its own. The node would take the entries that this file lacks
/// for lost, and if all voters do so, they go on without them, although the right files still exist.
/// </summary>
/// <param name="Found">The stamp of the journal that the node has found.</param>
/// <param name="Highest">The number of the node's last event in that journal, or 0.</param>
/// <param name="Noted">The stamp of the journal that it has used, or null if it has no note.</param>
/// <param name="LastEvent">
/// The number of the last event that its snapshots and its mark know of, or null if it has neither.
/// </param>
internal sealed record JournalEvidence(JournalStamp Found, long Highest, JournalStamp? Noted, long? LastEvent)
{
    /// <summary>Whether the node has refused a journal at this path, and has not run with one there since.</summary>
    public bool WasRefused { get; init; }

    /// <summary>Whether the journal has events of a node whose folder is empty. It may be any old copy.</summary>
    public bool HasOutlivedFolder => LastEvent is null && Highest > 0;

    /// <summary>Whether the node must refuse the journal. Nobody can override that, except by a recovery.</summary>
    public bool IsAnother => Noted switch
    {
        null => LastEvent is null ? HasOutlivedFolder && WasRefused : IsShort,
        _ when Noted.IsSameFile(Found) => false,        // if it is short, it is damaged, and a leader repairs it
        // A deleted node, or a new one whose note has outlived the databases.
        _ when LastEvent is null => HasOutlivedFolder && (WasRefused || !IsCurrent(Noted)),
        _ when Found.Identity == 0 => IsShort || Highest == 0,      // an earlier version may have made it
        _ => !IsCurrent(Noted) || IsShort,
    };

    /// <summary>Whether the node has a note but no data, so its events in another journal are outdated.</summary>
    public bool HasLeft => Noted is not null && (LastEvent ?? 0) == 0;

    /// <summary>Whether the node would refuse the journal without its note, as when its own file is short.</summary>
    public bool NeedsNote => (this with { Noted = null }).IsAnother;

    private bool IsShort => LastEvent > Highest;

    private bool IsCurrent(JournalStamp noted) => Found.Identity == noted.Identity && !noted.Outdates(Found);

    /// <summary>
    /// Whether a node must refuse a journal inside its folder. If that lacks entries, it counts as damaged only if the
    /// mark says that they were written there. The mark of an earlier version names no journal.
    /// </summary>
    /// <param name="mark">The node's mark, or null.</param>
    /// <param name="journal">The file and table of the journal that it has found.</param>
    /// <param name="ledger">What the node has recovered from the journal.</param>
    /// <param name="position">The number of its last event there.</param>
    public static bool MayBeElsewhere(HighWaterMark? mark, string journal, Ledger ledger, long position) =>
        mark is { LastLogIndex: > 0 } && mark.JournalInside != journal && mark.Position > position
        && (ledger.Bootstrap is null || JournalLossDetector.LostEntries(mark, ledger) is not null);
}
