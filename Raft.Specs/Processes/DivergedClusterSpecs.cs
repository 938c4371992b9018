using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Three processes, of which one has another state.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class DivergedClusterSpecs
{
    private const string Admin = "the-token-of-an-administrator";

    private static readonly string[] WithToken = ["--set", $"raft.host.http.tokens.admin=[\"{Admin}\"]"];

    [Fact]
    public async Task All_nodes_report_it_and_one_command_repairs_it()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        cluster.Show(Admin);
        for (var node = 1; node <= cluster.Size; node++)
            cluster.Start(node, WithToken);
        var odd = (await cluster.Leader() % 3) + 1;
        // A node that starts accepts the token of a user only when it has caught up.
        var user = (await Run(Admin, "user", "add", "ana")).Output.Trim();
        Assert.Equal(0, (await Run(Admin, "user", "grant", "ana", "admin")).Code);
        using (await cluster.Put(odd, "balance", "9000")) { }
        var (_, skipped) = await cluster.Send(odd, HttpMethod.Put, "/v1/kv/balance", "1000");
        Assert.Equal("1000", await cluster.Get(odd, "balance"));
        await cluster[odd].Kill();
        Assert.Equal(0, (await CliRun.Run(
            "recover", "--skip", $"{skipped.GetProperty("index")}", "--config", cluster.ConfigOf(odd), "--data",
            cluster.Data)).Code);

        cluster.Start(odd, WithToken);
        await cluster[odd].WaitForOutput("listens:");

        foreach (var node in cluster.Running)
        {
            await cluster[node].WaitForOutput($"the state of node-{odd} differs from the majority");
            Assert.Matches($@"raft_state_diverged\S+ {(node == odd ? 2 : 1)}\n", await cluster.Metrics(node));
            Assert.Equal(node == odd ? 503 : 200, (await cluster.Send(node, HttpMethod.Get, "/v1/kv/balance")).Status);
        }

        await cluster[odd].Kill();
        var copy = Path.Combine(cluster.Data, "copy");
        var folder = Directory.CreateDirectory(Path.Combine(copy, $"node-{odd}")).FullName;
        foreach (var file in Directory.GetFiles(Path.Combine(cluster.Data, $"node-{odd}"), "*.db*"))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        Assert.Contains("differs from the majority", (await Recover(copy)).Error);
        cluster.Start(odd, WithToken);
        await cluster.Until("the node has applied its log", async () =>
            (await cluster.Status(odd))?.AppliedIndex >= skipped.GetProperty("index").GetInt64());

        Assert.Equal(1, (await Run(Admin, "hash")).Code);
        Assert.Equal(1, (await Run(Admin, "reset", "node-9")).Code);
        await cluster.Until("the node knows its users", async () =>
            (await CliRun.Run("hash", "--nodes", $"{cluster.AddressOf(odd)}", "--token", user)).Code == 0);

        var reset = await Run(user, "reset", $"node-{odd}");

        Assert.StartsWith($"node-{odd} has the state of node-", reset.Output + reset.Error, StringComparison.Ordinal);
        Assert.Equal("1000", await cluster.Get(odd, "balance"));
        await cluster.Until("no node has an alarm", async () =>
            (await Task.WhenAll(cluster.Running.Select(cluster.Status))).All(status => status is { Alarm: null }));
        Assert.Equal(0, (await Run(Admin, "hash")).Code);

        var rescue = Directory.CreateDirectory(Path.Combine(cluster.Data, "rescue")).FullName;
        Directory.Move(
            Path.Combine(cluster.Data, $"node-{odd}", "snapshots.db-reset", $"raft-kv-node-{odd}"),
            Path.Combine(rescue, $"node-{odd}"));
        Assert.Equal(0, (await Recover(rescue)).Code);

        Task<CliRun> Recover(string data) => CliRun.Run(
            "recover", "--members", $"node-{odd}=127.0.0.1:1", "--yes", "--config", cluster.ConfigOf(odd), "--data",
            data);

        Task<CliRun> Run(string token, params string[] words) =>
            CliRun.Run([.. words, "--nodes", cluster.Nodes, "--token", token, "--timeout", "60s"]);
    }
}
