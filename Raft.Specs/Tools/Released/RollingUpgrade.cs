using Raft.Specs.Tools.Chaos;

namespace Raft.Specs.Tools.Released;

/// <summary>
/// Upgrades a cluster from a released version node by node, and goes back in the same way, while clients read and
/// write. After each step all nodes must have the same state, and each feature must work or get its typed answer.
/// </summary>
internal static class RollingUpgrade
{
    /// <summary>A client that gets no answer in this time has lost its request.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Runs all steps. Returns what the clients saw.</summary>
    /// <param name="cluster">Nodes with the released version.</param>
    /// <param name="isLeaderLast">Whether the leader is the last node of each way, or the first.</param>
    /// <param name="say">Gets a line for each step.</param>
    public static async Task<RestartResult> Run(IUpgradeCluster cluster, bool isLeaderLast, Action<string> say)
    {
        var steps = 0;
        foreach (var isReleased in new[] { false, true })
        {
            var leader = await cluster.Leader();
            var order = MixedCluster.Members.OrderBy(node => isLeaderLast ? node == leader : node != leader).ToList();
            // The node that has the present version for the longest time.
            var asked = isReleased ? order[^1] : order[0];
            foreach (var node in order)
            {
                cluster.Seen.Phase = $"node-{node} {(isReleased ? "back to" : "from")} {cluster.Release.Version}";
                await cluster.Stop(node);
                // When the last node is upgraded, a later feature would work, and there would be no way back.
                if (node == order[^1] && !isReleased)
                    await cluster.TryLaterFeatures(asked);
                await cluster.Return(node, isReleased);
                await cluster.UseFeatures(asked);
                if (node != order[^1])
                    await cluster.TryLaterFeatures(asked);
                await cluster.AssertSameState();
                steps++;
                say($"{cluster.Seen.Phase}: the longest request took "
                    + $"{cluster.Seen.TakeLongest().TotalMilliseconds:F0} ms");
            }
        }

        await cluster.AssertNothingIsLost();
        return cluster.Seen.Result(steps);
    }
}
