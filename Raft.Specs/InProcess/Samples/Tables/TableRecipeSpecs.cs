using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.InProcess.Persistence;
using Raft.Specs.Tools.Fixtures;
using Raft.Testing;

namespace TableRecipes;

/// <summary>The steps of table-recipes.md and read-models.md.</summary>
public sealed class TableRecipeSpecs
{
    private const string Create = "CREATE TABLE customers (id bigint PRIMARY KEY, name text, credit numeric)";
    private const string Digest =
        "SELECT count(*) || ' ' || sum(credit) || ' ' || md5(string_agg(c::text, '' ORDER BY id)) FROM customers c";

    private static readonly string Ana = AccountIn(0, "ana"), Bob = AccountIn(1, "bob"), Eve = AccountIn(1, "eve");

    [PostgresFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Rows_come_from_PostgreSQL_in_a_load_that_is_resumed_and_return_there_unchanged()
    {
        await using var server = new PostgresServer();
        await server.Start();
        await using var source = NpgsqlDataSource.Create(await server.NewDatabase());
        await using var target = NpgsqlDataSource.Create(await server.NewDatabase());
        await Sql(source, $"""
            {Create}; INSERT INTO customers SELECT n * 3 - 50, E'O''Neil "ü"\t\\\n' || n, 12345678901234567890.10 + n
            FROM generate_series(1, 2200) n; UPDATE customers SET name = NULL WHERE id = 3250
            """);
        await using var shop = await CustomerShop().Start();

        await Assert.ThrowsAsync<InvalidCastException>(() => Postgres.LoadCustomers(source, Of<Customers>(shop)));
        await shop.Stop();
        var customers = Of<Customers>(await shop.Start());
        Assert.Equal(2926, await customers.Read(new LastLoaded()));
        await Sql(source, "UPDATE customers SET name = '' WHERE name IS NULL");
        await Task.WhenAll(Postgres.LoadCustomers(source, customers), Postgres.LoadCustomers(source, customers));
        await customers.Send(new Load([new(1, new("a late batch", 0))]));
        Assert.Equal(6550, await customers.Read(new LastLoaded()));

        var export = Path.Combine(shop.Folder, "customers.db");
        await Operate(shop, "export", "--output", export);
        await Sql(target, Create);
        Assert.Equal(2200UL, Postgres.CopyCustomers(export, target));
        Assert.Throws<PostgresException>(() => Postgres.CopyCustomers(export, target));
        Assert.Equal(await Sql(source, Digest), await Sql(target, Digest));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_read_model_loads_the_rows_and_follows_their_changes_until_its_host_stops()
    {
        await using var shop = await CustomerShop().Start();
        var customers = Of<Customers>(shop);
        await customers.Send(new Load(
            [.. Enumerable.Range(1, 600).Select(id => new RaftItem<long, Customer>(id, new("old", 0)))]));
        using var model = new CustomerNames(customers);
        await model.StartAsync(default);
        await Wait.Until("it has loaded", () => model.Names.Count == 600);

        await customers.Send(new Forget(7));
        await customers.Send(new Rename(8, "new"));

        await Wait.Until("it has the last change", () => model.Names[8] == "new");
        Assert.Equal(599, model.Names.Count);
        await shop.Stop();
        await model.ExecuteTask!.WaitAsync(Wait.Limit);
    }

    [Fact]
    public void Each_timer_of_a_moved_machine_fires_once_and_a_repeated_move_revives_nothing()
    {
        List<string> told = [];
        using var cluster = new RaftTestCluster(node =>
        {
            node.Start("old", () => new OldHolds(Mail));
            node.Start("new", () => new NewHolds(Mail));
        });
        var (old, tables) = (cluster.WaitForLeader("old").Group("old").Client.For<OldHolds>(),
            cluster.WaitForLeader("new").Group("new").Client.For<NewHolds>());
        var guests = Enumerable.Range(0, 120).Select(seat => $"{seat:000}").ToList();
        Run(() => Task.WhenAll(guests.Select((guest, seat) =>
            old.Send(new Reserve(guest, new(guest, cluster.UtcNow.AddSeconds(seat < 2 ? 5 + (10 * seat) : 40)))))));

        // One hold ends before the move, and one while no group would act on it.
        cluster.Advance(TimeSpan.FromSeconds(10));
        Run(() => old.Send(new Freeze()));
        cluster.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(["000"], told);
        for (var round = 0; round < 2; round++)
        {
            Run(() => HoldsMove.Run(old, tables));
            cluster.Advance(TimeSpan.FromSeconds(5));
            Assert.Equal(["000", "001"], told);
        }

        Assert.Throws<CommandFailedException>(() => Run(() => old.Send(new Reserve("x", new("x", cluster.UtcNow)))));
        cluster.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(guests, told.Order());

        void Run(Func<Task> call) => cluster.Wait(cluster.Start(call));

        Task Mail(string guest)
        {
            told.Add(guest);
            return Task.CompletedTask;
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Transfers_conserve_money_and_the_comparison_finds_what_the_restore_of_a_shard_has_torn()
    {
        await using var shop = await OpenBank();
        var (bank, audit, backup) = (Of<Bank>(shop), new BankAudit(Of<Bank>(shop)), Path.Combine(shop.Folder, "b"));
        var refused = new Payment("refused", Ana, Eve, 50);
        await Settled([refused, .. Enumerable.Range(0, 330).Select(n =>
            n % 3 == 0 ? new Payment($"{n}", Bob, Ana, 1) : new Payment($"{n}", Ana, Bob, 1))]);
        await bank.Send(new Open(Eve, 0));
        Assert.False(await bank.Send(new Credit(refused)), "a late duplicate was credited after its refund");
        Assert.Equal([890, 1110], await bank.ReadAll(new Total()));
        Assert.Equal(331, await audit.All(id => new SentAfter(id)).CountAsync());
        Assert.Empty(await audit.Compare());

        await Operate(shop, "backup", backup);
        var lostDebit = new Payment("z2", Bob, Ana, 7);
        await Settled([new("z1", Ana, Bob, 100), lostDebit]);
        await Operate(shop, "restore", backup, "--group", "bank-2", "--yes");
        await Operate(shop, "hold", "--release", "--group", "bank-2");
        Assert.Equal(2000 - 100 + 7, await audit.Total());

        Assert.Equal([lostDebit], await audit.Compare());
        await Settled([lostDebit]);
        Assert.Empty(await audit.Compare());
        Assert.Equal([797, 1203], await bank.ReadAll(new Total()));

        Task Settled(Payment[] payments) => Task.WhenAll(payments.Select(payment => Wait.For(
            "it is settled", () => bank.Send(new Transfer(payment)), stage => stage != Stage.UnderWay)));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Without_one_shard_there_is_no_total_and_no_export_and_a_given_up_transfer_is_not_refunded()
    {
        await using var shop = await OpenBank();
        var (bank, transfer) = (Of<Bank>(shop), new Transfer(new("1", Ana, Bob, 5)));
        await (await shop[0].GetRequiredService<IRequiredActor<Bank>>().GetRaftShards()).Groups[1].Stop();
        await bank.Send(transfer);

        var export = CliRun.Run(
            "export", "--output", $"{shop.Folder}/bank.db", "--nodes", shop.Root(), "--token", "admin",
            "--timeout", "9s");
        var partial = await Assert.ThrowsAsync<RaftRequestException>(() => bank.ReadAll(new Total()));
        Assert.Contains("bank-2: ", partial.Message);
        Assert.Contains("bank-2 is missing", (await export).Error);
        Assert.Empty(Directory.GetFiles(shop.Folder, "bank.db*"));

        using var listed = await shop.Send("GET", "/groups/bank-1/v1/effects");
        var id = System.Text.Json.Nodes.JsonNode.Parse(await listed.Content.ReadAsStringAsync())!["items"]![0]!["id"];
        await Wait.Until("the effect is given up between two attempts", async () =>
        {
            (await shop.Send("DELETE", $"/groups/bank-1/v1/effects/{Uri.EscapeDataString($"{id}")}")).Dispose();
            return await bank.Send(transfer) == Stage.InDoubt;
        });
        await shop.Stop();
        await shop.Start(0);
        Assert.Equal([995, 1000], await Of<Bank>(shop).ReadAll(new Total()));
        Assert.Empty(await new BankAudit(Of<Bank>(shop)).Compare());
        Assert.Equal([995, 1005], await Of<Bank>(shop).ReadAll(new Total()));
    }

    private static ShopCluster CustomerShop() => new()
    {
        HasNodes = false,
        Groups = (services, section) => services.AddRaftGroup<Customers>("customers", section),
    };

    private static async Task<ShopCluster> OpenBank()
    {
        var shop = new ShopCluster
        {
            HasNodes = false,
            Groups = (services, section) => services.AddRaftClient<Bank>("bank")
                .AddAkka("shop", akka => akka.WithRaftRemoting().WithRaftShards<Bank>("bank", 2, section, Bank.KeyOf)),
        };
        await shop.Start(0);
        await Task.WhenAll(Of<Bank>(shop).Send(new Open(Ana, 1000)), Of<Bank>(shop).Send(new Open(Bob, 1000)));
        return shop;
    }

    private static IRaftClient<T> Of<T>(ShopCluster shop)
        where T : RaftMachine => shop[0].GetRequiredService<IRaftClient<T>>();

    private static string AccountIn(int shard, string name) =>
        Enumerable.Range(0, 99).Select(n => $"{name}{n}").First(key => ShardedClient.ShardOf(key, 2) == shard);

    private static async Task Operate(ShopCluster shop, params string[] arguments)
    {
        var run = await CliRun.RunPatiently([.. arguments, "--nodes", shop.Root(), "--token", "admin"]);
        Assert.True(run.Code == 0, $"{run}");
    }

    private static async Task<object?> Sql(NpgsqlDataSource database, string sql)
    {
        await using var command = database.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
