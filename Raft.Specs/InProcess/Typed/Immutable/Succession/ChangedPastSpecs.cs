using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using static Raft.Specs.InProcess.Typed.Immutable.Succession.Rollout;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>Five sales at 10 are acknowledged, and then a release has the price 12.</summary>
public sealed class ChangedPastSpecs
{
    public static TheoryData<int, bool, bool> Deployments =>
        new() { { 1, false, false }, { 1, true, false }, { 1, true, true }, { 3, false, true }, { 3, true, false } };

    [Theory]
    [MemberData(nameof(Deployments))]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void With_the_setting_they_report_it_and_go_on(int nodes, bool isReplyEqual, bool isKilled)
    {
        using var rollout = Sold(nodes, isReplyEqual, isKilled, Reports);

        rollout.Deploy(() => new Cafe(12), rollout.Nodes);
        rollout.Deploy(() => new Cafe(12), rollout.Nodes);

        Assert.All(rollout.Nodes, node => Assert.Equal([ProblemCode.ReplayDiffers], ProblemsOf(node)));
        Assert.Equal(60, rollout.TakingsAt(rollout.Nodes[0]));
        rollout.Deploy(() => new Cafe(12), generation: 1, rollout.Nodes);
        Assert.Empty(rollout.Nodes.SelectMany(ProblemsOf));
    }

    [Theory]
    [MemberData(nameof(Deployments))]
    public void By_default_they_stop_and_a_rollback_gives_the_old_sum(int nodes, bool isReplyEqual, bool isKilled)
    {
        using var rollout = Sold(nodes, isReplyEqual, isKilled);

        rollout.Deploy(() => new Cafe(12), rollout.Nodes);
        Assert.All(rollout.Nodes, node => Assert.Contains("replay-differs", node.Group().Stopped.Exception?.Message));

        rollout.Deploy(() => new Cafe(10), rollout.Nodes);
        Assert.All(rollout.Nodes, node => Assert.Equal(50, rollout.TakingsAt(node)));
        Assert.Empty(rollout.Nodes.SelectMany(ProblemsOf));
    }

    [Theory]
    [InlineData("edit")]
    [InlineData("addition")]
    [InlineData("successor")]
    public void Each_node_of_a_rolling_upgrade_reports_it(string release)
    {
        using var rollout = Sold(3, isReplyEqual: false, isKilled: true, Reports);

        foreach (var node in rollout.Nodes)
        {
            rollout.Deploy(() => Dearer(release), node);

            var problem = node.Group().Problems().First(one => one.Code == ProblemCode.ReplayDiffers);
            Assert.Equal(release == "successor", problem.Remedy.Contains("activated", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("addition", false)]
    [InlineData("addition", true)]
    [InlineData("successor", false)]
    [InlineData("successor", true)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_node_with_nothing_to_replay_differs_from_the_older_release_and_can_go_back(
        string release, bool isReplyEqual)
    {
        using var rollout = Sold(3, isReplyEqual, isKilled: true);
        var (node, limit) = (rollout.Follower, TimeSpan.FromSeconds(5));
        rollout.Cluster.Wait(node.Group().Client.TakeSnapshot(limit));
        rollout.Deploy(() => Dearer(release), node);

        rollout.SellFive(isReplyEqual);
        rollout.Settle();

        Assert.Equal([ProblemCode.ReleaseDiffers], rollout.Nodes.SelectMany(ProblemsOf));
        Assert.All(rollout.Nodes, one => Assert.Equal(100, rollout.TakingsAt(one)));       // from the leader
        rollout.Deploy(() => new Cafe(10), node);
        Assert.Equal(100, rollout.TakingsAt(node));
        Assert.Contains("raft reset", Assert.Single(node.Group().Problems()).Remedy);
        rollout.Cluster.Wait(node.Group().Client.Order(new ResetState(new NodeId(node.Name)), limit));
        rollout.Settle();
        Assert.Empty(rollout.Nodes.SelectMany(ProblemsOf));
    }

    [Fact]
    public void While_the_new_release_leads_and_differs_the_older_nodes_give_its_answers()
    {
        using var rollout = Sold(3, isReplyEqual: false, isKilled: true);
        var (node, limit) = (rollout.Follower, TimeSpan.FromSeconds(5));
        rollout.Cluster.Wait(node.Group().Client.TakeSnapshot(limit));
        rollout.Deploy(() => Dearer("addition"), node);
        rollout.Cluster.Wait(node.Group().Client.TransferLeadership(new NodeId(node.Name), limit));

        rollout.SellFive();
        rollout.Settle();

        Assert.All(rollout.Nodes, one => Assert.Equal(110, rollout.TakingsAt(one)));
    }

    [Fact]
    public void A_node_that_has_no_past_to_compare_is_outvoted()
    {
        using var rollout = Sold(3, isReplyEqual: true, isKilled: true);
        var node = rollout.Follower;
        var images = node.ImagesOf("cafe");
        images.SaveMark(images.Mark! with { Digest = null });

        rollout.Deploy(() => new Cafe(12), node);

        Assert.Contains(ProblemCode.Outvoted, ProblemsOf(node));
        Assert.All(rollout.Nodes, one => Assert.Equal(50, rollout.TakingsAt(one)));
    }

    [Fact]
    public void Without_an_agreeing_majority_the_leader_answers_all_reads()
    {
        var price = 10;
        using var rollout = new Rollout(() => new Cafe(price++));
        var charged = rollout.Send(new Cafe.Sell());

        rollout.Settle();

        Assert.All(rollout.Nodes, one => Assert.Equal([ProblemCode.Diverged], ProblemsOf(one).Distinct()));
        Assert.All(rollout.Nodes, one => Assert.Equal(charged, rollout.TakingsAt(one)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_backup_of_any_member_is_suspect_and_leaves_the_way_back(int nodes)
    {
        using var rollout = Sold(nodes, isReplyEqual: false, isKilled: true, $"{Reports}, raft.on-divergence = report");
        var edited = rollout.Nodes[0];
        rollout.Deploy(() => new Cafe(12), edited);

        Assert.All(rollout.Nodes, node => Assert.True(IsBackupSuspect(node)));

        rollout.Deploy(() => new Cafe(10), edited);
        Assert.Equal(50, rollout.TakingsAt(edited));
        Assert.All(rollout.Nodes, node => Assert.False(IsBackupSuspect(node)));

        bool IsBackupSuspect(Testing.TestNode node)
        {
            using var backup = rollout.Cluster.Wait(node.Group().Client.Backup(TimeSpan.FromSeconds(5))).Checked();
            Assert.Equal(node.Group().KnownStatus().CommitIndex, backup.Index);
            return backup.Snapshot.IsSuspect;
        }
    }

    [Fact]
    public void A_backup_from_before_the_first_command_causes_no_snapshot_during_the_alarm()
    {
        using var rollout = new Rollout(() => new Cafe(10), nodes: 1, Reports);
        rollout.Settle();
        rollout.Cluster.Wait(rollout.Nodes[0].Group().Client.Backup(TimeSpan.FromSeconds(5))).Dispose();
        rollout.SellFive();
        rollout.Settle();

        rollout.Deploy(() => new Cafe(12), rollout.Nodes);
        rollout.Deploy(() => new Cafe(10), rollout.Nodes);

        Assert.Equal(50, rollout.TakingsAt(rollout.Nodes[0]));
    }

    [Fact]
    public void An_automatic_activation_waits_while_a_follower_reports_it()
    {
        using var rollout = Sold(3, isReplyEqual: false, isKilled: true, Reports);
        rollout.Deploy(() => new Cafe.Successor(10, isAutomatic: true), rollout.Nodes.Skip(1));

        rollout.Deploy(() => new Cafe.Successor(12, isAutomatic: true), rollout.Nodes[0]);
        Assert.False(rollout.Cluster.Wait(rollout.Client.IsActive(2).AsTask()));

        rollout.Deploy(() => new Cafe.Successor(10, isAutomatic: true), rollout.Nodes[0]);
        Assert.True(rollout.Cluster.Wait(rollout.Client.IsActive(2).AsTask()));
        Assert.Equal(50, rollout.TakingsAt(rollout.Nodes[0]));
    }

    private static IStateMachine Dearer(string release) => release switch
    {
        "addition" => new Cafe.WithTips(12),
        "successor" => new Cafe.Successor(12),
        _ => new Cafe(12),
    };

    /// <summary>Nodes that will be killed have had time for a periodic mark. The others stop at once.</summary>
    private static Rollout Sold(int nodes, bool isReplyEqual, bool isKilled, string hocon = "")
    {
        var rollout = new Rollout(() => new Cafe(10), nodes, hocon);
        rollout.SellFive(isReplyEqual);
        if (isKilled)
            rollout.Settle();
        else
            rollout.Cluster.Wait(rollout.Cluster.Start(
                () => Task.WhenAll(rollout.Nodes.Select(node => node.Group().Stop()))));
        return rollout;
    }
}
