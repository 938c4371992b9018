using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>The way to <c>raft.founders = none</c> and back, as upgrade.md describes it.</summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class FoundersUpgradeSpecs
{
    private static readonly int[] Nodes = [1, 2, 3];

    [Fact]
    public async Task A_cluster_moves_to_none_node_by_node_and_rolls_back_with_all()
    {
        var old = await Release.Of("0.5.0").Program();
        await using var cluster = ProcessCluster.Prepare(3);
        List<string> keys = [];
        Array.ForEach(Nodes, node => Start(cluster, node, old, "all"));
        await WriteAndReadAll(1);

        await Restart(1, null, "all");
        await cluster[1].WaitForOutput("could found itself again");
        Assert.Contains(
            "set raft.founders = none", (await CliRun.RunPatiently("status", "--nodes", cluster.Nodes)).Error);

        foreach (var node in Nodes)
            await Restart(node, null, "none");
        Assert.DoesNotContain("hint", (await CliRun.RunPatiently("status", "--nodes", cluster.Nodes)).Error);
        Assert.DoesNotContain("could found itself again", cluster.Logs());

        foreach (var node in Nodes)
            await Restart(node, old, "all");

        async Task Restart(int node, string? program, string founders)
        {
            await cluster[node].Kill();
            Start(cluster, node, program, founders);
            await WriteAndReadAll(node);
        }

        async Task WriteAndReadAll(int node)
        {
            await cluster.Leader();
            keys.Add($"key-{keys.Count}");
            await cluster.Until("it writes", async () => (await cluster.Put(node, keys[^1], "1")).IsSuccessStatusCode);
            foreach (var key in keys)
                Assert.Equal("1", await cluster.Get(node, key));
        }
    }

    [Fact]
    public async Task One_node_with_none_keeps_older_ones_from_founding_and_the_order_asks_for_their_upgrade()
    {
        var old = await Release.Of("0.5.0").Program();
        await using var cluster = ProcessCluster.Prepare(3);
        Start(cluster, 1, null, "none");
        Start(cluster, 2, old, "all");
        Start(cluster, 3, old, "all");

        await cluster[2].WaitForOutput("node-1 objects");
        await cluster[3].WaitForOutput("node-1 objects");

        await Wait.For(
            "the order is refused", () => CliRun.Run("bootstrap", "--nodes", $"{cluster.AddressOf(1)}"),
            order => order.Code == 1 && order.Error.Contains("Upgrade it first", StringComparison.Ordinal));
        Assert.Equal(0, (await cluster.Status(2))!.LastIndex);
    }

    private static void Start(ProcessCluster cluster, int node, string? program, string founders)
    {
        File.AppendAllText(cluster.ConfigOf(node), $"raft.founders = {founders}\n");
        cluster.StartProgram(node, program);
    }
}
