using Raft.Host.Bench;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Tools.Measure;

/// <summary>Compares the store with the last release, or with itself without hashes.</summary>
internal static class KeyRates
{
    private static readonly BenchPlan Writes = new()
    {
        Clients = 64,
        Keys = 100_000,
        ValueBytes = 128,
        ReadPercent = 0,
        Duration = TimeSpan.FromSeconds(2),
    };

    /// <summary>Returns whether no rate is more than a tenth below that of the release.</summary>
    public static Task<bool> Run(int starts) => new ByTurns(Release.Last, Least: 0.9, starts, Turns: 5)
    {
        Fill = cluster => Rate(cluster, Writes with { Duration = null, Count = 3 * Writes.Keys }),
    }.Compare(
        ("64 writers", cluster => Rate(cluster, Writes)),
        ("64 readers", cluster => Rate(cluster, Writes with { ReadPercent = 100 })),
        ("1 writer", cluster => Rate(cluster, Writes with { Clients = 1 })));

    /// <summary>Returns whether the hashes and their comparison cost at most 5 % of the write rate.</summary>
    public static Task<bool> RunHashing() => new ByTurns(null, Least: 0.95, Starts: 6, Turns: 6)
    {
        Setting = "raft.compare-interval=0s",
        Fill = cluster => Rate(cluster, Writes with { Duration = null, Count = Writes.Keys }),
    }.Compare(("64 writers", cluster => Rate(cluster, Writes)));

    private static async Task<double> Rate(ProcessCluster cluster, BenchPlan plan) =>
        (await Load.Run(cluster.AddressOf(await cluster.Leader()), plan)).PerSecond;
}
