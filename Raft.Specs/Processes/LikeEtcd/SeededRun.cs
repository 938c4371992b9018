using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>The seeds and the nodes of the runs in this folder.</summary>
internal static class SeededRun
{
    /// <summary>All nodes take frequent snapshots. The first has its store in memory, the others on disk.</summary>
    public static string[] OptionsOf(int node) =>
    [
        "--set", "raft.snapshot.every-entries=40", "--set", "raft.snapshot.retain-entries=5",
        .. node == 1 ? [] : (string[])["--set", "raft.state-memory=1KiB"],
    ];

    /// <summary>RAFT_ETCD_SEEDS seeds from RAFT_ETCD_SEED on.</summary>
    public static IEnumerable<int> Seeds(int usually) =>
        Enumerable.Range(Number("RAFT_ETCD_SEED") ?? 1, Number("RAFT_ETCD_SEEDS") ?? usually);

    public static int? Number(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), out var number) ? number : null;

    public static async Task StartNodes(ProcessCluster cluster)
    {
        for (var node = 1; node <= cluster.Size; node++)
            cluster.Start(node, OptionsOf(node));
        await cluster.Leader();
    }
}
