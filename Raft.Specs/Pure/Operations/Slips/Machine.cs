using Raft.Actors.Driver;

namespace Raft.Specs.Pure.Operations.Slips;

/// <summary>
/// A machine with one address and one data folder. Its node can be started under either of two names.
/// </summary>
internal sealed class Machine
{
    public const string Group = "shop";

    private readonly Server[] _names;

    public Machine(params Server[] names)
    {
        _names = names;
        Folder = new([.. names.Select(server => (Group, server))]);
        foreach (var server in names)
        {
            server.Host = Own.Host;
            server.Node.FindVeto = () => EmptyNodeCheck.Of(Group, server.Id, Folder.List());
        }
    }

    public Server Own => _names[0];

    public Server Renamed => _names[^1];

    /// <summary>The node that runs, or null.</summary>
    public Server? Running => Array.Find(_names, server => server.IsRunning);

    public SimulatedFolder Folder { get; }

    public void Stop() => Array.ForEach(_names, server => server.Stop());

    /// <summary>Stops the node, and gives the machine an empty folder.</summary>
    public void MoveFolderAside() => Folder.Wipe();
}
