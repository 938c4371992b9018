using Raft.Actors.Hosting;
using Raft.Specs.InProcess.Groups.Backups;

namespace Raft.Specs.InProcess.Groups;

/// <summary>Causes the problems of the work that runs beside a node.</summary>
internal static class WorkFaults
{
    public static Fault BreakService(Ward ward)
    {
        var (leader, isBroken) = (ward.Start(), true);
        var job = new LeaderJob(
            leader.Group(), "Billing", (_, _) => isBroken ? throw new IOException("no printer") : Task.CompletedTask);
        _ = ward.Cluster.Start(() => job.Run(default));
        return new(leader, leader, _ => isBroken = false);
    }

    public static Fault BreakBackups(Ward ward, bool isOverdue)
    {
        var (node, bucket) = (ward.Start(nodes: 1), new Bucket { IsFull = true });
        ward.Restart(node, settings => settings with
        {
            Backups = settings.Backups with { Every = TimeSpan.FromSeconds(4) },
            BackupTarget = bucket,
        });
        return new(node, isOverdue ? null : node, _ => bucket.IsFull = false);
    }

    public static Fault OutrunLogBackup(Ward ward)
    {
        var (users, bucket) = (new Tables.UserTables(ward, nodes: 1), new Bucket());
        ward.Restart(ward.Leader, settings => settings with
        {
            Backups = settings.Backups with { Every = TimeSpan.FromHours(1), Log = TimeSpan.FromSeconds(2) },
            BackupTarget = bucket,
            SnapshotEveryEntries = 2,
            RetainEntries = 0,
            TransferLogBytes = 0,
        });
        ward.Pass(10);
        bucket.IsAlmostFull = true;
        for (var key = 0; key < 10; key++)
        {
            users.Send(new Tables.UserTables.Put(key, "ana"));
            ward.Pass(0.1);
        }

        return new(ward.Leader, ward.Leader, _ => bucket.IsAlmostFull = false);
    }
}
