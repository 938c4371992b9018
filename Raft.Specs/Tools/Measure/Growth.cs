using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Measures what a write costs in a cluster of a size, with values of a size.</summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="ValueBytes">The size of each value.</param>
internal sealed record Growth(int Nodes, int ValueBytes)
{
    private const int Clients = 64;
    private const int Keys = 1000;
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);

    /// <summary>The sizes of a cluster, and then the sizes of a value.</summary>
    public static readonly Growth[] All =
        [new(1, 128), new(3, 128), new(5, 128), new(7, 128), new(3, 16), new(3, 1 << 10), new(3, 1 << 16)];

    /// <summary>Runs it on real processes, after a warm-up.</summary>
    public async Task<GrowthReport> Run(Action<string, double> progress)
    {
        var what = $"{Nodes} nodes, values of {ValueBytes} bytes";
        progress(what, 0);
        await using var cluster = await ProcessCluster.Start(Nodes);
        var processes = cluster.Running.Select(node => cluster[node]).ToList();
        var leader = cluster.AddressOf(await cluster.Leader());
        await Write(leader, WarmUp);
        progress(what, 0.5);
        var before = HostProcess.CpuOf(processes);
        var seen = await Write(leader, Duration);
        var spent = HostProcess.CpuOf(processes) - before;
        var memory = processes.Max(process => process.Memory.Now);
        return new GrowthReport(seen.PerSecond, spent / seen.Writes.Count, memory);
    }

    private Task<BenchReport> Write(Uri leader, TimeSpan duration) => Load.Run(leader, new BenchPlan
    {
        Clients = Clients,
        Keys = Keys,
        ValueBytes = ValueBytes,
        ReadPercent = 0,
        Duration = duration,
    });
}

/// <summary>The result of a load on a cluster.</summary>
/// <param name="PerSecond">The writes in a second.</param>
/// <param name="Processors">The processor time of all nodes together for one write.</param>
/// <param name="WorkingSet">The memory of the largest node, in bytes.</param>
internal sealed record GrowthReport(double PerSecond, TimeSpan Processors, long WorkingSet);
