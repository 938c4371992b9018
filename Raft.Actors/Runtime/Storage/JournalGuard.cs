using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// Keeps a node from starting without its journal: one that is outside its folder or missing, or the wrong file that an
/// operator has moved there. This class reads the files, and <see cref="JournalFacts"/> decides.
/// </summary>
/// <param name="snapshots">The table of the snapshots and marks.</param>
/// <param name="events">The journal's table.</param>
internal sealed class JournalGuard(RecordTable snapshots, RecordTable events)
{
    private readonly JournalNotes _notes = new(snapshots.File, events.File);

    private string Folder => Path.GetDirectoryName(snapshots.File)!;

    private bool HasUsualPath => events.File == Path.Combine(Folder, "journal.db");

    /// <summary>The guard of a node's journal, or null unless both of its plug-ins are ours and have files.</summary>
    public static JournalGuard? Of(Config all, NodeSettings settings) => StoredNodes.Of(all, settings)?.Guard;

    /// <summary>Calls <see cref="BeforeCreation"/> for the snapshots beside a journal that a plug-in opens.</summary>
    /// <exception cref="ConfigurationException">The journal is a link.</exception>
    public static void BeforeOpening(string journal, Config all)
    {
        Throw(JournalMove.RefusalOf(journal));
        if (OpenedFile.Exists(journal))
            return;
        var folder = Path.GetDirectoryName(journal)!;
        var stores = ConfiguredStores.In(all).Where(store => Path.GetDirectoryName(store.File) == folder)
            .Append(RecordTable.OfSnapshots(Path.Combine(folder, "snapshots.db")));
        foreach (var store in stores.Distinct())
            new JournalGuard(store, RecordTable.OfEvents(journal)).BeforeCreation();
    }

    /// <summary>Records that a journal is about to be created, although nodes have run in its folder.</summary>
    /// <exception cref="ConfigurationException">The journal is outside, or the folder cannot be changed.</exception>
    public void BeforeCreation()
    {
        Throw(JournalMove.RefusalOf(events.File, Folder));
        if (IsMissingDespite(table => table.HasNodes()))
            ChangeFolder(_notes.MarkAway);
    }

    /// <summary>Call this before anything opens the journal, because that creates it.</summary>
    /// <exception cref="ConfigurationException">It is outside, or missing although a node has run.</exception>
    public void RequireFile(params IEnumerable<string> ids)
    {
        Throw(WhyAbsent(ids));
        BeforeCreation();
    }

    /// <summary>As <see cref="RequireFile"/>, and also throws if a node has used another journal.</summary>
    public void RequireOwn(params IEnumerable<string> ids)
    {
        RequireFile(ids);
        Throw(ids.FirstOrDefault(IsForeign) is { } id ? Refusal(id) : null);
    }

    /// <summary>Why a node would not start with this journal, with advice; or null.</summary>
    public string? WhyNotOwn(string id) => WhyAbsent([id]) ?? (IsForeign(id) ? Refusal(id) : null);

    /// <summary>Whether the file is in its place, but only a recovery can make it the node's own.</summary>
    public bool IsForeign(string id) => VerdictOf(id) != JournalVerdict.Own;

    /// <summary>The verdict on a file that is in its place. One that has always been there needs no look.</summary>
    public JournalVerdict VerdictOf(string id) =>
        HasBeenAway(id) && WhyAbsent([id]) is null && FactsOf(id) is { } facts ? facts.Verdict : JournalVerdict.Own;

    /// <summary>Checks what a starting node has replayed, up to a position. Returns the name for its marks.</summary>
    /// <exception cref="ConfigurationException">Its journal may be elsewhere.</exception>
    public string Admit(string id, Consensus.Ledger ledger, long position)
    {
        var (name, mark) = (Name(), ReadFolder(store => store.MarkOf(id), _ => null));
        // The first releases left neither a note nor a mark, so only the snapshots show what is missing.
        if (JournalFacts.LacksEntriesOfAnother(mark, name, ledger, position)
            || (mark is null && FactsOf(id) is { Verdict: not JournalVerdict.Own }))
            Throw(Refusal(id));
        Adopt(id);
        return name;
    }

    /// <summary>
    /// Deletes what contradicts a node's use of this journal. A note that agrees stays: other nodes of the folder may
    /// refuse the file, and this one must then notice that the operator has replaced it.
    /// </summary>
    public void Adopt(string id)
    {
        if (!HasBeenAway(id) || FactsOf(id) is not { } facts)
            return;
        if (facts.IsUnlikeNote)
            ChangeFolder(() => _notes.DeleteNote(id));
        if (facts.WasRefused)
            ChangeFolder(() => _notes.DeleteRefusal(id));
    }

    /// <summary>Makes a refused journal a stopped node's own, after its recovery. This method blocks.</summary>
    public void Accept(string id, IImageStore images)
    {
        if (FactsOf(id) is { } facts && images.LoadMark() is { } mark)
            images.SaveMark(facts.Accepting(mark, Name()));
        Adopt(id);
    }

    private static void Throw(string? refusal)
    {
        if (refusal is not null)
            throw new ConfigurationException(refusal);
    }

    private bool HasBeenAway(string id) => _notes.HasBeenAway || _notes.HasRefused(id);

    private void ChangeFolder(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"the folder of {snapshots.File} must be writable: {e.Message}", e);
        }
    }

    /// <summary>Null if the plug-in will report damage.</summary>
    private JournalFacts? FactsOf(string id)
    {
        // The node may be running. It writes an event before its mark, so this reads them in the other order.
        var (note, mark) = (_notes.Read(id), ReadFolder(store => store.MarkOf(id), _ => null));
        var last = ReadFolder<long?>(
            store => store.BytesOf(id) == 0 ? null : JournalFacts.LastEventOf(
                store.HighestNumberOf(id), store.MarkOf(id), store.Records(id).OfType<LedgerSnapshot>()),
            // A damaged record still shows that this node has written an event, but a damaged file does not.
            damage => damage is not SqliteException || note is not null ? 1 : null);
        try
        {
            using var journal = events.Open();
            return new(
                journal?.Stamp() ?? JournalStamp.None, journal?.HighestNumberOf(id) ?? 0, note, last,
                IsMarked: mark?.JournalInside == NameOf(journal), _notes.HasRefused(id));
        }
        catch (Exception e) when (e is SqliteException or ConfigurationException)
        {
            return null;
        }
    }

    /// <summary>The journal's file and table, as a mark names them.</summary>
    private string NameOf(RecordTable.Reader? journal) =>
        $"{Path.GetFileName(events.File)}/{journal?.Name ?? TableNames.Journal.Records}";

    private string Name()
    {
        try
        {
            using var journal = events.Open();
            return NameOf(journal);
        }
        catch (SqliteException)
        {
            return NameOf(null);                // the plug-in reports any damage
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

    private string? WhyAbsent(IEnumerable<string> ids) => JournalMove.RefusalOf(events.File, Folder) ?? (IsMissedBy(ids)
        ? $"{events.File} is missing, although {snapshots.File} has data. If the journal is elsewhere, move it there "
            + "with its -wal and -shm. If it is lost, move the data folder aside, and add the node again with an empty "
            + "one. If no member has its journal, restore a backup. For a single group you can instead create an "
            + "empty file in its place, and use raft recover"
        : null);

    private string Refusal(string id) =>
        $"{events.File} is not the journal that {id} has used: it is another one or an older copy, or has lost events. "
        + "If the right one is elsewhere, move this one away and that one here, each with its -wal and -shm. If there "
        + "is none, add the node again with an empty data folder; without a majority, accept the loss with raft "
        + "recover. See \"A refused journal\" in data-folder.md";
}
