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
    private string Marker => snapshots.File + ".journal-elsewhere";

    private bool HasUsualPath => events.File == Path.Combine(Path.GetDirectoryName(snapshots.File)!, "journal.db");

    /// <summary>The guard of a node's journal, or null unless both of its plug-ins are ours and have files.</summary>
    public static JournalGuard? Of(Config all, NodeSettings settings) => StoredNodes.Of(all, settings)?.Guard;

    /// <summary>Ends the exemption of a folder whose journal has been taken out, before a new one is created.</summary>
    /// <param name="journal">The full path of the file that a plug-in is about to open.</param>
    public static void BeforeOpening(string journal)
    {
        var folder = StoredNodes.In(Path.GetDirectoryName(journal)!);
        if (folder.Files.Last() == journal && folder.Guard is { } guard && guard.IsMissedBy([]))
            guard.WriteMarker();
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
    }

    /// <summary>As <see cref="RequireFile"/>, and checks that the nodes have not used another journal.</summary>
    /// <exception cref="ConfigurationException">The file is missing, or is not theirs.</exception>
    public void RequireOwn(NodeSettings settings, params IEnumerable<string> ids)
    {
        RequireFile(ids);
        if (HasUsualPath && new FileInfo(events.File).LinkTarget is null && !File.Exists(Marker))
            return;
        if (!settings.IgnoresOtherData && ids.FirstOrDefault(HasUsedAnother) is { } id)
            throw new ConfigurationException(
                $"{events.File} is not the journal that {id} has used, or it has been emptied. Mount the journal's "
                + "disk, or correct its path. If both are right, see \"A second journal\" in data-folder.md");
        WriteMarker();
    }

    private bool IsMissedBy(IEnumerable<string> ids)
    {
        if (OpenedFile.Exists(events.File))
            return false;
        try
        {
            // A new node would create the file for all. Only with other paths can the others have their own journals.
            using var table = snapshots.Open();
            return table is not null && (HasUsualPath ? table.HasNodes() : ids.Any(id => table.BytesOf(id) > 0));
        }
        catch (SqliteException)
        {
            return true;                        // unreadable snapshots are no sign of a new node either
        }
    }

    private bool HasUsedAnother(string id)
    {
        try
        {
            using var store = snapshots.Open();
            using var journal = events.Open();
            if (store is null)
                return false;
            var (highest, first) = (journal?.HighestNumberOf(id) ?? 0, journal?.BootstrapOf(id));
            if (highest > 0 && first is null)
                return false;                   // its snapshots have replaced the first events here
            var (mark, snapshot) = (store.MarkOf(id), store.Records(id).FirstOrDefault() as LedgerSnapshot);
            if ((snapshot?.Bootstrap.Incarnation ?? mark?.Incarnation) is not { } own || own == first?.Incarnation)
                return false;
            // A restore saves the snapshot of a new incarnation without an event, and leaves an older mark in place.
            return snapshot is null || highest < store.HighestNumberOf(id)
                || (highest == 0 && mark is { Position: > 0 } && mark.Incarnation == own);
        }
        catch (Exception e) when (e is SqliteException || SqliteFile.IsDamage(e))
        {
            return false;                       // the plug-ins report or repair damage
        }
    }

    private void WriteMarker()
    {
        try
        {
            if (!File.Exists(Marker))
                DurableFile.Create(Marker);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The snapshot store reports a folder that it cannot write to, and the next start tries again.
        }
    }
}
