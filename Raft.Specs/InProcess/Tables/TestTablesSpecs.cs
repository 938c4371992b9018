using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Tables;
using Raft.Testing;
using TableRecipes;

namespace Raft.Specs.InProcess.Tables;

/// <summary>What the TestKit does for the tests of a state machine with tables.</summary>
public sealed class TestTablesSpecs
{
    [Fact]
    public void Seeded_rows_are_indexed_and_replicated_and_handlers_see_them()
    {
        using var cluster = Start();
        var blog = cluster.Nodes[0].Group().Client.For<Articles>();

        cluster.SeedTables(tables => tables.Table<long, Article>("articles").Set(41, new("Tea")));

        Assert.Equal(42, cluster.Wait(blog.Send(new Publish("Coffee"))));
        Assert.Equal("Coffee", cluster.ReadTables(tables => tables.Table<long, Article>("articles")[42].Title));
        cluster.Crash(cluster.WaitForLeader());
        Assert.Equal(
            [42, 41],
            cluster.ReadTables(tables => In(tables).Seek(one => one.Title).Select(one => one.Key).ToList()));
    }

    [Fact]
    public void A_seed_that_a_table_refuses_or_that_throws_changes_nothing()
    {
        using var cluster = Start();

        var refused = Assert.Throws<CommandFailedException>(() => cluster.SeedTables(
            tables => Array.ForEach([1L, 2], id => In(tables).Set(id, new("Tea")))));
        var slip = Assert.Throws<ArgumentException>(() => cluster.SeedTables(tables =>
        {
            In(tables).Set(1, new("Tea"));
            tables.Table<int, Article>("articles");
        }));

        Assert.Equal(FailureCodes.Duplicate, refused.Code);
        Assert.Matches("""It has Table<\w+, Article>\("articles"\)""", slip.Message);
        Assert.Throws<InvalidOperationException>(() => cluster.ReadTables(tables => In(tables).Remove(1)));
        Assert.Equal(0, cluster.ReadTables(tables => In(tables).Count));
    }

    [Fact]
    public void The_shards_of_a_set_hand_out_different_ids()
    {
        using var cluster =
            new RaftTestCluster(node => RaftGroups.Get(node.System).StartShards("blog", 2, () => new Articles()), 1);

        var ids = from shard in (string[])["blog-1", "blog-2"]
                  let blog = cluster.WaitForLeader(shard).Group(shard).Client.For<Articles>()
                  from title in (string[])["Tea", "Coffee"]
                  select cluster.Wait(blog.Send(new Publish(title)));

        var all = ids.ToList();
        Assert.Equal([0, 2, 1, 3], all.Select(id => id - all[0]));
        var begun = DateTimeOffset.FromUnixTimeMilliseconds(all[0] / 1000);
        Assert.InRange(begun, cluster.UtcNow.AddMinutes(-1), cluster.UtcNow);
    }

    [Theory]
    [InlineData("no name", 2, "The name of the table")]
    [InlineData("items", 7, "must count up from 2")]
    public void A_mistake_in_the_constructor_is_thrown_in_place_of_a_timeout(string name, int version, string problem)
    {
        using var cluster = new RaftTestCluster(node => node.Start("blog", () => new OpenTables(release =>
        {
            release.Has<int, int>(name);
            release.Drops("old", version);
        })));

        Assert.Contains(problem, Assert.Throws<InvalidOperationException>(() => cluster.WaitForLeader()).Message);
    }

    private static RaftTestCluster Start() => new(node => node.Start("blog", () => new Articles()));

    private static RaftTable<long, Article> In(TestTables tables) => tables.Table<long, Article>("articles");
}
