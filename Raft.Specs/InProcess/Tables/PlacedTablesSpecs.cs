using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.InProcess.Groups.Shards.Placement;
using Raft.Specs.Tools.Fixtures;
using Raft.Testing;

namespace Raft.Specs.InProcess.Tables;

/// <summary>A placed set of tables on real hosts, with its commands for operators.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PlacedTablesSpecs
{
    private const int Preloaded = 6000, Batch = 2000;

    [Fact]
    public async Task A_set_grows_from_three_hosts_to_five_during_an_index_build_and_loses_no_write()
    {
        var release = new Release();
        await using var set = Hosts(release, shards: 2);
        await set.Found(0, 1, 2);
        var count = 0;
        while (count < Preloaded)
            await Write(0, Batch);

        release.HasIndex = true;
        await GrowToFiveHosts(set, release, host => Write(host, 1));

        Assert.Contains("parcels:Weight  building", (await set.Online(0, "tables", "--group", "bank-1")).Output);
        Assert.All(set.Running, host => Assert.NotEqual(0, set.SetOf(host).Latest!.View.Shards
            .Count(shard => shard.Members.IsVoter(new($"n{host}")))));
        release.Pace(256);
        await set.Online(0, "backup", set.Backup);
        RaftCatalog.Verify(set.Backup, () => new Parcels(release));
        foreach (var (shard, depot) in set.Accounts.Index())
        {
            await Wait.For(
                "the index is built", () => set.Raft("tables", "--group", $"bank-{shard + 1}"),
                listed => listed.Output.Contains("ready", StringComparison.Ordinal));
            Assert.Equal(count, await ClientOf(set.HostsOf(shard).Max()).Read(new Weigh(depot)));
        }

        var rebuild = await set.Online(1, "tables", "--group", "bank-1", "--rebuild-index", "parcels:Weight");
        Assert.Contains("has not failed", rebuild.Error);
        var drop = await set.Raft("tables", "--group", "bank-1", "--drop-index", "a:B,C");
        Assert.Matches("no index|finish the rollout", drop.Error);

        IRaftClient<Parcels> ClientOf(int host) => set.Shop[host].GetRequiredService<IRaftClient<Parcels>>();

        async Task Write(int host, int rows)
        {
            await Task.WhenAll(set.Accounts.Select(depot => ClientOf(host).Send(new Add(depot, count, rows))));
            count += rows;
        }
    }

    [Fact]
    public async Task A_set_migrates_while_its_shards_move_and_loses_no_write()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        var count = 0;
        await Write(0, Batch);
        await set.Stop(0, 1, 2);
        release.Migrates = true;
        await set.Start(0, 1, 2);
        await Write(0, 1);
        await set.Settled();
        await Wait.For("all shards are activated", () => set.Raft("activate", "2"), done => done.Code == 0);

        await GrowToFiveHosts(set, release, host => Write(host, 1));
        Assert.Matches(
            "(?s)bank-1:.*migration.*running.*bank-2:", (await set.Online(0, "tables", "--group", "bank")).Output);
        await Wait.For(
            "the status shows the migration", () => set.Raft("status"),
            status => status.Error.Contains("is still running", StringComparison.Ordinal));
        await set.Online(0, "backup", set.Backup);
        RaftCatalog.Verify(set.Backup, () => new Parcels(release));
        await AllAreRight();

        // The backup has half of a copy.
        await set.Online(0, "restore", set.Backup, "--group", "bank-1", "--yes");
        await set.Settled();
        await AllAreRight();

        IRaftClient<Parcels> ClientOf(int host) => set.Shop[host].GetRequiredService<IRaftClient<Parcels>>();

        async Task AllAreRight()
        {
            await Wait.Until("all shards have switched", async () =>
            {
                release.Pace(256);
                return (await ClientOf(0).Versions()).Oldest == 2;
            });
            Assert.All(
                await Task.WhenAll(set.Accounts.Select(depot => ClientOf(4).Read(new Weigh(depot)))),
                sum => Assert.Equal(Enumerable.Range(0, count).Sum(id => id % 97), sum));
        }

        async Task Write(int host, int rows)
        {
            await Task.WhenAll(set.Accounts.Select(depot => ClientOf(host).Send(new Add(depot, count, rows))));
            count += rows;
        }
    }

    /// <summary>With one shard, the new host gets no replica at all.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task An_incompatible_new_host_is_not_ready_and_no_move_waits_for_it(int shards)
    {
        var release = new Release();
        await using var set = await Hosts(release, shards).Found(0, 1, 2);
        var client = set.Shop[0].GetRequiredService<IRaftClient<Parcels>>();
        await Task.WhenAll(set.Accounts.Select(depot => client.Send(new Add(depot, 0, 1))));

        release.IsMisnamed = true;
        await set.Start(3);
        if (shards > 1)
            await set.Reports("does not move to n3");

        await Wait.Until("no shard moves", () => !set.SetOf(0).Latest!.View.Shards.Any(shard => shard.IsMoving));
        await Wait.For(
            "the host names the property",
            () => Task.FromResult(HostHealth.Of(
                HealthProbe.Serving, [.. RaftGroups.Get(set.SystemOf(3)).All.Select(one => one.Facts(asShard: true))])),
            verdict => verdict.Status == HealthLevel.Unhealthy && verdict.Description!.Contains("parcels.Weight"));
    }

    [Fact]
    public async Task The_restore_of_a_shard_checks_the_catalog_of_its_backup()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 1).Found(0, 1, 2);
        await DeployFill(set, release);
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
    public async Task A_restored_set_warns_of_the_defaults_that_it_assumes()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 1).Found(0, 1, 2);
        await Write(set, 0);
        await set.Online(0, "backup", set.Backup);
        await DeployVat(set, release, 19);
        await set.Stop(0, 1, 2);
        Assert.DoesNotContain(release.Log.All, line => line.Contains("The restored data"));
        for (var host = 0; host < 3; host++)
            Directory.Delete(set.Shop.Data(host), recursive: true);

        await set.Offline(0, 0, "restore", set.Backup);
        release.Vat = 21;
        await set.Start(0, 1, 2);
        await set.Settled();

        Assert.Contains(release.Log.All, line => line.Contains("gets the defaults parcels.Vat = 21"));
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
        Assert.Contains("bank-2: parcels.Vat = 19", (await Restore(2, set.Backup, 2)).Error);
        Assert.Contains("tables of bank-9", (await Restore(2, set.Backup, 2, "--defaults-from", "bank-9")).Error);
        Assert.Equal(19, await VatAfterRestore(set.Backup, shard: 1, "--defaults-from", "bank-2"));
        Assert.Equal(19, await VatAfterRestore(set.Backup, shard: 2));
        Assert.Contains("release: parcels.Vat = 21", (await Restore(2, set.Backup, 2)).Error);
        Assert.Equal(21, await VatAfterRestore(set.Backup, shard: 2, "--defaults-from", "release"));

        Task<CliRun> Restore(int code, string backup, int shard, params string[] more) =>
            set.Online(code, ["restore", backup, "--group", $"bank-{shard}", "--yes", "--again", .. more]);

        async Task<int> VatAfterRestore(string backup, int shard, params string[] more)
        {
            await Restore(0, backup, shard, more);
            await set.Settled();
            return await client.Read(new Weigh(set.Accounts[shard - 1]));
        }
    }

    [Fact]
    public async Task A_host_without_the_replica_changes_indexes_but_leaves_lists_and_restores_to_others()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 1).Found(0, 1, 2);
        await Write(set, 0);
        await set.Online(0, "backup", set.Backup);
        await set.Start(3);
        await set.Settled();

        string[] there = ["--group", "bank-1", "--nodes", set.Shop.Root(3), "--token", "admin"];
        var rebuild = await CliRun.RunPatiently(["tables", "--rebuild-index", "a:B", .. there]);
        await Wait.For(
            "the host names the members", () => CliRun.Run(["tables", "--timeout", "2s", .. there]),
            listed => listed.Error.Contains("whose hosts are"));
        var restore = await CliRun.RunPatiently(["restore", set.Backup, "--yes", .. there]);

        Assert.Contains("There is no index", rebuild.Error);
        Assert.Contains("to a host with replicas", restore.Error);
    }

    [Fact]
    public async Task No_shard_is_activated_while_a_member_of_another_has_other_steps()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        var client = await DeployFill(set, release);
        release.HasSecondFill = true;
        await set.Start(3);
        await set.Settled();

        var refusal = await Assert.ThrowsAsync<RaftRequestException>(() => client.Activate(2));

        Assert.Contains("no shard was changed", refusal.Message);
        Assert.True(await client.Versions() is { Active: 1, ActiveInSome: 0 });
    }

    private static async Task<IRaftClient<Parcels>> DeployFill(PlacedHosts set, Release release)
    {
        await Write(set, 0);
        await set.Stop(0, 1, 2);
        release.HasFill = true;
        await set.Start(0, 1, 2);
        await Write(set, 1);
        await set.Settled();
        return set.Shop[0].GetRequiredService<IRaftClient<Parcels>>();
    }

    private static async Task DeployVat(PlacedHosts set, Release release, int vat)
    {
        await set.Stop(0, 1, 2);
        release.Vat = vat;
        await set.Start(0, 1, 2);
        await Write(set, vat);
        await set.Settled();
    }

    private static Task<RaftDone[]> Write(PlacedHosts set, int key) => Task.WhenAll(set.Accounts.Select(
        depot => set.Shop[0].GetRequiredService<IRaftClient<Parcels>>().Send(new Add(depot, key, 1))));

    /// <summary>Writes through all hosts while the shards move. The background work takes only a few steps.</summary>
    private static async Task GrowToFiveHosts(PlacedHosts set, Release release, Func<int, Task> write)
    {
        await set.Start(3, 4);
        var settled = set.Settled();
        for (var round = 0; round < 20 || !settled.IsCompleted; round++)
        {
            release.Pace(round is >= 5 and < 15 ? 1 : 0);
            await write(round % 5);
        }

        await settled;
    }

    private static PlacedHosts Hosts(Release release, int shards) => new(size: 5, shards)
    {
        Services = services => services.AddSingleton(release).AddSingleton<ILoggerProvider>(release.Log)
            .AddRaftClient<Parcels>("bank"),
        OtherMachine = (akka, section) => akka.WithRaftShards<Parcels>(
            "bank", shards, section, request => (request as Add)?.Depot ?? ((Weigh)request).Depot),
    };

    private sealed record MisnamedParcel(int Mass);

    [RaftType("add")]
    private sealed record Add(string Depot, [RaftOnce] int First, int Rows) : IRaftCommand;

    [RaftType("weigh")]
    private sealed record Weigh(string Depot) : IRaftQuery<int>;

    private sealed record Label(int? Size = null, int? Price = null);

    private sealed record Parcel(int Weight);

    private sealed record TaxedParcel(int Weight, int Vat = 19);

    private sealed record RetaxedParcel(int Weight, int Vat = 21);

    private sealed record MetricParcel([RaftIndex] decimal Kilos);

    private sealed record IndexedParcel([RaftIndex] int Weight);

    /// <summary>The spec sets the pace of its builds, so that they outlast the growth on any machine.</summary>
    private sealed class Release
    {
        public System.Collections.Concurrent.ConcurrentBag<TableEngine> Engines { get; } = [];

        public LogLines Log { get; } = new(typeof(Akka.Actor.ActorSystem).FullName!);

        public bool HasIndex { get; set; }

        public bool Migrates { get; set; }

        public bool HasFill { get; set; }

        public bool HasSecondFill { get; set; }

        public bool IsMisnamed { get; set; }

        public int Vat { get; set; }

        public void Pace(int rows) => Engines.ToList().ForEach(engine => engine.RowsOfAChore = rows);
    }

    private sealed class Parcels : RaftTableMachine
    {
        public Parcels(Release release)
        {
            if (release.HasIndex)
                Declare(weight => new IndexedParcel(weight), parcels => parcels.Seek(parcel => parcel.Weight).Count());
            else if (release.Migrates)
                DeclareMigration();
            else if (release.Vat == 19)
                Declare(weight => new TaxedParcel(weight), _ => 0);
            else if (release.Vat == 21)
                Declare(weight => new RetaxedParcel(weight), parcels => parcels.Seek().Single().Value.Vat);
            else if (release.IsMisnamed)
                Declare(weight => new MisnamedParcel(weight), _ => 0);
            else
                Declare(weight => new Parcel(weight), parcels => parcels.Seek().Count());
            if (release.HasFill && Table<int, Label>("labels") is var labels)
            {
                Fill(2, labels, label => label.Size, (_, _) => 1);
                if (release.HasSecondFill)
                    Fill(2, labels, label => label.Price, (_, _) => 1);
            }

            Engine.RowsOfAChore = 0;
            release.Engines.Add(Engine);
        }

        private void DeclareMigration() => Migrate(
            2,
            Declare(
                weight => new MetricParcel(weight / 1000m),
                parcels => (int)parcels.Seek(parcel => parcel.Kilos).Sum(parcel => parcel.Value.Kilos * 1000)),
            (Parcel old) => new MetricParcel(old.Weight / 1000m),
            back: parcel => new Parcel((int)(parcel.Kilos * 1000)));

        private RaftTable<int, TRow> Declare<TRow>(Func<int, TRow> create, Func<RaftTable<int, TRow>, int> count)
            where TRow : notnull
        {
            // Later keys are lower, so new rows arrive behind the build.
            var parcels = Table<int, TRow>("parcels");
            Command((Add add) =>
                Enumerable.Range(add.First, add.Rows).ToList().ForEach(id => parcels.Set(-id, create(id % 97))));
            Query((Weigh _) => count(parcels), inBackground: true);
            return parcels;
        }
    }
}
