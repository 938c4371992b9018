using System.Text.Json.Serialization;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups;
using Raft.Specs.Pure.Tables;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.InProcess.Tables.UserTables;

namespace Raft.Specs.InProcess.Tables;

/// <summary>What nodes and clients do for tables, in virtual time.</summary>
public sealed class TableClusterSpecs : IDisposable
{
    private readonly Ward _ward = new($"tables-{Guid.NewGuid():N}");

    private RaftTestCluster Cluster => _ward.Cluster;

    public void Dispose() => _ward.Dispose();

    [Theory]
    [InlineData(1, 0)]
    [InlineData(60, 1)]
    public void A_node_warns_once_if_the_catalog_has_no_room_for_the_numbers_of_its_enums(int tables, int warnings)
    {
        var users = new UserTables(_ward, nodes: 1, first: () => Release(email => new User(email), (release, _) =>
        {
            for (var table = 0; table < tables; table++)
                release.Has<int, Shortcut>($"shortcuts{table}");
        }));

        users.Send(new Put(1, "ana"));
        users.Send(new Put(2, "bob"));

        Assert.Equal(warnings, Cluster.Log.Count(line => line.Contains(CatalogFacts.TooMany)));
    }

    [Fact]
    public void A_new_follower_gets_its_default_and_its_index_from_an_old_leader_without_any_request()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana"));

        users.Deploy(Indexed, _ward.Follower);

        Assert.Equal("ready", _ward.Leader.Group().Link.Tables!.Summarize().Single().Indexes.Single().State);
        Assert.Equal((_ward.Leader, true), (Cluster.WaitForLeader(), _ward.Follower.Group().Link.Serving.IsReady));
        Assert.Equal("Member { Email = ana, Rank = 5 }", users.Read(new Show(1), _ward.Follower));
        Assert.Equal(1, users.Read(new Owner("ana"), _ward.Follower));
    }

    [Fact]
    public void A_node_whose_journal_has_lost_events_helps_elect_no_leader_while_a_voter_is_down()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana"));
        Cluster.Advance(TimeSpan.FromSeconds(2));
        var (leader, damaged) = (_ward.Leader, _ward.Follower);
        var id = Actors.Node.RaftNode.NameOnDisk(damaged.Group().Name, new NodeId(damaged.Name));
        Cluster.Crash(leader);
        Cluster.Crash(damaged);
        Cluster.World.Disk.LoseLast(id, events: 1);

        Cluster.Restart(damaged);
        Cluster.Advance(TimeSpan.FromSeconds(20));
        Assert.Contains(Cluster.Log, line => line.Contains($"{leader.Name} may have them", StringComparison.Ordinal));

        Cluster.Restart(leader);
        Cluster.WaitForLeader();
        Assert.Equal("User { Email = ana }", users.Read(new Show(1), damaged));
    }

    [Fact]
    public void A_node_with_an_edited_default_serves_only_if_it_states_the_first_one()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana"));
        users.Deploy(Indexed, _ward.Follower);

        users.Deploy(() => Release(email => new Promoted(email)), _ward.Follower);
        Assert.Contains(_ward.Follower.Group().Problems(), one => one.Code == ProblemCode.TablesIncompatible);

        users.Deploy(
            () => Release(email => new Promoted(email), (release, _) => release.Began("users.Rank", 5)),
            _ward.Follower);
        Assert.Equal("Promoted { Email = ana, Rank = 5 }", users.Read(new Show(1), _ward.Follower));
        Assert.Single(Cluster.Log, line => line.Contains("FirstDefault(\"users.Rank\", 5)", StringComparison.Ordinal));
    }

    [Fact]
    public void A_reply_may_have_an_unknown_property_but_a_renamed_one_never_becomes_a_default()
    {
        var users = new UserTables(_ward, nodes: 1, first: () => new OpenTables(
            release => release.On(RaftList<Price> (Quote _) => [new(Net: 1, Fee: 50)])));

        var renamed = users.Get(client => client.TrySend(new RenamedQuote())).Outcome;

        Assert.Contains("the caller expects Charge", Assert.IsType<CommandAnswer.NeedsUpgrade>(renamed).Reason);
        Assert.Equal(1, users.Send(new PlainQuote()).Single().Net);
    }

    [Fact]
    public void An_old_leader_names_itself_for_a_command_that_it_does_not_know()
    {
        var users = new UserTables(_ward);

        var answer = users.Get(client => client.TrySend(new Greet()), _ward.Follower);

        Assert.Equal([new NodeId(_ward.Leader.Name)], Assert.IsType<CommandAnswer.NeedsUpgrade>(answer.Outcome).Nodes);
    }

    [Fact]
    public void An_incompatible_leader_runs_nothing_but_backs_up_and_hands_over_to_a_compatible_voter()
    {
        var users = new UserTables(_ward, first: () => Release(email => new User(email), Greets));
        users.Send(new Greet());
        users.Deploy(Misnamed, Cluster.Nodes);
        var leader = Cluster.WaitForLeader();
        _ward.Pass(60);

        var refused = users.Get(client => client.TrySend(new Put(1, "ana")), leader).Outcome;
        Assert.Contains("[RaftRenamed(\"Email\")]", Assert.IsType<CommandAnswer.NeedsUpgrade>(refused).Reason);
        Cluster.Wait(leader.Group().Client.Backup(Ward.Limit)).Dispose();
        Assert.Equal(leader, Cluster.WaitForLeader());

        var cured = Cluster.Nodes.First(node => node != leader);
        users.Deploy(First, cured);
        Assert.Equal((cured, "User { Email = timer }"), (Cluster.WaitForLeader(), users.Read(new Show(9), cured)));
        Assert.IsType<CommandAnswer.Refused>(
            Cluster.Wait(cured.Group().Client.TransferLeadership(new NodeId(leader.Name), Ward.Limit)));

        static void Greets(OpenTables release, RaftTable<int, User> users) => release.On((Greet _) =>
        {
            release.Later(new Put(9, "timer"), seconds: 40);
            return 0;
        });
    }

    [Fact]
    public void An_incompatible_learner_is_promoted_only_when_it_gets_another_release()
    {
        var users = new UserTables(_ward, nodes: 1);
        var learner = users.Join(Misnamed);
        _ = Cluster.Start(() => _ward.Leader.Group().Client.Members.AddVoter(Ward.MemberOf(learner), Ward.Limit));
        _ward.Pass(20);
        Assert.True(_ward.Leader.Group().Link.Members is { Members.Count: 2, Voters.Count: 1 });

        users.Deploy(First, learner);

        Assert.Equal(2, _ward.Leader.Group().Link.Members!.Voters.Count);
    }

    [Fact]
    public void A_refused_activation_names_the_leader_if_only_a_follower_has_the_version()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana@example.org"));
        users.Deploy(Migrating, Cluster.Nodes.First(node => node != Cluster.WaitForLeader()));

        var early = Assert.Throws<RaftRequestException>(() => { _ = users.Call(client => client.Activate(2)); });

        var refusal = Assert.IsType<CommandAnswer.NeedsUpgrade>(early.Outcome);
        Assert.Equal([new NodeId(_ward.Leader.Name)], refusal.Nodes);
        Assert.Contains($"{_ward.Leader.Name}, lacks version 2", refusal.Reason);
    }

    [Fact]
    public void An_activation_waits_until_all_members_have_the_same_steps_and_then_locks_out_old_releases()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana@example.org"));
        users.Deploy(Migrating, Cluster.Nodes);
        var last = Cluster.Nodes.First(node => node != Cluster.WaitForLeader());
        users.Deploy(() => Release(email => new User(email), (release, _) => release.Drops("users.Domain")), last);

        var early = Assert.Throws<RaftRequestException>(() => { _ = users.Call(client => client.Activate(2)); });
        Assert.Equal([new NodeId(last.Name)], Assert.IsType<CommandAnswer.NeedsUpgrade>(early.Outcome).Nodes);
        users.Deploy(Migrating, last);
        _ = users.Call(client => client.Activate(2));
        _ward.Pass(1);

        Assert.EndsWith("Domain = example.org }", users.Read(new Show(1)));
        Assert.EndsWith("Succeeds(2).", $"{users.Get(client => client.Versions())}");
        users.Deploy(First, last);
        Assert.Equal(ProblemCode.TablesIncompatible, last.Group().Problems().Single().Code);
    }

    [Fact]
    public void The_advice_to_replace_the_steps_ends_when_a_release_has_followed_it()
    {
        var users = new UserTables(_ward, nodes: 1);
        users.Deploy(Migrating, Cluster.Nodes);
        _ = users.Call(client => client.Activate(2));
        _ward.Pass(5);
        Assert.EndsWith("Succeeds(2).", $"{users.Get(client => client.Versions())}");

        users.Deploy(() => Release(Address.Of, (release, _) => release.Follows(2)), Cluster.Nodes);

        Assert.Equal("Version 2 is active.", $"{users.Get(client => client.Versions())}");
    }

    [Fact]
    public void An_index_is_dropped_only_when_no_member_declares_it()
    {
        var users = new UserTables(_ward);
        var drop = TableMessages.Request(TableRequestKind.DropIndex, "users:Email:unique"u8);

        users.Deploy(Indexed, _ward.Follower);
        Assert.IsType<CommandAnswer.NeedsUpgrade>(Cluster.Wait(_ward.Leader.Group().Client.Execute(drop, Ward.Limit)));

        users.Deploy(First, _ward.Follower);
        Assert.IsType<CommandAnswer.Committed>(Cluster.Wait(_ward.Leader.Group().Client.Execute(drop, Ward.Limit)));
    }

    [Fact]
    public void An_effect_that_an_old_release_cannot_read_stays_pending()
    {
        List<int> sent = [];
        var users = new UserTables(_ward, nodes: 1, first: () => Mailing(_ => throw new IOException("down")));
        users.Send(new Greet());

        users.Deploy(() => new OpenTables(release => release.Runs((PlainMail _) => sent.Add(0))), _ward.Leader);
        Assert.Contains("effect:mail.Copies", _ward.Leader.Group().Problems().Single().Message(withDetail: true));
        users.Deploy(() => Mailing(mail => sent.Add(mail.Copies)), _ward.Leader, _ward.Leader);

        Assert.Equal([3], sent);

        static OpenTables Mailing(Action<Mail> send) => new(release =>
        {
            release.Runs(send);
            release.On((Greet _) =>
            {
                release.Emits(new Mail(Copies: 3));
                return 0;
            });
        });
    }

    [Fact]
    public void Small_commands_with_large_results_keep_their_order_across_batches()
    {
        var users = new UserTables(_ward, hocon: "raft.batch { max-size = 16KiB, max-entries = 8 }");
        users.Send(new Put(1, ""));

        var counts = users.Get(client => Task.WhenAll(
            Enumerable.Range(1, 40).Select(key => client.Send(new Put(key, "", Length: 6000)))));

        Assert.Equal(Enumerable.Range(1, 40), counts.Select(count => (int)count));
    }

    [Fact]
    public void A_leader_whose_handler_meets_a_damaged_file_gives_up_its_state_and_the_command_succeeds()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana"));
        Cluster.Wait(_ward.Leader.Group().Client.TakeSnapshot(Ward.Limit));
        var path = Directory.GetFiles(_ward.Leader.ImagesOf(_ward.Group).StateFolder!, "*.db").Single();
        using (var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            file.Write(new byte[file.Length]);

        Assert.Equal(2, users.Send(new Put(2, "bob"), _ward.Follower));

        Assert.Contains(Cluster.Log, line => line.Contains("is damaged", StringComparison.Ordinal));
    }

    [Fact]
    public void An_empty_request_id_fails_its_command()
    {
        var shop = new UserTables(_ward, nodes: 1, first: () => new TableShop.Orders());

        var failure = Assert.Throws<CommandFailedException>(() => shop.Send(new TableShop.Place("", "ana", 5)));

        Assert.Contains("is empty", failure.Message);
    }

    [Fact]
    public void A_query_that_throws_is_logged_once()
    {
        var users = new UserTables(_ward, nodes: 1, first: () => new OpenTables(
            release => release.Answers<Show, string>(_ => throw new FormatException())));

        for (var key = 1; key <= 2; key++)
            Assert.Throws<CommandFailedException>(() => users.Read(new Show(key)));

        Assert.Single(Cluster.Log, line => line.Contains("A query has failed", StringComparison.Ordinal));
    }

    [Fact]
    public void A_new_group_needs_only_a_majority()
    {
        _ward.Boot(machine: _ => First());
        Cluster.Crash(Cluster.Nodes[2]);

        Assert.Equal(1,
            Cluster.Wait(Cluster.Start(() => Cluster.Nodes[0].Group().Client.For<OpenTables>().Send(new Put(1, "")))));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_changed_base_class_stops_the_node_and_can_be_rolled_back(bool hasTables, bool hasSnapshot)
    {
        Func<IStateMachine> tables = First, cafe = () => new Cafe(10);
        var users = new UserTables(_ward, nodes: 1, first: hasTables ? tables : cafe);
        Use();
        if (hasSnapshot)
            Cluster.Wait(_ward.Leader.Group().Client.TakeSnapshot(Ward.Limit));

        users.Deploy(hasTables ? cafe : tables, _ward.Leader);

        Assert.Contains("no RaftTableMachine", _ward.Leader.Group().Stopped.Exception?.InnerException?.Message);
        users.Deploy(hasTables ? tables : cafe, _ward.Leader);
        Use();

        void Use() =>
            _ = users.Call<Task>(client => hasTables ? client.Send(new Put(1, "")) : client.Send(new Cafe.Sell()));
    }

    [Fact]
    public async Task The_manuals_service_runs_and_a_backup_of_it_gives_the_verdict_of_a_node()
    {
        using var folder = TempFolder.Create();
        var (shop, file) =
            (new UserTables(_ward, first: () => new TableShop.Orders()), Path.Combine(folder, "orders.raft"));
        var ids = ((string[])["a", "b", "a"]).Select(key => shop.Send(new TableShop.Place(key, "ana", 5))).ToList();
        shop.Send(new TableShop.Pay(ids[1]));
        Assert.Equal(ids[2], shop.Read(new TableShop.Overdue(DateOnly.MaxValue), _ward.Follower).Items.Single());
        using var backup = Cluster.Wait(_ward.Leader.Group().Client.Backup(Ward.Limit));
        shop.Deploy(First, _ward.Follower);
        await backup.SaveTo(file);

        RaftCatalog.Verify(file, () => new TableShop.NextOrders(), Console.WriteLine);
        Assert.EndsWith(
            _ward.Follower.Group().Link.Tables!.Mismatch!,
            Assert.Throws<RaftCatalogException>(() => RaftCatalog.Verify(file, First)).Message);
    }

    private sealed record Promoted(string Email, int Rank = 6);

    private sealed record Price(int Net, int Fee = 0);

    private sealed record PlainPrice(int Net);

    private sealed record RenamedPrice(int Net, int Charge = 0);

    [RaftType("quote")]
    private sealed record Quote : IRaftCommand<RaftList<Price>>;

    [RaftType("quote")]
    private sealed record PlainQuote : IRaftCommand<RaftList<PlainPrice>>;

    [RaftType("quote")]
    private sealed record RenamedQuote : IRaftCommand<RaftList<RenamedPrice>>;

    [RaftType("greet")]
    private sealed record Greet : IRaftCommand<int>;

    [RaftType("mail")]
    private sealed record PlainMail : IRaftEffect;

    [RaftType("mail")]
    private sealed record Mail(int Copies = 1) : IRaftEffect;

    private sealed record Shortcut(
        [property: JsonConverter(typeof(JsonNumberEnumConverter<ConsoleKey>))] ConsoleKey Key);
}
