using System.Net;
using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Three real processes. The specs kill and restart nodes.</summary>
public sealed class ClusterSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task No_acknowledged_write_is_lost_when_the_leader_is_killed()
    {
        await using var cluster = await ProcessCluster.Start(3);
        var leader = await cluster.Leader();
        await using var writer = Writer.Of(cluster, patience: TimeSpan.FromSeconds(5));
        await writer.Continues(cluster.Logs, 20);

        await cluster[leader].Kill();
        await writer.Continues(cluster.Logs, 20);
        Assert.NotEqual(leader, await cluster.Leader());

        cluster.Start(leader);
        await CaughtUp(cluster, leader);
        await writer.Stop();
        await CaughtUp(cluster, leader);

        Assert.DoesNotContain(writer.Failed, failed => failed.Outcome is not ("unknown" or "notCommitted"));
        foreach (var node in cluster.Running)
            Assert.Empty(writer.Owed.ExceptBy((await cluster.Items(node, isLocal: true)).Keys, write => write.Key));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task With_two_of_three_nodes_killed_the_last_reports_no_leader()
    {
        await using var cluster = await ProcessCluster.Start(3);
        using (var put = await cluster.Put(1, "kept", "yes"))
            Assert.Equal(HttpStatusCode.OK, put.StatusCode);
        await cluster[1].Kill();
        await cluster[2].Kill();

        await cluster.Until("the last node no longer knows a leader", async () =>
            await cluster.Status(3) is { Leader: null });
        using var refused = await cluster.Put(3, "k", "v", "?timeout=500ms");
        using var unread = await cluster.Put(3, "k", "v", "?timeout=500ms");
        var verb = await CliRun.Run("set", "k", "v", "--nodes", cluster.Nodes, "--timeout", "1s");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        var problem = JsonSerializer.Deserialize(
            await refused.Content.ReadAsByteArrayAsync(), ApiJson.Bodies.ProblemBody)!;
        Assert.Contains(problem.Outcome, new[] { "notCommitted", "unknown" });
        Assert.Contains(verb.Code, new[] { 3, 4 });
        Assert.Equal("no", await ReadyOr("no", cluster, 3));

        cluster.Start(1);
        cluster.Start(2);
        await cluster.Leader();
        foreach (var node in cluster.Running)
            Assert.Equal("yes", await cluster.Get(node, "kept"));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Invalid_requests_are_refused_and_the_node_continues()
    {
        await using var cluster = await ProcessCluster.Start(1);
        using var client = new HttpClient();
        foreach (var (method, path, status) in new[]
        {
            ("PUT", "/v1/kv/", 400), ("GET", "/v1/kv/%zz", 400), ("POST", "/v1/kv/k", 405), ("GET", "/v3", 404),
        })
        {
            var target = new Uri(
                cluster.AddressOf(1).ToString().TrimEnd('/') + path,
                new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });

            using var answer = await client.SendAsync(new HttpRequestMessage(new HttpMethod(method), target));

            Assert.Equal((path, status), (path, (int)answer.StatusCode));
            using var put = await cluster.Put(1, "k", "v");
            Assert.Equal(HttpStatusCode.OK, put.StatusCode);
        }
    }

    private static Task CaughtUp(ProcessCluster cluster, int node) =>
        cluster.Until($"node-{node} has caught up", async () =>
        {
            var goal = (await Task.WhenAll(cluster.Running.Select(cluster.Status))).Max(
                view => view?.CommitIndex ?? long.MaxValue);
            return (await cluster.Status(node))?.AppliedIndex >= goal;
        });

    private static async Task<string> ReadyOr(string otherwise, ProcessCluster cluster, int node)
    {
        using var client = new HttpClient();
        using var ready = await client.GetAsync(new Uri(cluster.AddressOf(node), "/health/ready"));
        return ready.IsSuccessStatusCode ? "ready" : otherwise;
    }
}
