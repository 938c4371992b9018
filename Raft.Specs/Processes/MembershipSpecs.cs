using System.Text.Json;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes;

/// <summary>Changes of members in real clusters, with clients that see no error.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class MembershipSpecs
{
    // Eight processes may share two processors. A leader that waits for a processor must not lose its leadership.
    private static readonly string[] Patient =
    [
        "--set", "raft.heartbeat-interval=300ms", "--set", "raft.election-timeout.min=2s",
        "--set", "raft.election-timeout.max=4s",
    ];

    [Fact]
    public async Task Three_new_nodes_replace_five_in_one_change_while_a_client_writes()
    {
        await using var cluster = await ProcessCluster.Start(5, spare: 3, Patient);
        foreach (var newcomer in new[] { 6, 7, 8 })
            cluster.Start(newcomer, Patient);
        await cluster.Until("the newcomers wait to be added", async () =>
            (await Task.WhenAll(cluster.Status(6), cluster.Status(7), cluster.Status(8))).All(
                status => status is not null));
        await using var writer = Writer.Of(cluster, ProcessCluster.MaxWait);
        await writer.Continues(cluster.Logs);

        var changed = await cluster.Send(1, HttpMethod.Put, "/v1/members?timeout=50s", List(cluster, 6, 7, 8));
        var logs = string.Concat(cluster.Running.Select(node => $"\nnode-{node}:\n{cluster[node].Output}"));
        Assert.True(changed.Status == 200, $"{changed.Body}{logs}");
        foreach (var gone in new[] { 1, 2, 3, 4, 5 })
            await cluster[gone].Kill();
        await writer.Continues(cluster.Logs);
        await writer.Stop();

        Assert.All(writer.Failed, failed => Assert.Equal("unknown", failed.Outcome));
        Assert.InRange(await cluster.Leader(), 6, 8);
        foreach (var node in new[] { 6, 7, 8 })
            Assert.Empty(writer.Owed.ExceptBy((await cluster.Items(node)).Keys, write => write.Key));
    }

    [Fact]
    public async Task A_removed_leader_transfers_leadership_and_can_be_added_again()
    {
        await using var cluster = await ProcessCluster.Start(3);
        var leader = await cluster.Leader();
        var others = cluster.Running.Where(node => node != leader).ToList();

        var removed = await CliRun.RunPatiently("remove", $"node-{leader}", "--nodes", cluster.Nodes);
        Assert.Equal(new CliRun(0, $"node-{leader} removed\n", ""), removed);
        await cluster.Until("another one leads", async () =>
            await cluster.Status(others[0]) is { Leader: { } heir } && heir != $"node-{leader}");
        using (var put = await cluster.Put(others[0], "k", "while it was away"))
            Assert.True(put.IsSuccessStatusCode);
        var term = (await cluster.Status(others[0]))!.Term;
        await cluster.Until("it logs how it can return", () => Task.FromResult(cluster[leader].Output.Contains(
            $"node-{leader} was removed from the cluster. To add it: raft add node-{leader} "
            + cluster.PeerAddressOf(leader), StringComparison.Ordinal)));

        var added = await CliRun.RunPatiently(
            "add", $"node-{leader}", cluster.PeerAddressOf(leader), "--nodes", cluster.Nodes);
        Assert.Equal(new CliRun(0, $"node-{leader} added as voter\n", ""), added);
        await cluster.Until("the others log each change of the members", () => Task.FromResult(
            cluster[others[0]].Output.Split("R108  members: ")[1..].Select(line => line.Split('\n')[0].Trim()).ToArray()
                is [var two, .., "node-1, node-2, node-3"]
            && two == $"node-{others[0]}, node-{others[1]}"));
        Assert.Equal("while it was away", await cluster.Get(leader, "k"));
        Assert.Equal(term, (await cluster.Status(others[0]))!.Term);
    }

    [Fact]
    public async Task A_cluster_of_two_shrinks_to_one_and_grows_to_two_again()
    {
        await using var cluster = await ProcessCluster.Start(2);
        var leader = await cluster.Leader();
        var other = 3 - leader;

        Assert.Equal(0, (await CliRun.RunPatiently("remove", $"node-{leader}", "--nodes", cluster.Nodes)).Code);
        await cluster[leader].Kill();
        await cluster.Until("the other one leads", async () => await cluster.Status(other) is { Role: "leader" });
        using (var put = await cluster.Put(other, "alone", "yes"))
            Assert.True(put.IsSuccessStatusCode);

        cluster.Start(leader);
        Assert.Equal(0, (await CliRun.RunPatiently(
            "add", $"node-{leader}", cluster.PeerAddressOf(leader), "--nodes", cluster.Nodes)).Code);
        // A node answers its peers before it listens for clients.
        await cluster.Until("it listens", async () => await cluster.Status(leader) is not null);
        Assert.Equal("yes", await cluster.Get(leader, "alone"));
        await cluster[leader].Kill();
        using var refused = await cluster.Put(other, "alone", "no", "?timeout=500ms");
        Assert.False(refused.IsSuccessStatusCode);
    }

    [Fact]
    public async Task A_write_repeated_after_the_death_of_its_leader_is_applied_once()
    {
        await using var cluster = await ProcessCluster.Start(3);
        var leader = await cluster.Leader();
        var other = cluster.Running.First(node => node != leader);
        var opened = await cluster.Send(leader, HttpMethod.Post, "/v1/sessions?timeout=50s");
        var session = $"{opened.Body.GetProperty("session").GetInt64()}";
        var first = await cluster.Send(
            leader, HttpMethod.Put, "/v1/kv/k?ifIndex=0&timeout=50s", "one", Place(session, 1));

        await cluster[leader].Kill();
        var again = await cluster.Send(
            other, HttpMethod.Put, "/v1/kv/k?ifIndex=0&timeout=50s", "one", Place(session, 1));
        var next = await cluster.Send(other, HttpMethod.Put, "/v1/kv/k?timeout=50s", "two", Place(session, 2));
        var strange = await cluster.Send(other, HttpMethod.Put, "/v1/kv/k?timeout=50s", "three", Place("999999", 1));

        Assert.Equal((200, 200, 200), (first.Status, again.Status, next.Status));
        Assert.Equal(first.Body.ToString(), again.Body.ToString());
        Assert.Equal(410, strange.Status);
        Assert.Equal("two", await cluster.Get(other, "k"));
    }

    private static (string, string)[] Place(string session, int sequence) =>
        [("X-Raft-Session", session), ("X-Raft-Sequence", $"{sequence}")];

    private static string List(ProcessCluster cluster, params int[] nodes) => JsonSerializer.Serialize(
        new MembersBody(
            [.. nodes.Select(node => new MemberBody($"node-{node}", cluster.PeerAddressOf(node), "voter"))]),
        ApiJson.Bodies.MembersBody);
}
