using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>A cluster that started again in a new epoch, and nodes of the old epoch.</summary>
public sealed class EpochSpecs
{
    [Fact]
    public void A_recovered_cluster_uses_no_index_of_the_old_epoch_again()
    {
        var ledger = Given.Node(term: 3, log: [1, 2, 3]).Ledger;
        var lost = ClusterConfiguration.PositionOf(ledger.Epoch!.Value, 1_000_000);
        var another = ClusterConfiguration.EpochAfter(ledger.Epoch.Value, 99);

        foreach (var happened in RecoveryEvents.Of(ledger, Me, new([new Member(Me, "host1:1")]),
            "the rack burned", default))
            ledger.Apply(happened);

        Assert.Equal(4, ledger.Log.LastIndex);
        Assert.True(ClusterConfiguration.PositionOf(ledger.Epoch.Value, 4) > lost);
        Assert.NotEqual(another, ledger.Epoch);
    }

    [Fact]
    public void A_change_of_members_stays_in_its_epoch()
    {
        var ledger = Given.Node(term: 3, log: [1, 2, 3]).Ledger;
        foreach (var happened in RecoveryEvents.Of(ledger, Me, new([new Member(Me, "host1:1")]),
            "the rack burned", default))
            ledger.Apply(happened);
        var epoch = ledger.Epoch;
        Role role = new Follower(
            new Replica(Me, new ConsensusSettings(), ledger, new Random(1), Start - TimeSpan.FromMinutes(1)), Start);
        role = Done(role.On(ElectionTimeout.Instance, Start + TimeSpan.FromSeconds(5)));

        Done(role.On(
            new ChangeMembers(5, new([new Member(Me, "host1:1"), new Member(Other, "host2:1")], [Me])),
            Start + TimeSpan.FromSeconds(6)));

        Assert.True(ledger.Configuration.IsMember(Other));
        Assert.Equal(epoch, ledger.Epoch);
    }
}
