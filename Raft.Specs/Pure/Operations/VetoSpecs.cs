using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Operations;

/// <summary>A node that finds nothing under its name, in a folder that is not empty.</summary>
public sealed class VetoSpecs
{
    private const string Veto = "its data folder has other data";

    private static readonly NodeId Blue = new("blue-1");

    [Theory]
    [InlineData("raft-desk-shop-1", "shop-1", "has the data of the node shop-1. If this node was renamed")]
    [InlineData("raft-desk-Blue-1", "Blue-1", "has the data of the node Blue-1")]
    [InlineData("raft-Desk-blue-1", "blue-1", "only in case. Call the group Desk again")]
    [InlineData("raft-desk-x", null, "has the data of raft-desk-x")]
    public void The_groups_data_under_another_name_is_a_doubt(string id, string? node, string text) =>
        Assert.Contains(text, EmptyNodeCheck.Of("desk", Blue, [new(id, node)]));

    [Fact]
    public void Another_group_whose_name_begins_alike_is_no_doubt() =>
        Assert.Null(EmptyNodeCheck.Of("desk", Blue, [new("raft-desk-2-blue-1", "blue-1"), new("raft-desks-a", "a")]));

    [Fact]
    public void An_unfinished_restore_is_a_doubt_unless_its_folder_was_moved_aside()
    {
        var unfinished = new StoredNode("raft-desk-blue-1", "blue-1", StoredKind.UnfinishedRestore);

        Assert.Contains("repeat the restore", EmptyNodeCheck.Of("desk", Blue, [unfinished]));
        Assert.Null(EmptyNodeCheck.Of("desk", Blue, [unfinished with { Sibling = "blue-1.old" }]));
    }

    [Fact]
    public void Only_a_committed_history_counts_as_data()
    {
        RaftEvent[] proposed =
        [
            new NodeBootstrapped("c", Blue, 1, Voters(3)), new TermStarted(1),
            new EntriesAppended(0, [Entry(1, 1) with { Kind = EntryKind.NoOp }]),
        ];

        Assert.Null(StoredNode.Of("raft-desk-blue-1", proposed));
        Assert.Equal("desk", StoredNode.Of(
            "raft-desk-blue-1", [.. proposed, new EntriesAppended(1, []) { History = new(7, 0) }])?.Group);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_node_with_a_doubt_keeps_an_empty_majority_from_founding(bool hasAutopilot)
    {
        var (site, three) = Start(hasAutopilot ? [Subject.Autopilot] : [], doubter: 2);

        site.Cluster.Run(Site.Ms(20_000));

        Assert.All(three, server => Assert.Equal(0, server.Ledger.Log.LastIndex));
        Assert.Contains(Veto, three[2].Status.Problem());
        if (!hasAutopilot)
            Assert.Contains("n3 objects", three[0].Status.Problem());
    }

    [Fact]
    public void The_founding_goes_on_when_the_objector_returns_with_the_override()
    {
        var (site, three) = Start([], doubter: 0);
        site.Cluster.Run(Site.Ms(5000));

        three[0].Stop();
        var usual = site.Cluster.Adjusts!;
        site.Cluster.Adjusts = settings => usual(settings) with { IgnoresOtherData = true };
        three[0].Start();

        Assert.True(site.Reaches(() => three.TrueForAll(server => server.Status.Problem() is null), Site.Ms(5000)));
    }

    [Fact]
    public void A_node_with_a_doubt_joins_a_history_that_exists()
    {
        var (site, three) = Start([], doubter: 2);
        three[2].Stop();
        site.Await("a leader", () => site.Leader is not null);

        three[2].Start();

        Assert.True(site.Reaches(() => three[2].Status.Problem() is null, Site.Ms(5000)));
        Assert.Null(three[2].Status.Veto);
    }

    [Fact]
    public void A_node_with_a_doubt_does_not_acknowledge_the_first_entry_of_a_founding()
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 5, Voters(3)) { StartIndex = 0 });
        var replica = new Replica(Me, new ConsensusSettings(), ledger, new Random(1), TimeSpan.Zero);
        replica.Founding.Veto = Veto;
        var first = new AppendEntries(1, 0, 0, [Entry(1, 1)], 0, 1, 1);

        var turn = new Follower(replica, TimeSpan.Zero)
            .On(new Received(Third, first, 9) { History = new(7, 0, 0) }, TimeSpan.Zero);

        Assert.Empty(turn.Events);
        Assert.Empty(turn.Promises);
    }

    private static (Site Site, List<Server> Three) Start(HashSet<Subject> features, int doubter)
    {
        var site = new Site(1, features);
        var three = site.Servers.Take(3).ToList();
        three[doubter].Node.FindVeto = () => Veto;
        foreach (var server in three)
        {
            server.File = site.Has(Subject.Autopilot) ? ClusterConfiguration.Empty : Site.FileOf(three);
            server.Start();
        }

        if (site.Has(Subject.Autopilot))
            new SiteAutopilot(site).Start();
        return (site, three);
    }
}
