using Raft.Specs.Tools.Chaos;

namespace Raft.Specs.Tools.Released;

/// <summary>
/// Upgrades two nodes from the last release, takes them back, and then upgrades all three, while clients read and
/// write. After each step all nodes must have the same state, and each feature must work.
/// </summary>
internal static class RollingUpgrade
{
    /// <summary>A client that gets no answer in this time has lost its request.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Runs all steps. Returns what the clients saw.</summary>
    /// <param name="cluster">Nodes with the released version.</param>
    /// <param name="isLeaderLast">Whether the leader is the last node to be upgraded, or the first.</param>
    /// <param name="say">Gets a line for each step.</param>
    public static async Task<RestartResult> Run(IUpgradeCluster cluster, bool isLeaderLast, Action<string> say)
    {
        var leader = await cluster.Leader();
        var order = MixedCluster.Members.OrderBy(node => isLeaderLast ? node == leader : node != leader).ToList();
        (int Node, bool IsReleased)[] steps =
        [
            (order[0], false), (order[1], false), (order[1], true), (order[0], true),
            .. order.Select(node => (node, false)),
        ];
        foreach (var (node, isReleased) in steps)
        {
            cluster.Seen.Phase = $"node-{node} {(isReleased ? "back to" : "from")} {cluster.Release.Version}";
            await cluster.Stop(node);
            await cluster.Return(node, isReleased);
            await cluster.UseFeatures(order[0]);
            await cluster.AssertSameState();
            say($"{cluster.Seen.Phase}: the longest request took {cluster.Seen.TakeLongest().TotalMilliseconds:F0} ms");
        }

        await cluster.AssertNothingIsLost();
        return cluster.Seen.Result(steps.Length);
    }
}
