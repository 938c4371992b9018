using Raft.Host.Bench;
using Raft.Specs.Processes;
using Raft.Specs.Released;

namespace Raft.Specs.Measure;

/// <summary>Compares the store with the last version without a history, by HTTP.</summary>
internal static class KeyRates
{
    public const string Usage = $"rates: writes and reads of 100,000 keys, beside {Version}";

    private const string Version = "0.0.2";

    private static readonly BenchPlan Writes = new()
    {
        Clients = 64,
        Keys = 100_000,
        ValueBytes = 128,
        ReadPercent = 0,
        Duration = TimeSpan.FromSeconds(2),
    };

    /// <summary>Returns whether no rate is lower than that of the released version.</summary>
    public static Task<bool> Run() => new ByTurns(Release.Of(Version), Least: 1, Starts: 3, Turns: 5)
    {
        Fill = cluster => Rate(cluster, Writes with { Duration = null, Count = 3 * Writes.Keys }),
    }.Compare(
        ("64 writers", cluster => Rate(cluster, Writes)),
        ("64 readers", cluster => Rate(cluster, Writes with { ReadPercent = 100 })),
        ("1 writer", cluster => Rate(cluster, Writes with { Clients = 1 })));

    private static async Task<double> Rate(ProcessCluster cluster, BenchPlan plan) =>
        (await Load.Run(cluster.AddressOf(await cluster.Leader()), plan)).PerSecond;
}
