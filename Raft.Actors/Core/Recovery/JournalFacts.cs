using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>What tells the file of a journal from other journals and from its own copies.</summary>
/// <param name="Identity">A random number in the file, which its copies share; 0 until a node claims it.</param>
/// <param name="Generation">A counter in the file. A <see cref="JournalClaim"/> raises it to outdate copies.</param>
/// <param name="Birth">What the file system knows the file by. A rename keeps it, and a copy has another.</param>
internal sealed record JournalStamp(int Identity, int Generation, string Birth)
{
    public static readonly JournalStamp None = new(0, 0, "");

    public bool IsSameFile(JournalStamp found) => IsCurrent(found) && found.Birth == Birth;

    public bool IsCurrent(JournalStamp found) => found.Identity == Identity && !Outdates(found);

    public bool Outdates(JournalStamp found) => found.Identity == Identity && found.Generation < Generation;
}

/// <summary>Whether a journal belongs to a node's folder. The node starts only with the first two.</summary>
internal enum JournalVerdict
{
    Own,                // if it is short, it is damaged, and a leader repairs it
    Unknown,            // it has events of a node whose folder is empty, and may be any old copy
    Missing,
    Unconfirmed,        // it is inside the folder and lacks entries, which the mark does not place there
    Another,            // or an older copy
    Outdated,           // the same for a node that has a note but no data, as after its deletion
    RefusedBefore,      // the operator has emptied the folder, and forgotten the journal
}

/// <summary>
/// All that decides whether a node has found its own journal. It would take the entries that another file lacks for
/// lost, and if all voters do so, they go on without them, although the right files still exist.
/// </summary>
/// <param name="Found">The stamp of the journal that the node has found.</param>
/// <param name="Highest">The number of the node's last event in that journal, or 0.</param>
/// <param name="Noted">The stamp of the journal that it has used, or null if it has no note.</param>
/// <param name="LastEvent">See <see cref="LastEventOf"/>. Null if the node has neither a snapshot nor a mark.</param>
/// <param name="WasRefused">Whether it has refused a journal at this path, and has not run with one since.</param>
/// <param name="IsMissed">Whether the file does not exist, although the folder has data that needs it.</param>
/// <param name="IsInside">Whether the folder has always had its journal inside. It then keeps no notes.</param>
/// <param name="MayBeElsewhere">For a journal inside, the result of <see cref="LacksEntriesOfAnother"/>.</param>
internal sealed record JournalFacts(
    JournalStamp Found, long Highest = 0, JournalStamp? Noted = null, long? LastEvent = null, bool WasRefused = false,
    bool IsMissed = false, bool IsInside = false, bool MayBeElsewhere = false)
{
    public JournalVerdict Verdict => this switch
    {
        { IsMissed: true } => JournalVerdict.Missing,
        { IsInside: true } => MayBeElsewhere ? JournalVerdict.Unconfirmed : JournalVerdict.Own,
        { LastEvent: null, Highest: 0 } => JournalVerdict.Own,
        { LastEvent: null, Noted: null } => WasRefused ? JournalVerdict.RefusedBefore : JournalVerdict.Unknown,
        { Noted: null } => Highest >= LastEvent ? JournalVerdict.Own : JournalVerdict.Another,
        _ when Noted.IsSameFile(Found) => JournalVerdict.Own,
        { LastEvent: null } => Noted.IsCurrent(Found) && !WasRefused ? JournalVerdict.Own : JournalVerdict.Outdated,
        // An earlier version may have made a journal without an identity.
        _ when Highest >= LastEvent && (Found.Identity == 0 ? Highest > 0 : Noted.IsCurrent(Found)) =>
            JournalVerdict.Own,
        _ => LastEvent == 0 ? JournalVerdict.Outdated : JournalVerdict.Another,
    };

    /// <summary>Whether the node refuses a journal that only a recovery can make its own.</summary>
    public bool IsForeign => Verdict >= JournalVerdict.Another;

    /// <summary>
    /// The number of the last event that a node's snapshots and its mark know of. A restore saves a snapshot without
    /// any event, and leaves an earlier disk's mark in place. The mark of a known loss has no number, but it keeps the
    /// node from giving the entries up, whichever copy it finds.
    /// </summary>
    public static long LastEventOf(long covered, HighWaterMark? mark, IEnumerable<LedgerSnapshot> latest) =>
        mark is { LastLogIndex: > 0 } && latest.All(one => one.Bootstrap.Incarnation == mark.Incarnation)
            ? Math.Max(covered, mark.Position == long.MaxValue ? 1 : mark.Position)
            : covered;

    /// <summary>Whether a journal lacks entries, and the mark names another one or, as in 0.6.0, none.</summary>
    public static bool LacksEntriesOfAnother(HighWaterMark? mark, string journal, Ledger ledger, long position) =>
        mark is { LastLogIndex: > 0 } && mark.JournalInside != journal && mark.Position > position
        && (ledger.Bootstrap is null || JournalLossDetector.LostEntries(mark, ledger) is not null);
}
