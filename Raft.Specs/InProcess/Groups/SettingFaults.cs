using Raft.Actors;
using Raft.Actors.Security;

namespace Raft.Specs.InProcess.Groups;

/// <summary>Causes the problems of a node that is set up badly.</summary>
internal static class SettingFaults
{
    public static Fault WrongSecret(Ward ward) => AddWith(
        ward, settings => settings with { Secret = ClusterSecret.Of("another secret than theirs"u8) });

    public static Fault WrongCluster(Ward ward) => AddWith(ward, settings => settings with { ClusterId = "staging" });

    public static Fault SmallDisk(Ward ward)
    {
        var node = ward.Start(nodes: 1);
        var disk = node.ImagesOf(ward.Group);
        disk.FreeBytes = 1 << 20;
        return new(node, node, _ => disk.FreeBytes = 1 << 30);
    }

    private static Fault AddWith(Ward ward, Func<RaftSettings, RaftSettings> slip)
    {
        ward.Start();
        var added = ward.Join();
        ward.Erase(added);
        ward.Restart(added, slip);
        ward.Cluster.Wait(
            ward.Cluster.Start(() => ward.Leader.Group().Client.Members.AddLearner(Ward.MemberOf(added), Ward.Limit)));
        return new(added, added, _ =>
        {
            ward.Erase(added);
            ward.Restart(added);
        });
    }
}
