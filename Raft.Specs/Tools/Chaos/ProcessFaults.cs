namespace Raft.Specs.Tools.Chaos;

/// <summary>The kinds of faults for processes and disks.</summary>
internal static class ProcessFaults
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(3);

    public static List<Fault> Of(ChaosCluster cluster, bool canFillDisks, ChaosBackup backup)
    {
        var faults = new List<Fault>
        {
            new("kill -9", 4, Short, context => Kill(cluster, context)),
            new("restart", 2, Short, context => Restart(cluster, context)),
            new("all down", 1, Short, context => AllDown(cluster, context)),
            new("backup", 1, Short, context => Save(backup, context)),
        };
        if (canFillDisks)
            faults.Add(new Fault("disk full", 2, Short, context => FillDisk(cluster, context)));
        // SIGSTOP exists only on Unix.
        if (!OperatingSystem.IsWindows())
            faults.Add(new Fault("pause", 3, TimeSpan.FromSeconds(5), context => Pause(cluster, context)));
        return faults;
    }

    private static async Task Kill(ChaosCluster cluster, FaultContext context)
    {
        var victim = await context.Victim(cluster.Size);
        context.Say(ChaosCluster.NameOf(victim));
        await cluster.Kill(victim);
        await context.Last();
        cluster.Start(victim);
    }

    private static async Task Restart(ChaosCluster cluster, FaultContext context)
    {
        var victim = await context.Victim(cluster.Size);
        context.Say(ChaosCluster.NameOf(victim));
        await cluster.Stop(victim);
        cluster.Start(victim);
        await context.Last();
    }

    // This is no fault, but the others must not break it, and it must not break the clients.
    private static async Task Save(ChaosBackup backup, FaultContext context)
    {
        context.Say("of the whole store");
        await backup.Take(Short);
    }

    private static async Task AllDown(ChaosCluster cluster, FaultContext context)
    {
        context.Say("every node");
        await Task.WhenAll(cluster.Nodes.Select(cluster.Kill));
        await context.Last();
        cluster.RestartEnded();
    }

    private static async Task Pause(ChaosCluster cluster, FaultContext context)
    {
        var victim = await context.Victim(cluster.Size);
        context.Say(ChaosCluster.NameOf(victim));
        cluster.Signal(victim, "STOP");
        await context.Last();
        cluster.Signal(victim, "CONT");
    }

    // The node cannot write, so it ends. Its disk is still full at its first restart, which it must handle too.
    private static async Task FillDisk(ChaosCluster cluster, FaultContext context)
    {
        var victim = await context.Victim(cluster.Size);
        context.Say(ChaosCluster.NameOf(victim));
        cluster.MayEnd(victim, true);
        cluster.Disks[victim - 1].Fill();
        await context.Last();
        cluster.Start(victim);
        cluster.MayEnd(victim, true);
        await Task.Delay(TimeSpan.FromSeconds(1));
        cluster.Disks[victim - 1].Free();
        cluster.Start(victim);
    }
}
