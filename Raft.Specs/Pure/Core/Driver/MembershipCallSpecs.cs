using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The requests of a client to change members, and how it handles the answers.</summary>
public sealed class MembershipCallSpecs
{
    private static readonly Member[] Three = [.. Enumerable.Range(1, 3).Select(Of)];

    private static Member Of(int number) => new(Name(number), $"host{number}:1");

    private static NodeId Name(int number) => new($"n{number}");

    private static NodeStatus Seen(ClusterConfiguration members, long lastIndex = 40) => new()
    {
        Node = Name(1),
        Role = NodeRole.Leader,
        Term = 3,
        Leader = Name(1),
        VotedFor = Name(1),
        CommitIndex = lastIndex,
        AppliedIndex = lastIndex,
        SnapshotIndex = 0,
        LastIndex = lastIndex,
        Configuration = members,
        Peers = [],
    };

    private static string Text(ChangeMembership? order) => order is null
        ? "nothing"
        : $"{string.Join(' ', order.Members.Select(m => m.Node))} | {string.Join(' ', order.Voters)}";

    [Fact]
    public void A_membership_change_keeps_the_roles_of_the_other_members()
    {
        var now = ClusterConfiguration.Create([.. Three, Of(4)], Three.Select(m => m.Node));

        Assert.Equal("n1 n2 n3 n4 n5 | n1 n2 n3", Text(Reconfiguration.With(now, Of(5), votes: false)));
        Assert.Equal("n1 n2 n3 n4 n5 | n1 n2 n3 n5", Text(Reconfiguration.With(now, Of(5), votes: true)));
        Assert.Equal("n1 n2 n3 n4 | n1 n2 n3 n4", Text(Reconfiguration.As(now, Name(4), votes: true)));
        Assert.Equal("n1 n3 n4 n2 | n1 n3", Text(Reconfiguration.As(now, Name(2), votes: false)));
        Assert.Equal("n1 n3 n4 | n1 n3", Text(Reconfiguration.Without(now, Name(2))));
        Assert.Equal("nothing", Text(Reconfiguration.Without(now, Name(9))));
        Assert.Equal("nothing", Text(Reconfiguration.As(now, Name(9), votes: true)));
    }

    [Fact]
    public void A_change_that_waits_for_a_learner_can_be_aborted_and_the_learner_stays()
    {
        var stuck = ClusterConfiguration.Create(
            [.. Three, Of(4)], Three.Select(m => m.Node), target: [Name(1), Name(2), Name(3), Name(4)]);

        var order = Reconfiguration.Abort(stuck);

        Assert.Equal("n1 n2 n3 n4 | n1 n2 n3", Text(order));
        Assert.False(Reconfiguration.IsDone(stuck, order));
    }

    [Fact]
    public void A_change_of_one_member_is_complete_while_another_learner_waits_but_not_while_it_is_joint()
    {
        var waits = ClusterConfiguration.Create([.. Three, Of(4)], [.. Three.Select(m => m.Node)], target: All(4));
        var joint = ClusterConfiguration.Create([.. Three, Of(4)], All(4), outgoing: All(3));

        Assert.True(Reconfiguration.IsDone(waits, Reconfiguration.As(waits, Name(3), votes: true)!));
        Assert.False(Reconfiguration.IsDone(waits, Reconfiguration.As(waits, Name(4), votes: true)!));
        Assert.False(Reconfiguration.IsDone(joint, Reconfiguration.As(joint, Name(4), votes: true)!));

        static IEnumerable<NodeId> All(int count) => Enumerable.Range(1, count).Select(Name);
    }

    [Fact]
    public void A_change_applies_only_to_the_members_that_it_was_computed_from_or_that_the_caller_expects()
    {
        var now = ClusterConfiguration.Of(Three);

        var any = new MembershipCall(m => Reconfiguration.Without(m, Name(2)));
        var expecting = new MembershipCall(m => Reconfiguration.Without(m, Name(2)), expected: 7);

        Assert.Equal(40, any.Next(Seen(now), out _)!.ExpectedConfigurationIndex);
        Assert.Equal(7, expecting.Next(Seen(now), out _)!.ExpectedConfigurationIndex);
        Assert.True(any.IsOpen(new CommandAnswer.MembersChanged(41)));
        Assert.False(expecting.IsOpen(new CommandAnswer.MembersChanged(41)));
        Assert.IsType<CommandAnswer.MembersChanged>(expecting.End(new CommandAnswer.MembersChanged(41)));
    }

    [Fact]
    public void A_change_with_an_unknown_result_is_found_complete_or_stays_unknown()
    {
        var call = new MembershipCall(m => Reconfiguration.Without(m, Name(2)));
        call.Next(Seen(ClusterConfiguration.Of(Three)), out _);
        var lost = new CommandAnswer.Unknown("the leader went");

        Assert.True(call.IsOpen(lost));
        Assert.Equal(lost, call.End(new CommandAnswer.NotCommitted("no leader is known")));
        Assert.Null(call.Next(Seen(ClusterConfiguration.Of([Of(1), Of(3)])), out var end));
        Assert.IsType<CommandAnswer.Committed>(end);
    }

    [Fact]
    public void A_change_with_an_invalid_name_is_refused_before_it_is_sent()
    {
        var invalid = new Member(new NodeId("node 4"), "host4:1");
        var call = new MembershipCall(m => Reconfiguration.With(m, invalid, votes: true));

        Assert.Null(call.Next(Seen(ClusterConfiguration.Of(Three)), out var end));

        Assert.Contains("\"node 4\"", Assert.IsType<CommandAnswer.Refused>(end).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_of_a_node_that_is_not_a_member_is_refused()
    {
        var call = new MembershipCall(m => Reconfiguration.As(m, Name(9), votes: true));

        Assert.Null(call.Next(Seen(ClusterConfiguration.Of(Three)), out var end));

        Assert.IsType<CommandAnswer.Refused>(end);
        Assert.Null(call.Members);
    }
}
