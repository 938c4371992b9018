using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>One member takes the place of another.</summary>
public sealed class ReplacingSpecs
{
    private static readonly NodeId A = new("a"), B = new("b"), C = new("c"), D = new("d");

    private static readonly ClusterConfiguration Four = ClusterConfiguration.Create(
        [new(A, "a:1"), new(B, "b:1", Priority: 2, Incarnation: 7), new(C, "c:1"), new(D, "d:1")], [A, B, C]);

    [Fact]
    public void A_replaced_voter_stays_until_the_new_one_has_caught_up()
    {
        var next = new Member(new NodeId("e"), "e:1", Priority: 2);

        var begun = Reconfiguration.Begin(Four, Replace(Four));

        Assert.Equal([A, B, C], begun.Voters);
        Assert.Equal([A, B, C, next.Node], begun.Target!);
        Assert.Equal(begun, Reconfiguration.Begin(begun, Replace(begun)));
        // The operator gives up, because the new one never starts.
        Assert.Equal([A, B, C], Reconfiguration.Without(begun, next.Node)!.Voters);

        var joined = ClusterConfiguration.Create(
            begun.Members.Values.Select(member => member with { Incarnation = 7 }), begun.Target!);
        Assert.Equal([A, C, next.Node], Replace(joined).Voters);

        ChangeMembership Replace(ClusterConfiguration now) =>
            Reconfiguration.Replace(now, B, next, votes: true, hasData: true);
    }

    [Fact]
    public void A_replaced_member_stays_until_a_new_learner_has_shown_its_data()
    {
        var (learner, heard) = (Four.Members[D], Reconfiguration.Identify(Four, _ => 7, _ => default)!);

        Assert.Equal(D, Reconfiguration.Replace(heard, B, learner, votes: false, hasData: false).ChangedNode);
        Assert.Equal(B, Reconfiguration.Replace(heard, B, learner, votes: false, hasData: true).ChangedNode);
        // Its data may be that of another history.
        Assert.Equal(D, Reconfiguration.Replace(Four, B, learner, votes: false, hasData: true).ChangedNode);
    }
}
