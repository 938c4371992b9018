using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Offline;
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
        await using (var file = File.Create(path + ".part"))
        {
            await backup.WriteTo(file);
            file.Flush(flushToDisk: true);
        }

        File.Move(path + ".part", path, overwrite: true);       // a failure leaves the last backup as it is
    }

    // The configuration has raft.node, raft.members and the connection strings of an empty data folder.
    public static async Task Restore(string hocon, string group, string path)
    {
        using var system = ActorSystem.Create("restore", Akka.Configuration.ConfigurationFactory.ParseString(hocon)
            .WithFallback(RaftSettings.DefaultConfig()));
        var settings = RaftSettings.Create(system.Settings.Config.GetConfig("raft"));
        using var backup = Backup.Open(File.OpenRead(path));
        await new OfflineNode(system, group, settings)
            .Restore(backup, [.. settings.InitialConfiguration.Members.Values]);
    }
}
