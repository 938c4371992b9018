using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Real processes with one seed address and autopilot.</summary>
public sealed class AutopilotSpecs
{
    // A process without a processor for so long counts as dead, and joins again when it answers.
    private const string Settings = """
        raft.autopilot { stabilisation = 1s, dead-server = 20s, interval = 500ms }
        """;

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Nodes_with_one_seed_address_join_and_vote_and_dead_ones_are_removed_while_a_client_writes()
    {
        await using var cluster = ProcessCluster.PrepareWithOneSeed(5, Settings);
        foreach (var founder in new[] { 1, 2, 3 })
            cluster.Start(founder);
        await Vote(cluster, 1, 2, 3);
        await using var writer = Writer.Of(cluster, patience: TimeSpan.FromMinutes(1));

        cluster.Start(4);
        cluster.Start(5);
        await Vote(cluster, 1, 2, 3, 4, 5);
        await writer.Continues(cluster.Logs);

        // One of them is the seed node. The remaining nodes know each other.
        await Task.WhenAll(cluster[1].Kill(), cluster[2].Kill());
        await writer.Continues(cluster.Logs);
        await Vote(cluster, 3, 4, 5);
        await writer.Continues(cluster.Logs);

        await cluster[5].Kill();
        var address = $"127.0.0.1:{FreePort.Next()}";
        cluster.Start(5, "--set", $"raft.members.node-5={address}");
        await cluster.Until($"node-5 is a member at {address}", async () =>
            (await Members(cluster)).Any(member => member.Node == "node-5" && member.Address == address));
        await Vote(cluster, 3, 4, 5);
        await writer.Continues(cluster.Logs);
        await writer.Stop();

        Assert.All(writer.Failed, failed => Assert.Equal("unknown", failed.Outcome));
        await cluster.Until("autopilot has nothing to do", async () =>
            (await cluster.Status(await cluster.Leader()))?.Autopilot == "Nothing to do: 3 voters");
    }

    [UnixFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_paused_node_that_is_downed_ends_and_joins_again_after_its_restart()
    {
        await using var cluster = ProcessCluster.PrepareWithOneSeed(4, Settings);
        foreach (var node in new[] { 1, 2, 3 })
            cluster.Start(node);
        await Vote(cluster, 1, 2, 3);
        cluster.Start(4);
        await cluster.Until("node-4 is a member", () => IsMember(cluster, "node-4"));

        cluster[4].Signal("STOP");
        await cluster.Until("the cluster gives node-4 up", async () =>
            !(await cluster.Send(1, HttpMethod.Get, "/v1/dashboard")).Body.GetProperty("nodes")
                .TryGetProperty("node-4", out _));
        cluster[4].Signal("CONT");

        Assert.Equal(ExitCode.Unavailable, await cluster[4].Exit(ProcessCluster.MaxWait));
        Assert.Contains("start it again", cluster[4].Error, StringComparison.Ordinal);
        cluster.Start(4);
        await cluster.Until("node-4 is a member again", () => IsMember(cluster, "node-4"));
    }

    private static async Task<bool> IsMember(ProcessCluster cluster, string node) =>
        (await Members(cluster)).Any(member => member.Node == node);

    private static Task Vote(ProcessCluster cluster, params int[] nodes) => cluster.Until(
        $"nodes {string.Join(", ", nodes)} and no others are members, and vote", async () =>
            (await Members(cluster)).Select(member => $"{member.Node} {member.Role}").Order()
                .SequenceEqual(nodes.Select(node => $"node-{node} voter")));

    /// <summary>The members, or an empty list without an answer in time.</summary>
    private static async Task<IReadOnlyList<MemberBody>> Members(ProcessCluster cluster)
    {
        using var client = cluster.Client(TimeSpan.FromSeconds(10));
        var answer = await client.Get("/v1/members", CancellationToken.None);
        return answer.Ok ? answer.Read(ApiJson.Bodies.MembersBody).Members : [];
    }
}
