using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Groups.Shards.Placement;

/// <summary>The commands for a placed set that has lost data, on real hosts. No host has all shards.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PlacedDisasterSpecs
{
    [Fact]
    public async Task A_backup_restores_one_shard_while_the_hosts_run_and_the_set_in_parts()
    {
        await using var bank = await new PlacedHosts(size: 4).Found(0, 1, 2, 3);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.Backup);
        await bank.Deposit(100);

        var elsewhere = Enumerable.Range(0, 4).Single(shard => !bank.HostsOf(shard).Contains(0));
        await bank.Online(0, "restore", bank.Backup, "--group", $"bank-{elsewhere + 1}", "--yes", "--timeout", "2m");
        await bank.Reports($"raft hold --release --group bank-{elsewhere + 1}");
        Assert.IsType<CommandAnswer.Committed>(await bank.ShardsOf(0).Groups[elsewhere].Client.ReleaseHold(Wait.Limit));
        Assert.Equal(Enumerable.Range(0, 4).Select(shard => shard == elsewhere ? 5L : 105), await bank.Balances());
        await bank.Settled();

        await bank.Lose(0, 1, 2, 3);
        await bank.Offline(1, 0, "restore", bank.Backup, "--shards", "1-2");
        await bank.Offline(2, 0, "restore", bank.Backup, "--shards", "3");
        await bank.Offline(0, 0, "restore", bank.Backup, "--shards", "3");
        await bank.Start(0, 1, 2, 3);
        await bank.Reports("raft remove HOST --group bank-3");
        await bank.Online(0, "remove", "n2", "--group", "bank-3");
        await bank.Reports("shard-missing");
        await bank.Online(1, "bootstrap");

        await bank.Stop(3);
        await bank.Offline(3, 0, "restore", bank.Backup, "--shards", "4");
        await bank.Start(3);
        await bank.Settled();
        Assert.All(await bank.Balances(), balance => Assert.Equal(5, balance));
    }

    [Fact]
    public async Task A_host_that_returns_with_its_earlier_folder_is_ready_only_when_its_replicas_count_again()
    {
        await using var bank = await new PlacedHosts(size: 3, shards: 2).Found(0, 1, 2);
        var (folder, earlier) = (bank.Shop.Data(2), Path.Combine(bank.Shop.Folder, "earlier", "volume"));
        await bank.Deposit(5);
        await bank.Balances(2);
        await bank.Stop(2);
        Directory.CreateDirectory(Path.GetDirectoryName(earlier)!);
        Directory.Move(folder, earlier);
        await StartUntilReady();
        await bank.Deposit(1);
        await bank.Lose(2);
        Directory.Move(earlier, folder);

        await StartUntilReady();

        await bank.Stop(1);
        Assert.All(await bank.Balances(2), balance => Assert.Equal(6, balance));

        async Task StartUntilReady()
        {
            await bank.Start(2);
            await Wait.For(
                "it is ready", () => NodeChecks.Of(HealthProbe.Ready, bank.ShardsOf(2).Groups),
                health => health.Status != HealthStatus.Unhealthy);
        }
    }

    [Fact]
    public async Task A_replica_that_is_reset_gets_its_state_from_the_leader()
    {
        await using var bank = await new PlacedHosts(size: 3, shards: 2).Found(0, 1, 2);
        await bank.Deposit(5);
        var shard = bank.SetOf(0).Latest!.View.Shards[0];
        string?[] leaders = [shard.Leader?.Value, shard.Preferred?.Value];
        var follower = bank.Running.First(host => !leaders.Contains($"n{host}"));

        await bank.Online(0, "reset", $"n{follower}", "--group", "bank-1");

        await bank.Stop((follower + 1) % 3);
        Assert.All(await bank.Balances(follower), balance => Assert.Equal(5, balance));
    }

    [Fact]
    public async Task A_host_without_any_replica_writes_the_scheduled_backups()
    {
        await using var bank = await new PlacedHosts(size: 4).Found(0, 1, 2, 3);
        await bank.Deposit(5);
        await bank.Online(0, "remove", "n3");
        await bank.Stop(3);
        var folder = Directory.CreateDirectory(Path.Combine(bank.Shop.Folder, "backups"));
        (bank.Settings["backup:every"], bank.Settings["backup:folder"]) = ("10s", folder.FullName.WithSlashes());

        await bank.Start(3);

        await Wait.Until("there is a backup", () => folder.GetFiles("*.raft").Length > 0);
        Assert.Contains("4 shards", (await CliRun.Run("verify", folder.GetFiles("*.raft")[0].FullName)).Output);
    }

    [Fact]
    public async Task The_survivors_recover_what_has_lost_its_majority_and_the_old_one_stops_when_it_returns()
    {
        await using var bank = await new PlacedHosts(size: 5).Found(0, 1, 2, 3, 4);
        await bank.Deposit(5);
        int[] lost = [.. bank.HostsOf(0).TakeLast(2)], survivors = [.. bank.Running.Except(lost)];
        await bank.Stop([.. bank.Running]);

        Assert.Contains("--without", (await bank.Offline(0, 2, "recover", "--yes")).Error);
        foreach (var host in survivors)
            await bank.Offline(
                host, 0, "recover", "--yes", "--without", string.Join(',', lost.Select(one => $"n{one}")));
        await bank.Start(survivors);
        await bank.Settled();
        await bank.Deposit(1);

        await bank.Start(lost);
        await bank.Reports($"raft remove n{lost[0]} --group bank-1");
        await bank.Deposit(1, lost[0]);
        Assert.All(await bank.Balances(lost[1]), balance => Assert.Equal(7, balance));
        var setAside = await bank.Online(0, "remove", $"n{lost[0]}", "--group", "bank-1");
        Assert.Contains("Its former data is in", setAside.Output);
    }

    [Fact]
    public async Task A_shard_whose_hosts_are_all_down_is_missing_and_is_founded_only_when_they_are_given_up()
    {
        await using var bank = new PlacedHosts(size: 2, shards: 2);
        bank.Settings["autopilot:replicas"] = "1";
        await bank.Found(0, 1);
        await bank.Deposit(5);
        var shard = Enumerable.Range(0, 2).Single(one => bank.HostsOf(one) is [1]);
        await bank.Lose(1);

        Assert.Contains("Its last hosts were n1", (await bank.Reports("shard-missing")).Output);
        var refusal = await bank.Online(1, "bootstrap", "--only", $"bank-{shard + 1}", "--yes");
        Assert.Contains("raft remove n1", refusal.Error);

        await bank.Online(0, "remove", "n1");
        await bank.Online(0, "bootstrap", "--only", $"bank-{shard + 1}", "--yes");
        Assert.Equal(Enumerable.Range(0, 2).Select(one => one == shard ? 0L : 5), await bank.Balances());
    }
}
