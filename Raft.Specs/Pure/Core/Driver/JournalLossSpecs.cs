using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A node notices that its journal has lost its last events.</summary>
public sealed class JournalLossSpecs
{
    /// <summary>
    /// The high-water mark counts events, so new events can bring the journal back to the marked length while the
    /// entry is still missing. The node must record the loss as it starts, because it can crash before its next mark.
    /// </summary>
    [Fact]
    public void The_loss_is_remembered_after_a_crash_although_new_events_have_filled_the_gap()
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        var node = cluster.All.First(one => one != leader);
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.Ask(leader, new ClientCommand(new RegisterCommand(1, 1, 0, 0).ToBytes()));
        cluster.Run(TimeSpan.FromSeconds(1));
        Assert.True(node.Disk.IsMarked);
        node.Crash();
        node.Disk.LoseLast(1);
        cluster.Restart(node);
        Assert.True(node.Replica.LacksEntries);

        node.Crash();
        node.Disk.Write([new TermStarted(node.Disk.Term + 1)]);     // its last write before the crash
        cluster.Restart(node);

        Assert.True(node.Replica.LacksEntries, "the node has forgotten that it lost an acknowledged entry");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_group_whose_voters_have_all_lost_an_acknowledged_entry_elects_no_leader(int nodes)
    {
        var cluster = new SimulatedCluster(nodes);
        cluster.Ask(cluster.Elect(), new ClientCommand(new RegisterCommand(1, 1, 0, 0).ToBytes()));
        cluster.Run(TimeSpan.FromSeconds(1));
        foreach (var node in cluster.All)
        {
            node.Crash();
            node.Disk.LoseLast(1);
        }

        foreach (var node in cluster.All)
            cluster.Restart(node);
        cluster.Run(TimeSpan.FromSeconds(30));

        Assert.All(cluster.All, node => Assert.True(node.Replica is { Leader: null, Lost.Gone: not null }));
    }

    /// <summary>After another loss, the node could otherwise vote for a second candidate in the same term.</summary>
    [Fact]
    public void The_mark_gets_each_new_term_and_keeps_the_end_of_the_lost_entries()
    {
        var cluster = new SimulatedCluster(3);
        var candidate = cluster.Elect();
        var node = cluster.All.First(one => one != candidate);
        cluster.Ask(candidate, new ClientCommand(new RegisterCommand(1, 1, 0, 0).ToBytes()));
        cluster.Run(TimeSpan.FromSeconds(2));
        var ledger = candidate.Replica.Ledger;
        var (term, (lastTerm, lastIndex)) = (ledger.Term, ledger.Log.End);
        foreach (var one in cluster.All)
            one.Crash();
        node.Disk.LoseLast(1);
        cluster.Restart(node);
        cluster.Run(TimeSpan.FromSeconds(5));

        node.Tell(new Received(
            candidate.Id, new RequestVote(term + 1, lastIndex, lastTerm), ledger.Bootstrap!.Incarnation));
        cluster.Run(TimeSpan.FromSeconds(1));

        Assert.Equal((term + 1, null), (node.Disk.Term, node.Disk.Vote));
        Assert.Equal((term + 1, lastIndex), (node.Disk.Mark!.Term, node.Disk.Mark.LastLogIndex));
    }

    /// <summary>A repair writes many entries in few events, so the original can be longer than its clone.</summary>
    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(0, 1, false)]
    [InlineData(1, 0, true)]
    public void A_journal_with_enough_events_must_also_have_the_marked_vote_and_entries(
        int moreTerms, int moreEntries, bool hasVoted)
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        var node = cluster.All.First(one => one != leader);
        cluster.Run(TimeSpan.FromSeconds(2));
        node.Crash();
        var mark = node.Disk.Mark!;
        mark = mark with { Position = mark.Position - 1, LastLogIndex = mark.LastLogIndex + moreEntries };
        mark = mark with { Term = mark.Term + moreTerms, VotedFor = hasVoted ? leader.Id : mark.VotedFor };
        node.Disk.SaveMark(mark);
        leader.Crash();

        cluster.Restart(node);
        cluster.Run(TimeSpan.FromMilliseconds(50));

        Assert.Equal((mark.Term, mark.VotedFor), (node.Disk.Term, node.Disk.Vote));
        Assert.Equal(moreEntries > 0, node.Replica.Lost.AreMissing);
        Assert.Equal(moreTerms + moreEntries > 0, node.Replica.Lost.AwaitsBound);
    }

    [Fact]
    public void The_nodes_wait_for_the_last_voter_and_keep_what_it_has()
    {
        var cluster = new SimulatedCluster(3);
        var third = cluster.Elect();
        cluster.Ask(third, new ClientCommand(new RegisterCommand(1, 1, 0, 0).ToBytes()));
        cluster.Run(TimeSpan.FromSeconds(2));
        var (term, last) = third.Replica.Ledger.Log.End;
        foreach (var node in cluster.All)
        {
            node.Crash();
            if (node != third)
                node.Disk.LoseLast(1);
        }

        foreach (var node in cluster.All.Where(node => node != third))
            cluster.Restart(node);
        cluster.Run(TimeSpan.FromSeconds(30));
        Assert.All(cluster.All.Where(node => node != third), node => Assert.Equal(last - 1, node.Disk.LastIndex));

        cluster.Restart(third);
        cluster.Run(TimeSpan.FromSeconds(30));
        Assert.All(cluster.All, node => Assert.True(node.IsUp && node.AppliedIndex >= last));
        Assert.All(cluster.All, node => Assert.Equal(term, node.Replica.Ledger.Log.TermAt(last)));
    }
}
