using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Operations;

/// <summary>
/// A machine with one address and one data folder. Its node can be started under either of two names.
/// </summary>
internal sealed class Machine
{
    private const string Group = "shop";

    private readonly Server[] _names;

    public Machine(params Server[] names)
    {
        _names = names;
        foreach (var server in names)
        {
            server.Host = Own.Host;
            server.Node.FindDoubt = () => FolderDoubt.Of(Group, server.Id, Folder);
        }
    }

    public Server Own => _names[0];

    public Server Renamed => _names[^1];

    /// <summary>The node that runs, or null.</summary>
    public Server? Running => Array.Find(_names, server => server.IsRunning);

    /// <summary>The node whose restore was interrupted, or null.</summary>
    public NodeId? Restoring { get; set; }

    /// <summary>What a listing of the folder gives.</summary>
    public IEnumerable<StoredNode> Folder => _names
        .Select(server => StoredNode.IdOf(Group, server.Id) is var id
            && StoredNode.Of(id, server.Node.Disk.Records) is var stored && Restoring == server.Id
                ? stored ?? new StoredNode(id, server.Id.Value, StoredKind.UnfinishedRestore)
                : stored)
        .OfType<StoredNode>();

    public void Stop() => Array.ForEach(_names, server => server.Stop());

    /// <summary>Stops the node, and gives the machine an empty folder.</summary>
    public void MoveFolderAside()
    {
        Array.ForEach(_names, server => server.Wipe());
        Restoring = null;
    }
}
