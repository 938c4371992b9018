using Raft.Specs.Host;

namespace Raft.Specs.Processes;

/// <summary>Three processes, of which one has another state.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class DivergedClusterSpecs
{
    [Fact]
    public async Task All_nodes_report_it_and_one_command_repairs_it()
    {
        await using var cluster = await ProcessCluster.Start(3);
        var odd = (await cluster.Leader() % 3) + 1;
        using (await cluster.Put(odd, "balance", "9000")) { }
        var (_, skipped) = await cluster.Send(odd, HttpMethod.Put, "/v1/kv/balance", "1000");
        Assert.Equal("1000", await cluster.Get(odd, "balance"));
        await cluster[odd].Kill();
        Assert.Equal(0, (await Cli.Run(
            "recover", "--skip", $"{skipped.GetProperty("index")}", "--config", cluster.ConfigOf(odd), "--data",
            cluster.Data)).Code);

        cluster.Start(odd);

        foreach (var node in cluster.Running)
        {
            await cluster[node].WaitForOutput($"the state of node-{odd} differs from the majority");
            Assert.Matches($@"raft_state_diverged\S+ {(node == odd ? 2 : 1)}\n", await cluster.Metrics(node));
            Assert.Equal(node == odd ? 503 : 200, (await cluster.Send(node, HttpMethod.Get, "/v1/kv/balance")).Status);
        }

        Assert.Equal(1, (await Cli.Run("hash", "--nodes", cluster.Nodes)).Code);
        Assert.Equal(1, (await Cli.Run("reset", "node-9", "--nodes", cluster.Nodes)).Code);

        var reset = await Cli.Run("reset", $"node-{odd}", "--nodes", cluster.Nodes, "--timeout", "60s");

        Assert.StartsWith($"node-{odd} has the state of node-", reset.Output + reset.Error, StringComparison.Ordinal);
        Assert.Equal("1000", await cluster.Get(odd, "balance"));
        await cluster.Until("no node has an alarm", async () =>
            (await Task.WhenAll(cluster.Running.Select(cluster.Status))).All(status => status is { Alarm: null }));
        Assert.Equal(0, (await Cli.Run("hash", "--nodes", cluster.Nodes)).Code);
    }
}
