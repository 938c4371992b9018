using Raft.Actors.Consensus;
using Raft.Actors.Driver;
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

    /// <summary>A crash right after that write would otherwise let a copy without the new entries return.</summary>
    [Fact]
    public void A_repair_outdates_the_other_copies_before_it_writes_its_first_entry()
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        var node = cluster.All.First(one => one != leader);
        cluster.Ask(leader, new ClientCommand(new RegisterCommand(1, 1, 0, 0).ToBytes()));
        cluster.Run(TimeSpan.FromSeconds(2));
        var log = leader.Replica.Ledger.Log;
        var lost = log[log.LastIndex];
        node.Crash();
        node.Disk.LoseLast(1);
        List<long> endsWhenOutdated = [];
        node.JournalPlace = new JournalPlace(OutdateCopies: () => endsWhenOutdated.Add(node.Disk.LastIndex));
        cluster.Restart(node);

        // The first message that the node gets from the leader already has the entry.
        node.Tell(new Received(
            leader.Id, new AppendEntries(lost.Term, lost.Index - 1, lost.Term, [lost], 0, 0, 0),
            leader.Replica.Ledger.Bootstrap!.Incarnation));
        cluster.Run(TimeSpan.FromSeconds(1));

        Assert.Equal([lost.Index - 1], endsWhenOutdated);
        Assert.False(node.Replica.LacksEntries);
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

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 3)]
    public void Nodes_that_need_consent_stop_only_if_no_voter_has_the_entries(int damaged, int stopped)
    {
        List<string> reasons = [];
        List<SimulatedNode> outdated = [];
        var cluster = new SimulatedCluster(3) { OnStop = Added };
        var leader = cluster.Elect();
        cluster.Ask(leader, new ClientCommand(new RegisterCommand(1, 1, 0, 0).ToBytes()));
        cluster.Run(TimeSpan.FromSeconds(2));
        var last = leader.Replica.Ledger.Log.LastIndex;
        foreach (var node in cluster.All)
            node.Crash();
        foreach (var node in cluster.All.Take(damaged))
            node.Disk.LoseLast(1);

        foreach (var node in cluster.All)
        {
            node.JournalPlace = new JournalPlace(Consent: "Mount the disk", OutdateCopies: () => outdated.Add(node));
            cluster.Restart(node);
        }

        cluster.Run(TimeSpan.FromSeconds(30));

        Assert.Equal(stopped, reasons.Count);
        Assert.All(reasons, one => Assert.Matches($"no voter has the entries up to {last} .*Mount the disk", one));
        Assert.All(cluster.All.Where(node => node.IsUp), node => Assert.True(node.AppliedIndex > last));
        // A node that has stopped can still go back to its right disk, but a repaired one must not.
        Assert.Equal(cluster.All.Take(damaged - stopped), outdated.OrderBy(node => node.Ordinal));

        bool Added(string reason)
        {
            reasons.Add(reason);
            return true;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void With_consent_the_nodes_wait_for_the_last_voter_and_keep_what_it_has(bool hasLostItToo)
    {
        var cluster = new SimulatedCluster(3);
        var third = cluster.Elect();
        cluster.Ask(third, new ClientCommand(new RegisterCommand(1, 1, 0, 0).ToBytes()));
        cluster.Run(TimeSpan.FromSeconds(2));
        var (term, last) = third.Replica.Ledger.Log.End;
        cluster.Adjusts = settings => settings with { AcceptsLostEntries = true };
        foreach (var node in cluster.All)
        {
            node.Crash();
            node.JournalPlace = new JournalPlace(Consent: "Mount the disk");
            if (node != third || hasLostItToo)
                node.Disk.LoseLast(1);
        }

        foreach (var node in cluster.All.Where(node => node != third))
            cluster.Restart(node);
        cluster.Run(TimeSpan.FromSeconds(30));
        Assert.All(cluster.All.Where(node => node != third), node => Assert.Equal(last - 1, node.Disk.LastIndex));

        cluster.Restart(third);
        cluster.Run(TimeSpan.FromSeconds(30));
        Assert.All(cluster.All, node => Assert.True(node.IsUp && node.AppliedIndex >= last));
        Assert.All(cluster.All, node => Assert.Equal(!hasLostItToo, node.Replica.Ledger.Log.TermAt(last) == term));
    }
}
