using System.Text.Json.Nodes;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>One shard is restored while the hosts run.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class OneShardRestoreSpecs
{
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
        Assert.Equal([false, true, false], bank.Groups(0).Select(shard => shard.Link.Members!.IsOnHold));
        await bank.Online(0, "hold", "--release", "--group", "bank-2");
        await bank.Settled(0, 1, 2);
        Assert.Empty(DisksOf(bank).Intersect(before));
        Assert.Same(others, bank.Groups(2)[0]);
        var former = await CliRun.Run(
            "log", "--config", bank.Shop.Settings, "--group", "bank-2", "--set", "raft:node=n1", "--data",
            (string)done["setAside"]!["n1"]!);
        Assert.Contains("100", former.Output);
        await bank.Deposit(1, host: 1);
        Assert.Contains("has already been restored", (await bank.Online(2, restore)).Error);
        Assert.Equal(6, await bank.Balance(1, host: 1));
        await bank.Online(0, [.. restore, "--again", "--history", (string)done["history"]!]);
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
        var order = new ReplicaRequest(shard.Settings.ClusterId, shard.Name, shard.Settings.Node, ShardStep.Stop, 1)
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
    public async Task The_restore_of_one_shard_refuses_the_backup_of_the_store()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        var store = Release.Of("0.4.0").File("backup.raft");

        var refused = await bank.Online(2, "restore", store, "--yes", "--group", "bank-2");

        Assert.Contains("the backup names no group", refused.Error);
        Assert.Equal(5, await bank.Balance(1));
    }

    private static List<long> DisksOf(BankHosts bank) =>
        [.. bank.Groups(2)[1].Link.Members!.Members.Values.Select(member => member.Incarnation)];
}
