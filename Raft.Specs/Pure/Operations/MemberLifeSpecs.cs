using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>
/// A member from its founding to the loss of its disk: what it may serve, and what its leader allows.
/// </summary>
public sealed class MemberLifeSpecs
{
    private static readonly ClientRead StaleRead = new(new byte[] { 0 }, ReadConsistency.Stale);

    private Site _site = new(1, new HashSet<Subject>());
    private long _writes;

    private List<Server> Three => [.. _site.Servers.Take(3)];

    private Server Leader => _site.Leader!;

    private List<Server> Followers => Three.FindAll(server => server != _site.Leader);

    [Fact]
    public void A_majority_founds_a_cluster_after_the_others_have_had_time_to_object()
    {
        Start(Three[..2]);

        _site.Cluster.Run(_site.Cluster.Settings.ElectionTimeoutMax * 2);
        Assert.Null(_site.Leader);
        Pass();
        Assert.NotNull(_site.Leader);
    }

    [Fact]
    public void With_all_founders_the_cluster_begins_when_the_last_one_starts()
    {
        _site = new(1, new HashSet<Subject> { Subject.AllFounders });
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

        Assert.Null(_site.Leader);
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

        var answer = _site.Ask(Leader, Reconfiguration.With(Leader.Ledger.Configuration, moved, votes: true));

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

        Assert.IsType<CommandAnswer.Committed>(Add(_site.Servers[3], votes: false));
        Assert.Null(Add(_site.Servers[4], votes: true));

        Assert.Contains(_site.Servers[4].Id, Leader.Ledger.Configuration.Target!);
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
        var (emptied, fourth) = (LoseDisk(), _site.Servers[3]);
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
        var fourth = _site.Servers[3];
        fourth.File = ClusterConfiguration.Empty;
        fourth.Start();
        Pass();
        Assert.False(fourth.Status.Serving.Has(Hindrances.Removed));

        Add(fourth, votes: true);
        Pass();
        Assert.True(fourth.Status.Serving.IsReady);

        Remove(fourth);
        Pass();
        Assert.True(fourth.Status.Serving.Has(Hindrances.Removed));
    }

    [Fact]
    public void An_address_in_another_spelling_is_no_change()
    {
        Found();
        var member = Followers[0].Member;

        var same = Reconfiguration.With(
            Leader.Ledger.Configuration, member with { Address = member.Address.ToUpperInvariant() }, votes: true);

        Assert.Equal(0, Assert.IsType<CommandAnswer.Committed>(_site.Ask(Leader, same)).Index);
    }

    [Fact]
    public void The_rights_that_an_empty_node_knows_allow_nothing()
    {
        var emptied = LoseDisk();
        var (old, present) = (emptied.Node.Machine.Rights, Leader.Node.Machine.Rights);

        foreach (var request in new IClientRequest[] { Command(key: 1), StaleRead with { Consistency = default } })
        {
            Assert.IsType<RightsChanged>(_site.Ask(emptied, request, old));
            Assert.True(_site.Ask(emptied, request, present) is CommandAnswer.Committed or ReadAnswer.Value);
        }
    }

    [Fact]
    public void A_node_that_has_not_replayed_its_log_says_so_to_a_stale_read()
    {
        Found();
        Three.ForEach(server => server.Stop());

        Three[0].Start();
        Pass();

        Assert.Equal(new ReadAnswer.Unavailable(Serving.NotReplayed), _site.Ask(Three[0], StaleRead));
    }

    [Fact]
    public void The_log_is_shown_only_up_to_a_change_of_rights_that_is_not_applied()
    {
        Found();
        var (rights, node) = (Leader.Node.AppliedIndex, Three[0]);
        _site.Ask(Leader, Command(key: 1));
        Pass();
        Assert.Equal((rights + 1, rights + 1), (Page(1).Entries[^1].Index, node.Picture.Tail[^1].Index));
        Three.ForEach(server => server.Stop());

        node.Start();
        Pass();

        Assert.Equal((rights, rights), (Page(1).LastIndex, Page(1).Entries[^1].Index));
        Assert.Empty(Page(rights + 1).Entries.Concat(node.Picture.Tail));

        LogPage Page(long from) => Assert.IsType<LogPage>(_site.Ask(node, new ReadLog(from, 100)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_catches_up_from_an_empty_disk_shows_no_earlier_state(bool restarts)
    {
        var restarted = 0;
        for (var seed = 1; seed <= 10; seed++)
        {
            _site = new(seed, new HashSet<Subject>());
            var emptied = LoseDisk(writes: 20);
            var (written, before, shown) = (Leader.Node.AppliedIndex, restarted, new List<ClientAnswer>());

            _site.Cluster.Ask(Leader.Node, Reconfiguration.With(Leader.Ledger.Configuration, emptied.Member, true));
            for (var ms = 0; ms < 3000 && shown is not [.., ReadAnswer.Value]; ms++)
            {
                if (restarts && restarted == before && emptied.Node.AppliedIndex is > 0 and var at && at < written)
                {
                    emptied.Stop();
                    emptied.Start();
                    restarted++;
                }

                emptied.Node.Ask(new ClientCall(1, StaleRead, 0), shown.Add);
                _site.Cluster.Run(Site.Ms(1));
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
            _site = new(seed, new HashSet<Subject>());
            Found();
            for (var write = 0; write < 35; write++)
                Write(Leader);
            var (written, joining, shown) = (Leader.Node.AppliedIndex, _site.Servers[3], new List<ClientAnswer>());
            Add(joining, votes: false);
            Three.ForEach(server => server.Stop());
            Three.ForEach(server => server.Node.Disk.Slowness = 40);

            Start(Three);
            joining.Start();
            for (var ms = 0; ms < 20_000 && shown is not [.., ReadAnswer.Value]; ms += 5)
            {
                joining.Node.Ask(new ClientCall(1, StaleRead, 0), shown.Add);
                _site.Cluster.Run(Site.Ms(5));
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
        Assert.IsType<ReadAnswer.Value>(_site.Ask(left, StaleRead));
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

        Three[0].Node.Tell(new StrangersSeen([.. others.Split(' ').Select(name => new NodeId(name))]));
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

    private void Pass(int seconds = 3) => _site.Cluster.Run(TimeSpan.FromSeconds(seconds));

    private void Start(List<Server> servers)
    {
        servers.ForEach(server => server.File = Site.FileOf(Three));
        servers.ForEach(server => server.Start());
    }

    private void Found()
    {
        Start(Three);
        Pass();
        Assert.IsType<CommandAnswer.Committed>(Write(Leader));
        Pass(seconds: 1);
    }

    private Server LoseDisk(int writes = 0)
    {
        Found();
        for (var write = 0; write < writes; write++)
            Write(Leader);
        var emptied = Followers[0];
        emptied.Wipe();
        emptied.Start();
        Pass();
        return emptied;
    }

    private ClientCommand Command(int key) => new(new RegisterCommand(++_writes, _writes, key, _writes).ToBytes());

    private ClientAnswer? Write(Server server) => _site.Ask(server, Command(key: 0));

    private ClientAnswer? Add(Server server, bool votes) =>
        _site.Ask(Leader, Reconfiguration.With(Leader.Ledger.Configuration, server.Member, votes));

    private ClientAnswer? Remove(Server server) =>
        _site.Ask(Leader, Reconfiguration.Without(Leader.Ledger.Configuration, server.Id)!);
}
