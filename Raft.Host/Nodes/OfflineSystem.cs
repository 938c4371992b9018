using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Node;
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
    private const int MostNamed = 20;

    private readonly DataFolder? _folder;
    private readonly ActorSystem _system;

    private OfflineSystem(StoppedNode plan)
    {
        Plan = plan;
        _folder = plan.Store is null ? null : DataFolder.Open(plan.Folder);
        _system = ActorSystem.Create("raft", Local.WithFallback(plan.Embedded ?? plan.Store!.SystemConfig(_folder!)));
        Node = new OfflineNode(_system, plan.Group, plan.Raft);
    }

    // Problems are in the report, and not on the console.
    private static Config Local =>
        ConfigurationFactory.ParseString("akka { actor.provider = local, loglevel = OFF, stdout-loglevel = OFF }");

    /// <summary>The node's configuration.</summary>
    public StoppedNode Plan { get; }

    /// <summary>The node.</summary>
    public OfflineNode Node { get; }

    private string NameOnDisk => RaftNode.NameOnDisk(Plan.Group, Plan.Raft.Node);

    /// <summary>Opens the folder of a node that has run before.</summary>
    /// <exception cref="UsageException">There is no such folder, or a process uses it.</exception>
    public static OfflineSystem Open(StoppedNode plan) => Path.Combine(plan.Folder, "journal.db") is var journal
        && File.Exists(journal)
            ? Make(plan)
            : throw new UsageException(
                $"{journal}: there is no such file, so {plan.Name} never ran with this data folder");

    /// <summary>Opens a folder, and creates it if it does not exist.</summary>
    /// <exception cref="UsageException">The folder cannot be created, or a process uses it.</exception>
    public static OfflineSystem Make(StoppedNode plan)
    {
        if (plan.Store is not null)
            return new OfflineSystem(plan);
        UnlockedJournal.RefuseIfOpen(plan.Folder);
        try
        {
            DurableFile.MakeFolder(plan.Folder, isPrivate: false);
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"{plan.Folder}: the data folder cannot be used: {broken.Message}");
        }

        // Each step takes this lock again, and would report its refusal as damage.
        var offline = new OfflineSystem(plan);
        NodeLock.TryTake(offline._system, plan.Raft, offline.NameOnDisk, out var refusal)?.Dispose();
        if (refusal is null)
            return offline;
        offline._system.Dispose();
        throw new UsageException(refusal.Message);
    }

    /// <summary>The same node's replica of another group in the folder, such as a shard.</summary>
    public OfflineNode NodeOf(string group) => new(_system, group, Plan.Raft);

    /// <summary>Reads the node's journal.</summary>
    /// <exception cref="UsageException">It has nothing of this node, but the data of others.</exception>
    public async Task<JournalReport> Read(Action<JournalRecord> each)
    {
        var report = await Node.Read(each);
        if (report is not { Damage: null, Ledger.Bootstrap: null }
            || StoredNodes.In(Plan.Folder).List().FindAll(one => one.Id != NameOnDisk) is not [_, ..] others)
            return report;
        throw new UsageException(
            $"{Plan.Folder} has nothing of the node {Plan.Name} in the group {Plan.Group}. As raft-GROUP-NODE, it has "
            + $"{string.Join(", ", others.Take(MostNamed).Select(one => one.Id))}. For an application, use its "
            + "appsettings.json and --group");
    }

    /// <summary>Makes the node ask clients for tokens from its start, before it has read its users.</summary>
    public void RequireTokens() => DurableFile.Create(_folder!.NeedsTokens);

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        _folder?.Dispose();
    }
}
