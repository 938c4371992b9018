using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.InProcess.Groups.Shards.Placement;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.InProcess.Tables.PlacedParcels;

namespace Raft.Specs.InProcess.Tables;

/// <summary>Restores of a placed set of tables, whose backups are from other releases.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PlacedTableRestoreSpecs
{
    [Fact]
    public async Task The_restore_of_a_shard_checks_the_catalog_of_its_backup()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 1).Found(0, 1, 2);
        await DeployDrop(set, release);
        await set.Online(0, "backup", set.Backup);
        string[] restore = ["restore", set.Backup, "--group", "bank-1", "--dry-run"];

        var earlier = await set.Raft(restore);
        release.IsMisnamed = true;
        await set.Start(3);
        await using var file = File.OpenRead(set.Backup);
        var all = SetBackup.Open(file);
        using var backup = all.Read(all.Parts[0]);
        var shard = RaftGroups.Get(set.SystemOf(3)).Find("bank-1")!;
        await Wait.Until("the leader has refused the release", () => shard.Link.Tables?.Refusal is not null);
        var misread = new ShardRestore(shard, [], again: false);

        Assert.Contains("The backup has version 1 of the tables", earlier.Output + earlier.Error);
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => misread.Plan(backup));
        Assert.Contains("parcels.Weight", refusal.Message);
    }

    [Fact]
    public async Task A_shard_keeps_a_first_default_that_is_newer_than_its_backup()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 1).Found(0, 1, 2);
        await Write(set, 0);
        await set.Online(0, "backup", set.Backup);
        await DeployVat(set, release, 19);
        await DeployVat(set, release, 21);

        await set.Online(0, "restore", set.Backup, "--group", "bank-1", "--yes");

        Assert.Equal(19, await set.Shop[1].GetRequiredService<IRaftClient<Parcels>>().Read(new Weigh("any")));
    }

    [Fact]
    public async Task A_restored_set_gets_the_first_default_from_its_release()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 1).Found(0, 1, 2);
        await Write(set, 0);
        await set.Online(0, "backup", set.Backup);
        await DeployVat(set, release, 19);
        await set.Stop(0, 1, 2);
        for (var host = 0; host < 3; host++)
            Directory.Delete(set.Shop.Data(host), recursive: true);

        await set.Offline(0, 0, "restore", set.Backup);
        release.Vat = 21;
        await set.Start(0, 1, 2);
        await set.Settled();

        Assert.Equal(19, await set.Shop[1].GetRequiredService<IRaftClient<Parcels>>().Read(new Weigh("any")));
    }

    [Fact]
    public async Task The_restore_of_a_wrong_backup_leaves_no_default_to_the_next_restore()
    {
        await using var staging = await Hosts(new() { Vat = 21 }, shards: 2).Found(0, 1, 2);
        await Write(staging, 0);
        await staging.Online(0, "backup", staging.Backup);
        await staging.Stop(0, 1, 2);
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        await Write(set, 0);
        await set.Online(0, "backup", set.Backup);
        await DeployVat(set, release, 19);
        await DeployVat(set, release, 21);
        var client = set.Shop[0].GetRequiredService<IRaftClient<Parcels>>();

        Assert.Equal(21, await VatAfterRestore(staging.Backup, shard: 1));
        Assert.Contains("parcels.Vat = 19", (await Restore(2, set.Backup, 2)).Error);
        Assert.Contains("tables of bank-9", (await Restore(2, set.Backup, 2, "--defaults-from", "bank-9")).Error);
        Assert.Equal(19, await VatAfterRestore(set.Backup, shard: 1, "--defaults-from", "bank-2"));
        Assert.Equal(19, await VatAfterRestore(set.Backup, shard: 2));
        Assert.Equal(19, await VatAfterRestore(set.Backup, shard: 2, "--defaults-from", "release"));

        Task<CliRun> Restore(int code, string backup, int shard, params string[] more) => set.Online(code,
        [
            "restore", backup, "--group", $"bank-{shard}", "--yes", "--again",
            "--history", BackupHistory.Of(backup, $"bank-{shard}"), .. more,
        ]);

        async Task<int> VatAfterRestore(string backup, int shard, params string[] more)
        {
            await Restore(0, backup, shard, more);
            await set.Settled();
            return await client.Read(new Weigh(set.Accounts[shard - 1]));
        }
    }

    private static async Task DeployVat(PlacedHosts set, Release release, int vat)
    {
        await set.Stop(0, 1, 2);
        (release.Vat, release.FirstVat) = (vat, release.FirstVat ?? vat);
        await set.Start(0, 1, 2);
        await Write(set, vat);
        await set.Settled();
    }
}
