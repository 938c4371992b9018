using System.Net;
using System.Text.Json.Nodes;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.Host;
using Raft.Specs.Released;

namespace Raft.Specs.Embedding.Admin;

/// <summary>An operator uses the raft command on a set of shards.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SetCommandSpecs
{
    [Fact]
    public async Task A_restore_that_misses_a_shard_founds_none_and_is_completed_by_repeating_it()
    {
        await using var bank = await new BankHosts().Start(0, 1, 2);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.File, "--group", "bank");
        await bank.Deposit(100);
        await bank.Lose(0, 1, 2);

        await bank.Offline(0, "restore", bank.File, "--group", "bank-1");
        Assert.Contains("still lacks bank-2", (await bank.Offline(0, "restore", bank.File, "--group", "bank-3")).Error);
        await bank.Start(0, 1, 2);
        Assert.Equal(5, await bank.Balance(0));
        var status = await bank.Online(1, "status");
        Assert.Contains("has restored shards of bank, but lacks bank-2", status.Error);

        await bank.Shop.Stop(0);
        Assert.Contains("is for bank-2", (await bank.Offline(0, "restore", bank.File, "--group", "bank")).Error);
        Assert.Contains("is not empty", (await bank.Offline(2, "restore", bank.File, "--group", "bank")).Error);
        await bank.Start(0);
        await bank.Settled(0, 1, 2);
        Assert.Equal((long[])[5, 5, 5], await bank.Balances(host: 2));
    }

    [Fact]
    public async Task One_shard_is_restored_while_the_others_keep_their_writes()
    {
        await using var bank = await new BankHosts().Start(0, 1, 2);
        await bank.Deposit(5);
        await bank.Settled(0, 1, 2);
        await bank.Online(0, "backup", bank.File, "--group", "bank");
        await bank.Deposit(100);
        var (before, others) = (DisksOf(bank), bank.Groups(2)[0]);
        await bank.Groups(0)[1].Stop();
        string[] restore = ["restore", bank.File, "--group", "bank-2", "--yes", "--json"];

        await bank.Online(0, [.. restore, "--dry-run"]);
        Assert.Contains("are a majority", (await bank.Online(2, [.. restore, "--without", "n1,n2"])).Error);
        Assert.Contains("on a stopped host", (await bank.Online(2, [.. restore, "--force"])).Error);
        Assert.Equal(105, await bank.Balance(1, host: 2));
        var done = JsonNode.Parse((await bank.Online(0, restore)).Output)!;

        Assert.Equal((long[])[105, 5, 105], await bank.Balances(host: 2));
        await bank.Settled(0, 1, 2);
        Assert.Empty(DisksOf(bank).Intersect(before));
        Assert.Same(others, bank.Groups(2)[0]);
        var former = await Cli.Run(
            "log", "--config", bank.Shop.Settings, "--group", "bank-2", "--set", "raft:node=n1", "--data",
            (string)done["setAside"]!["n1"]!);
        Assert.Contains("100", former.Output);
        await bank.Deposit(1, host: 1);
        Assert.Contains("has already been restored", (await bank.Online(2, restore)).Error);
        Assert.Equal(6, await bank.Balance(1, host: 1));
        await bank.Online(0, [.. restore, "--again"]);
        Assert.Equal((long[])[106, 5, 106], await bank.Balances(host: 1));
    }

    [Fact]
    public async Task An_interrupted_restore_of_one_shard_founds_nothing_and_can_be_repeated()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.File, "--group", "bank-2");
        await bank.Deposit(100);
        string[] restore = ["restore", bank.File, "--yes", "--group"];

        Assert.Equal(("", ""), (await Order(ShardStep.Stop, 1), await Order(ShardStep.Stop, 2)));
        Assert.Contains("another restore has taken the shard over", await Order(ShardStep.SetAside, 1));
        Assert.Equal("", await Order(ShardStep.SetAside, 2));
        await bank.Shop.Stop(0);
        await bank.Start(0);

        Assert.Equal(105, await bank.Balance(0));
        Assert.Contains("has an unfinished restore", (await bank.Online(1, "status")).Error);
        Assert.Contains("and not of bank-3", (await bank.Online(2, [.. restore, "bank-3"])).Error);
        await bank.Online(0, [.. restore, "bank-2"]);
        Assert.Equal((long[])[105, 5, 105], await bank.Balances());
        Assert.Single(Directory.GetDirectories(Path.Combine(bank.Shop.Data(0), "set-aside")));
        Assert.Empty(Directory.GetFiles(bank.Shop.Data(0), "*.restoring"));

        async Task<string> Order(ShardStep step, long restoreNumber)
        {
            var shard = bank.Groups(0)[1];
            return (await RaftGroups.Get(shard.System).Keeper
                .Serve(new(shard.Settings.ClusterId, shard.Name, shard.Settings.Node, step, restoreNumber))).Problem;
        }
    }

    [Fact]
    public async Task A_restore_whose_plan_another_has_overtaken_changes_nothing_and_starts_the_shard_again()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.File, "--group", "bank-2");
        using var backup = Backup.Open(File.OpenRead(bank.File));
        var late = new ShardRestore(bank.Groups(0)[1], [], again: false);
        var plan = await late.Plan(backup);
        await bank.Online(0, "restore", bank.File, "--yes", "--group", "bank-2");
        await bank.Deposit(1);

        await Assert.ThrowsAsync<InvalidDataException>(() => late.Run(backup, plan, TimeSpan.FromMinutes(1)));

        Assert.Equal(6, await bank.Balance(1));
    }

    [Fact]
    public async Task An_emptied_replica_starts_with_the_addresses_of_the_restore()
    {
        await using var bank = await new BankHosts(founders: 2).Start(0, 1);
        await bank.Deposit(5);
        var (shard, moved) = (bank.Groups(0)[1], new Member(new NodeId("n1"), bank.AddressOf(2)));
        var order = new ShardOrder(shard.Settings.ClusterId, shard.Name, shard.Settings.Node, ShardStep.Stop, 1)
        {
            Members = ClusterConfiguration.Of(moved),
        };

        foreach (var step in (ShardStep[])[ShardStep.Stop, ShardStep.SetAside, ShardStep.Start])
            Assert.Equal("", (await RaftGroups.Get(shard.System).Keeper.Serve(order with { Step = step })).Problem);

        Assert.Equal(moved.Address, bank.Groups(0)[1].Settings.InitialConfiguration.Members[moved.Node].Address);
    }

    [Fact]
    public async Task A_copy_that_would_fill_the_disk_is_refused_and_a_failed_one_leaves_nothing()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        var shard = bank.Groups(0)[1];
        await shard.Stop();
        var (all, id) = (shard.System.Settings.Config, StoredNode.IdOf(shard.Name, shard.Settings.Node));
        var folder = StoredNodes.Of(all, shard.Settings)!;
        var state = Directory.CreateDirectory(Path.Combine($"{folder.Files.First()}-state", id)).FullName;
        await File.WriteAllBytesAsync(Path.Combine(state, "large"), new byte[4 << 20]);

        ReplicaCopy.CheckSpace(folder, id, freeBytes: 21 << 20);
        var refusal = Assert.Throws<IOException>(() => ReplicaCopy.CheckSpace(folder, id, freeBytes: 20 << 20));
        Assert.StartsWith("a copy of the shard needs about 20 MiB", refusal.Message);

        var place = Directory.CreateDirectory(Path.Combine(folder.Folder, "set-aside")).FullName;
        await File.WriteAllTextAsync(Path.Combine(place, "taken"), "");
        Assert.ThrowsAny<IOException>(
            () => ReplicaCopy.Make(folder, id, all.GetConfig(shard.Settings.JournalPluginId), "taken"));
        Assert.Empty(Directory.GetDirectories(place));
    }

    [Fact]
    public async Task A_replica_that_fails_at_its_start_still_reports_its_log_to_a_restore()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        var (shard, groups) = (bank.Groups(0)[1], RaftGroups.Get(bank.Groups(0)[1].System));
        await shard.Stop();
        var failed = groups.StartShard(
            "bank", 2, BankHosts.Shards, shard.Settings with { ClusterId = "other" }, () => new Shop.Bank());
        await Assert.ThrowsAnyAsync<Exception>(() => failed.Stopped);

        var report = await groups.Keeper.Serve(new("other", shard.Name, shard.Settings.Node, ShardStep.Check, 1));

        Assert.Equal((shard.Link.Members, true), (report.Members, report.LastIndex > 0));
    }

    [Fact]
    public async Task One_command_replaces_a_disk_or_a_host_with_its_priorities()
    {
        await using var bank = await new BankHosts().Start(0, 1, 2);
        await bank.Deposit(5);
        await bank.Settled(0, 1, 2);
        string[] replace = ["add", "n3", bank.AddressOf(3), "--replace", "n1"];

        await bank.Lose(2);
        await bank.Start(2);
        var cure = $"add n2 {bank.AddressOf(2)} --replace n2 --group bank";
        await Wait.For(
            "the cure", () => bank.Raft("status"), one => one.Error.Contains(cure, StringComparison.Ordinal));
        await bank.Online(0, cure.Split(' '));
        await bank.Settled(0, 1, 2);

        // On a busy machine, three seconds may end before the host has answered.
        var learner = await Wait.For(
            "the order is sent", () => bank.Raft([.. replace, "--learner", "--timeout", "3s"]),
            one => one.Code is 0 or 4);
        var early = await Wait.For(
            "the host has answered", () => bank.Raft([.. replace, "--timeout", "3s"]),
            one => one.Code == 0 || one.Error.Contains("not complete in bank-1 to bank-3", StringComparison.Ordinal));
        Assert.Equal((4, 4), (learner.Code, early.Code));
        await bank.Start(3);
        Assert.Equal("n3 has the place of n1 in 3 of 3 shards of bank\n", (await bank.Online(0, replace)).Output);
        Assert.Contains("n1 is no member of bank-1 to bank-3", (await bank.Online(1, replace)).Error);
        await bank.Settled(0, 2, 3);
        using var ofGuest = await bank.Shop.Send("GET", "/sets/bank/v1/status", "viewer", node: 1);
        Assert.Contains("3 of 3 shards have a leader", await ofGuest.Content.ReadAsStringAsync());
        await Cli.RunPatiently(
            "backup", bank.File, "--nodes", $"{bank.Shop.Root(1)},{bank.Shop.Root(3)}", "--token", "admin");
        Assert.True(File.Exists(bank.File));

        Assert.StartsWith(
            "n2 is removed from 3 of 3 shards of bank. With fewer than three voters, one failure stops bank-1",
            (await bank.Online(0, "remove", "n2")).Output);
        await bank.Online(1, "remove", "n2");
        Assert.Equal((long[])[5, 5, 5], await bank.Balances(host: 3));
    }

    [Fact]
    public async Task Recover_lists_all_shards_and_changes_only_the_confirmed_ones()
    {
        await using var bank = await new BankHosts().Start(0, 1, 2);
        await bank.Deposit(5);
        await bank.Settled(0, 1, 2);
        var shard = bank.Groups(0)[0];
        var alone = ClusterConfiguration.Of(shard.Settings.ListedMembers.Members[shard.Settings.Node]);
        var other = RaftGroups.Get(shard.System).Start(
            "other", shard.Settings with { InitialConfiguration = alone }, () => new Shop.Bank());
        await other.Client.For<Shop.Bank>().Send(new Shop.Deposit("ana", 1));
        await bank.Lose(1, 2);
        await bank.Shop.Stop(0);
        string[] recover = ["recover", "--group", "bank", "--yes"];

        var some = await bank.Offline(0, [.. recover, "--shards", "1,3"]);
        Assert.Matches(@"bank-2\tterm \d+\tindex \d+\tcan be recovered", some.Error);
        Assert.Contains("the folder also has other. Before", some.Error);
        Assert.Equal("2 of 3 shards of bank are recovered on n0. Not recovered: bank-2\n", some.Output);
        await bank.Offline(2, [.. recover, "--shards", "2-4"]);
        Assert.Contains("ACKNOWLEDGED, in bank-2.", (await bank.Offline(0, recover)).Error);

        await bank.Start(0, 1, 2);
        await bank.Settled(0, 1, 2);
        Assert.Equal((long[])[5, 5, 5], await bank.Balances(host: 1));
    }

    [Fact]
    public async Task A_repeated_recovery_of_a_set_corrects_its_members()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        await bank.Shop.Stop(0);
        string[] recover = ["recover", "--group", "bank", "--yes", "--members"];
        var (self, right) = ($"n0={bank.AddressOf(0)}", $"n1={bank.AddressOf(1)}");
        await bank.Offline(0, [.. recover, $"{self},n1=127.0.0.1:{FreePort.Next()}"]);

        Assert.Contains("ACKNOWLEDGED", (await bank.Offline(0, [.. recover, $"{self},{right}"])).Error);
        Assert.DoesNotContain("ACKNOWLEDGED", (await bank.Offline(0, [.. recover, $"{self},{right}"])).Error);

        await bank.Start(0);
        await bank.Deposit(1);
        Assert.All(bank.Groups(0), shard =>
            Assert.Equal(bank.AddressOf(1), shard.Link.Members!.Members[new NodeId("n1")].Address));
    }

    [Fact]
    public async Task The_restore_of_one_shard_refuses_the_backup_of_the_store()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        var store = Release.Of("0.4.0").File("backup.raft");

        var refused = await bank.Online(2, "restore", store, "--yes", "--group", "bank-2");

        Assert.Contains("the backup names no group", refused.Error);
        Assert.Equal(5, await bank.Balance(1));
    }

    [Fact]
    public async Task Backups_of_a_set_are_whole_files_and_an_exact_name_wins_over_the_set()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        var folder = Path.Combine(bank.Shop.Folder, "backups");
        await bank.Deposit(5);

        await bank.Online(0, "backup", folder, "--keep", "2", "--group", "bank-1");
        for (var round = 0; round < 3; round++)
            await bank.Online(0, "backup", folder, "--keep", "2");
        using var answer = await bank.Shop.Send("GET", "/sets/bank/v1/backup");
        await File.WriteAllBytesAsync(bank.File, await answer.Content.ReadAsByteArrayAsync());
        Assert.Contains("valid backup of all 3 shards of bank", (await Cli.Run("verify", bank.File)).Output);
        Assert.Matches(
            @"^n0\t\S+\t3\t0\t3\t0\t0\t[\d.]+\t", (await bank.Online(0, "top", "--interval", "100ms")).Output);
        Assert.Contains("is a set of 3 shards", (await bank.Online(2, "hash", "--group", "bank")).Error);

        await bank.Groups(0)[2].Stop();
        Assert.Contains("bank-3 has none", (await bank.Online(3, "backup", folder, "--keep", "1")).Error);
        Assert.Equal((2, 3), (Directory.GetFiles(folder, "*-bank.raft").Length, Directory.GetFiles(folder).Length));
        using var wrong = await bank.Shop.Post("/sets/bank/v1/members", """{"node": "n0", "address": "no port"}""");
        Assert.Equal(HttpStatusCode.BadRequest, wrong.StatusCode);

        var plain = bank.Groups(0)[0];
        RaftGroups.Get(plain.System).Start("bank", plain.Settings, () => new Shop.Bank());
        await Wait.For(
            "the group", () => bank.Raft("status", "--group", "bank"),
            one => one.Output.Contains("\tleader\t", StringComparison.Ordinal));
    }

    private static List<long> DisksOf(BankHosts bank) =>
        [.. bank.Groups(2)[1].Link.Members!.Members.Values.Select(member => member.Incarnation)];
}
