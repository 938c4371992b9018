using Raft.Specs.Chaos;
using Raft.Specs.Processes;

namespace Raft.Specs.Released;

/// <summary>
/// Upgrades a cluster from a released version node by node, and goes back in the same way, while clients read and
/// write. After each step all nodes must have the same state, and each feature must work or get its typed answer.
/// </summary>
/// <param name="release">The released version.</param>
/// <param name="say">Gets a line for each step.</param>
internal sealed class RollingUpgrade(Release release, Action<string> say)
{
    // A client that gets no answer in this time has lost its request.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Runs all steps. Returns what the clients saw.</summary>
    /// <param name="elections">The nodes' settings for elections.</param>
    /// <param name="isLeaderLast">Whether the leader is the last node of each way, or the first.</param>
    /// <param name="rest">
    /// A longer pause between the requests of a client, which leaves CPU for the starts. A node stops under full load.
    /// </param>
    public async Task<RestartResult> Run(string elections, bool isLeaderLast, TimeSpan rest = default)
    {
        await using var cluster = await MixedCluster.Start(release, elections);
        var (_, opened) = await cluster.Nodes.Send(1, HttpMethod.Post, "/v1/sessions");
        var session = opened.GetProperty("session").ToString();
        var first = await Repeat(cluster, 1, session);
        await using var clients = new RestartClients(
            [.. MixedCluster.Members.Select(cluster.Nodes.AddressOf)], MixedCluster.Token, Patience);
        var step = 0;
        foreach (var isReleased in new[] { false, true })
        {
            var leader = await cluster.Nodes.Leader();
            var order = MixedCluster.Members.OrderBy(node => isLeaderLast ? node == leader : node != leader).ToList();
            foreach (var node in order)
            {
                clients.Phase = $"node-{node} {(isReleased ? "back to" : "from")} {release.Commit}";
                await BeginFullLoad(cluster.Nodes, clients);
                await cluster.Stop(node);
                clients.Rest = rest;
                await cluster.Return(node, isReleased);
                await cluster.Nodes.Until(
                    $"node-{node} is ready", () => clients.IsReady(cluster.Nodes.AddressOf(node)));
                Assert.Equal(first, await Repeat(cluster, node, session));
                // Only a node of the present version knows all features. At the end there is none.
                var asked = isReleased ? order[^1] : order[0];
                await HttpFeatures.Use(cluster.Nodes, asked, release.Level, isMixed: node != order[^1], ++step);
                if (node == order[1])
                    await cluster.ChangeMembers(asked);
                await cluster.AssertSameState();
                say($"{clients.Phase}: the longest request took {clients.TakeLongest().TotalMilliseconds:F0} ms");
            }
        }

        var seen = await clients.Stop(step);
        foreach (var node in MixedCluster.Members)
            await AssertHasAll(cluster.Nodes, node, clients.Acknowledged);
        return seen;
    }

    private static Task BeginFullLoad(ProcessCluster nodes, RestartClients clients)
    {
        clients.Rest = default;
        var enough = clients.Requests + 100;
        return nodes.Until("the clients send at full load", () => Task.FromResult(clients.Requests >= enough));
    }

    private static async Task AssertHasAll(
        ProcessCluster nodes, int node, IReadOnlyDictionary<string, string> acknowledged)
    {
        Assert.NotEmpty(acknowledged);
        var lost = new List<string>();
        foreach (var (key, value) in acknowledged)
        {
            if (await nodes.Get(node, key) is var stored && stored != value)
                lost.Add($"{key} is {stored} on node-{node}, and {value} was acknowledged");
        }

        Assert.Empty(lost);
    }

    /// <summary>A write with the same number in its session has its first answer on every version.</summary>
    private static async Task<string> Repeat(MixedCluster cluster, int node, string session)
    {
        var (status, body) = await cluster.Nodes.Send(
            node, HttpMethod.Put, "/v1/kv/once", "1", ("X-Raft-Session", session), ("X-Raft-Sequence", "1"));
        Assert.Equal(200, status);
        return body.ToString();
    }
}
