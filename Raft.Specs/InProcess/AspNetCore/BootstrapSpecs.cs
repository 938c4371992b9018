using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Persistence;
using Raft.Specs.Tools.Fixtures;
using Shop;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>Applications with <c>raft.founders = none</c>.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class BootstrapSpecs : IAsyncLifetime, IAsyncDisposable
{
    private static readonly int[] Hosts = [0, 1, 2];

    private readonly ShopCluster _shop;
    private string[] _release = ["orders"];

    public BootstrapSpecs() => _shop = new(Hosts.Length)
    {
        HasNodes = false,
        Founders = "none",
        Services = services => services.AddAkka("shop", AddGroups).AddHealthChecks(),
    };

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _shop.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public async Task A_release_adds_a_set_and_a_journal_in_a_rolling_deployment()
    {
        await Task.WhenAll(Hosts.Select(_shop.Start));
        Assert.Equal(HealthStatus.Healthy, await Health(0, "live"));
        Assert.Equal(HealthStatus.Unhealthy, await Health(0, "ready"));
        Assert.Equal(["orders"], (await RaftBootstrap.Run(Groups(1), timeout: Wait.Limit)).Groups);
        var again = await Bootstrap("--json");
        Assert.Equal(1, again.Code);
        Assert.Contains("\"reason\":\"alreadyBootstrapped\"", again.Error);

        _release = ["orders", "bank", "journal"];
        foreach (var host in Hosts)
        {
            await _shop.Stop(host);
            await _shop.Start(host);
            await Becomes(host, HealthStatus.Degraded);
        }

        var plain = await Bootstrap();
        Assert.Equal(1, plain.Code);
        Assert.EndsWith($"raft bootstrap --only bank,journal --nodes {_shop.Root()} --token TOKEN\n", plain.Error);
        var named = await Bootstrap("--only", "bank,journal", "--yes");
        Assert.Equal((0, "founded bank, journal\n"), (named.Code, named.Output));
        Assert.Contains($"has data of orders in {_shop.Data(2)}", named.Error);
        await Task.WhenAll(Hosts.Select(host => Becomes(host, HealthStatus.Healthy)));
        await _shop.Persist("diary", "first");
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task Data_of_a_group_that_no_longer_runs_refuses_the_order()
    {
        await Task.WhenAll(Hosts.Select(_shop.Start));
        Assert.Equal("founded orders\n", (await Bootstrap()).Output);
        await _shop.Stop();

        _release = ["bank"];
        await Task.WhenAll(Hosts.Select(_shop.Start));

        var refusal = await Assert.ThrowsAsync<BootstrapRefusedException>(() => RaftBootstrap.Run(Groups(0)));
        Assert.Contains("has data of orders", refusal.Message);
        Assert.Equal(HealthStatus.Unhealthy, await Health(0, "ready"));
    }

    private void AddGroups(AkkaConfigurationBuilder akka, IServiceProvider services)
    {
        var section = services.GetRequiredService<IConfiguration>().GetSection("raft");
        if (_release.Contains("orders"))
            akka.WithRaftGroup<Shipping>("orders", section);
        if (_release.Contains("bank"))
            akka.WithRaftShards<Bank>("bank", 3, section, request => ((Deposit)request).Account);
        if (_release.Contains("journal"))
            akka.WithRaftPersistence(section);
    }

    private RaftGroupsExtension Groups(int host) => RaftGroups.Get(_shop[host].GetRequiredService<ActorSystem>());

    private Task<CliRun> Bootstrap(params string[] more) =>
        CliRun.Run(["bootstrap", "--nodes", _shop.Root(), "--token", "admin", "--timeout", "4m", .. more]);

    private async Task<HealthStatus> Health(int host, string tag) =>
        (await _shop[host].GetRequiredService<HealthCheckService>().CheckHealthAsync(one => one.Tags.Contains(tag)))
        .Status;

    private Task<HealthStatus> Becomes(int host, HealthStatus wanted) =>
        Wait.For($"n{host} is {wanted}", () => Health(host, "ready"), status => status == wanted);
}
