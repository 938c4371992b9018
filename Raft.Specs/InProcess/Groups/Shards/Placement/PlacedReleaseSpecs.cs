using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Typed;

namespace Raft.Specs.Embedding.Admin;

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
        (hosts.Settings["autopilot:replicas"], hosts.Settings["replay:onChange"]) = ("1", "stop");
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

    private sealed class Second : RaftMachine<int>
    {
        public Second() : base(0) => Succeeds(version: 2);
    }

    private sealed class PricedCafe(StrongBox<long> price) : Cafe(price.Value);
}
