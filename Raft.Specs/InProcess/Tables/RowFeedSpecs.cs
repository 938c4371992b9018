using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups;
using Raft.Specs.Pure.Tables;
using Raft.Testing;
using static Raft.Specs.InProcess.Tables.UserTables;

namespace Raft.Specs.InProcess.Tables;

/// <summary>The feed of changed rows, in virtual time.</summary>
public sealed class RowFeedSpecs : IDisposable
{
    private readonly Ward _ward = new($"feed-{Guid.NewGuid():N}");
    private IAsyncEnumerator<RaftTableChange> _feed = null!;

    private RaftTestCluster Cluster => _ward.Cluster;

    public void Dispose() => _ward.Dispose();

    [Fact]
    public void A_reader_gets_all_rows_of_each_successful_command_together()
    {
        var users = new UserTables(_ward, first: Retiring);
        users.Send(new Put(1, "ana"));
        Open(_ward.Follower);

        Assert.Throws<CommandFailedException>(() => users.Send(new Retire(2)));
        var done = (CommandAnswer.Committed)users.Get(client => client.TrySend(new Retire(1))).Outcome;

        var change = Next();
        Assert.Equal((done.Index, false), (change.Index, change.Missed));
        Assert.Equal([new(1, new("ana"), IsRemoved: true)], change.Of<int, User>("users"));
        Assert.Equal([new("ana", 1, IsRemoved: false)], change.Of<string, int>("former"));
        Assert.Throws<ArgumentException>(() => change.Of<long, User>("users"));
        Assert.Throws<ArgumentException>(() => change.Of<int, User>("user"));
    }

    [Fact]
    public void A_reader_gets_the_new_record_on_both_sides_of_a_switch_and_loads_again_at_it()
    {
        var users = new UserTables(_ward, first: () => RaftCatalog.BeforeActivation(Migrating()));
        Open(_ward.Follower);

        users.Send(new Put(1, "ana@a.org"));
        _ = users.Call(client => client.Activate(2));
        _ward.Pass(1);
        Assert.Equal(2, users.Get(client => client.Versions()).Oldest);
        users.Send(new Put(2, "bob@b.org"));

        Assert.Equal([new(1, new("ana", "a.org"), IsRemoved: false)], Next().Of<int, Address>("users"));
        Assert.True(Next().Missed);
        Assert.Equal([new(2, new("bob", "b.org"), IsRemoved: false)], Next().Of<int, Address>("users"));
    }

    [Fact]
    public void The_rows_of_a_deposed_leader_never_appear()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "opens the session"));
        Open(_ward.Leader);
        Cluster.Isolate(_ward.Leader);
        var hasty = _ward.Leader.Group().Client.For<RaftMachine>(TimeSpan.FromMilliseconds(100));
        Assert.False(Cluster.Wait(Cluster.Start(() => hasty.TrySend(new Put(1, "lost")))).IsCommitted);

        users.Send(new Put(2, "kept"), _ward.Follower);
        Cluster.Heal();

        Assert.Equal("kept", Next().Of<int, User>("users").Single().Row.Email);
    }

    [Fact]
    public void A_reader_is_told_when_a_snapshot_has_replaced_the_tables()
    {
        var users = new UserTables(_ward);
        Open(_ward.Follower);

        _ward.Type($"raft reset {_ward.Follower.Name} --group {_ward.Group}");
        users.Send(new Put(1, "ana"));
        _ward.Pass(30);

        Assert.True(Next().Missed);
        users.Send(new Put(2, "bob"));
        Assert.Equal(2, Next().Of<int, User>("users").Single().Key);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_reader_that_is_64_MiB_behind_is_told_and_continues_from_the_present()
    {
        var users = new UserTables(_ward, nodes: 1);
        Open(_ward.Leader);

        for (var left = 280; left > 0; left--)
            users.Send(new Put(1, "ana", Length: 250_000));

        Assert.True(Next().Missed);
        users.Send(new Put(2, "bob"));
        Assert.Equal(2, Next().Of<int, User>("users").Single().Key);
    }

    [Fact]
    public void An_old_release_reads_past_new_properties_and_sees_nothing_of_an_index_build()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana"));
        Open(_ward.Leader);

        users.Deploy(Indexed, _ward.Follower);
        users.Send(new Put(2, "bob"));

        Assert.Equal([new(2, new("bob"), IsRemoved: false)], Next().Of<int, User>("users"));
    }

    private static OpenTables Retiring() => Release(email => new User(email), (release, users) =>
    {
        var former = release.Has<string, int>("former");
        release.On((Retire retire) =>
        {
            former.Set("only within the command", 0);
            former.Set(users[retire.Key].Email, retire.Key);
            return former.Remove("only within the command") && users.Remove(retire.Key);
        });
    });

    private void Open(TestNode node)
    {
        _feed = node.Group().Client.For<OpenTables>().RowChanges().GetAsyncEnumerator();
        Assert.True(Next().Missed);
    }

    private RaftTableChange Next()
    {
        Assert.True(Cluster.Wait(Cluster.Start(() => _feed.MoveNextAsync().AsTask())));
        return _feed.Current;
    }

    [RaftType("retire")]
    private sealed record Retire(int Key) : IRaftCommand<bool>;
}
