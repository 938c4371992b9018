using System.Runtime.Serialization;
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
/// Nodes that share their snapshots may each have their own journal, so a new one cannot always be refused. A marker
/// file then records that the snapshots have had several journals, and each node checks that it has found its own.
/// Without the marker, a journal that lacks a node is merely damaged, and the leader repairs it.
/// </remarks>
/// <param name="snapshots">The table of the snapshots and marks.</param>
/// <param name="events">The journal's table.</param>
internal sealed class JournalGuard(RecordTable snapshots, RecordTable events)
{
    private string Marker => snapshots.File + ".several-journals";

    private bool IsMissing => !OpenedFile.Exists(events.File);

    /// <summary>The guard of a node's journal, or null unless both of its plug-ins are ours and have files.</summary>
    public static JournalGuard? Of(Config all, NodeSettings settings) => StoredNodes.Of(all, settings)?.Guard;

    /// <summary>The guard of a file, if it is the journal in the section <c>raft</c>. Otherwise null.</summary>
    public static JournalGuard? OfDefault(Config all, string? journal) =>
        all.GetString("raft.journal-plugin") is { Length: > 0 } journalId
        && all.GetString("raft.snapshot-plugin") is { Length: > 0 } snapshotsId
        && new[] { journalId, snapshotsId }.All(id => all.GetString($"{id}.connection-string") is { Length: > 0 })
        && StoredNodes.Of(all, journalId, snapshotsId) is { } files && files.Files.Last() == journal
            ? files.Guard
            : null;

    /// <summary>Checks the journal of some nodes. Call this before anything opens it, which creates it.</summary>
    /// <exception cref="ConfigurationException">It is missing, or it is not the one that they have used.</exception>
    public void Require(params IEnumerable<string> ids)
    {
        if (IsMissing)
        {
            RequireNew(ids);
            NoteCreation();
        }
        else if (File.Exists(Marker) && ids.FirstOrDefault(HasUsedAnother) is { } id)
        {
            throw new ConfigurationException(
                $"{events.File} is not the journal that {id} has used. A second journal was created for "
                + $"{snapshots.File}, perhaps while a disk was not mounted. Mount that disk, or correct the journal's "
                + "path. If both are right, see \"A second journal\" in data-folder.md");
        }
    }

    /// <summary>Writes the marker if opening the journal would now create it, although nodes have run here.</summary>
    /// <exception cref="ConfigurationException">The marker cannot be written.</exception>
    public void NoteCreation()
    {
        try
        {
            // During the look at the snapshots, another new node may have created the journal and saved its mark.
            if (IsMissing && MayHave(table => table.HasNodes()) && IsMissing)
                DurableFile.Create(Marker);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException(
                $"{events.File} is not created, because {Marker} cannot be written. Check that disk: {e.Message}", e);
        }
    }

    private void RequireNew(IEnumerable<string> ids)
    {
        // A new node would create the file for all. Only with other paths can the others have their own journals.
        var isShared = events.File == Path.Combine(Path.GetDirectoryName(snapshots.File)!, "journal.db");
        if (MayHave(table => isShared ? table.HasNodes() : ids.Any(id => table.BytesOf(id) > 0)))
            throw new ConfigurationException(
                $"{events.File} is missing, although {snapshots.File} has data. If the journal is on another disk, "
                + "mount that first. If it is lost, move the data folder aside, and add the node again with an empty "
                + "one. If no member has its journal, restore a backup. For a single group you can instead create an "
                + "empty file in its place, and use raft recover");
    }

    private bool HasUsedAnother(string id)
    {
        NodeBootstrapped? first;
        try
        {
            using var journal = events.Open();
            if (journal?.ShowsEvents(id) != true)
                return MayHave(table => table.ShowsEvents(id) || table.MarkOf(id) is { Position: > 0 });
            first = journal.BootstrapOf(id);
        }
        catch (Exception e) when (e is SqliteException or SerializationException)
        {
            throw new ConfigurationException($"{events.File} cannot be read: {e.Message}", e);
        }

        // A node that stopped before its first mark may have begun again in the other journal.
        return first is not null
            && Has(table => table.MarkOf(id) is { } mark && mark.Incarnation != first.Incarnation) is true;
    }

    /// <summary>Unreadable snapshots are no sign of a new node either.</summary>
    private bool MayHave(Func<RecordTable.Reader, bool> data) => Has(data) ?? true;

    /// <summary>Looks into the snapshots. Returns null if they cannot be read.</summary>
    private bool? Has(Func<RecordTable.Reader, bool> data)
    {
        try
        {
            using var table = snapshots.Open();
            return table is not null && data(table);
        }
        catch (Exception e) when (e is SqliteException or SerializationException)
        {
            return null;
        }
    }
}
