using System.Collections.Concurrent;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Shop;

namespace Raft.Specs.InProcess.Groups.Shards.Placement;

/// <summary>A placed set on real hosts, with Akka.Cluster and files. The simulation covers the decisions.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PlacementSpecs
{
    [Fact]
    public async Task New_hosts_take_their_share_and_every_host_serves_every_key()
    {
        await using var bank = await new PlacedHosts(size: 6).Found(0, 1, 2);
        await bank.Deposit(5);

        await bank.Start(3, 4, 5);
        await bank.Settled();

        // A host erases its copy some time after the shard has moved away.
        await Wait.Until("each has two", () => bank.Running.All(host => bank.ReplicasOn(host) == 2));
        foreach (var host in bank.Running)
            await bank.Deposit(1, host);
        foreach (var host in bank.Running)
            Assert.All(await bank.Balances(host), balance => Assert.Equal(11, balance));

        // A process without a node knows one host, which lacks half of the shards.
        using var outside = ActorSystem.Create("client", """
            akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }
            """);
        var shards = ShardedClient.Connect(outside, "bank", 4, Address.Parse($"akka.tcp://shop@{bank.AddressOf(5)}"));
        foreach (var account in bank.Accounts)
            Assert.Equal(12, await shards.For(account).For<Bank>().Send(new Deposit(account, 1)));

        var remote = RemoteClient(outside, 4, $"akka.tcp://shop@{bank.AddressOf(5)}");
        foreach (var (account, shard) in bank.Accounts.Zip(bank.ShardsOf(5).Groups))
        {
            Assert.Equal(13, await remote.Send(new Deposit(account, 1)));
            Assert.Equal(13, await remote.Read(new BalanceOf(account)));
            var stale = await shard.Client.For<Bank>().TryRead(new BalanceOf(account), ReadConsistency.Stale);
            Assert.InRange(stale.Value, 5, 13);
        }

        var miscounted = RemoteClient(outside, 2, $"akka.tcp://shop@{bank.AddressOf(5)}");
        Assert.Contains("bank has 4 shards", $"{(await miscounted.TrySend(new Deposit("ana", 1))).Outcome}");

        var owner = (await bank.Online(0, "status", "--shard-of", bank.Accounts[2])).Output.TrimEnd().Split('\t');
        Assert.Equal(("bank-3", string.Join(',', bank.HostsOf(2).Select(host => $"n{host}"))), (owner[0], owner[2]));
    }

    [Fact]
    public async Task A_host_is_drained_and_taken_back_and_a_lost_disk_is_rebuilt()
    {
        await using var bank = await new PlacedHosts(size: 4).Found(0, 1, 2);
        await bank.Deposit(5);
        Assert.Contains("only 2 others run", (await bank.Online(1, "remove", "n2")).Error);

        await bank.Add(3);
        await bank.Online(0, "remove", "n2");
        Assert.Equal(4, bank.ReplicasOn(3));
        await Wait.Until("the drained host has erased its copies", () => bank.ReplicasOn(2) == 0);

        await bank.Online(0, "add", "n2", bank.AddressOf(2));
        await bank.Lose(1);
        await bank.Start(1);
        await Wait.Until("each has three", () => bank.Running.All(host => bank.ReplicasOn(host) == 3));
        await bank.Settled();
        Assert.All(await bank.Balances(host: 1), balance => Assert.Equal(5, balance));
    }

    [Fact]
    public async Task A_rollout_that_replaces_every_disk_and_waits_for_ready_loses_nothing()
    {
        await using var bank = await new PlacedHosts(size: 3, shards: 2).Found(0, 1, 2);
        await bank.Deposit(5);

        // A host that is not steady yet gets no replica, although it serves through the others.
        await bank.Lose(2);
        bank.Settings["autopilot:stabilisation"] = "300s";
        await bank.Start(2);
        await bank.Balances(host: 2);
        var health = await NodeChecks.Of(HealthProbe.Ready, bank.ShardsOf(2).Groups);
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("awaits-rebuild", (string[])health.Data["problems"]);

        bank.Settings["autopilot:stabilisation"] = "1s";
        foreach (var host in (int[])[2, 1, 0])
        {
            await bank.Lose(host);
            bank.Seed = bank.Running.First();
            await bank.Start(host);
            await Wait.Until("the host is ready", async () =>
                (await NodeChecks.Of(HealthProbe.Ready, bank.ShardsOf(host).Groups)).Status != HealthStatus.Unhealthy);
            Assert.Equal(2, bank.ReplicasOn(host));
        }

        Assert.All(await bank.Balances(), balance => Assert.Equal(5, balance));
    }

    [Fact]
    public async Task What_covers_only_local_shards_refuses_or_follows_the_leader()
    {
        ConcurrentDictionary<RaftGroup, bool> led = [];
        await using var bank = new PlacedHosts(size: 4)
        {
            Services = services => services.AddSingleton(led).AddRaftLeaderService<Reader>("bank"),
        };
        await bank.Found(0, 1, 2);
        var open = FeedOf(bank.ShardsOf(0).Groups[0], default).CountAsync().AsTask();
        await bank.Add(3);
        await bank.Online(0, "remove", "n0");
        await bank.Settled();

        await Assert.ThrowsAsync<InvalidOperationException>(() => open.WaitAsync(Wait.Limit));

        await Wait.Until("the service runs for each shard, and none on the drained host", () =>
            led.Keys.Where(shard => shard.Settings.Node.Value != "n0").DistinctBy(shard => shard.Name).Count() == 4
            && led.Count == 4);
        var guest = bank.ShardsOf(0).Groups[0];
        var feed =
            await Assert.ThrowsAsync<InvalidOperationException>(async () => await FeedOf(guest, default).FirstAsync());
        Assert.Contains("no replica of bank-1", feed.Message);
        var router = bank.Shop[1].GetRequiredService<Akka.Hosting.IRequiredActor<Bank>>().ActorRef;
        var subscription = await Assert.ThrowsAsync<InvalidOperationException>(
            () => router.Ask<object>(reader => new SubscribeToChanges(reader), Wait.Limit, default));
        Assert.Contains("only the shards on this host", subscription.Message);
    }

    [Fact]
    public async Task A_set_under_autopilot_becomes_placed_in_a_rolling_restart_and_cannot_go_back()
    {
        await using var bank = new PlacedHosts(size: 4);
        bank.Settings["autopilot:replicas"] = "0";
        await bank.Start(0, 1, 2, 3);
        await Wait.For("the order succeeds", () => bank.Raft("bootstrap"), result => result.Code == 0);
        await bank.Deposit(1);
        await Wait.Until("every host has every shard", () => bank.Running.All(host => bank.ReplicasOn(host) == 4));

        bank.Settings["autopilot:replicas"] = "3";
        foreach (var host in (int[])[3, 2, 1, 0])
        {
            Assert.All(bank.Running, one => Assert.True(host < 3 || bank.ReplicasOn(one) == 4));
            await bank.Stop(host);
            bank.Seed = bank.Running.First();
            await bank.Start(host);
            await bank.Deposit(1, host);
        }

        await Wait.Until("each has three", () => bank.Running.All(host => bank.ReplicasOn(host) == 3));
        await bank.Settled();
        Assert.All(await bank.Balances(), balance => Assert.Equal(5, balance));

        await bank.Stop(3);
        bank.Settings["autopilot:replicas"] = "0";
        Assert.Contains("are placed", (await Assert.ThrowsAsync<RaftConfigException>(() => bank.Start(3))).Message);
    }

    [Fact]
    public async Task A_hand_placed_set_becomes_placed_in_a_rolling_restart_and_a_deleted_replica_returns()
    {
        await using var bank = new PlacedHosts(size: 4, shards: 2);
        (bank.Settings["autopilot:enabled"], bank.Settings["autopilot:replicas"]) = ("false", "0");
        foreach (var host in (int[])[0, 1, 2])
            bank.Settings[$"members:n{host}"] = bank.AddressOf(host);
        await bank.Start(0, 1, 2);
        await Wait.For("the order succeeds", () => bank.Raft("bootstrap"), result => result.Code == 0);
        await bank.Deposit(1);
        (bank.Settings["members:n3"], bank.Settings["join"]) = (bank.AddressOf(3), "true");
        await bank.Start(3);
        await bank.Online(0, "add", "n3", bank.AddressOf(3), "--group", "bank-1");
        await bank.Online(0, "remove", "n2", "--group", "bank-1");
        await bank.ShardsOf(2).Groups[0].Stop();
        Assert.True(await RaftGroups.Get(bank.SystemOf(2)).Delete("bank-1", Wait.Limit));

        (bank.Settings["autopilot:enabled"], bank.Settings["autopilot:replicas"]) = ("true", "3");
        foreach (var host in (int[])[3, 2, 1, 0])
        {
            bank.Settings["join"] = host == 3 ? "true" : "false";
            await bank.Stop(host);
            bank.Seed = bank.Running.First();
            await bank.Start(host);
            await bank.Deposit(1, host);
        }

        await bank.Settled();
        await bank.Online(0, "remove", "n1");
        Assert.Equal([2, 0, 2, 2], bank.Running.Select(bank.ReplicasOn));
        foreach (var host in bank.Running)
            Assert.All(await bank.Balances(host), balance => Assert.Equal(5, balance));
    }

    private static IRaftClient<Bank> RemoteClient(ActorSystem system, int count, params string[] addresses)
    {
        var services = new ServiceCollection().AddSingleton(system);
        services.AddRaftShardsClient<Bank>("bank", count, addresses, request => request switch
        {
            Deposit deposit => deposit.Account,
            BalanceOf query => query.Account,
            _ => throw new ArgumentException("it has no account"),
        });
        return services.BuildServiceProvider().GetRequiredService<IRaftClient<Bank>>();
    }

    private static IAsyncEnumerable<RaftChange<RaftMap<string, long>>> FeedOf(
        RaftGroup shard, CancellationToken cancel) => shard.Client.For<Bank>().Changes(cancel);

    private sealed class Reader(ConcurrentDictionary<RaftGroup, bool> led) : IRaftLeaderService
    {
        public async Task Run(RaftLeaderContext leader, CancellationToken cancel)
        {
            try
            {
                await foreach (var _ in FeedOf(leader.Group, cancel))
                    led[leader.Group] = true;
            }
            finally
            {
                led.TryRemove(leader.Group, out _);
            }
        }
    }
}
