using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>The store with <c>raft.founders = none</c>.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FoundingSpecs
{
    private static readonly int[] Nodes = [1, 2, 3];

    [Fact]
    public Task The_store_waits_is_ordered_serves_loses_all_volumes_and_waits_again() =>
        LiveAndLose(ProcessCluster.Prepare(3));

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public Task Under_autopilot_it_does_the_same() => LiveAndLose(ProcessCluster.PrepareWithOneSeed(3, ""));

    private static async Task LiveAndLose(ProcessCluster prepared)
    {
        await using var cluster = prepared;
        await StartAndWait(cluster);

        var order = await Bootstrap(cluster);

        Assert.True(order.Code == 0, order.Error);
        Assert.Contains($"has no data in {Path.Combine(cluster.Data, "node-3")}", order.Error);
        (await cluster.Put(2, "key", "value")).EnsureSuccessStatusCode();
        Assert.Null((await cluster.Status(1))!.Hint);
        Assert.Contains("This cluster is not new", (await Bootstrap(cluster)).Error);

        foreach (var node in Nodes)
            await cluster[node].Kill();
        Directory.Delete(cluster.Data, recursive: true);
        await StartAndWait(cluster);
    }

    private static async Task StartAndWait(ProcessCluster cluster)
    {
        foreach (var node in Nodes)
            cluster.Start(node, "--set", "raft.founders=none");
        await cluster.Until("each log asks for the order", () => Task.FromResult(
            Nodes.All(node => cluster[node].Output.Contains("run raft bootstrap", StringComparison.Ordinal))));
        await cluster.Until("all members answer", async () => (await Bootstrap(cluster, "--dry-run")).Code == 0);
        foreach (var node in Nodes)
        {
            await cluster.Until("it listens", async () => await cluster.Status(node) is not null);
            var (status, body) = await cluster.Send(node, HttpMethod.Get, "/health/ready");
            Assert.Equal((200, 503), ((await cluster.Send(node, HttpMethod.Get, "/health/live")).Status, status));
            Assert.Matches("check its data folder.*raft bootstrap", $"{body}");
        }
    }

    private static Task<CliRun> Bootstrap(ProcessCluster cluster, params string[] more) =>
        CliRun.Run(["bootstrap", "--nodes", cluster.Nodes, "--timeout", "4m", .. more]);
}
