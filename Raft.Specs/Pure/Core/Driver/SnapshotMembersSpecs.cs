using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The members in a snapshot.</summary>
public sealed class SnapshotMembersSpecs
{
    [Fact]
    public void A_snapshot_has_the_members_at_its_own_index_and_not_those_of_a_later_entry()
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        cluster.Propose(leader, "write");
        cluster.Run(TimeSpan.FromSeconds(1));
        var others = cluster.All.Where(node => node != leader).ToList();
        others.ForEach(node => node.Crash());

        // The leader adds a member, but nobody else gets the entry. It saves a snapshot before that entry.
        var members = leader.Replica.Ledger.Configuration;
        Member[] more = [.. members.Members.Values, new Member(new NodeId("n4"), "host4:1")];
        leader.Tell(new ChangeMembers(1, new(more, members.Voters)));
        leader.TakeImage();
        cluster.Run(TimeSpan.FromMilliseconds(100));
        Assert.Equal(4, leader.Replica.Ledger.Configuration.Members.Count);
        leader.Crash();

        // The new leader replaces the entry, so the members in the snapshot count again.
        others.ForEach(cluster.Restart);
        cluster.Elect();
        cluster.Restart(leader);
        cluster.Run(TimeSpan.FromSeconds(2));

        Assert.Equal(members.Members.Keys, leader.Replica.Ledger.Configuration.Members.Keys);
    }
}
