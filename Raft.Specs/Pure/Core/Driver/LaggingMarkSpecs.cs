using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>
/// All three nodes crash just after the leader and one follower have committed an entry. That follower's mark does not
/// have the entry yet, and its journal loses it, together with an earlier one.
/// </summary>
public sealed class LaggingMarkSpecs
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(30);

    [Fact]
    public void The_damaged_node_waits_for_the_voter_that_has_the_entry()
    {
        var (cluster, leader, damaged, behind) = Crash();
        var (term, last) = leader.Disk.ReadLedger().Log.End;

        cluster.Restart(behind);
        for (var start = 0; start < 2; start++)
        {
            damaged.Crash();
            cluster.Restart(damaged);
            Assert.False(cluster.RunUntil(() => cluster.Leader is not null, Long));
            Assert.Equal([leader.Id], damaged.Replica.Lost.Awaited);
        }

        cluster.Restart(leader);
        cluster.Run(Long);
        Assert.All(cluster.All, node => Assert.True(node.AppliedIndex > last && !node.Replica.LacksEntries));
        Assert.All(cluster.All, node => Assert.Equal(term, node.Replica.Ledger.Log.TermAt(last)));
    }

    [Fact]
    public void Once_all_voters_have_answered_it_votes_only_for_the_longest_log()
    {
        var (cluster, leader, damaged, behind) = Crash();
        cluster.Restart(damaged);
        cluster.Run(Long);
        var (term, disk) = (damaged.Disk.Term, damaged.Replica.Ledger.Bootstrap!.Incarnation);

        foreach (var voter in new[] { leader, behind })
        {
            var end = voter.Disk.ReadLedger().Log.End;
            damaged.Tell(From(
                voter,
                new VoteReply(term, term + 1, false, true, disk) { LogEndTerm = end.Term, LogEndIndex = end.Index }));
        }

        Assert.Equal((false, true), (VotesFor(cluster, damaged, behind), VotesFor(cluster, damaged, leader)));
    }

    [Fact]
    public void It_gives_up_no_entry_that_a_silent_voter_may_have_or_that_one_reports()
    {
        var (cluster, leader, damaged, behind) = Crash();
        cluster.Restart(damaged);
        cluster.Run(Long);
        var (term, disk) = (damaged.Disk.Term, damaged.Replica.Ledger.Bootstrap!.Incarnation);

        // The first answer has no more than its own log, and the second has the marked entries.
        foreach (var (voter, end) in new[] { (leader, damaged), (behind, behind) }
            .Select(one => (one.Item1, one.Item2.Disk.ReadLedger().Log.End)))
        {
            damaged.Tell(From(
                voter,
                new VoteReply(term, term + 1, false, true, disk) { LogEndTerm = end.Term, LogEndIndex = end.Index }));
            Assert.True(damaged.Replica.LacksEntries);
        }
    }

    [Fact]
    public void A_leader_that_has_sent_only_the_marked_entries_does_not_end_the_wait()
    {
        var (cluster, leader, damaged, behind) = Crash();
        var (log, had) = (leader.Disk.ReadLedger().Log, damaged.Disk.LastIndex);
        cluster.Restart(damaged);
        cluster.Run(Long);

        LogEntry[] marked = [.. Enumerable.Range(1, (int)(behind.Disk.LastIndex - had)).Select(at => log[had + at])];
        damaged.Tell(From(leader, new AppendEntries(log.LastTerm, had, log.LastTerm, marked, log.LastIndex, 0, 0)));
        cluster.Run(Long);

        Assert.Equal(behind.Disk.LastIndex, damaged.Disk.LastIndex);
        Assert.Equal((false, true), (VotesFor(cluster, damaged, behind), VotesFor(cluster, damaged, leader)));
    }

    /// <summary>Here three journals go back to the time before the fourth voter came.</summary>
    [Fact]
    public void The_nodes_also_wait_for_a_voter_that_their_lost_entries_have_added()
    {
        var cluster = SettledCluster();
        var (first, leader) = (cluster.All.ToList(), cluster.Leader!);
        var written = first.ConvertAll(node => node.Disk.Written);
        var added = cluster.Add("n4");
        Member[] members = [.. cluster.First.Members.Values, new(added.Id, "host4:1")];
        foreach (var voters in new[] { first, cluster.All })
        {
            cluster.Ask(leader, new ChangeMembership(members, [.. voters.Select(node => node.Id)]));
            cluster.Run(Long);
        }

        var (term, last) = added.Replica.Ledger.Log.End;
        added.Crash();
        GoBack(first, written);

        Assert.All(first, node => Assert.Contains(
            added.Id, RecoveryEvents.MembersOf(node.Disk.ReadLedger(), node.Disk.Mark)));     // for raft move
        first.ForEach(cluster.Restart);
        Assert.False(cluster.RunUntil(() => cluster.Leader is not null, Long));
        Assert.All(first, node => Assert.True(node.Reachable!.IsMember(added.Id)));

        cluster.Restart(added);
        cluster.Run(Long);
        Assert.All(cluster.All, node => Assert.True(node.AppliedIndex > last));
        Assert.All(cluster.All, node => Assert.Equal(term, node.Replica.Ledger.Log.TermAt(last)));
    }

    [Fact]
    public void The_nodes_elect_a_voter_whose_new_disk_only_their_lost_entries_name()
    {
        var cluster = SettledCluster();
        var leader = cluster.Leader!;
        var replaced = cluster.All.First(node => node != leader);
        var others = cluster.All.Where(node => node != replaced).ToList();
        var written = others.ConvertAll(node => node.Disk.Written);
        Member[] members = [.. cluster.First.Members.Values];
        cluster.Ask(leader, new ChangeMembership(
            [.. members.Where(member => member.Node != replaced.Id)], [.. others.Select(node => node.Id)]));
        cluster.Run(Long);
        replaced.Crash();
        replaced.ReplaceDisk();
        replaced.Start(ClusterConfiguration.Empty);
        foreach (var voters in new[] { others, cluster.All })
        {
            cluster.Ask(leader, new ChangeMembership(members, [.. voters.Select(node => node.Id)]));
            cluster.Run(Long);
        }

        var last = replaced.Disk.LastIndex;
        GoBack(others, written);
        others.ForEach(cluster.Restart);
        cluster.Run(Long);

        Assert.All(cluster.All, node => Assert.True(node.AppliedIndex > last));
    }

    [Fact]
    public void A_move_gives_the_mark_new_addresses_and_its_event_does_not_hide_the_loss()
    {
        var (cluster, leader, damaged, _) = Crash();
        var (disk, mark) = (damaged.Disk, damaged.Disk.Mark!);
        Member[] moved = [new(leader.Id, "elsewhere:1")];

        disk.SaveMark(RecoveryEvents.MarkBefore(mark, disk.Written, moved));
        Assert.Equal(long.MaxValue, disk.Mark!.Position);
        disk.Write([RecoveryEvents.Move(disk.ReadLedger(), moved, "", mark)]);
        cluster.Restart(damaged);

        Assert.True(damaged.Replica.Lost.ReliesOnMark);
        Assert.Equal("elsewhere:1", damaged.Reachable!.Members[leader.Id].Address);
    }

    private static SimulatedCluster SettledCluster()
    {
        var cluster = new SimulatedCluster(3);
        cluster.Elect();
        cluster.Run(Long);
        return cluster;
    }

    /// <summary>Crashes the nodes, and cuts their journals down to earlier lengths.</summary>
    private static void GoBack(List<SimulatedNode> nodes, List<long> written)
    {
        foreach (var (node, kept) in nodes.Zip(written))
        {
            node.Crash();
            node.Disk.LoseLast((int)(node.Disk.Written - kept));
        }
    }

    private static bool VotesFor(SimulatedCluster cluster, SimulatedNode voter, SimulatedNode candidate)
    {
        var term = voter.Disk.Term + 1;
        voter.Tell(From(candidate, VoteRequestOf(candidate, term)));
        cluster.Run(TimeSpan.FromMilliseconds(100));
        return voter.Disk.Term == term && voter.Disk.Vote == candidate.Id;
    }

    private static RequestVote VoteRequestOf(SimulatedNode candidate, long term) =>
        new(term, candidate.Disk.LastIndex, candidate.Disk.ReadLedger().Log.LastTerm);

    private static Received From(SimulatedNode sender, PeerMessage message) =>
        new(sender.Id, message, sender.Disk.ReadLedger().Bootstrap!.Incarnation);

    private static (SimulatedCluster, SimulatedNode Leader, SimulatedNode Damaged, SimulatedNode Behind) Crash()
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        var (damaged, behind) = (cluster.All.First(one => one != leader), cluster.All.Last(one => one != leader));
        Commit(1);
        var (before, written) = (damaged.Disk.LastIndex, damaged.Disk.Written);
        Commit(2);
        var mark = damaged.Disk.Mark!;
        behind.Crash();
        Commit(3);
        leader.Crash();
        damaged.Crash();
        Assert.True(before < mark.LastLogIndex && mark.LastLogIndex < damaged.Disk.LastIndex);
        damaged.Disk.SaveMark(mark);
        damaged.Disk.LoseLast((int)(damaged.Disk.Written - written));
        return (cluster, leader, damaged, behind);

        void Commit(int value)
        {
            cluster.Ask(leader, cluster.Command(new RegisterCommand(1, value, 0, 0), cluster.Random));
            cluster.Run(TimeSpan.FromSeconds(2));
        }
    }
}
