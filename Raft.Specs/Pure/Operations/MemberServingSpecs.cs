using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Operations;

/// <summary>What a member may serve while it is empty, behind or without a leader.</summary>
public sealed class MemberServingSpecs : ThreeMembers
{
    [Fact]
    public void The_rights_that_an_empty_node_knows_allow_nothing()
    {
        var emptied = LoseDisk();
        var (old, present) = (emptied.Node.Machine.Rights, Leader.Node.Machine.Rights);

        foreach (var request in new IClientRequest[] { Command(key: 1), StaleRead with { Consistency = default } })
        {
            Assert.IsType<RightsChanged>(Site.Ask(emptied, request, old));
            Assert.True(Site.Ask(emptied, request, present) is CommandAnswer.Committed or ReadAnswer.Value);
        }
    }

    [Fact]
    public void A_node_that_has_not_replayed_its_log_says_so_to_a_stale_read()
    {
        Found();
        Three.ForEach(server => server.Stop());

        Three[0].Start();
        Pass();

        Assert.Equal(new ReadAnswer.Unavailable(Serving.NotReplayed), Site.Ask(Three[0], StaleRead));
    }

    [Fact]
    public void The_log_is_shown_only_up_to_a_change_of_rights_that_is_not_applied()
    {
        Found();
        var (rights, node) = (Leader.Node.AppliedIndex, Three[0]);
        Site.Ask(Leader, Command(key: 1));
        Pass();
        Assert.Equal((rights + 1, rights + 1), (Page(1).Entries[^1].Index, node.Picture.Tail[^1].Index));
        Three.ForEach(server => server.Stop());

        node.Start();
        Pass();

        Assert.Equal((rights, rights), (Page(1).LastIndex, Page(1).Entries[^1].Index));
        Assert.Empty(Page(rights + 1).Entries.Concat(node.Picture.Tail));

        LogPage Page(long from) => Assert.IsType<LogPage>(Site.Ask(node, new ReadLog(from, 100)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_catches_up_from_an_empty_disk_shows_no_earlier_state(bool restarts)
    {
        var restarted = 0;
        for (var seed = 1; seed <= 10; seed++)
        {
            Site = new(seed, new HashSet<Subject>());
            var emptied = LoseDisk(writes: 20);
            var (written, before, shown) = (Leader.Node.AppliedIndex, restarted, new List<ClientAnswer>());

            Site.Cluster.Ask(Leader.Node, Reconfiguration.With(Leader.Ledger.Configuration, emptied.Member, true));
            for (var ms = 0; ms < 3000 && shown is not [.., ReadAnswer.Value]; ms++)
            {
                if (restarts && restarted == before && emptied.Node.AppliedIndex is > 0 and var at && at < written)
                {
                    emptied.Stop();
                    emptied.Start();
                    restarted++;
                }

                emptied.Node.Ask(new ClientCall(1, StaleRead, 0), shown.Add);
                Site.Cluster.Run(Site.Ms(1));
            }

            Assert.InRange(shown.OfType<ReadAnswer.Value>().Min(value => value.AppliedIndex), written, long.MaxValue);
        }

        Assert.Equal(restarts, restarted > 0);
    }

    [Fact]
    public void An_empty_node_does_not_take_the_commit_index_of_a_restarted_leader_for_all_data()
    {
        for (var seed = 1; seed <= 20; seed++)
        {
            Site = new(seed, new HashSet<Subject>());
            Found();
            for (var write = 0; write < 35; write++)
                Write(Leader);
            var (written, joining, shown) = (Leader.Node.AppliedIndex, Site.Servers[3], new List<ClientAnswer>());
            Add(joining, votes: false);
            Three.ForEach(server => server.Stop());
            Three.ForEach(server => server.Node.Disk.Slowness = 40);

            Start(Three);
            joining.Start();
            for (var ms = 0; ms < 20_000 && shown is not [.., ReadAnswer.Value]; ms += 5)
            {
                joining.Node.Ask(new ClientCall(1, StaleRead, 0), shown.Add);
                Site.Cluster.Run(Site.Ms(5));
                Assert.True(joining.Node.AppliedIndex is 0 || joining.Node.AppliedIndex >= written
                    || joining.Status.Serving.LacksData);
            }

            Assert.InRange(shown.OfType<ReadAnswer.Value>().Min(value => value.AppliedIndex), written, long.MaxValue);
        }
    }

    [Fact]
    public void A_node_without_a_leader_serves_stale_reads_and_is_stalled_only_after_an_election_would_have_ended()
    {
        Found();
        var left = Followers[0];

        Three.FindAll(server => server != left).ForEach(server => server.Stop());
        Pass(seconds: 2);
        Assert.True(left.Status.Serving is { IsReady: false, IsStalled: false });
        Pass(seconds: 3);

        Assert.True(left.Status.Serving.IsStalled);
        Assert.IsType<ReadAnswer.Value>(Site.Ask(left, StaleRead));
    }

    [Theory]
    [InlineData(1, "n7", false)]
    [InlineData(1, "n1", false)]
    [InlineData(3, "n7", true)]
    [InlineData(3, "n3 n7", false)]
    public void Where_histories_meet_only_a_majority_of_the_known_voters_stays_ready(
        int own, string others, bool isReady)
    {
        var members = Three[..own];
        members.ForEach(server => server.File = Site.FileOf(members));
        members.ForEach(server => server.Start());
        Pass();

        Three[0].Node.Tell(new ForeignNodesSeen([.. others.Split(' ').Select(name => new NodeId(name))]));
        Pass();

        Assert.Equal(isReady, Three[0].Status.Serving.IsReady);
        Assert.NotNull(Three[0].Status.Alarm());
    }

    [Fact]
    public void Of_two_recovered_survivors_only_the_one_that_the_empty_node_joins_serves()
    {
        Found();
        var (survivors, emptied) = (Three[..2], Three[2]);
        Three.ForEach(server => server.Stop());
        emptied.Wipe();
        var members = new NewMembers([.. Three.Select(server => server.Member)]).AsLearners();
        foreach (var (disk, id) in survivors.Select(server => (server.Node.Disk, server.Id)))
            disk.Write(RecoveryEvents.Of(disk.ReadLedger(), id, members, "", PositionBase.FirstDay));
        Start(survivors);
        Pass();
        Assert.DoesNotContain(survivors, server => Write(server) is CommandAnswer.Committed);

        Start([emptied]);
        Pass();

        Assert.True(emptied.IsRunning);
        Assert.Single(survivors, server => Write(server) is CommandAnswer.Committed);
    }
}
