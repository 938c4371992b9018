using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Operations;

/// <summary>
/// A member from its founding to the loss of its disk: what its leader allows.
/// </summary>
public sealed class MemberLifeSpecs : ThreeMembers
{
    [Fact]
    public void A_majority_founds_a_cluster_after_the_others_have_had_time_to_object()
    {
        Start(Three[..2]);

        Site.Cluster.Run(Site.Cluster.Settings.ElectionTimeoutMax * 2);
        Assert.Null(Site.Leader);
        Pass();
        Assert.NotNull(Site.Leader);
    }

    [Fact]
    public void With_all_founders_the_cluster_begins_when_the_last_one_starts()
    {
        Site = new(1, new HashSet<Subject> { Subject.AllFounders });
        Start(Three[..2]);
        Pass(seconds: 30);
        Assert.All(Three[..2], server => Assert.Contains("raft.founders", server.Status.Problem()));

        Start(Three[2..]);
        Pass();

        Assert.All(Three, server => Assert.Null(server.Status.Problem()));
    }

    [Fact]
    public void Empty_nodes_found_no_cluster_beside_a_member_with_data_that_does_not_lead()
    {
        Found();
        var (survivor, lost) = (Followers[0], Three.Except([Followers[0]]).ToList());
        lost.ForEach(server => server.Wipe());
        Pass();

        Start(lost);
        Pass(seconds: 10);
        survivor.Stop();
        Pass(seconds: 10);

        Assert.Null(Site.Leader);
        Assert.All(lost, server => Assert.Contains("raft recover", server.Status.Problem()));
    }

    [Fact]
    public void A_removal_that_would_stop_the_cluster_is_refused_and_names_the_silent_voter()
    {
        Found();
        var (down, other) = (Followers[0], Followers[1]);
        down.Stop();
        Pass();

        var refused = Assert.IsType<CommandAnswer.Refused>(Remove(other));

        Assert.EndsWith($"Start or remove {down.Id} first", refused.Reason);
        Assert.IsType<CommandAnswer.Committed>(Remove(down));
    }

    [Fact]
    public void A_voter_gets_no_new_address_while_another_one_is_down()
    {
        Found();
        var (down, moved) = (Followers[0], Followers[1].Member with { Address = "elsewhere:1" });
        down.Stop();
        Pass();

        var answer = Site.Ask(Leader, Reconfiguration.With(Leader.Ledger.Configuration, moved, votes: true));

        Assert.EndsWith($"Start or remove {down.Id} first", Assert.IsType<CommandAnswer.Refused>(answer).Reason);
        Assert.IsType<CommandAnswer.Committed>(Write(Leader));
    }

    [Fact]
    public void A_replaced_disk_cannot_be_recovered_from()
    {
        var emptied = LoseDisk();

        Assert.Throws<InvalidDataException>(
            () => RecoveryEvents.Of(emptied.Ledger, emptied.Id, new([emptied.Member]), "", PositionBase.FirstDay));
    }

    [Fact]
    public void A_removal_right_after_a_crash_waits_and_can_be_taken_back()
    {
        Found();
        var (down, other) = (Followers[0], Followers[1]);
        down.Stop();

        Assert.Null(Remove(other));
        Assert.IsType<CommandAnswer.Committed>(Write(Leader));
        Assert.IsType<CommandAnswer.Committed>(Add(other, votes: true));
        down.Start();
        Pass();

        Assert.Equal("voters(n1 n2 n3)", Leader.Ledger.Configuration.ToString());
    }

    [Fact]
    public void Members_that_have_not_started_can_be_added_while_a_voter_is_down()
    {
        Found();
        Followers[0].Stop();
        Pass();

        Assert.IsType<CommandAnswer.Committed>(Add(Site.Servers[3], votes: false));
        Assert.Null(Add(Site.Servers[4], votes: true));

        Assert.Contains(Site.Servers[4].Id, Leader.Ledger.Configuration.Target!);
        Assert.IsType<CommandAnswer.Committed>(Write(Leader));
    }

    [Fact]
    public void A_node_with_another_disk_points_to_a_recovery_when_no_leader_is_left()
    {
        var emptied = LoseDisk();
        Assert.DoesNotContain("raft recover", emptied.Status.Problem(), StringComparison.Ordinal);

        Leader.Stop();
        Pass();

        Assert.Contains("see raft recover", emptied.Status.Problem(), StringComparison.Ordinal);
    }

    [Fact]
    public void Adding_a_member_with_another_disk_replaces_the_disk()
    {
        var emptied = LoseDisk();
        Assert.True(emptied.Status.Serving is { IsStalled: true, LacksData: true, IsReady: false });
        Assert.Contains("lost its disk", emptied.Status.Problem(), StringComparison.Ordinal);

        Assert.NotEqual(0, Assert.IsType<CommandAnswer.Committed>(Add(emptied, votes: true)).Index);
        Pass();

        Assert.Equal(emptied.Ledger.Bootstrap!.Incarnation,
            Leader.Ledger.Configuration.Members[emptied.Id].Incarnation);
        Assert.True(Leader.Ledger.Configuration.IsVoter(emptied.Id));
        Assert.True(emptied.Status.Serving.IsReady);
        Assert.Equal(0, Assert.IsType<CommandAnswer.Committed>(Add(emptied, votes: true)).Index);
    }

    [Fact]
    public void A_disk_that_is_replaced_twice_while_the_change_waits_is_recorded()
    {
        var (emptied, fourth) = (LoseDisk(), Site.Servers[3]);
        fourth.Start();
        Add(fourth, votes: false);
        Pass();
        fourth.Stop();
        Pass();
        Assert.Null(Add(fourth, votes: true));
        Assert.All([false, true, true], votes => Assert.Null(Add(emptied, votes)));

        fourth.Start();
        Pass();

        Assert.Equal(emptied.Ledger.Bootstrap!.Incarnation,
            Leader.Ledger.Configuration.Members[emptied.Id].Incarnation);
        Assert.Equal((0, true), (Leader.Node.Unanswered, Leader.Ledger.Configuration.IsVoter(emptied.Id)));
    }

    [Fact]
    public void A_node_that_waits_to_be_added_does_not_take_itself_for_removed()
    {
        Found();
        var fourth = Site.Servers[3];
        fourth.File = ClusterConfiguration.Empty;
        fourth.Start();
        Pass();
        Assert.False(fourth.Status.Serving.Has(Blockers.Removed));

        Add(fourth, votes: true);
        Pass();
        Assert.True(fourth.Status.Serving.IsReady);

        Remove(fourth);
        Pass();
        Assert.True(fourth.Status.Serving.Has(Blockers.Removed));
    }

    [Fact]
    public void An_address_in_another_spelling_is_no_change()
    {
        Found();
        var member = Followers[0].Member;

        var same = Reconfiguration.With(
            Leader.Ledger.Configuration, member with { Address = member.Address.ToUpperInvariant() }, votes: true);

        Assert.Equal(0, Assert.IsType<CommandAnswer.Committed>(Site.Ask(Leader, same)).Index);
    }
}
