using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Offline;

namespace Raft.Specs.Pure.Operations;

/// <summary>A simulated data folder, which carries out the steps of a <see cref="RestorePlan"/>.</summary>
/// <param name="nodes">The nodes that may have data in it.</param>
internal sealed class SimulatedFolder(params (string Group, Server Server)[] nodes)
{
    /// <summary>The persistence ids that have the marker of an unfinished restore.</summary>
    public HashSet<string> Markers { get; } = [];

    /// <summary>The stored number of shards, or null.</summary>
    public int? Shards { get; set; }

    /// <summary>What a listing of the folder gives.</summary>
    public List<StoredNode> List() =>
    [
        .. from node in nodes
           let id = StoredNode.IdOf(node.Group, node.Server.Id)
           let stored = StoredNode.Of(id, node.Server.Node.Disk.Records)
           where stored is not null || Markers.Contains(id)
           select stored ?? new StoredNode(id, node.Server.Id.Value, StoredKind.UnfinishedRestore),
    ];

    /// <summary>Stops its nodes, and empties it.</summary>
    public void Wipe()
    {
        Array.ForEach(nodes, node => node.Server.Wipe());
        Markers.Clear();
        Shards = null;
    }

    /// <summary>Carries out a plan, or its steps before the one at which the command is killed.</summary>
    public void Restore(RestorePlan plan, Backup backup, RestoreStep? killedAt = null)
    {
        var server = nodes.Single(node => StoredNode.IdOf(node.Group, node.Server.Id) == plan.Id).Server;
        var data = List().FindAll(one => one.Kind == StoredKind.Data);
        var steps = plan.Steps(data.Exists(one => one.Id == plan.Id), Shards ?? 0, () => data.Count > 0);
        foreach (var step in steps.TakeWhile(step => step != killedAt))
        {
            var disk = server.Node.Disk;
            switch (step)
            {
                case RestoreStep.StoreCount: Shards = plan.Shard!.Count; break;
                case RestoreStep.Mark: Markers.Add(plan.Id); break;
                case RestoreStep.DeleteState: server.Wipe(); break;
                case RestoreStep.SaveSnapshot: disk.Restore(plan.WriteImage(disk, backup.CopyImageTo)); break;
                case RestoreStep.Unmark: Markers.Remove(plan.Id); break;
                default: throw new NotSupportedException($"{step}");
            }
        }
    }
}
