using Raft.Specs.InProcess.Runtime.Node;

namespace Raft.Specs.Processes.Scenarios;

/// <summary>
/// Each scenario is written once and runs on three levels: on pure roles, on real node actors in virtual time, and on
/// real processes. Each level has a derived class, which creates the cluster and skips scenarios that it does not
/// support. The base class is a TestKit, but only the node actors need it.
/// </summary>
public abstract class ScenarioSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Creates a cluster of this level.</summary>
    protected abstract IScenarioCluster Cluster(int nodes);

    [Theory]
    [InlineData(3)]
    public void Every_client_reads_the_writes_of_every_other_client(int nodes)
    {
        using var cluster = Cluster(nodes);
        cluster.Elect();

        Assert.Equal(Written.Yes, cluster.Set("x", "1"));

        for (var node = 1; node <= cluster.Size; node++)
            Assert.Equal("1", cluster.Get("x", via: node));
        AssertAllHave(cluster, ["x=1"]);
    }

    [Theory]
    [InlineData(3)]
    public void The_next_leader_has_every_write_that_the_crashed_leader_acknowledged(int nodes)
    {
        using var cluster = Cluster(nodes);
        var first = cluster.Elect();
        Assert.Equal(Written.Yes, cluster.Set("x", "1"));

        cluster.Crash(first);
        var second = cluster.Elect();

        Assert.NotEqual(first, second);
        Assert.Equal("1", cluster.Get("x"));
        Assert.Equal(Written.Yes, cluster.Set("y", "2"));
        cluster.Restart(first);
        AssertAllHave(cluster, ["x=1", "y=2"]);
    }

    [Fact]
    public void An_isolated_leader_commits_nothing_and_follows_the_new_leader_later()
    {
        using var cluster = Cluster(5);
        var old = cluster.Elect();
        cluster.Set("x", "old");
        cluster.Isolate(old);

        Assert.NotEqual(Written.Yes, cluster.Set("x", "lost", via: old));
        Assert.Throws<UnansweredException>(() => cluster.Get("x", via: old));
        Assert.Equal(Written.Yes, cluster.Set("x", "new"));
        cluster.Heal();
        cluster.Run(5 * Second);

        for (var node = 1; node <= cluster.Size; node++)
            Assert.Equal("new", cluster.Get("x", via: node));
    }

    [Fact]
    public void An_isolated_node_catches_up()
    {
        using var cluster = Cluster(3);
        var away = cluster.Elect() % 3 + 1;
        cluster.Crash(away);
        for (var i = 0; i < 30; i++)
            Assert.Equal(Written.Yes, cluster.Set($"k{i}", $"{i}"));

        cluster.Restart(away);
        cluster.Run(5 * Second);

        Assert.Equal(30, cluster.Content(away).Count);
        Assert.Equal("29", cluster.Content(away)["k29"]);
    }

    [Fact]
    public void Without_a_majority_no_write_is_committed_and_with_a_majority_writes_continue()
    {
        using var cluster = Cluster(3);
        cluster.Elect();
        cluster.Set("x", "1");
        cluster.Crash(1);
        cluster.Crash(2);
        cluster.Run(3 * Second);

        Assert.NotEqual(Written.Yes, cluster.Set("x", "2", via: 3));
        Assert.Throws<UnansweredException>(() => cluster.Get("x", via: 3));
        cluster.Restart(1);
        cluster.Elect();

        Assert.Equal(Written.Yes, cluster.Set("x", "3"));
        Assert.Equal("3", cluster.Get("x"));
    }

    [Fact]
    public void A_crash_of_all_nodes_loses_no_write()
    {
        using var cluster = Cluster(3);
        cluster.Elect();
        for (var i = 0; i < 20; i++)
            Assert.Equal(Written.Yes, cluster.Set($"k{i}", $"{i}"));
        for (var node = 1; node <= 3; node++)
            cluster.Crash(node);

        for (var node = 1; node <= 3; node++)
            cluster.Restart(node);
        cluster.Elect();

        Assert.Equal("19", cluster.Get("k19"));
        AssertAllHave(cluster, [.. Enumerable.Range(0, 20).Select(i => $"k{i}={i}")]);
    }

    [Fact]
    public void Several_leaders_can_crash_one_after_another()
    {
        using var cluster = Cluster(5);
        for (var round = 1; round <= 6; round++)
        {
            var leader = cluster.Elect();
            Assert.Equal(Written.Yes, cluster.Set("round", $"{round}"));
            cluster.Crash(leader);
            cluster.Elect();
            Assert.Equal($"{round}", cluster.Get("round"));
            cluster.Restart(leader);
            cluster.Run(Second);
        }
    }

    [Fact]
    public virtual void A_leader_whose_disk_hangs_gives_way()
    {
        using var cluster = Cluster(3);
        var hung = cluster.Elect();
        cluster.HangDisk(hung);

        Assert.NotEqual(Written.No, cluster.Set("x", "1"));
        var second = cluster.Elect();

        Assert.NotEqual(hung, second);
        Assert.Equal(Written.Yes, cluster.Set("x", "2", via: second));
        Assert.Equal("2", cluster.Get("x", via: second));
    }

    /// <summary>Lets the nodes catch up, and compares the state of each with these items.</summary>
    private static void AssertAllHave(IScenarioCluster cluster, string[] items)
    {
        cluster.Run(5 * Second);
        for (var node = 1; node <= cluster.Size; node++)
            Assert.Equivalent(items, cluster.Content(node).Select(item => $"{item.Key}={item.Value}").ToArray(), true);
    }
}
