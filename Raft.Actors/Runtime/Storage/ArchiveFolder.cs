using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Security;

namespace Raft.Actors.Storage;

/// <summary>Stores the archive of a node's log in a folder beside the database of the snapshots.</summary>
/// <param name="database">The database of the snapshots.</param>
/// <param name="owner">The persistence id of the node.</param>
internal sealed class ArchiveFolder(string database, string owner) : IArchiveStore
{
    private readonly string _place = $"{database}-log";

    private string Folder => Path.Combine(_place, owner);

    /// <summary>Creates the store of a node. Returns null if its snapshot plug-in has no file.</summary>
    public static ArchiveFolder? Of(ActorSystem system, string owner, NodeSettings settings) =>
        SqliteSnapshotStore.FileOf(system.Settings.Config.Section(settings.SnapshotPluginId)!) is { } file
            ? new ArchiveFolder(file, owner)
            : null;

    public IReadOnlyList<string> List() =>
        Directory.Exists(Folder) ? [.. Directory.EnumerateFiles(Folder).Select(path => Path.GetFileName(path))] : [];

    public void Write(string name, byte[] bytes)
    {
        OwnFile.MakeFolder(_place);
        OwnFile.MakeFolder(Folder);
        using var file = OwnFile.Open(Path.Combine(Folder, name), FileMode.Create);
        file.Write(bytes);
    }

    public byte[] Read(string name) => File.ReadAllBytes(Path.Combine(Folder, name));

    public void Delete(string name) => File.Delete(Path.Combine(Folder, name));
}
