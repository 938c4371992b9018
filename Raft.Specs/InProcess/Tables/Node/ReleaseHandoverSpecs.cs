using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups;
using Raft.Specs.Pure.Tables;
using Raft.Testing;

namespace Raft.Specs.InProcess.Tables.Node;

/// <summary>One follower has a release with a new command, and a new property in an old one.</summary>
public sealed class ReleaseHandoverSpecs : IDisposable
{
    private readonly Ward _ward = new($"handover-{Guid.NewGuid():N}");
    private readonly UserTables _users;
    private readonly TestNode _old, _new;

    public ReleaseHandoverSpecs()
    {
        _users = new UserTables(_ward, first: () => new OpenTables(release => release.On((OldGreet _) => "old")));
        (_old, _new) = (_ward.Leader, _ward.Follower);
        _users.Deploy(Newer, _new);
    }

    private RaftTestCluster Cluster => _ward.Cluster;

    public void Dispose() => _ward.Dispose();

    [Fact]
    public void A_new_command_works_from_the_first_upgraded_node_on()
    {
        Assert.Equal(("old", _old), (_users.Send(new OldGreet()), Cluster.WaitForLeader()));

        Assert.Equal("waves", _users.Send(new Wave(), _new));

        Assert.Equal(_new, Cluster.WaitForLeader());
    }

    [Fact]
    public void A_default_in_a_new_property_reaches_the_new_handler() =>
        Assert.Equal("new False", _users.Send(new Greet(IsLoud: false), _new));

    [Fact]
    public void A_reply_with_a_row_comes_from_a_leader_that_knows_its_values()
    {
        _users.Deploy(() => Rows(new Member("ana", IsPremium: true)), Cluster.Nodes);
        _users.Send(new Load<Member>());
        var leader = Cluster.WaitForLeader();
        var other = Cluster.Nodes.First(node => node != leader);
        _users.Deploy(() => Rows(new Guest("bob")), other);
        Cluster.Wait(leader.Group().Client.TransferLeadership(new NodeId(other.Name), Ward.Limit));
        _users.Deploy(() => Rows(new Guest("bob")), Cluster.Nodes.Except([leader, other]));
        Cluster.Crash(leader);
        Cluster.Wait(other.Group().Client.TransferLeadership(null, Ward.Limit));
        Cluster.Restart(leader);
        _ward.Pass(5);
        Assert.NotEqual(leader, Cluster.WaitForLeader());

        Assert.Equal(new("ana", true), _users.Send(new Load<Member>(), leader));

        static OpenTables Rows<TRow>(TRow first)
            where TRow : class => new(release =>
            {
                var rows = release.Has<int, TRow>();
                release.Lacks("command:greet");
                release.Lacks("command:wave");
                release.On((Load<TRow> _) =>
                {
                    rows.Set(1, rows.GetValueOrDefault(1) ?? first);
                    return rows[1];
                });
            });
    }

    [Fact]
    public void A_higher_priority_gets_the_lead_back_only_after_its_upgrade()
    {
        Prioritize(_old, 2);
        _users.Send(new Wave(), _new);
        _ward.Pass(60);
        Assert.Equal(_new, Cluster.WaitForLeader());

        _users.Deploy(Newer, _old);
        _ward.Pass(10);

        Assert.Equal(_old, Cluster.WaitForLeader());
    }

    [Fact]
    public void A_voter_with_priority_0_does_not_get_the_lead()
    {
        Prioritize(_new, 0);

        Assert.IsType<CommandAnswer.NeedsUpgrade>(TryWave());
        Assert.IsType<CommandAnswer.NeedsUpgrade>(_users.Get(client => client.TrySend(new Greet()), _new).Outcome);
        Assert.Equal(_old, Cluster.WaitForLeader());
    }

    [Fact]
    public void A_leader_that_an_operator_has_chosen_keeps_the_lead()
    {
        _users.Send(new Wave(), _new);

        Cluster.Wait(_new.Group().Client.TransferLeadership(new NodeId(_old.Name), Ward.Limit));
        _ward.Pass(60);

        Assert.IsType<CommandAnswer.NeedsUpgrade>(TryWave());
        Assert.Equal(_old, Cluster.WaitForLeader());
    }

    [Fact]
    public void So_does_one_that_was_leading_already()
    {
        Cluster.Wait(_old.Group().Client.TransferLeadership(new NodeId(_old.Name), Ward.Limit));

        Assert.IsType<CommandAnswer.NeedsUpgrade>(TryWave());
    }

    [Fact]
    public void A_leader_that_gets_priority_0_gives_way_to_a_voter_that_knows_less()
    {
        _users.Send(new Wave(), _new);

        Prioritize(_new, 0);
        _ward.Pass(10);

        Assert.NotEqual(_new, Cluster.WaitForLeader());
    }

    [Fact]
    public void A_leader_that_stops_prefers_a_voter_that_knows_as_much_but_takes_any()
    {
        var second = Cluster.Nodes.Single(node => node != _old && node != _new);
        _users.Send(new Wave(), _new);
        _users.Deploy(Newer, second);

        Assert.Equal(second.Name, Cluster.Wait(_new.Group().TransferLeadership(Ward.Limit))!.Leader?.Value);
        _ward.Pass(2);
        Assert.Equal(_old.Name, Cluster.Wait(second.Group().TransferLeadership(Ward.Limit))!.Leader?.Value);
        _ward.Pass(10);

        Assert.IsType<CommandAnswer.NeedsUpgrade>(TryWave());
    }

    private static OpenTables Newer() => new(release =>
    {
        release.On((Greet greet) => $"new {greet.IsLoud}");
        release.On((Wave _) => "waves");
    });

    private CommandAnswer TryWave() => _users.Get(client => client.TrySend(new Wave()), _old).Outcome;

    private void Prioritize(TestNode node, int priority)
    {
        var members = _old.Group().Link.Members!;
        Assert.IsType<CommandAnswer.Committed>(Cluster.Wait(_old.Group().Client.Order(
            new ChangeMembership(
                [.. members.Members.Values.Select(one =>
                    one.Node.Value == node.Name ? one with { Priority = priority } : one)],
                [.. members.Voters]),
            Ward.Limit)));
        _ward.Pass(2);
    }

    [RaftType("greet")]
    private sealed record OldGreet : IRaftCommand<string>;

    [RaftType("greet")]
    private sealed record Greet(bool IsLoud = false) : IRaftCommand<string>;

    private sealed record Guest(string Name);

    private sealed record Member(string Name, bool IsPremium = false);

    [RaftType("load")]
    private sealed record Load<TRow> : IRaftCommand<TRow>;

    [RaftType("wave")]
    private sealed record Wave : IRaftCommand<string>;
}
