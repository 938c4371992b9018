using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Offline;
using Raft.Actors.Storage;
using Raft.Host.Configuration;

namespace Raft.Host.Nodes;

/// <summary>
/// The actor system for a stopped node. It locks the node's folder, so that the node cannot start meanwhile, and reads
/// and writes its files. It uses the node's own plug-ins, and no remoting.
/// </summary>
internal sealed class OfflineSystem : IAsyncDisposable
{
    private readonly DataFolder _folder;
    private readonly ActorSystem _system;

    private OfflineSystem(NodePlan plan, DataFolder folder)
    {
        _folder = folder;
        _system = ActorSystem.Create("raft", Local.WithFallback(plan.SystemConfig(folder)));
        Plan = plan;
        Node = new OfflineNode(_system, plan.Host.Group, plan.Raft);
    }

    // Problems are in the report, and not on the console.
    private static Config Local =>
        ConfigurationFactory.ParseString("akka { actor.provider = local, loglevel = OFF, stdout-loglevel = OFF }");

    /// <summary>The node's configuration.</summary>
    public NodePlan Plan { get; }

    /// <summary>The node.</summary>
    public OfflineNode Node { get; }

    /// <summary>Opens the folder of a node that has run before.</summary>
    /// <exception cref="UsageException">There is no such folder, or a process uses it.</exception>
    public static OfflineSystem Open(NodePlan plan)
    {
        var journal = Path.Combine(plan.Host.DataFolder, "journal.db");
        return File.Exists(journal)
            ? new OfflineSystem(plan, DataFolder.Open(plan.Host.DataFolder))
            : throw new UsageException(
                $"{journal}: there is no such file, so {plan.Host.Node} never ran with this data folder");
    }

    /// <summary>Opens a folder, and creates it if it does not exist.</summary>
    /// <exception cref="UsageException">The folder cannot be created, or a process uses it.</exception>
    public static OfflineSystem Make(NodePlan plan) => new(plan, DataFolder.Open(plan.Host.DataFolder));

    /// <summary>Makes the node ask clients for tokens from its start, before it has read its users.</summary>
    public void RequireTokens() => DurableFile.Create(_folder.NeedsTokens);

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        _folder.Dispose();
    }
}
