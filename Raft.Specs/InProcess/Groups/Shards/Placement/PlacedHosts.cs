using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Placement;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.Tools.Fixtures;
using Shop;

namespace Raft.Specs.InProcess.Groups.Shards.Placement;

/// <summary>Web applications n0, n1 and so on in one Akka.Cluster, with the placed set <c>bank</c>.</summary>
internal sealed class PlacedHosts : IAsyncDisposable
{
    private readonly int[] _ports;
    private readonly SortedSet<int> _running = [];

    /// <param name="size">The number of hosts. None runs yet.</param>
    /// <param name="shards">The number of shards.</param>
    public PlacedHosts(int size, int shards = 4)
    {
        _ports = [.. Enumerable.Range(0, size).Select(_ => FreePort.Next())];
        Accounts =
        [
            .. Enumerable.Range(0, shards).Select(shard =>
                Enumerable.Range(0, 999).Select(n => $"a{n}")
                    .First(key => ShardedClient.ShardOf(key, shards) == shard)),
        ];
        Shop = new(size) { HasNodes = false, Services = AddServices };
    }

    public ShopCluster Shop { get; }

    /// <summary>An account in each shard, in their order.</summary>
    public string[] Accounts { get; }

    /// <summary>Settings in place of the usual ones, such as <c>autopilot:replicas</c>, for the next starts.</summary>
    public Dictionary<string, string> Settings { get; } = new()
    {
        ["founders"] = "none",
        ["autopilot:enabled"] = "true",
        ["autopilot:replicas"] = "3",
        ["autopilot:interval"] = "250ms",
        ["autopilot:stabilisation"] = "1s",
        ["electionTimeout:min"] = "1s",
        ["electionTimeout:max"] = "2s",
        ["idlePause"] = "0s",
    };

    /// <summary>The seed node for the next starts.</summary>
    public int Seed { get; set; }

    public Action<IServiceCollection> Services { get; init; } = _ => { };

    /// <summary>Adds the set with another machine than <see cref="Bank"/>; or null.</summary>
    public Action<AkkaConfigurationBuilder, IConfigurationSection>? OtherMachine { get; init; }

    public IReadOnlyCollection<int> Running => _running;

    public string Backup => Path.Combine(Shop.Folder, "bank.raft");

    /// <summary>The members of a shard.</summary>
    public int[] HostsOf(int shard) =>
        [.. SetOf(_running.Min).Latest!.View.Shards[shard].Members.Members.Keys.Select(node => NumberOf(node.Value))];

    public string AddressOf(int host) => $"127.0.0.1:{_ports[host]}";

    /// <summary>Gives a stopped host another address.</summary>
    public void Readdress(int host) => _ports[host] = FreePort.Next();

    public ActorSystem SystemOf(int host) => Shop[host].GetRequiredService<ActorSystem>();

    public RaftShards ShardsOf(int host) =>
        RaftShards.Of(Shop[host].GetRequiredService<IRequiredActor<Bank>>().ActorRef);

    public PlacedSet SetOf(int host) => RaftGroups.Get(SystemOf(host)).SetOf("bank")!.Placed!;

    /// <summary>The number of shards of which a host has data.</summary>
    public int ReplicasOn(int host) => ShardsOf(host).Groups.Count(shard => shard.Link.LastIndex > 0);

    /// <summary>Starts hosts, and waits until Akka.Cluster has all running ones.</summary>
    public async Task<PlacedHosts> Start(params int[] hosts)
    {
        var keys = Settings.Select(one => $"\"{one.Key}\": \"{one.Value}\"");
        await File.WriteAllTextAsync(Shop.Settings, $$"""{ "raft": { {{string.Join(", ", keys)}} } }""");
        await Task.WhenAll(hosts.Select(Shop.Start));
        _running.UnionWith(hosts);
        await Wait.Until("the hosts have joined", () => _running.All(host => _running.All(other =>
            Akka.Cluster.Cluster.Get(SystemOf(host)).State.Members
                .Any(member => member.Address.Port == _ports[other]))));
        return this;
    }

    /// <summary>Starts a host, and waits for its first report. Until then the others do not count on it.</summary>
    public async Task Add(int host)
    {
        await Start(host);
        await Wait.Until("the hosts hear each other", () => _running.All(one => HearsAll(SetOf(one).Latest)));
    }

    /// <summary>Starts hosts, gives the order to found, and waits until the set has settled.</summary>
    public async Task<PlacedHosts> Found(params int[] hosts)
    {
        await Start(hosts);
        // A refused order can be repeated, but one that has timed out after founding some shards cannot.
        await Wait.For("the order succeeds", () => Raft("bootstrap", "--timeout", "4m"), result => result.Code == 0);
        await Settled();
        return this;
    }

    public Task Stop(params int[] hosts)
    {
        _running.ExceptWith(hosts);
        return Task.WhenAll(hosts.Select(Shop.Stop));
    }

    /// <summary>Stops some hosts, and deletes their data.</summary>
    public async Task Lose(params int[] hosts)
    {
        await Stop(hosts);
        foreach (var host in hosts)
            Directory.Delete(Shop.Data(host), recursive: true);
    }

    /// <summary>Waits until every running host hears all others, and has nothing to do.</summary>
    public Task Settled() => Wait.Until(
        "the set has settled",
        () => _running.All(host => SetOf(host).Latest is { State: AutopilotState.Settled } round && HearsAll(round)),
        () => string.Join("; ", _running.Select(host => SetOf(host).Latest?.Summary)));

    public Task Deposit(long amount, int host = 0) =>
        Task.WhenAll(Accounts.Select(account => BankOf(host).Send(new Deposit(account, amount))));

    public Task<long[]> Balances(int host = 0) =>
        Task.WhenAll(Accounts.Select(account => BankOf(host).Read(new BalanceOf(account))));

    public IRaftClient<Bank> BankOf(int host) => Shop[host].GetRequiredService<IRaftClient<Bank>>();

    /// <summary>Runs the raft command against the first running host.</summary>
    public Task<CliRun> Raft(params string[] arguments) =>
        CliRun.RunPatiently([.. arguments, "--nodes", Shop.Root(_running.Min), "--token", "admin"]);

    /// <summary>Runs the raft command against the first running host, and expects an exit code.</summary>
    public async Task<CliRun> Online(int code, params string[] arguments) => Ends(code, await Raft(arguments));

    /// <summary>Runs the raft command on the folder of a stopped host, and expects an exit code.</summary>
    public async Task<CliRun> Offline(int host, int code, params string[] arguments) => Ends(code, await CliRun.Run(
    [
        .. arguments, "--group", "bank", "--config", Shop.Settings, "--set", $"raft:node=n{host}",
        "--data", Shop.Data(host),
    ]));

    /// <summary>Waits until <c>raft status</c> has a text.</summary>
    public Task<CliRun> Reports(string text) => Wait.For(
        $"the status has '{text}'", () => Raft("status", "--json"),
        status => status.Output.Contains(text, StringComparison.Ordinal));

    public ValueTask DisposeAsync() => Shop.DisposeAsync();

    private static int NumberOf(string node) => int.Parse(node[1..], System.Globalization.CultureInfo.InvariantCulture);

    private static CliRun Ends(int code, CliRun result)
    {
        Assert.True(result.Code == code, $"exit code {result.Code}: {result.Output}{result.Error}");
        return result;
    }

    private bool HearsAll(PlacementRound? round) => round?.View.Hosts.Count(one => one.IsLive) == _running.Count;

    private void AddBank(AkkaConfigurationBuilder akka, IConfigurationSection section) => akka.WithRaftShards<Bank>(
        "bank", Accounts.Length, section, request => (request as Deposit)?.Account ?? ((BalanceOf)request).Account);

    private void AddServices(IServiceCollection services) => Services(services
        .AddAkka("shop", (akka, provider) =>
        {
            var section = provider.GetRequiredService<IConfiguration>().GetSection("raft");
            var host = NumberOf(section["node"]!);
            akka.ConfigureLoggers(logs => logs.ClearLoggers().AddLoggerFactory())
                .AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend)
                .WithRemoting("127.0.0.1", _ports[host], "127.0.0.1")
                .WithRaftRemoting(section)
                .WithClustering(new() { SeedNodes = [$"akka.tcp://shop@{AddressOf(Seed)}"], Roles = ["raft"] });
            (OtherMachine ?? AddBank)(akka, section);
        })
        .AddRaftClient<Bank>("bank"));
}
