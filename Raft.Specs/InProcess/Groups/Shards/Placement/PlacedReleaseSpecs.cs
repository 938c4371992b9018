using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Groups.Shards.Placement;

/// <summary>A placed set whose application has changed.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PlacedReleaseSpecs
{
    [Fact]
    public async Task A_refused_release_fails_the_start_while_another_shard_is_held()
    {
        var price = new StrongBox<long>(10);
        await using var hosts = new PlacedHosts(size: 2)
        {
            Services = services => services.AddSingleton(price),
            OtherMachine = (akka, section) => akka.WithRaftShards<PricedCafe>("bank", 4, section, _ => ""),
        };
        hosts.Settings["autopilot:replicas"] = "1";
        await hosts.Found(0, 1);
        var own = Enumerable.Range(0, 4).Where(shard => hosts.HostsOf(shard) is [0]).ToList();
        var (held, used) = (own[0], own[1]);
        await Sell();
        await hosts.Stop(0, 1);
        await hosts.Offline(0, 0, "recover", "--shards", $"{held + 1}", "--yes");

        price.Value = 12;
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => hosts.Start(0));
        Assert.Contains("would change the past", refusal.Message);
        // A hold lets the application start, so it must not begin before all replays are checked.
        Assert.False(hosts.SetOf(0).IsWaiting(held));

        await hosts.Stop(0);
        price.Value = 10;
        await hosts.Start(0);
        Assert.True(Shard(held).IsHeldByPlacement);
        await Shard(used).Link.Started.WaitAsync(Wait.Limit);
        Assert.Equal(20, await Sell());

        RaftGroup Shard(int index) => RaftGroups.Get(hosts.SystemOf(0)).Latest($"bank-{index + 1}")!;
        async Task<long> Sell() => await Shard(used).Client.For<Cafe>().Send(new Cafe.Sell());
    }

    [Fact]
    public async Task A_replica_can_be_set_aside_after_the_old_class_is_deleted()
    {
        await using var hosts = new PlacedHosts(size: 3, shards: 2)
        {
            OtherMachine = (akka, section) => akka.WithRaftShards<Second>("bank", 2, section, _ => ""),
        };
        await hosts.Found(0, 1, 2);
        await RaftGroups.Get(hosts.SystemOf(2)).Latest("bank-1")!.Stop();
        await hosts.Reports("The replica on n2 has stopped");

        await hosts.Online(0, "remove", "n2", "--group", "bank-1");

        await hosts.Settled();
        Assert.Equal([0, 1, 2], hosts.HostsOf(0));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task A_release_that_cannot_run_one_shard_halts_the_rollout(bool hasDeletedClass, bool hasSnapshot)
    {
        var isFirst = true;
        await using var hosts = new PlacedHosts(size: 1, shards: 2)
        {
            Services = services => services.AddSingleton(new StrongBox<long>(10)),
            OtherMachine = (akka, section) => _ = (isFirst, hasDeletedClass) switch
            {
                (true, false) => akka.WithRaftShards<TippedCafe>("bank", 2, section, _ => ""),
                (false, true) => akka.WithRaftShards<Second>("bank", 2, section, _ => ""),
                _ => akka.WithRaftShards<PricedCafe>("bank", 2, section, _ => ""),
            },
        };
        hosts.Settings["autopilot:replicas"] = "1";
        await hosts.Found(0);
        await Shard(1).Client.For<Cafe>().Send<long>(hasDeletedClass ? new Cafe.Sell() : new Cafe.Tip());
        if (hasSnapshot)
            await Shard(1).Client.TakeSnapshot(Wait.Limit);

        await hosts.Stop(0);
        isFirst = false;
        await hosts.Start(0);
        await Wait.Until("only the unused shard runs", () =>
            Shard(1).Problems().Count > 1 && Shard(1).Stopped.IsCompleted && Shard(2).Link.Serving.IsReady);

        var ready = await NodeChecks.Of(HealthProbe.Ready, [Shard(1), Shard(2)]);
        Assert.Equal(HealthStatus.Unhealthy, ready.Status);
        Assert.Contains("wrong-release", (string[])ready.Data["problems"]);
        Assert.Equal(HealthStatus.Degraded, (await NodeChecks.Of(HealthProbe.Live, [Shard(1), Shard(2)])).Status);

        RaftGroup Shard(int number) => RaftGroups.Get(hosts.SystemOf(0)).Latest($"bank-{number}")!;
    }

    [Fact]
    public async Task Hosts_without_the_class_get_no_replica_and_forward_its_requests()
    {
        var hasClass = true;
        await using var hosts = new PlacedHosts(size: 4, shards: 2)
        {
            Services = services => services.AddSingleton(new StrongBox<long>(10)),
            OtherMachine = (akka, section) => _ = hasClass
                ? akka.WithRaftShards<PricedCafe>("bank", 2, section, _ => "")
                : akka.WithRaftShards<Second>("bank", 2, section, _ => ""),
        };
        await hosts.Found(0, 1, 2);
        await ShardOn(2).Client.For<Cafe>().Send(new Cafe.Sell());
        await ShardOn(2).Client.For<Cafe>().Read(new Cafe.Takings());

        hasClass = false;
        await hosts.Add(3);
        await hosts.Reports("The release on n3 is too old for another replica or has deleted its class");
        var ready = await NodeChecks.Of(HealthProbe.Ready, [ShardOn(3)]);
        Assert.Equal(HealthStatus.Unhealthy, ready.Status);
        Assert.Contains("bank-1: The host's release cannot run the shard", ready.Description);
        Assert.Equal([0, 1, 2], hosts.HostsOf(0));

        await hosts.Stop(2);
        await hosts.Add(2);
        Assert.True(ShardOn(2).Stopped.IsFaulted);
        await Wait.Until("another member serves", () => NodeChecks.ReachesMajority(ShardOn(2)));

        RaftGroup ShardOn(int host) => RaftGroups.Get(hosts.SystemOf(host)).Latest("bank-1")!;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failed_start_halts_the_rollout_unless_the_shard_has_failed_on_all_hosts(bool isPlaced)
    {
        var isFaulty = false;
        await using var hosts = new PlacedHosts(size: 3, shards: 2)
        {
            Services = services => services.AddSingleton(new StrongBox<long>(10)),
            OtherMachine = (akka, section) => _ = isFaulty
                ? akka.WithRaftShards<OtherState>("bank", 2, section, _ => "")
                : akka.WithRaftShards<PricedCafe>("bank", 2, section, _ => ""),
        };
        if (!isPlaced)
            hosts.Settings["autopilot:replicas"] = "0";
        hosts.Settings["compareInterval"] = "0s";       // otherwise the other class's empty state is outvoted
        await hosts.Start(0, 1, 2);
        await Wait.For("the bootstrap", () => hosts.Raft("bootstrap", "--timeout", "4m"), result => result.Code == 0);
        await Wait.Until("all vote", () =>
            hosts.Running.SelectMany(Shards).All(one => one.Link.Members?.Voters.Count == 3));
        await Shards(0)[0].Client.For<Cafe>().Send(new Cafe.Sell());
        foreach (var host in hosts.Running)
        {
            await Becomes(host, HealthStatus.Healthy);
            await Shards(host)[0].Client.Barrier(Wait.Limit);
            await Shards(host)[0].Client.TakeSnapshot(Wait.Limit);
        }

        isFaulty = true;
        await hosts.Stop(2);
        await hosts.Start(2);
        await Wait.Until("the unused shard works", () => Shards(2)[1].Link.Serving.IsReady);

        Assert.Equal(HealthStatus.Unhealthy, (await NodeChecks.Of(HealthProbe.Ready, Shards(2))).Status);
        var status = await CliRun.RunPatiently("status", "--nodes", hosts.Shop.Root(2), "--token", "admin");
        Assert.Matches("n2 is not ready: .*node-stopped", status.Error);
        await Task.WhenAll(Shards(0)[0].Stop(), Shards(1)[0].Stop());
        await Becomes(2, HealthStatus.Degraded);

        List<RaftGroup> Shards(int host) => RaftGroups.Get(hosts.SystemOf(host)).SetOf("bank")!.Shards;

        Task Becomes(int host, HealthStatus wanted) => Wait.For(
            $"n{host} is {wanted}", () => NodeChecks.Of(HealthProbe.Ready, Shards(host)), one => one.Status == wanted);
    }

    private sealed class OtherState() : RaftMachine<string>("");

    private sealed class TippedCafe(StrongBox<long> price) : Cafe.WithTips(price.Value);

    private sealed class Second : RaftMachine<int>
    {
        public Second() : base(0) => Succeeds(version: 2);
    }

    private sealed class PricedCafe(StrongBox<long> price) : Cafe(price.Value);
}
