using Akka.Actor;
using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// Keeps a node from starting without its journal, which may be on a disk that is not mounted yet. It would take its
/// last entries for lost, and if all voters do so, they go on without them.
/// </summary>
/// <remarks>
/// Whoever uses the plug-in meanwhile creates a second journal, and an old copy may lie under the mount point. So a
/// node also checks that it has found its own: this class reads the files, and <see cref="JournalEvidence"/> decides.
/// Only a folder that has always had its journal inside is exempt: there the file is damaged, and a leader repairs it.
/// </remarks>
/// <param name="snapshots">The table of the snapshots and marks.</param>
/// <param name="events">The journal's table.</param>
internal sealed class JournalGuard(RecordTable snapshots, RecordTable events)
{
    private const string MountAdvice = "Mount the journal's disk, or correct its path or its plug-in";

    private readonly JournalNotes _notes = new(snapshots.File);
    private readonly JournalRefusals _refusals = new(events.File);

    private bool HasUsualPath => events.File == Path.Combine(Path.GetDirectoryName(snapshots.File)!, "journal.db");

    private bool IsExempt => Path.GetDirectoryName(events.File) == Path.GetDirectoryName(snapshots.File)
        && new FileInfo(events.File).LinkTarget is null && !_notes.AreKept;

    /// <summary>The guard of a node's journal, or null unless both of its plug-ins are ours and have files.</summary>
    public static JournalGuard? Of(Config all, NodeSettings settings) => StoredNodes.Of(all, settings)?.Guard;

    /// <summary>Calls <see cref="BeforeCreation"/> for the snapshots in the folder of a journal.</summary>
    /// <param name="journal">The full path of the file that a plug-in is about to open.</param>
    /// <param name="all">The configuration of its actor system.</param>
    public static void BeforeOpening(string journal, Config all)
    {
        if (OpenedFile.Exists(journal))
            return;
        var folder = Path.GetDirectoryName(journal)!;
        var stores = ConfiguredStores.In(all).Where(store => Path.GetDirectoryName(store.File) == folder)
            .Append(RecordTable.OfSnapshots(Path.Combine(folder, "snapshots.db"), Config.Empty));
        foreach (var store in stores.Distinct())
            new JournalGuard(store, RecordTable.OfEvents(journal, Config.Empty)).BeforeCreation();
    }

    /// <summary>Ends the exemption if a journal is about to be created, although nodes have run here.</summary>
    /// <exception cref="ConfigurationException">The folder cannot be changed.</exception>
    public void BeforeCreation()
    {
        try
        {
            if (IsMissingDespite(table => table.HasNodes()))
                _notes.Keep();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"the folder of {snapshots.File} must be writable: {e.Message}", e);
        }
    }

    /// <summary>Call this before anything opens the journal, because that creates it.</summary>
    /// <exception cref="ConfigurationException">The file is missing, and one of its nodes has run before.</exception>
    public void RequireFile(params IEnumerable<string> ids)
    {
        if (IsMissedBy(ids))
            throw new ConfigurationException(
                $"{events.File} is missing, although {snapshots.File} has data. If the journal is on another disk, "
                + "mount that first. If it is lost, move the data folder aside, and add the node again with an empty "
                + "one. If no member has its journal, restore a backup. For a single group you can instead create an "
                + "empty file in its place, and use raft recover");
        BeforeCreation();
    }

    /// <summary>As <see cref="RequireFile"/>, and checks that the nodes have not used another journal.</summary>
    /// <exception cref="ConfigurationException">The file is missing, or is not theirs.</exception>
    public void RequireOwn(params IEnumerable<string> ids)
    {
        RequireFile(ids);
        var refused = ids.Where(id => WhyNotOwn(id) is not null).ToList();
        foreach (var id in refused.Where(id => EvidenceOf(id)?.Highest > 0))
            _refusals.Add(id);
        if (refused is [var first, ..])
            throw new ConfigurationException(Refusal(first));
    }

    /// <summary>Why the journal is not the one that a node has used, with advice; or null.</summary>
    public string? WhyNotOwn(string id) => IsExempt || EvidenceOf(id)?.IsAnother != true ? null : Refusal(id);

    /// <summary>A warning if the journal has events of a node that is new to this folder; or null.</summary>
    public string? WhyUnknown(string id) => IsExempt || HasNote(id) || EvidenceOf(id)?.HasOutlivedFolder != true
        ? null
        : $"{id} continues with its events in {events.File}, although its data folder is empty. If that journal is an "
            + "old copy, or you meant to replace the node's disk, stop the node, and start it with an empty folder and "
            + "an empty journal. Otherwise it may have forgotten its votes and acknowledgements";

    /// <summary>Where the journal of a starting node lies. Ask this before its claim replaces its note.</summary>
    /// <param name="journal">The plug-in.</param>
    /// <param name="id">The node.</param>
    /// <param name="ledger">What it has recovered from the journal.</param>
    /// <param name="position">The number of its last event.</param>
    /// <exception cref="ConfigurationException">Its journal may be elsewhere.</exception>
    public JournalPlace PlaceOf(IActorRef journal, string id, Consensus.Ledger ledger, long position)
    {
        if (!IsExempt)
            return new(
                Consent: $"{MountAdvice}. If the entries are gone for good, start all voters once with "
                    + "raft.accept-lost-entries = on",
                OutdateCopies: () => Claim(journal, id, outdatesCopies: true));
        var inside = $"{Path.GetFileName(events.File)}/{events.Name}";
        return JournalEvidence.MayBeElsewhere(MarkOf(id), inside, ledger, position)
            ? throw new ConfigurationException(
                $"{Refusal(id)}. If the journal has always been in this folder, and 0.6.0 has used it last, it is only "
                + "damaged: start this node with 0.6.0 until a leader has caught it up, and then upgrade it")
            : new(inside);
    }

    /// <summary>Whether a node has data here, but its journal is missing or another one.</summary>
    public bool IsOutOfReach(string id) => IsMissedBy([id]) || WhyNotOwn(id) is not null;

    /// <summary>Whether a node refuses the journal, and has no data of its own, as after a deletion.</summary>
    public bool HasLeft(string id) => !IsExempt && EvidenceOf(id) is { IsAnother: true, HasLeft: true };

    /// <summary>Whether a node has a readable note.</summary>
    public bool HasNote(string id) => _notes.Read(id) is not null;

    /// <summary>Makes the journal a node's own. The plug-in does that before the caller's next write.</summary>
    /// <param name="journal">The plug-in.</param>
    /// <param name="id">The node.</param>
    /// <param name="outdatesCopies">Whether the node must refuse all other copies of this journal from now on.</param>
    public void Claim(IActorRef journal, string id, bool outdatesCopies = false)
    {
        if (!IsExempt)
            journal.Tell(new SqliteJournal.ClaimedBy(id, this, outdatesCopies));
    }

    /// <summary>Carries out a claim, on the plug-in's thread.</summary>
    public void Note(string id, EventTable journal, bool outdatesCopies)
    {
        _refusals.Remove(id);
        if (!outdatesCopies && _notes.Read(id)?.IsSameFile(journal.Stamp) == true)
            return;
        // A higher generation alone would also make the file acceptable to the nodes that have outdated it.
        var stamp = journal.Stamp;
        List<string> needNote = [];
        if (stamp.Identity == 0 || (outdatesCopies && _notes.Ids.Any(one => _notes.Read(one)?.Outdates(stamp) == true)))
        {
            // The other nodes that would accept this file now must still do so with its new identity.
            foreach (var other in _notes.Ids.ToList())
            {
                var evidence = EvidenceOf(other);
                if (evidence is not ({ IsAnother: false } and ({ LastEvent: not null } or { Highest: > 0 })))
                    continue;
                if (evidence.NeedsNote)
                    needNote.Add(other);
                else
                    _notes.Delete(other);
            }

            journal.CreateIdentity();
        }

        // The former journal may be a longer copy of this one. Its events must never meet the snapshots that follow.
        if (outdatesCopies)
            journal.SetGeneration(_notes.NextGeneration(journal.Stamp.Generation));
        foreach (var one in needNote.Append(id))
            _notes.Write(one, journal.Stamp);
    }

    /// <summary>A new node would create the file for all. Only with other paths can each have its own.</summary>
    private bool IsMissedBy(IEnumerable<string> ids) =>
        IsMissingDespite(table => HasUsualPath ? table.HasNodes() : ids.Any(id => table.BytesOf(id) > 0));

    private bool IsMissingDespite(Func<RecordTable.Reader, bool> hasData)
    {
        if (OpenedFile.Exists(events.File))
            return false;
        try
        {
            using var table = snapshots.Open();
            return table is not null && hasData(table);
        }
        catch (SqliteException)
        {
            return true;                        // unreadable snapshots are no sign of a new node either
        }
    }

    private string Refusal(string id) => LastEventOf(id) is null && !HasNote(id)
        ? $"{id} has refused {_refusals.Target} before its data folder was emptied. With that journal it would forget "
            + "its votes and acknowledgements, so move it aside too, with its -wal and -shm"
        : $"{events.File} is not the journal that {id} has used: it is another one or an older copy, or has lost "
            + $"events, or the node has since continued on a clone of it. {MountAdvice}. If they are right, see "
            + "\"A refused journal\" in data-folder.md";

    private HighWaterMark? MarkOf(string id)
    {
        try
        {
            using var store = snapshots.Open();
            return store?.MarkOf(id);
        }
        catch (Exception e) when (e is SqliteException || SqliteFile.IsDamage(e))
        {
            return null;                        // the node reads its mark too, and reports the damage
        }
    }

    /// <summary>Null if the plug-in will report damage.</summary>
    private JournalEvidence? EvidenceOf(string id)
    {
        // The node may be running. It writes an event before its mark, so this reads them in the other order. A
        // claim changes both the stamp and the note, so those count only if the note has stayed the same.
        var (last, note) = (LastEventOf(id), _notes.Read(id));
        try
        {
            using var journal = events.Open();
            var (stamp, highest) = (journal?.Stamp() ?? new(0, 0, ""), journal?.HighestNumberOf(id) ?? 0);
            return _notes.Read(id) == note
                ? new JournalEvidence(stamp, highest, note, last) { WasRefused = _refusals.Has(id) }
                : EvidenceOf(id);
        }
        catch (SqliteException)
        {
            return null;
        }
    }

    private long? LastEventOf(string id)
    {
        try
        {
            using var store = snapshots.Open();
            return store?.BytesOf(id) > 0 ? LastEventIn(store, id) : null;
        }
        catch (Exception e) when (e is SqliteException || SqliteFile.IsDamage(e))
        {
            // A damaged record still shows that this node has written an event, but a damaged file does not.
            return e is not SqliteException || HasNote(id) ? 1 : null;
        }
    }

    /// <summary>
    /// A restore saves a snapshot without any event, and leaves an earlier disk's mark in place. The mark of a known
    /// loss has no number, but it keeps the node from giving the entries up, whichever copy it finds.
    /// </summary>
    private static long LastEventIn(RecordTable.Reader store, string id) => Math.Max(
        store.HighestNumberOf(id),
        store.MarkOf(id) is { LastLogIndex: > 0 } mark
        && store.Records(id).OfType<LedgerSnapshot>().All(one => one.Bootstrap.Incarnation == mark.Incarnation)
            ? mark.Position == long.MaxValue ? 1 : mark.Position
            : 0);
}
