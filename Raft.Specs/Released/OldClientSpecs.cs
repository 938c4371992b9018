using Raft.Specs.Processes;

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

        foreach (var release in Release.All)
            await RemoteBench.Run(release, cluster, follower, Load);
    }

    /// <summary>The other version takes calls that are forwarded together for those of a later client.</summary>
    [Fact]
    public async Task A_client_of_the_first_version_is_served_while_the_nodes_are_upgraded()
    {
        await using var cluster = ProcessCluster.Prepare(2);
        cluster.Start(1);
        cluster.StartProgram(2, await Release.Of("ca01e88").Program());

        foreach (var (leader, follower) in new[] { (1, 2), (2, 1) })
        {
            await cluster.Until($"node-{leader} leads", async () => await cluster.Leader() == leader
                || (await cluster.Send(leader, HttpMethod.Post, "/v1/leader/transfer")).Status == 200);
            await RemoteBench.Run(Release.All[0], cluster, follower, Load);
        }
    }
}
