using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.Specs.Pure.Tables;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>The raft command operates the groups of an application, without its code.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class GroupCommandSpecs
{
    [Fact]
    public async Task One_address_is_enough_to_look_at_all_members_and_to_replace_a_disk()
    {
        await using var shop = await new ShopCluster(3).Start();
        await shop.Orders().Send(new PlaceOrder("ana", 1));

        Assert.Equal("n1 leads\n", (await shop.Raft(0, "transfer", "n1")).Output);
        Assert.Equal(["n0", "n1", "n2"], Column(await shop.Raft(0, "status"), 0));
        Assert.Equal(["n0", "n1", "n2"], Column(await shop.Raft(0, "top", "--once", "--interval", "100ms"), 0));
        Assert.Equal(["n0", "n1", "n2"], Column(await shop.Raft(2, "hash"), 0));
        Assert.Matches("(?s)n0 has a snapshot.*n1 has a.*n2 has a", (await shop.Raft(0, "snapshot")).Output);
        Assert.Matches("^n2 has the state of n", (await shop.Raft(0, "reset", "n2")).Output);

        await shop.Stop(2);
        Directory.Delete(shop.Data(2), recursive: true);
        await shop.Start(2);
        var address = shop.Group(0).Link.Members!.Members[new("n2")].Address;
        Assert.Equal("n2 added as voter\n", (await shop.Raft(0, "add", "n2", address)).Output);
        await shop.Start();
        Assert.Equal(0, (await shop.Raft(1, "remove", "n0")).Code);
        Assert.Equal(["n1", "n2"], Column(await shop.Raft(2, "members"), 0));
    }

    [Fact]
    public async Task A_follower_lists_the_problem_of_another_member_with_a_command_that_cures_it()
    {
        await using var shop = await new ShopCluster(3).Start();
        await shop.Raft(0, "transfer", "n1");
        await shop.Stop(2);

        var status = await Wait.For(
            "the leader misses n2", () => Run(shop, "status"), result => result.Error.Contains("[member-silent] n2"));
        var command = status.Error.Split('\n').Single(line => line.Contains(" remove n2 "))
            .Replace("--token TOKEN", "--token admin", StringComparison.Ordinal).Split(' ');
        var removed = await CliRun.Run([.. command.SkipWhile(word => word != "remove")]);

        Assert.Equal(0, status.Code);
        Assert.Equal("-", Column(status, 1).Last());        // the address would be that of another member
        Assert.Contains("critical [no-spare-voter]", status.Error, StringComparison.Ordinal);
        Assert.Equal("n2 removed\n", removed.Output);
        await Wait.For("no problem is left", () => Run(shop, "status"), result => !result.Error.Contains('['));

        await shop.Start(2);                    // it does not know of its removal
        var returned = await Wait.For(
            "n2 is reported", () => shop.Raft(2, "status"), result => result.Error.Contains("[member-removed] n2"));
        Assert.Contains(" add n2 127.0.0.1:", returned.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("[no-leader] n2", returned.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_stored_time_is_reset_in_each_shard_of_a_set()
    {
        await using var bank = await new BankHosts().Start(0, 1, 2);
        await bank.Deposit(5);

        var reset = await bank.Online(0, "clock", "--reset", "--group", "bank");

        Assert.Equal(
            string.Concat("123".Select(shard => $"bank-{shard}: the stored time was not ahead\n")), reset.Output);
    }

    [Fact]
    public async Task The_status_says_that_a_node_has_stopped_although_no_node_answers()
    {
        await using var shop = await new ShopCluster().Start();

        await shop.Group(0).Stop();

        Assert.Contains("critical [node-stopped] n0", (await Run(shop, "status")).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backup_is_taken_verified_and_restored(bool isJournal)
    {
        await using var shop = await new ShopCluster { IsJournal = isJournal }.Start();
        var (file, first) = (Path.Combine(shop.Folder, "monday.raft"), new[] { "first" });
        await (isJournal ? shop.Persist("ana", [first]) : shop.Orders().Send(new PlaceOrder("ana", 1)));
        Assert.EndsWith("from n0\n", (await shop.Raft(0, "backup", file)).Output, StringComparison.Ordinal);
        await (isJournal ? shop.Persist("bob", [first]) : shop.Orders().Send(new PlaceOrder("bob", 1)));
        var running = await shop.Offline(0, "log");
        await shop.Stop();
        Directory.Move(shop.Data(0), $"{shop.Data(0)}-old");

        var verified = await CliRun.Run("verify", file);
        var misspelt = await CliRun.Run(
            "restore", file, "--config", shop.Settings, "--group", "order", "--set", "raft:node=n0",
            "--data", shop.Data(0));
        var restored = await shop.Offline(0, "restore", file);
        await shop.Start();

        Assert.True(running.Code == 2 && running.Error.Contains("in use", StringComparison.Ordinal), running.Error);
        Assert.Contains($"a valid backup of the embedded group {shop.Name}", verified.Output, StringComparison.Ordinal);
        Assert.Contains($"of the group {shop.Name}, and not of order", misspelt.Error, StringComparison.Ordinal);
        Assert.True(restored.Code == 0, restored.Error);
        Assert.Contains($"raft hold --release --group {shop.Name}", restored.Error, StringComparison.Ordinal);
        Assert.Contains("[on-hold]", (await shop.Raft(0, "status")).Error, StringComparison.Ordinal);
        Assert.Equal($"{shop.Name} is released\n", (await shop.Raft(0, "hold", "--release")).Output);
        var items = (await shop.Json(isJournal ? "/v1/journal/ids" : "/v1/state?path=/ById"))["items"]!.AsArray();
        Assert.Equal("ana", $"{Assert.Single(items)![isJournal ? "id" : "key"]}");
    }

    [Fact]
    public async Task The_backups_of_several_groups_share_a_folder_under_their_names()
    {
        await using var shop = await new ShopCluster().Start();
        await using var journal = await new ShopCluster { IsJournal = true }.Start();
        var folder = Path.Combine(shop.Folder, "backups");
        await shop.Raft(0, "backup", folder, "--keep", "1");
        // Version 0.4.0 has left out the name.
        File.Move(Directory.GetFiles(folder).Single(), Path.Combine(folder, "raft-20260101T000000000Z.raft"));

        foreach (var group in new[] { journal, shop, journal, shop })
            Assert.Empty((await group.Raft(0, "backup", folder, "--keep", "1")).Error);

        var names = Directory.GetFiles(folder).Select(file => file.Split("Z-")[^1]);
        Assert.Equal(["journal.raft", "orders.raft"], names.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_stopped_node_shows_its_commands_and_can_be_moved_and_recovered()
    {
        await using var shop = await new ShopCluster().Start();
        await shop.Orders().Send(new PlaceOrder("ana\u001b[2J", 1));
        await shop.Stop();
        var conf = Path.Combine(shop.Folder, "store.conf");
        await File.WriteAllTextAsync(conf, "raft { node = n0, members.n0 = \"127.0.0.1:9001\" }");

        var log = await shop.Offline(0, "log");
        var asStore = await CliRun.Run("log", "--config", conf, "--data", shop.Folder);
        var withoutGroup = await CliRun.Run("log", "--config", shop.Settings);
        var moved = await shop.Offline(0, "move");
        var recovered = await shop.Offline(0, "recover", "--yes");
        await shop.Start();

        Assert.Contains("order {\"Id\":\"ana\\u001B[2J\",\"Seats\":1", log.Output, StringComparison.Ordinal);
        Assert.Contains("without the application's code", log.Error, StringComparison.Ordinal);
        Assert.Contains("it has raft-orders-n0", asStore.Error, StringComparison.Ordinal);
        Assert.Contains("add --group", withoutGroup.Error, StringComparison.Ordinal);
        Assert.Equal((0, 2, 2, 0, 0), (log.Code, asStore.Code, withoutGroup.Code, moved.Code, recovered.Code));
        Assert.Equal(1, await shop.Orders().Read(new CountOrders()));
    }

    [Fact]
    public async Task A_command_says_what_is_wrong_with_its_address()
    {
        await using var shop = await new ShopCluster().Start();

        await Says("is for the key-value store, and orders is a group", "get", "ana", "--token", "admin");
        await Says("is for the key-value store", "user", "list", "--group", "orders");
        await Says("no group 'bank'. It has orders.", "status", "--group", "bank", "--token", "admin");
        await Says("--token-file", "status", "--group", "orders");
        await Says("need the policy 'admins'", "transfer", "--token", "viewer");

        async Task Says(string text, params string[] arguments)
        {
            var result = await CliRun.Run([.. arguments, "--nodes", shop.Root(), "--timeout", "60s"]);
            Assert.True(result.Code == 2 && result.Error.Contains(text, StringComparison.Ordinal), $"{result}");
        }
    }

    [Fact]
    public async Task A_command_names_the_wrong_scheme_of_an_address()
    {
        await using var shop = await new ShopCluster().Start();

        var result = await CliRun.Run(
            "status", "--group", "orders", "--timeout", "60s", "--nodes", shop.Root().Replace("http:", "https:"));

        Assert.Contains("http://", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_addition_of_a_member_names_its_incompatible_release()
    {
        var address = $"127.0.0.1:{FreePort.Next()}";
        await using var shop = await With<int>(_ => { }).Start();
        await using var other = With<long>(settings =>
            (settings["node"], settings["join"], settings["members:n1"]) = ("n1", "on", address));
        await other.Start(0);

        var result = await Wait.For(
            "the member has the catalog",
            () => CliRun.Run(
                "add", "n1", address, "--nodes", shop.Root(), "--group", "orders", "--token", "admin",
                "--timeout", "3s"),
            one => one.Error.Contains("n1 stays a learner"));

        Assert.Contains("'items[key]' is stored as Int32", result.Error);

        static ShopCluster With<TKey>(Action<IConfigurationSection> edit) where TKey : notnull => new()
        {
            HasNodes = false,
            Groups = (services, settings) =>
            {
                edit(settings);
                services.AddSingleton<Action<OpenTables>>(release => release.Has<TKey, string>())
                    .AddRaftGroup<OpenTables>("orders", settings);
            },
        };
    }

    [Fact]
    public async Task A_new_member_that_does_not_run_gets_the_same_advice_each_time()
    {
        await using var shop = await new ShopCluster().Start();
        string[] add =
        [
            "add", "n9", $"127.0.0.1:{FreePort.Next()}", "--nodes", shop.Root(), "--group", "orders",
            "--token", "admin", "--timeout", "3s",
        ];

        for (var round = 0; round < 2; round++)
        {
            var result =
                await Wait.For("the add times out", () => CliRun.Run(add), one => one.Error.Contains("To undo"));
            Assert.Matches("with raft:join=true, .* remove n9", result.Error);
        }
    }

    private static IEnumerable<string> Column(CliRun result, int column) =>
        result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t')[column]);

    private static Task<CliRun> Run(ShopCluster shop, string verb) =>
        CliRun.RunPatiently(verb, "--nodes", shop.Root(), "--group", shop.Name, "--token", "admin");
}
