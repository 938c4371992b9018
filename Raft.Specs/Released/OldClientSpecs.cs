using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>Clients of released versions over Akka.Remote. The leader answers what a follower forwards.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OldClientSpecs
{
    private static readonly string[] Load = ["--count", "1000", "--reads", "50", "--warm-up", "0s"];

    [Fact]
    public async Task A_client_of_each_version_is_served_through_a_follower()
    {
        await using var cluster = await ProcessCluster.Start(3);
        var follower = (await cluster.Leader() % 3) + 1;

        foreach (var release in Release.Live)
            await RemoteBench.Run(release, cluster, follower, Load);
    }

    /// <summary>A follower must not forward its calls together: the leader would answer them together.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task A_client_of_version_0_0_1_is_served_while_the_nodes_are_upgraded()
    {
        await using var cluster = ProcessCluster.Prepare(2);
        cluster.Start(1);
        cluster.StartProgram(2, await Release.Of("0.1.0").Program());

        foreach (var (leader, follower) in new[] { (1, 2), (2, 1) })
        {
            await Lead(cluster, leader);
            await RemoteBench.Run(Release.All[0], cluster, follower, Load);
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task A_follower_of_0_1_0_learns_that_a_command_with_a_large_result_was_applied()
    {
        await using var cluster = ProcessCluster.Prepare(2);
        cluster.Start(1);
        cluster.StartProgram(2, await Release.Of("0.1.0").Program());
        await Lead(cluster, 1);
        for (var i = 0; i < 10; i++)
            (await cluster.Put(1, $"k{i}", new string('v', 500_000))).EnsureSuccessStatusCode();

        var (status, problem) = await cluster.Send(
            2, HttpMethod.Post, "/v1/txn", """{"then":[{"list":"k"},{"put":"done","value":"1"}]}""");

        Assert.Equal((503, "unknown"), (status, problem.GetProperty("outcome").GetString()));
        Assert.Contains("The command was applied", problem.ToString(), StringComparison.Ordinal);
        Assert.Equal("1", await cluster.Get(2, "done"));
    }

    private static Task Lead(ProcessCluster cluster, int node) =>
        cluster.Until($"node-{node} leads", async () => await cluster.Leader() == node
            || (await cluster.Send(node, HttpMethod.Post, "/v1/leader/transfer")).Status == 200);
}
