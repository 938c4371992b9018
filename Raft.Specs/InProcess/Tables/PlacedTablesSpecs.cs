using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups.Shards.Placement;
using Raft.Specs.Tools.Fixtures;
using Raft.Testing;
using static Raft.Specs.InProcess.Tables.PlacedParcels;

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

        var rebuild = await set.Online(1, "tables", "--group", "bank-1", "--rebuild-index", "parcels:Size");
        Assert.Contains("no index", rebuild.Error);
        var drop = await set.Raft("tables", "--group", "bank-1", "--drop-index", "a:B,C");
        Assert.Matches("no index|finish the rollout", drop.Error);
        Assert.Contains("no job 7", (await set.Online(1, "tables", "--group", "bank-1", "--cancel-job", "7")).Error);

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

        // The new index waits for the switch, so the copy begins by itself.
        await Wait.For(
            "the copy has begun", () => set.Raft("tables", "--group", "bank-1"),
            listed => listed.Output.Contains("running", StringComparison.Ordinal));
        await GrowToFiveHosts(set, release, host => Write(host, 1));
        Assert.Matches(
            "(?s)bank-1:.*migration.*running.*bank-2:", (await set.Online(0, "tables", "--group", "bank")).Output);
        await Wait.For(
            "the status shows the migration", () => set.Raft("status"),
            status => (status.Output + status.Error).Contains("raft activate 2", StringComparison.Ordinal));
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
            await Wait.For("all shards have switched", Activate, done => done.Code == 0);
            Assert.All(
                await Task.WhenAll(set.Accounts.Select(depot => ClientOf(4).Read(new Weigh(depot)))),
                sum => Assert.Equal(Enumerable.Range(0, count).Sum(id => id % 97), sum));
        }

        Task<CliRun> Activate()
        {
            release.Pace(256);
            return set.Raft("activate", "2");
        }

        async Task Write(int host, int rows)
        {
            await Task.WhenAll(set.Accounts.Select(depot => ClientOf(host).Send(new Add(depot, count, rows))));
            count += rows;
        }
    }

    [Fact]
    public async Task No_shard_switches_if_the_migration_fails_in_another()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        await Write(set, 0);
        await Client().Send(new Add(set.Accounts[1], 1, 1));
        (release.Migrates, release.FailsAt) = (true, 1);
        await Restart(set, release);

        var failed = await Assert.ThrowsAsync<CommandFailedException>(() => Client().Activate(2));

        Assert.Matches("in bank-2, .*at -1,", failed.Message.ReplaceLineEndings(" "));
        Assert.True(await Client().Versions() is { Active: 1, ActiveInSome: 0 });
        release.Migrates = false;
        await Restart(set, release);
        Assert.Equal(2, await Client().Read(new Weigh(set.Accounts[1])));

        IRaftClient<Parcels> Client() => set.Shop[0].GetRequiredService<IRaftClient<Parcels>>();
    }

    [Fact]
    public async Task No_shard_switches_if_a_job_comes_in_the_way_of_another_during_the_copy()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        await Write(set, 0);
        (release.Migrates, release.DropsDepth) = (true, true);
        await set.Stop(0, 1, 2);
        await set.Start(0, 1, 2);
        await Write(set, 1);
        await set.Settled();
        var client = set.Shop[0].GetRequiredService<IRaftClient<Parcels>>();
        var activation = client.Activate(2);
        await Wait.For(
            "both shards copy", () => set.Raft("tables", "--group", "bank"),
            listed => listed.Output.Split("running").Length > 2);

        await client.CancelJob((await client.SendAll(new FailingInspect()))[0].Id);
        release.Pace(256);

        Assert.Contains("has ended", (await Assert.ThrowsAsync<CommandFailedException>(() => activation)).Message);
        Assert.True(await client.Versions() is { Active: 1, ActiveInSome: 0 });
    }

    /// <summary>A client of version 0.8.0 switches one shard after the other.</summary>
    [Fact]
    public async Task A_corrected_migration_is_activated_in_the_shards_that_have_not_switched()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        await Write(set, 0);
        await Client().Send(new Add(set.Accounts[1], 1, 1));
        (release.Migrates, release.FailsAt) = (true, 1);
        await Restart(set, release);
        var shards = await ((MachineClient)Client()).Groups(default);
        await new VersionCalls(_ => Task.FromResult(shards.Take(1)), MachineClient.DefaultTimeout)
            .Activate(2, onlyRehearses: false, default);

        release.FailsAt = null;
        await Restart(set, release);
        await Client().Activate(2);

        Assert.True(await Client().Versions() is { Active: 2, ActiveInSome: 0 });

        IRaftClient<Parcels> Client() => set.Shop[0].GetRequiredService<IRaftClient<Parcels>>();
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
    public async Task A_fill_is_accepted_in_each_shard_of_a_set_and_a_wrong_name_in_none()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        await Write(set, 0);
        string[] all = ["--group", "bank", "--nodes", set.Shop.Root(0), "--token", "admin"];
        var before = Positions();

        var wrong = await CliRun.RunPatiently(["tables", "--accept-fill", "parcels.Mass", .. all]);
        var right = await CliRun.RunPatiently(["tables", "--accept-fill", "parcels.Weight", .. all]);

        Assert.Matches("0 of 2 shards are done.*no property parcels.Mass", wrong.Error);
        Assert.Equal("parcels.Weight is accepted as it is", right.Output.Trim());
        await Wait.Until("all have the entry", () => Positions().Zip(before).All(two => two.First > two.Second));

        List<long> Positions() => [.. release.Engines.Select(engine => engine.Disk.Rows.Head.Position)];
    }

    [Fact]
    public async Task The_number_of_a_job_finds_its_shard_and_a_cancellation_says_how_the_job_has_ended()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        await Write(set, 0);
        var client = set.Shop[0].GetRequiredService<IRaftClient<Parcels>>();
        var jobs = await client.SendAll(new Inspect());

        var early = await Cancel(jobs[1]);
        release.Pace(256);
        await Wait.For("the other is done", () => client.GetJob(jobs[0].Id), job => job?.State == RaftJobState.Done);
        var late = await Cancel(jobs[0]);

        Assert.Contains($"job {jobs[1].Id} is cancelled", early.Output);
        Assert.Contains($"job {jobs[0].Id} was done already", late.Output);

        Task<CliRun> Cancel(RaftJob job) => set.Online(0, "tables", "--group", "bank", "--cancel-job", $"{job.Id}");
    }

    [Fact]
    public async Task No_shard_is_activated_while_a_member_of_another_has_other_steps()
    {
        var release = new Release();
        await using var set = await Hosts(release, shards: 2).Found(0, 1, 2);
        var client = await DeployDrop(set, release);
        release.HasSecondDrop = true;
        await set.Start(3);
        await set.Settled();

        var refusal = await Assert.ThrowsAsync<RaftRequestException>(() => client.Activate(2));

        Assert.Contains("no shard was changed", refusal.Message);
        Assert.True(await client.Versions() is { Active: 1, ActiveInSome: 0 });
    }

    private static async Task Restart(PlacedHosts set, Release release)
    {
        await set.Stop(0, 1, 2);
        await set.Start(0, 1, 2);
        release.Pace(256);
        await Write(set, 0);
        await set.Settled();
    }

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
}
