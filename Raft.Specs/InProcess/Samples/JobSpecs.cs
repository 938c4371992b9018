using Raft.Testing;

namespace Shop;

public sealed class JobSpecs
{
    [Fact]
    public void The_job_moves_to_another_node_when_the_leader_crashes()
    {
        var ticks = new List<TestNode>();
        using var cluster = new RaftTestCluster(node => node.Start("bank", () => new Bank()).Leadership
            .RunWhileLeader(async cancel =>
            {
                using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), node.Time);
                while (await timer.WaitForNextTickAsync(cancel))
                    ticks.Add(node);
            }));
        var first = cluster.WaitForLeader();
        cluster.Advance(TimeSpan.FromSeconds(5));
        cluster.Crash(first);
        cluster.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal([first, cluster.WaitForLeader()], ticks.Distinct());
    }
}
