using System.Text.Json;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// Transactions that 0.1.0 accepted and that are over the budget today, before and during an upgrade.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class OverBudgetUpgradeSpecs
{
    private const int Keys = 9;

    [Fact]
    public async Task A_node_that_a_transaction_has_stopped_starts_with_all_its_data()
    {
        await using var nodes = ProcessCluster.Prepare(1);
        nodes.LimitHeap(512 << 20);
        nodes.StartProgram(1, await Release.Of("0.1.0").Program());
        await Fill(nodes, await nodes.Leader());
        var stopping = Record.ExceptionAsync(() => Run(nodes, 1, reads: 127));
        Assert.NotEqual(0, await nodes[1].Exit(ProcessCluster.MaxWait));
        await stopping;

        nodes.StartProgram(1, null);
        await nodes.Leader();

        Assert.Equal("127", await nodes.Get(1, "written"));
        Assert.Equal(1_000_000, (await nodes.Get(1, $"large/{Keys - 1}"))?.Length);
        Assert.Contains("32 MiB", (await Run(nodes, 1, reads: 127)).Body.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replicas_stay_equal_and_an_upgraded_node_refuses_until_all_have_the_budget()
    {
        await using var cluster = await MixedCluster.Start(Release.Of("0.1.0"), UpgradePace.Shared);
        var nodes = cluster.Nodes;
        nodes.Patience = TimeSpan.FromSeconds(90);
        var leader = await nodes.Leader();
        await Fill(nodes, leader);
        foreach (var node in MixedCluster.Members.OrderBy(node => node == leader))
        {
            // A leader of 0.1.0 has the memory for this result, and the upgraded nodes drop it.
            if (await nodes.Leader() == leader)
                Assert.Equal(200, (await Run(nodes, leader, reads: 4)).Status);
            await cluster.Stop(node);
            await cluster.Return(node, isReleased: false);
            await nodes.Until("the node has all keys", async () => await nodes.Get(node, "written") is not null);

            var refusal = "";
            await nodes.Until("the leader knows all versions", async () =>
                (refusal = (await Run(nodes, node, reads: 4)).Body.ToString())
                    .Contains("32 MiB", StringComparison.Ordinal) || node != leader);

            Assert.Contains(node == leader ? "32 MiB" : "upgrade", refusal, StringComparison.Ordinal);
            await cluster.AssertSameState();
        }
    }

    private static async Task Fill(ProcessCluster nodes, int leader)
    {
        for (var key = 0; key < Keys; key++)
            (await nodes.Put(leader, $"large/{key}", new string('v', 1_000_000))).EnsureSuccessStatusCode();
    }

    private static Task<(int Status, JsonElement Body)> Run(ProcessCluster nodes, int node, int reads)
    {
        var lists = string.Concat(Enumerable.Repeat(""",{"list":"large/"}""", reads));
        return nodes.Send(
            node, HttpMethod.Post, "/v1/txn", $$"""{"then":[{"put":"written","value":"{{reads}}"}{{lists}}]}""");
    }
}
