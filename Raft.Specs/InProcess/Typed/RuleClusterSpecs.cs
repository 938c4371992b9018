using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using Raft.Specs.InProcess.Groups;
using Raft.Specs.InProcess.Tables;
using Raft.Specs.InProcess.Typed.Immutable;
using Raft.Specs.InProcess.Typed.Mutable;
using Raft.Specs.Pure.Tables;
using Raft.Specs.Pure.Typed;

namespace Raft.Specs.InProcess.Typed;

/// <summary>Rules that need a node or a client: the order of timers, new values, and the repair of an index.</summary>
public sealed class RuleClusterSpecs
{
    [Fact]
    public void Later_timers_of_a_RaftMachine_wait_behind_one_that_is_retried_at_growing_intervals()
    {
        var isShort = true;
        using var cluster = DiaryCluster.Of(() => new Diary(
            text => _ = text == "open" && isShort ? throw new InsufficientMemoryException() : 0));
        cluster.Send(new Diary.Later("open", 1));
        cluster.Send(new Diary.Later("close", 2));
        var before = cluster.LastIndex();

        cluster.Pass(30);
        Assert.Equal("", cluster.Agreed());
        Assert.InRange(cluster.LastIndex() - before, 5, 10);

        isShort = false;
        cluster.Crash(cluster.WaitForLeader());
        cluster.Pass(15);
        Assert.Equal("open close", cluster.Agreed());
    }

    [Fact]
    public void Later_timers_of_tables_wait_behind_one_that_needs_another_release()
    {
        using var ward = new Ward($"order-{Guid.NewGuid():N}");
        var users = new UserTables(ward, nodes: 1, first: Opening);
        users.Send(new Plan());

        users.Deploy(UserTables.First, ward.Leader);
        ward.Pass(40);
        users.Deploy(Opening, ward.Leader);
        ward.Pass(15);

        Assert.Equal("User { Email = closed }", users.Read(new UserTables.Show(1)));

        static OpenTables Opening() => UserTables.Release(email => new UserTables.User(email), (release, table) =>
        {
            release.On((Plan _) =>
            {
                release.Later(new Open(), seconds: 20);
                release.Later(new UserTables.Put(1, "closed"), seconds: 25, name: "close");
                return 0;
            });
            release.On((Open _) =>
            {
                table.Set(1, new("open"));
                return 0;
            });
        });
    }

    [Fact]
    public void The_client_of_a_mutable_machine_refuses_a_local_time_and_an_undeclared_null_item()
    {
        using var cluster = DiaryCluster.Of(() => new Sum<Visit>(_ => 1));
        var (node, local) = (cluster.WaitForLeader(), new DateTime(2027, 1, 5, 0, 0, 0, DateTimeKind.Local));

        Assert.Contains("Visit.At has a local DateTime", Refusal(new(local, [], [])));
        Assert.Contains("Visit.Tags has a null", Refusal(new(default, [null!], [])));
        Assert.Contains("Visit.Notes has a null", Refusal(new(default, [], new() { ["a"] = null! })));
        Assert.Equal(1, cluster.Add(node, new Visit(default, ["tea"], [])).Value);

        string Refusal(Visit visit) => Assert.IsType<CommandAnswer.Refused>(cluster.Add(node, visit).Outcome).Reason;
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public void A_wrong_index_entry_on_all_nodes_starts_a_rebuild_and_stops_none(int nodes, bool hasRow)
    {
        using var ward = new Ward($"entry-{Guid.NewGuid():N}");
        var users = new UserTables(ward, nodes, first: () => UserTables.Release(Hosted.Of, Declare));
        users.Send(new UserTables.Put(1, "ana@old"));
        users.Send(new UserTables.Put(2, "bob@old"));
        users.Send(new Forget());
        if (hasRow)
            users.Send(new UserTables.Put(1, "ana@new"));
        foreach (var node in ward.Running)
            DiaryCluster.Snapshot(ward.Cluster, node);

        Assert.Equal(2, users.Read(new UserTables.Owner("old"), ward.Cluster.Nodes[^1]));

        Assert.All(ward.Cluster.Nodes, node => Assert.False(node.Group().Stopped.IsCompleted));
        Assert.Single(ward.Cluster.Log, line => line.Contains("index users:Domain has an entry that does not match"));

        static void Declare(OpenTables release, RaftTable<int, Hosted> table)
        {
            release.Answers((UserTables.Owner query) => table.Seek(user => user.Domain).At(query.Email).Single().Key);
            release.On((Forget _) =>
            {
                // As a leader does whose copy of the row is wrong.
                var tables = table.Access.Current;
                var stored = table.Access.BoundIn(tables);
                var row = tables.Rows.WithPrefix(TableHead.Data, stored.Stored.Prefix).First();
                tables.Replace(stored with { Indexes = [] }, Row.Key(row.Table, row.Name), row, null);
                return 0;
            });
        }
    }

    [RaftType("plan")]
    private sealed record Plan : IRaftCommand<int>;

    [RaftType("open")]
    private sealed record Open : IRaftCommand<int>;

    [RaftType("forget")]
    private sealed record Forget : IRaftCommand<int>;

    private sealed record Hosted([RaftIndex] string Domain)
    {
        public static Hosted Of(string email) => new(email.Split('@')[1]);
    }

    [RaftType("rule-visit")]
    private sealed record Visit(DateTime At, List<string> Tags, Dictionary<string, string> Notes);
}
