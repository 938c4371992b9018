using Akka.Actor;
using Akka.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;
using Shop;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;
using Mutable = Shop.Mutable;

namespace Raft.Specs.InProcess.Hosting.Shards;

/// <summary>Typed shards in Akka.Hosting.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class HostedShardsSpecs : IDisposable
{
    private static readonly string[] Accounts = ["ana", "bob", "eve", "joe"];

    private readonly TempFolder _folder = TempFolder.Create("shards");
    private readonly int[] _ports = [FreePort.Next(), FreePort.Next()];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_client_and_the_router_find_the_shard_of_each_key_and_another_number_fails_the_start()
    {
        using var host = await Start<Bank>(3);
        var required = host.Services.GetRequiredService<IRequiredActor<Bank>>();
        var (bank, shards) = (ClientOf(host), await required.GetRaftShards());

        foreach (var account in Accounts)
        {
            await bank.Send(new Deposit(account, 3));
            await required.ActorRef.Ask<TypedAnswer<long>>(new Deposit(account, 4), MaxWait);

            Assert.Equal(7, await bank.Read(new BalanceOf(account)));
            Assert.Equal(7, await shards.ClientFor(account).For<Bank>().Read(new BalanceOf(account)));
        }

        Assert.Equal(TimeSpan.FromSeconds(2), shards.Groups[0].Settings.Consensus.IdlePause);
        await host.StopAsync();
        Assert.Equal("count", (await Assert.ThrowsAsync<RaftConfigException>(() => Start<Bank>(4))).Key);
    }

    [Fact]
    public async Task The_router_serves_a_mutable_machine_and_refuses_a_message_without_a_key()
    {
        using var host = await Start<Mutable.Bank>(3);
        var shards = await host.Services.GetRequiredService<IRequiredActor<Mutable.Bank>>().GetRaftShards();

        await Assert.ThrowsAsync<ArgumentException>(() => shards.Router.Ask<string>("what", MaxWait));
        foreach (var account in Accounts)
        {
            await shards.Router.Ask(new TypedCommand(new Mutable.Deposit(account, 3)), MaxWait);
            var client = new TypedClient<Mutable.Deposit, Mutable.BalanceOf, Mutable.Balance>(shards.For(account));
            Assert.Equal(7, (await client.Execute(new(account, 4), MaxWait)).Value!.Amount);
        }

        await host.StopAsync();
    }

    [Fact]
    public async Task One_check_covers_all_shards_and_a_stopped_shard_only_degrades_it()
    {
        using var host = await Start<Bank>(2);
        var groups = (await host.Services.GetRequiredService<IRequiredActor<Bank>>().GetRaftShards()).Groups;
        await Task.WhenAll(groups.Select(group => group.Leadership.WaitUntilLeader(MaxWait)));
        await Task.WhenAll(groups.Select(group => group.Client.For<Bank>().Send(new Deposit("", 1))));

        await Expect(HealthStatus.Healthy, "2 of 2");
        await groups[1].Stop();
        await Expect(HealthStatus.Degraded, "1 of 2 shards are healthy; bank-2: The node has stopped");
        await groups[0].Stop();
        await Expect(HealthStatus.Unhealthy, "0 of 2");
        await host.StopAsync();

        async Task Expect(HealthStatus status, string text)
        {
            var checks = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries;
            Assert.Equal(["raft-bank-live", "raft-bank-ready"], checks.Keys.Order());
            Assert.All(
                checks.Values, one => Assert.Equal((status, text), (one.Status, one.Description![..text.Length])));
        }
    }

    [Fact]
    public async Task A_host_starts_with_a_damaged_shard_and_is_degraded()
    {
        var first = await Start<Bank>(3);
        await Becomes(first, HealthStatus.Healthy);
        await End(first);
        await using (var journal = new SqliteConnection($"Data Source={_folder}/0/journal.db;Pooling=False"))
        {
            await journal.OpenAsync();
            await using var damage = new SqliteCommand(
                "UPDATE event_journal SET payload = x'00ff00ff' WHERE persistence_id = 'raft-bank-2-h0'", journal);
            Assert.NotEqual(0, await damage.ExecuteNonQueryAsync());
        }

        using var host = await Start<Bank>(3);

        var groups = (await host.Services.GetRequiredService<IRequiredActor<Bank>>().GetRaftShards()).Groups;
        Assert.Equal([false, true, false], groups.Select(group => group.Stopped.IsFaulted));
        await Becomes(host, HealthStatus.Degraded);
    }

    [Fact]
    public async Task A_shard_that_cannot_serve_degrades_its_host_and_a_failed_journal_fails_it()
    {
        using var host = await Start<Bank>(3);
        var groups = (await host.Services.GetRequiredService<IRequiredActor<Bank>>().GetRaftShards()).Groups;
        await Becomes(host, HealthStatus.Healthy);

        groups[0].Suspend();
        await Becomes(host, HealthStatus.Degraded);
        await using (var journal = new SqliteConnection($"Data Source={_folder}/0/journal.db;Pooling=False"))
        {
            await journal.OpenAsync();
            await using var refuse = new SqliteCommand(
                "CREATE TRIGGER full BEFORE INSERT ON event_journal WHEN NEW.persistence_id = 'raft-bank-2-h0' "
                + "BEGIN SELECT RAISE(ABORT, 'the disk is full'); END", journal);
            await refuse.ExecuteNonQueryAsync();
        }

        await groups[1].Client.For<Bank>().TrySend(new Deposit("ana", 1));
        await Assert.ThrowsAsync<RaftNodeFailedException>(() => groups[1].Stopped.WaitAsync(MaxWait));

        var checks = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries;
        Assert.All(checks.Values, check => Assert.Equal(HealthStatus.Unhealthy, check.Status));
        Assert.Contains("the disk is full", checks["raft-bank-live"].Description);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_starting_host_is_not_ready_while_one_shard_has_not_caught_up()
    {
        using var host = await Start<Bank>(2);
        var shard = (await host.Services.GetRequiredService<IRequiredActor<Bank>>().GetRaftShards()).Groups[0];
        await Becomes(host, HealthStatus.Healthy);
        shard.Suspend();
        await Becomes(host, HealthStatus.Degraded);

        shard.Link.Health.HasCaughtUp = false;

        await Becomes(host, HealthStatus.Unhealthy);
        await host.StopAsync();
    }

    [Fact]
    public Task Both_hosts_serve_all_keys_at_each_step_of_a_move() => Move<Bank>(async (host, account) =>
    {
        await ClientOf(host).Send(new Deposit(account, 1));
        var router = BankOf<Bank>(host).ActorRef;
        return (await router.Ask<TypedReadAnswer<long>>(new BalanceOf(account), MaxWait)).Value;
    });

    [Fact]
    public Task The_shards_of_a_mutable_machine_move_too() => Move<Mutable.Bank>(async (host, account) =>
    {
        var (shards, deposit) = (await BankOf<Mutable.Bank>(host).GetRaftShards(), new Mutable.Deposit(account, 1));
        Assert.IsType<ReadAnswer.Value>(await shards.ClientFor(account).Barrier(MaxWait));
        return (await shards.Router.Ask<TypedAnswer<Mutable.Balance>>(deposit, MaxWait)).Value!.Amount;
    });

    /// <summary>After the last step, only its tombstones tell the old host where the shards are.</summary>
    private async Task Move<TMachine>(Func<IHost, string, Task<long>> addOne)
        where TMachine : class, IStateMachine
    {
        IHost[] hosts = [await Start<TMachine>(2), await Start<TMachine>(2, node: 1)];
        var balance = 0;
        await BothServe();
        for (var shard = 0; shard < 2; shard++)
        {
            var old = (await BankOf<TMachine>(hosts[0]).GetRaftShards()).Groups[shard];
            var next = (await BankOf<TMachine>(hosts[1]).GetRaftShards()).Groups[shard];
            await old.Client.Members.AddVoter(new Member(next.Settings.Node, $"127.0.0.1:{_ports[1]}"), MaxWait);
            await next.Client.Members.Remove(old.Settings.Node, MaxWait);
            await Wait.Until("the old node knows of its removal", () => !old.Link.Members!.IsMember(old.Settings.Node));
            await BothServe();

            await old.Stop();
            Assert.True(await RaftGroups.Get(old.System).Delete(old.Name, MaxWait));
            Assert.True(await RaftGroups.Get(old.System).Delete(old.Name, MaxWait));
            await BothServe();

            await End(hosts[0]);
            hosts[0] = await Start<TMachine>(2);
            await BothServe();
        }

        await End(hosts[1]);
        await Becomes(hosts[0], HealthStatus.Unhealthy);
        await End(hosts[0]);

        async Task BothServe()
        {
            foreach (var host in hosts)
            {
                await Becomes(host, HealthStatus.Healthy);
                balance++;
                foreach (var account in (string[])["ana", "größe"])     // one of each shard
                    Assert.Equal(balance, await addOne(host, account));
            }
        }
    }

    private static IRequiredActor<TMachine> BankOf<TMachine>(IHost host) =>
        host.Services.GetRequiredService<IRequiredActor<TMachine>>();

    private static IRaftClient<Bank> ClientOf(IHost host) => host.Services.GetRequiredService<IRaftClient<Bank>>();

    private static Task Becomes(IHost host, HealthStatus status) => Wait.Until(
        $"the host is {status}",
        async () => (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status == status,
        limit: MaxWait);

    private static async Task End(IHost host)
    {
        using (host)
            await host.StopAsync();
    }

    private async Task<IHost> Start<TMachine>(int count, int node = 0)
        where TMachine : class, IStateMachine
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings
        {
            DisableDefaults = true,
            Args =
            [
                $"--raft:node=h{node}", $"--raft:dataFolder={_folder}/{node}",
                $"--raft:join={(node > 0 ? "on" : "off")}",
                .. _ports.Take(node + 1).Select((port, i) => $"--raft:members:h{i}=127.0.0.1:{port}"),
            ],
        });
        builder.Services.AddHealthChecks();
        builder.Services.AddRaftClient<Bank>("bank").AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithRaftShards<TMachine>("bank", count, builder.Configuration.GetSection("raft"), request => request switch
            {
                Deposit deposit => deposit.Account,
                BalanceOf query => query.Account,
                _ => ((Mutable.Deposit)request).Account,
            }));
        var host = builder.Build();
        try
        {
            await host.StartAsync();
            return host;
        }
        catch (RaftConfigException)
        {
            host.Dispose();
            throw;
        }
    }
}
