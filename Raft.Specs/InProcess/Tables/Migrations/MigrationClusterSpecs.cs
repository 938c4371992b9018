using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups;
using Raft.Specs.Pure.Tables;
using Raft.Testing;
using static Raft.Specs.InProcess.Tables.UserTables;

namespace Raft.Specs.InProcess.Tables.Migrations;

/// <summary>What nodes, clients and the TestKit do for a migration, in virtual time.</summary>
public sealed class MigrationClusterSpecs : IDisposable
{
    private readonly Ward _ward = new($"migration-{Guid.NewGuid():N}");

    private RaftTestCluster Cluster => _ward.Cluster;

    public void Dispose() => _ward.Dispose();

    [Fact]
    public void A_dry_run_names_the_rows_that_fail_and_the_old_release_can_come_back()
    {
        var users = Deployed("ana@a.org", "bob", "cem@c.org", "dan");

        var failed = Assert.Throws<CommandFailedException>(
            () => { _ = users.Call(client => client.RehearseActivation(2)); });

        Assert.Equal(["at 2", "at 4"], Rows(failed.Message));
        users.Deploy(First, Cluster.Nodes);
        Assert.Equal("User { Email = bob }", users.Read(new Show(2)));
    }

    [Fact]
    public void An_activation_that_fails_at_a_row_changes_nothing_and_the_old_release_can_come_back()
    {
        var users = Deployed("ana@a.org", "bob");

        var failed = Assert.Throws<CommandFailedException>(() => { _ = users.Call(client => client.Activate(2)); });

        Assert.Equal(["at 2"], Rows(failed.Message));
        Assert.Equal(1, users.Get(client => client.Versions()).Active);
        users.Deploy(First, Cluster.Nodes);
        Assert.Equal("User { Email = bob }", users.Read(new Show(2)));
        Assert.Empty(Cluster.WaitForLeader().Group().Problems());
    }

    [Fact]
    public void A_paused_table_is_copied_after_the_rollout_and_only_an_activation_switches_it()
    {
        var users = new UserTables(_ward);
        users.Send(new Put(1, "ana@a.org"));

        users.Deploy(Rekeyed, Cluster.Nodes.Take(2));
        Assert.All(Cluster.Nodes, node => Assert.Null(node.Group().Link.Tables!.Copy));
        users.Deploy(Rekeyed, Cluster.Nodes[2]);
        _ward.Pass(60);

        var paused = Assert.Single(Cluster.WaitForLeader().Group().Problems());
        Assert.Equal(ProblemCode.TablesPaused, paused.Code);
        Assert.Matches("copy is ready. Run raft activate 2", $"{paused.Symptom.Sentence} {paused.Symptom.Advice}");
        _ = users.Call(client => client.Activate(2));
        Assert.Equal("User { Email = ana@a.org }", users.Read(new Show(1)));
    }

    [Fact]
    public void A_client_of_0_8_0_gets_its_copy_from_a_leader_that_has_only_known_that_of_a_later_version()
    {
        var users = new UserTables(_ward, nodes: 1);
        users.Send(new Put(1, "ana@a.org"));
        for (var starts = 0; starts < 2; starts++)
            users.Deploy(TwoVersions, _ward.Leader);

        var order = new ActivationRequest(2, IsRehearsal: false).Write();
        var answer = Cluster.Wait(Cluster.Start(() => _ward.Leader.Group().Client.Execute(order, Ward.Limit)));

        Assert.IsType<CommandAnswer.Committed>(answer);

        static OpenTables TwoVersions() => Release(email => new User(email), (release, table) =>
        {
            release.Migrates(table, (User old) => old, user => user);
            var tags = release.Has<string, int>("tags");
            release.Copies(release.Had<int, int>("tags"), [tags], (key, tag) => tags.Set($"{key}", tag), version: 3);
        });
    }

    [Fact]
    public void The_retries_of_a_paused_command_write_no_entries()
    {
        var users = new UserTables(_ward, nodes: 1);
        users.Send(new Put(1, "ana@a.org"));
        users.Deploy(Rekeyed, _ward.Leader);
        var sent = Cluster.Start(() => _ward.Leader.Group().Client.For<RaftMachine>().Send(new Put(2, "bob@b.org")));
        _ward.Pass(1);
        var before = _ward.Leader.Group().Link.Tables!.Disk.Rows.Head.Position;

        _ward.Pass(10);

        Assert.Equal(before, _ward.Leader.Group().Link.Tables!.Disk.Rows.Head.Position);
        _ = users.Call(client => client.Activate(2));
        Assert.Equal(2, Cluster.Wait(sent));
    }

    [Fact]
    public async Task A_backup_shows_the_same_rows_before_any_rollout()
    {
        using var folder = TempFolder.Create();
        var (users, file) = (new UserTables(_ward, nodes: 1), Path.Combine(folder, "users.raft"));
        users.Send(new Put(1, "ana@a.org"));
        users.Send(new Put(2, "bob"));
        using var backup = Cluster.Wait(_ward.Leader.Group().Client.Backup(Ward.Limit));
        await backup.SaveTo(file);

        var failed = Assert.Throws<RaftCatalogException>(() => RaftCatalog.Verify(file, Migrating));

        Assert.Equal(["at 2"], Rows(failed.Message));
    }

    [Fact]
    public void An_activation_is_refused_while_a_follower_has_no_room_for_the_copy()
    {
        var users = Deployed([.. Enumerable.Repeat($"{new string('a', 200_000)}@a.org", 25)]);
        var full = Cluster.Nodes.First(node => node != Cluster.WaitForLeader());
        full.ImagesOf(_ward.Group).FreeBytes = 80 << 20;
        _ward.Pass(5);

        var refused = Assert.ThrowsAny<Exception>(() => { _ = users.Call(client => client.Activate(2)); });
        Assert.Contains($"the disk of {full.Name} has less than that", refused.Message);

        full.ImagesOf(_ward.Group).FreeBytes = 1 << 30;
        _ward.Pass(5);
        Complete(users);
    }

    [Fact]
    public void An_activation_is_refused_while_the_copies_of_all_shards_on_a_disk_have_no_room()
    {
        var users = Deployed(["ana@a.org"]);
        var images = Cluster.Nodes.First(node => node != Cluster.WaitForLeader()).ImagesOf(_ward.Group);
        var otherShards = images.Disk.Join();
        (images.FreeBytes, otherShards.Own) = (200 << 20, new(0, 0, 0, Copies: 100 << 20));
        _ward.Pass(5);

        var refused = Assert.ThrowsAny<Exception>(() => { _ = users.Call(client => client.Activate(2)); });
        Assert.Contains("has less than that", refused.Message);
        Assert.InRange(otherShards.Others.Copies, 1, otherShards.Others.State);

        otherShards.Leave();
        _ward.Pass(5);
        Complete(users);
    }

    [Fact]
    public void A_copy_pauses_for_a_full_disk_while_writes_go_on_and_a_new_leader_continues_it()
    {
        var engines = new List<TableEngine>();
        var users = new UserTables(_ward, first: () =>
        {
            var release = RaftCatalog.BeforeActivation(Migrating());
            release.Engine.RowsOfAChore = engines.Count < 3 ? 0 : 1;
            engines.Add(release.Engine);
            return release;
        });
        users.Send(new Put(1, "ana@a.org"));
        _ = Cluster.Start(() => _ward.Follower.Group().Client.For<RaftMachine>().Activate(2));
        _ward.Pass(1);
        _ward.Follower.ImagesOf(_ward.Group).FreeBytes = 30 << 20;
        _ward.Pass(5);
        engines.ForEach(engine => engine.RowsOfAChore = 1);
        _ward.Pass(5);

        users.Send(new Put(2, "bob@b.org"));
        Assert.Contains(_ward.Leader.Group().Problems(), one => one.Code == ProblemCode.MigrationFailing);
        Assert.Contains("migration", _ward.Leader.Group().Link.Tables!.Summarize().Single().Work.Single().Name);

        _ward.Follower.ImagesOf(_ward.Group).FreeBytes = 1 << 30;
        _ward.Restart(_ward.Leader);
        _ward.Pass(10);
        Assert.Equal(2, users.Get(client => client.Versions()).Oldest);
        Assert.Equal("Address { Name = bob, Domain = b.org }", users.Read(new Show(2)));
    }

    [Fact]
    public void The_manuals_migrations_keep_every_order()
    {
        var shop = new UserTables(_ward, first: () => new TableMigrations.FirstOrders());
        var id = Guid.NewGuid();
        shop.Send(new TableMigrations.Place(id, "ana", 12.34m));

        shop.Deploy(() => new TableMigrations.SecondOrders(), Cluster.Nodes);
        Assert.IsType<CommandAnswer.NeedsUpgrade>(
            shop.Get(client => client.TrySend(new TableMigrations.Place(id, "ana", 0.125m))).Outcome);
        Complete(shop);
        shop.Deploy(() => new TableMigrations.ThirdOrders(), Cluster.Nodes);
        Assert.EndsWith("requests for orders are refused.", $"{shop.Get(client => client.Versions())}");
        Complete(shop, version: 3);

        Assert.Equal(12.34m, shop.Read(new TableMigrations.AmountOf("ana", id)));
    }

    private static IEnumerable<string> Rows(string report) =>
        System.Text.RegularExpressions.Regex.Matches(report, @"at \d+").Select(match => match.Value);

    private UserTables Deployed(params string[] emails)
    {
        var users = new UserTables(_ward);
        foreach (var (at, email) in emails.Index())
            users.Send(new Put(at + 1, email));
        users.Deploy(Migrating, Cluster.Nodes);
        return users;
    }

    private void Complete(UserTables users, int version = 2)
    {
        _ = users.Call(client => client.RehearseActivation(version));
        _ = users.Call(client => client.Activate(version));
        _ward.Pass(5);
        Assert.Equal(version, users.Get(client => client.Versions()).Oldest);
    }
}
