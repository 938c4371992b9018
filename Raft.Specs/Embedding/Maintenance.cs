using Microsoft.Extensions.Configuration;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Shop;

public static class Maintenance
{
    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(1);

    public static Task<CommandAnswer> AddNode(RaftGroup group, string name, string address) =>
        group.Client.Members.AddVoter(new Member(new NodeId(name), address), Wait);

    public static Task<CommandAnswer> RemoveNode(RaftGroup group, string name) =>
        group.Client.Members.Remove(new NodeId(name), Wait);

    public static async Task Save(RaftGroup group, string path)
    {
        // A backup has what this node has applied, which is old if the node is cut off.
        if (await group.Client.Barrier(Wait) is not ReadAnswer.Value and var refused)
            throw new TimeoutException($"the node may lack committed writes: {refused}");
        using var backup = await group.Client.Backup(Wait);
        await backup.SaveTo(path);       // a failure never leaves half a backup
    }

    // The section is the one that the host passes to WithRaftGroup.
    public static async Task Restore(string group, IConfigurationSection settings, string path)
    {
        using var backup = Backup.Open(File.OpenRead(path));
        await RaftOffline.Open(group, settings, node => node.Restore(backup));
    }
}
