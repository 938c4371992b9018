using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Released;

/// <summary>Nodes of Raft.Host, and clients over HTTP.</summary>
internal sealed class WritingStore(MixedCluster cluster, RestartClients clients) : IWritingCluster
{
    public static async Task<IWritingCluster> Start(Release release)
    {
        var cluster = await MixedCluster.Start(release, UpgradePace.Shared);
        var clients = cluster.StartClients(ProcessCluster.MaxWait);
        clients.Rest = UpgradePace.Shared.Rest / 4;
        return new WritingStore(cluster, clients);
    }

    public async Task<List<int>> Leaders() => [await cluster.Nodes.Leader()];

    public Task Stop(int node) => cluster.Stop(node);

    public Task Kill(int node) => cluster.Nodes[node].Kill();

    public async Task Return(int node, bool isReleased)
    {
        await cluster.Return(node, isReleased);
        await cluster.Nodes.Until($"node-{node} is ready", () => clients.IsReady(cluster.Nodes.AddressOf(node)));
    }

    public Task WritesContinue()
    {
        var enough = clients.Seen.Requests + 50;
        return cluster.Nodes.Until("the clients are served", () => Task.FromResult(clients.Seen.Requests >= enough));
    }

    public async Task<int> AssertNothingIsLost()
    {
        await clients.Stop();
        Assert.Empty(clients.Seen.Result(0).Failures);
        await cluster.AssertSameState();
        await cluster.AssertHas(clients.Acknowledged, MixedCluster.Members);
        return clients.Acknowledged.Count;
    }

    public async ValueTask DisposeAsync()
    {
        await clients.DisposeAsync();
        await cluster.DisposeAsync();
    }
}
