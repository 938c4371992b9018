using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>The identity of a history: its creation, its check, and its way through other versions.</summary>
public sealed class HistorySpecs
{
    // These rules must hold by themselves: nodes of 0.3.0 do not ask the others before they found a cluster.
    private readonly Site _site = new(1, new HashSet<Subject>(), asksFounders: false);
    private long _writes;

    private List<Server> Three => [.. _site.Servers.Take(3)];

    [Fact]
    public void Two_bootstraps_from_the_same_files_ignore_each_other_and_both_say_so()
    {
        var (old, others) = TwoHistories();

        Assert.NotNull(old.Status.History);
        Assert.NotEqual(old.Status.History, others[0].Status.History);
        Assert.Contains(_site.Leader!.Id, old.Status.OtherHistories!);
        Assert.All(others, other => Assert.Equal([old.Id], other.Status.OtherHistories));
        Assert.Contains("delete no data folder", old.Status.Alarm(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_alarm_ends_when_the_other_side_has_stopped()
    {
        var (old, others) = TwoHistories();

        old.Stop();
        Pass(seconds: 15);

        Assert.All(others, other => Assert.Null(other.Status.Alarm()));
    }

    [Fact]
    public void A_leader_learns_of_a_conflict_with_a_node_that_does_not_list_it()
    {
        Start(Three[..1], file: Three[..1]);
        Three[0].Stop();
        Start(Three[1..]);

        Three[0].Start();
        Pass();

        Assert.Equal([Three[0].Id], Three[1..].Single(one => one.Node.Role is Leader).Status.OtherHistories);
    }

    [Fact]
    public void A_command_that_another_history_forwards_is_refused()
    {
        var (old, _) = TwoHistories();
        ClientAnswer? answer = null;

        _site.Leader!.Node.Ask(
            new ClientCall(1, Command(), 0, IsForwarded: true) { History = old.Node.Replica.History.Name },
            given => answer = given);
        Pass();

        Assert.IsType<CommandAnswer.NotCommitted>(answer);
    }

    [Fact]
    public void A_first_leader_that_crashed_before_its_commit_joins_the_history_of_the_next()
    {
        var first = LeaderWithoutCommit(Three);
        var proposed = first.Ledger.ProposedHistory!.Value.Id;
        Pass();

        Start([first]);

        Assert.NotEqual(proposed, first.Ledger.History!.Id);
        AssertOneHistory();
    }

    [Fact]
    public void An_uncommitted_first_entry_is_replaced_also_by_one_of_the_same_term()
    {
        var first = LeaderWithoutCommit(Three);
        var others = Three.FindAll(server => server != first);
        others.ForEach(server => server.Wipe());
        Start(others);
        Assert.Equal(first.Ledger.Log[1].Term, _site.Leader!.Ledger.Log[1].Term);

        Start([first]);

        Assert.Equal(_site.Leader!.Ledger.Log[1], first.Ledger.Log[1]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Empty_nodes_start_no_cluster_if_one_has_heard_from_a_leader(bool isRestored)
    {
        Start(Three);
        if (isRestored)
        {
            var runbook = new Runbook(_site);
            var (file, _) = runbook.TakeBackup(Three[0])!.Value;
            Three.ForEach(server => runbook.Restore(server, file, _ => new([.. Three.Select(one => one.Member)])));
            Start(Three);
        }

        var (leader, others) = (_site.Leader!, Three.FindAll(server => server != _site.Leader));
        others[0].Wipe();
        Start(others[..1]);
        Three.ForEach(server => server.Stop());
        others[1].Wipe();

        Start(others);

        Assert.All(others, server => Assert.Equal(0, server.Ledger.Log.LastIndex));
        Assert.Equal(leader.Ledger.History!.Id, others[0].Ledger.History!.Id);
    }

    [Fact]
    public void An_upgraded_cluster_gets_its_identity_with_the_last_node()
    {
        Run(Three, isOld: true);

        Run(Three[..2], isOld: false);
        Lead(Three[0]);
        Assert.Null(Three[0].Status.History);

        Run(Three[2..], isOld: false);
        AssertOneHistory();
    }

    [Fact]
    public void A_majority_that_lost_the_identity_in_a_rollback_creates_no_second_one()
    {
        Start(Three);
        var history = Three[2].Status.History;
        Three[2].Stop();
        Run(Three[..2], isOld: true);
        Three[..2].ForEach(server => _site.Ask(server, TakeSnapshot.Instance));
        Run(Three[..2], isOld: false);
        Assert.Null(Three[0].Status.History);

        Start(Three[2..]);

        Assert.Equal(history, AssertOneHistory());
    }

    [Fact]
    public void Data_of_an_earlier_version_is_protected_before_it_has_an_identity()
    {
        Run(Three, isOld: true);
        Three[0].Stop();
        Three[1..].ForEach(server => server.Wipe());
        Run(Three[1..], isOld: false);
        var end = Three[0].Ledger.Log.End;

        Run(Three[..1], isOld: false);

        Assert.Equal(end, Three[0].Ledger.Log.End);
        Assert.Equal([Three[0].Id], _site.Leader!.Status.OtherHistories);
    }

    private (Server Old, List<Server> Others) TwoHistories()
    {
        Start(Three);
        Assert.IsType<CommandAnswer.Committed>(_site.Ask(Three[0], Command()));
        _site.Ask(Three[0], TakeSnapshot.Instance);
        Three[0].Stop();
        Three[1..].ForEach(server => server.Wipe());
        Start(Three[1..]);
        Start(Three[..1]);
        return (Three[0], Three[1..]);
    }

    /// <summary>Elects a first leader, whose entries reach nobody, and stops it.</summary>
    private Server LeaderWithoutCommit(List<Server> servers)
    {
        _site.Cluster.Delivers = (_, _, message) => message is not AppendEntries;
        Start(servers, seconds: 0);
        _site.Cluster.RunUntil(() => _site.Cluster.Leader is not null, TimeSpan.FromSeconds(5));
        var first = _site[_site.Cluster.Leader!.Id];
        first.Node.Ask(new ClientCall(1, Command(), 0), _ => { });
        _site.Cluster.Run(Site.Ms(50));
        Assert.Equal(1, first.Ledger.Log.LastIndex);
        first.Stop();
        _site.Cluster.Run(Site.Ms(20));
        _site.Cluster.Delivers = null;
        return first;
    }

    private string AssertOneHistory()
    {
        Assert.All(Three, server => Assert.Null(server.Status.Alarm()));
        return Assert.IsType<string>(Assert.Single(Three.Select(server => server.Status.History).Distinct()));
    }

    private void Lead(Server server)
    {
        _site.Ask(server, new TransferLeadership(server.Id));
        Pass();
        Assert.Same(server, _site.Leader);
    }

    private void Run(List<Server> servers, bool isOld)
    {
        servers.ForEach(server => server.Stop());
        servers.ForEach(server => server.Node.RunsOldVersion = isOld);
        Start(servers);
    }

    private void Start(List<Server> servers, List<Server>? file = null, int seconds = 2)
    {
        _site.Cluster.Adjusts = settings => settings with
        {
            Consensus = settings.Consensus with { MaxUncommittedBatches = 4 },
        };
        servers.ForEach(server => server.File = Site.FileOf(file ?? Three));
        servers.ForEach(server => server.Start());
        Pass(seconds);
    }

    private void Pass(int seconds = 2) => _site.Cluster.Run(TimeSpan.FromSeconds(seconds));

    private ClientCommand Command() => new(new RegisterCommand(++_writes, _writes, 0, _writes).ToBytes());
}
