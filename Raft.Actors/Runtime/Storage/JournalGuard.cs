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
/// Whoever uses the plug-in meanwhile creates a second journal, so a node also checks that it has found its own. Only
/// a folder that has always had its journal inside is exempt: there the file is damaged, and the leader repairs it.
/// </remarks>
/// <param name="snapshots">The table of the snapshots and marks.</param>
/// <param name="events">The journal's table.</param>
internal sealed class JournalGuard(RecordTable snapshots, RecordTable events)
{
    private readonly JournalNotes _notes = new(snapshots.File);

    private bool HasUsualPath => events.File == Path.Combine(Path.GetDirectoryName(snapshots.File)!, "journal.db");

    private bool IsExempt => Path.GetDirectoryName(events.File) == Path.GetDirectoryName(snapshots.File)
        && new FileInfo(events.File).LinkTarget is null && !_notes.AreKept;

    /// <summary>The guard of a node's journal, or null unless both of its plug-ins are ours and have files.</summary>
    public static JournalGuard? Of(Config all, NodeSettings settings) => StoredNodes.Of(all, settings)?.Guard;

    /// <summary>Calls <see cref="BeforeCreation"/> for a folder with the usual files.</summary>
    /// <param name="journal">The full path of the file that a plug-in is about to open.</param>
    public static void BeforeOpening(string journal)
    {
        var folder = StoredNodes.In(Path.GetDirectoryName(journal)!);
        if (folder.Files.Last() == journal)
            folder.Guard!.BeforeCreation();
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
        if (ids.Select(WhyNotOwn).FirstOrDefault(why => why is not null) is { } refusal)
            throw new ConfigurationException(refusal);
    }

    /// <summary>Why the journal is not the one that a node has used, with advice; or null.</summary>
    public string? WhyNotOwn(string id) => IsExempt || !HasUsedAnother(id) ? null
        : $"{events.File} is not the journal that {id} has used, or it has been emptied. Mount the journal's disk, "
        + "or correct its path. If both are right, see \"A second journal\" in data-folder.md. The node's note is "
        + _notes.FileOf(id);

    /// <summary>Whether a node has data here, but its journal is missing or another one.</summary>
    public bool IsOutOfReach(string id) => IsMissedBy([id]) || WhyNotOwn(id) is not null;

    /// <summary>Makes the journal a node's own. The plug-in does that before the caller's next write.</summary>
    public void Claim(IActorRef journal, string id)
    {
        if (!IsExempt)
            journal.Tell(new SqliteJournal.ClaimedBy(id, this));
    }

    /// <summary>Carries out a claim, on the plug-in's thread. Returns whether an operator has asked for it.</summary>
    public bool Note(string id, EventTable journal)
    {
        var wasAsked = _notes.Read(id) == JournalNotes.Any;
        if (journal.Identity == 0)
        {
            // The other nodes that would accept this file now must still do so once it has an identity.
            foreach (var other in _notes.Ids.Where(one => _notes.Read(one) != JournalNotes.Any && !HasUsedAnother(one)))
                _notes.Delete(other);
            journal.CreateIdentity();
        }

        _notes.Write(id, journal.Identity);
        return wasAsked;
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

    private bool HasUsedAnother(string id)
    {
        (int Identity, long Highest) found;
        try
        {
            using var journal = events.Open();
            found = journal is null ? default : (journal.Identity(), journal.HighestNumberOf(id));
        }
        catch (SqliteException)
        {
            return false;                       // the plug-in reports the damage
        }

        var noted = _notes.Read(id);            // after the identity, because Note changes them in the other order
        if (noted == JournalNotes.Any || noted == JournalNotes.TextOf(found.Identity)
            || (noted is null && found.Highest > 0))
            return false;
        try
        {
            // A file without an identity may come from a rollback, so it only has to reach the node's last event.
            // A node without data loses nothing. Its note may be what the deletion of the databases has left.
            using var store = snapshots.Open();
            return store is not null && (found.Identity == 0 || noted is null
                ? LastEventOf(store, id) > found.Highest
                : LastEventOf(store, id) > 0 || store.Records(id).Any());
        }
        catch (Exception e) when (e is SqliteException || SqliteFile.IsDamage(e))
        {
            // A damaged record still shows that this node has run, but a damaged file does not.
            return noted is not null || e is not SqliteException;
        }
    }

    /// <summary>A restore saves a snapshot without any event, and leaves an earlier disk's mark in place.</summary>
    private static long LastEventOf(RecordTable.Reader store, string id) => Math.Max(
        store.HighestNumberOf(id),
        store.MarkOf(id) is { LastLogIndex: > 0 } mark
        && store.Records(id).OfType<LedgerSnapshot>().All(one => one.Bootstrap.Incarnation == mark.Incarnation)
            ? mark.Position
            : 0);
}
