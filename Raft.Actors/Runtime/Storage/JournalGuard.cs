using Akka.Actor;
using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// Keeps a node from starting without its journal, which may be on a disk that is not mounted yet. Whoever uses the
/// plug-in meanwhile creates a second journal, and an old copy may lie under the mount point. This class reads and
/// writes the files, and <see cref="JournalFacts.Verdict"/> decides.
/// </summary>
/// <param name="snapshots">The table of the snapshots and marks.</param>
/// <param name="events">The journal's table.</param>
internal sealed class JournalGuard(RecordTable snapshots, RecordTable events)
{
    private const string MountAdvice = "Mount the journal's disk, or correct its path or its plug-in";

    private readonly JournalNotes _notes = new(snapshots.File);
    private readonly JournalRefusals _refusals = new(events.File);

    private bool HasUsualPath => events.File == Path.Combine(Path.GetDirectoryName(snapshots.File)!, "journal.db");

    private bool IsInside => Path.GetDirectoryName(events.File) == Path.GetDirectoryName(snapshots.File)
        && new FileInfo(events.File).LinkTarget is null && !_notes.AreKept;

    /// <summary>The guard of a node's journal, or null unless both of its plug-ins are ours and have files.</summary>
    public static JournalGuard? Of(Config all, NodeSettings settings) => StoredNodes.Of(all, settings)?.Guard;

    /// <summary>Calls <see cref="BeforeCreation"/> for the snapshots beside a journal that a plug-in opens.</summary>
    public static void BeforeOpening(string journal, Config all)
    {
        if (OpenedFile.Exists(journal))
            return;
        var folder = Path.GetDirectoryName(journal)!;
        var stores = ConfiguredStores.In(all).Where(store => Path.GetDirectoryName(store.File) == folder)
            .Append(RecordTable.OfSnapshots(Path.Combine(folder, "snapshots.db")));
        foreach (var store in stores.Distinct())
            new JournalGuard(store, RecordTable.OfEvents(journal)).BeforeCreation();
    }

    /// <summary>Makes a folder keep notes if a journal is about to be created, although nodes have run there.</summary>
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
            throw new ConfigurationException(Refusal(JournalVerdict.Missing, "")!);
        BeforeCreation();
    }

    /// <summary>As <see cref="RequireFile"/>, and also throws if a node has used another journal.</summary>
    public void RequireOwn(params IEnumerable<string> ids)
    {
        RequireFile(ids);
        var refused = ids.Select(id => (Id: id, Facts: FactsOf(id)))
            .Where(one => one.Facts?.IsForeign == true).ToList();
        refused.FindAll(one => one.Facts!.Highest > 0).ForEach(one => _refusals.Add(one.Id));
        if (refused is [var (first, facts), ..])
            throw new ConfigurationException(Refusal(facts!.Verdict, first)!);
    }

    /// <summary>Why a node would not start with this journal, with advice; or null.</summary>
    public string? WhyNotOwn(string id) => FactsOf(id) is { } facts ? Refusal(facts.Verdict, id) : null;

    /// <summary>Claims the journal that a starting node has replayed up to a position, and returns its place.</summary>
    /// <exception cref="ConfigurationException">Its journal may be elsewhere.</exception>
    public JournalPlace Admit(IActorRef journal, string id, Consensus.Ledger ledger, long position, Action<string> warn)
    {
        var inside = IsInside ? $"{Path.GetFileName(events.File)}/{TableName()}" : null;
        var verdict = FactsOf(id, mark => JournalFacts.LacksEntriesOfAnother(mark, inside!, ledger, position))?.Verdict;
        if (verdict == JournalVerdict.Unconfirmed)
            throw new ConfigurationException(Refusal(verdict.Value, id)!);
        if (verdict == JournalVerdict.Unknown)
            warn($"{id} continues with its events in {events.File}, although its data folder is empty. If that journal "
                + "is an old copy, or you meant to replace the node's disk, stop the node, and start it with an empty "
                + "folder and an empty journal. Otherwise it may have forgotten its votes and acknowledgements");
        Claim(journal, id);
        return inside is not null ? new(inside) : new(
            Consent: $"{MountAdvice}. If the entries are gone for good, start all voters once with "
                + "raft.accept-lost-entries = on",
            OutdateCopies: () => Claim(journal, id, outdatesCopies: true));
    }

    /// <summary>Whether a node has a readable note.</summary>
    public bool HasNote(string id) => _notes.Read(id) is not null;

    /// <summary>Asks the plug-in for a <see cref="JournalClaim"/>. It precedes the caller's next write.</summary>
    public void Claim(IActorRef journal, string id, bool outdatesCopies = false)
    {
        if (!IsInside)
            journal.Tell(new SqliteJournal.ClaimedBy(id, this, outdatesCopies));
    }

    /// <summary>Carries out a claim, on the plug-in's thread.</summary>
    public void Note(string id, EventTable journal, bool outdatesCopies)
    {
        _refusals.Remove(id);
        var claim = JournalClaim.Of(id, journal.Stamp, outdatesCopies, _notes.Ids(), _notes.Read, one => FactsOf(one));
        claim.Dropped.ForEach(_notes.Delete);
        if (claim.NeedsIdentity)
            journal.CreateIdentity();
        // The former journal may be a longer copy of this one. Its events must never meet the snapshots that follow.
        if (outdatesCopies)
            journal.SetGeneration(_notes.NextGeneration(journal.Stamp.Generation));
        claim.Noted.ForEach(one => _notes.Write(one, journal.Stamp));
    }

    /// <summary>Null if the plug-in will report damage. Only a start can tell what a journal inside lacks.</summary>
    public JournalFacts? FactsOf(string id, Func<HighWaterMark?, bool>? lacksEntries = null)
    {
        var isMissed = IsMissedBy([id]);
        if (isMissed || IsInside)
            return new(
                JournalStamp.None, IsMissed: isMissed, IsInside: IsInside,
                MayBeElsewhere: lacksEntries?.Invoke(ReadFolder(store => store.MarkOf(id), _ => null)) == true);
        // The node may be running. It writes an event before its mark, so this reads them in the other order. A
        // claim changes both the stamp and the note, so those count only if the note has stayed the same.
        var last = ReadFolder<long?>(
            store => store.BytesOf(id) == 0 ? null : JournalFacts.LastEventOf(
                store.HighestNumberOf(id), store.MarkOf(id), store.Records(id).OfType<LedgerSnapshot>()),
            // A damaged record still shows that this node has written an event, but a damaged file does not.
            damage => damage is not SqliteException || HasNote(id) ? 1 : null);
        var note = _notes.Read(id);
        try
        {
            using var journal = events.Open();
            var (stamp, highest) = (journal?.Stamp() ?? JournalStamp.None, journal?.HighestNumberOf(id) ?? 0);
            return _notes.Read(id) == note ? new(stamp, highest, note, last, _refusals.Has(id)) : FactsOf(id);
        }
        catch (Exception e) when (e is SqliteException or ConfigurationException)
        {
            return null;
        }
    }

    private string TableName()
    {
        try
        {
            using var journal = events.Open();
            return journal?.Name ?? TableNames.Journal.Records;
        }
        catch (SqliteException)
        {
            return TableNames.Journal.Records;  // the plug-in reports any damage
        }
    }

    /// <summary>A new node would create the file for all. Only with other paths can each have its own.</summary>
    private bool IsMissedBy(IEnumerable<string> ids) =>
        IsMissingDespite(table => HasUsualPath ? table.HasNodes() : ids.Any(id => table.BytesOf(id) > 0));

    // Unreadable snapshots are no sign of a new node either.
    private bool IsMissingDespite(Func<RecordTable.Reader, bool> hasData) =>
        !OpenedFile.Exists(events.File) && ReadFolder(hasData, _ => true);

    /// <summary>Reads the snapshots, if there are any. The node reads them too, and reports any damage.</summary>
    private T? ReadFolder<T>(Func<RecordTable.Reader, T?> read, Func<Exception, T?> ifDamaged)
    {
        try
        {
            using var store = snapshots.Open();
            return store is null ? default : read(store);
        }
        catch (Exception e) when (e is SqliteException || SqliteFile.IsDamage(e))
        {
            return ifDamaged(e);
        }
    }

    private string? Refusal(JournalVerdict verdict, string id) => verdict switch
    {
        JournalVerdict.Own or JournalVerdict.Unknown => null,
        JournalVerdict.Missing =>
            $"{events.File} is missing, although {snapshots.File} has data. If the journal is on another disk, mount "
            + "that first. If it is lost, move the data folder aside, and add the node again with an empty one. If no "
            + "member has its journal, restore a backup. For a single group you can instead create an empty file in "
            + "its place, and use raft recover",
        JournalVerdict.Unconfirmed =>
            $"{Refusal(JournalVerdict.Another, id)}. If the journal has always been in this folder, and 0.6.0 has used "
            + "it last, it is only damaged: start this node with 0.6.0 until a leader has caught it up",
        JournalVerdict.RefusedBefore =>
            $"{id} has refused {_refusals.Target} before its data folder was emptied. With that journal it would "
            + "forget its votes and acknowledgements, so move it aside too, with its -wal and -shm",
        _ => $"{events.File} is not the journal that {id} has used: it is another one or an older copy, or has lost "
            + $"events, or the node has since continued on a clone of it. {MountAdvice}. If they are right, see "
            + "\"A refused journal\" in data-folder.md",
    };
}
