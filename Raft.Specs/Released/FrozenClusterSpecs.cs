using System.Text.Json;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// Real nodes of this build start on the folders of a store that a release has left, as after a full stop. README.md
/// says how each was made.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenClusterSpecs
{
    public static TheoryData<string> KilledVersions => Release.Since("0.8.0");

    [Theory]
    [MemberData(nameof(KilledVersions))]
    public Task Three_killed_nodes_have_the_writes_in_their_wal_files(string version) =>
        AssertServes(Release.Of(version).File(FrozenStore.Killed), nodes: 3);

    [Fact]
    public Task Three_nodes_of_0_2_0_open_and_get_one_identity_for_their_history() =>
        AssertServes(Release.Of("0.2.0").File("without-identity"), nodes: 3);

    [Fact]
    public Task Three_nodes_that_0_4_0_has_restored_continue_above_their_large_revisions() =>
        AssertServes(Release.Of("0.4.0").File("restored-cluster"), nodes: 3);

    [Fact]
    public Task An_image_that_0_0_2_has_stored_in_parts_opens() =>
        AssertServes(Release.Of("0.0.2").File("image-in-parts"), nodes: 1);

    [Fact]
    public Task A_node_that_a_transaction_over_the_budget_has_stopped_starts_with_all_its_data() =>
        AssertServes(Release.Of("0.1.0").File("over-budget"), nodes: 1);

    /// <summary>The second and the third node are a majority that lacks acknowledged writes.</summary>
    [Fact]
    public async Task A_node_that_lost_entries_under_vote_by_mark_waits_for_the_one_that_has_them()
    {
        var frozen = Release.Of("0.8.0").File("lost-entries");
        await using var cluster = await Copy(frozen, nodes: 3);
        cluster.Start(2);
        cluster.Start(3);
        await cluster.Until(
            "both answer", async () => await cluster.Status(2) is not null && await cluster.Status(3) is not null);

        Assert.Equal(503, (await cluster.Send(2, HttpMethod.Get, "/v1/kv/last?timeout=10s")).Status);

        cluster.Start(1);
        await AssertHasTheKeys(cluster, frozen);
    }

    [Fact]
    public async Task A_backup_of_the_first_format_from_0_8_0_is_restored()
    {
        var frozen = Release.Of("0.8.0").File("first-backup-format");
        await using var cluster = ProcessCluster.Prepare(1);

        var restored = await CliRun.Run(
            "restore", Path.Combine(frozen, "backup.raft"), "--config", cluster.ConfigOf(1), "--data", cluster.Data);

        Assert.True(restored.Code == 0, restored.Error);
        cluster.Start(1);
        await AssertHasTheKeys(cluster, frozen);
    }

    internal static async Task AssertServes(string frozen, int nodes)
    {
        await using var cluster = await Copy(frozen, nodes);
        for (var node = 1; node <= nodes; node++)
            cluster.Start(node);

        await AssertHasTheKeys(cluster, frozen);
    }

    /// <summary>The stored ports may be in use, so the members of a cluster move to free ones.</summary>
    private static async Task<ProcessCluster> Copy(string frozen, int nodes)
    {
        var cluster = FrozenStore.Prepare(nodes);
        Folders.Copy(frozen, cluster.Data);
        if (nodes == 1)
            return cluster;
        var all = Enumerable.Range(1, nodes).ToList();
        var members = string.Join(',', all.Select(node => $"node-{node}={cluster.PeerAddressOf(node)}"));
        foreach (var node in all)
        {
            var moved = await CliRun.Run(
                "move", "--members", members, "--config", cluster.ConfigOf(node), "--data", cluster.Data);
            Assert.True(moved.Code == 0, moved.Error);
        }

        return cluster;
    }

    private static async Task AssertHasTheKeys(ProcessCluster cluster, string frozen)
    {
        await cluster.Leader();
        var highest = 0L;
        foreach (var node in cluster.Running)
        {
            var page = await Serve(node, HttpMethod.Get, "/v1/kv");
            Assert.Equal(FrozenDataSpecs.KeysOf(frozen), FrozenDataSpecs.KeysIn(page));
            highest = page.GetProperty("items").EnumerateArray().Max(item => item.GetProperty("index").GetInt64());
        }

        Assert.True((await Serve(1, HttpMethod.Put, "/v1/kv/later")).GetProperty("index").GetInt64() > highest);
        await cluster.Until("all nodes have the write and one history", async () =>
            (await Task.WhenAll(cluster.Running.Select(cluster.Status))).Select(one => one?.History).Distinct().ToList()
                is [not null]
            && (await Task.WhenAll(cluster.Running.Select(node => cluster.Get(node, "later", "?consistency=stale"))))
                .All(value => value == "1"));

        Task<JsonElement> Serve(int node, HttpMethod method, string path) =>
            cluster.Until($"node-{node} serves {path}", async () =>
                await cluster.Send(node, method, path, method == HttpMethod.Put ? "1" : "") is (200, var body)
                    ? body
                    : (JsonElement?)null);
    }
}
