using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;
using Shop;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>Web applications with the three shards of the set <c>bank</c>, and one more that may join them.</summary>
/// <param name="founders">The number of hosts that found the shards.</param>
internal sealed class BankHosts(int founders = 3) : IAsyncDisposable
{
    public const int Shards = 3;

    /// <summary>An account in each shard, in their order.</summary>
    public static readonly string[] Accounts =
    [
        .. Enumerable.Range(0, Shards).Select(shard =>
            Enumerable.Range(0, 99).Select(n => $"a{n}").First(key => ShardedClient.ShardOf(key, Shards) == shard)),
    ];

    private readonly string[] _addresses =
        [.. Enumerable.Range(0, founders + 1).Select(_ => $"127.0.0.1:{FreePort.Next()}")];

    public ShopCluster Shop { get; } = new(founders + 1)
    {
        HasNodes = false,
        Services = services => services.AddAkka("shop", (akka, provider) => akka.WithRaftShards<Bank>(
            "bank", Shards, provider.GetRequiredService<IConfiguration>().GetSection("raft"),
            request => (request as Deposit)?.Account ?? ((BalanceOf)request).Account)).AddRaftClient<Bank>("bank"),
    };

    public string File => Path.Combine(Shop.Folder, "bank.raft");

    public string AddressOf(int host) => _addresses[host];

    public IReadOnlyList<RaftGroup> Groups(int host) =>
        RaftShards.Of(Shop[host].GetRequiredService<IRequiredActor<Bank>>().ActorRef).Groups;

    public async Task<BankHosts> Start(params int[] hosts)
    {
        foreach (var host in hosts)
        {
            var joins = host == founders;
            var members = _addresses.Take(joins ? founders + 1 : founders).Select((one, n) => $"\"n{n}\": \"{one}\"");
            await System.IO.File.WriteAllTextAsync(Shop.Settings, $$"""
                {
                  "raft": {
                    "members": { {{string.Join(", ", members)}} }, "join": {{(joins ? "true" : "false")}},
                    "electionTimeout": { "min": "1s", "max": "2s" }
                  }
                }
                """);
            await Shop.Start(host);
        }

        return this;
    }

    /// <summary>Stops some hosts, and deletes their data.</summary>
    public async Task Lose(params int[] hosts)
    {
        await Task.WhenAll(hosts.Select(Shop.Stop));
        foreach (var host in hosts)
            Directory.Delete(Shop.Data(host), recursive: true);
    }

    public Task Deposit(long amount, int host = 0) =>
        Task.WhenAll(Accounts.Select(account => BankOf(host).Send(new Deposit(account, amount))));

    public Task<long> Balance(int shard, int host = 0) => BankOf(host).Read(new BalanceOf(Accounts[shard]));

    public Task<long[]> Balances(int host = 0) =>
        Task.WhenAll(Enumerable.Range(0, Shards).Select(shard => Balance(shard, host)));

    /// <summary>Runs the raft command against the first host.</summary>
    public Task<CliRun> Raft(params string[] arguments) =>
        arguments is ["restore", ..]            // its own limit is longer
            ? CliRun.Run([.. arguments, "--nodes", Shop.Root(), "--token", "admin"])
            : CliRun.RunPatiently([.. arguments, "--nodes", Shop.Root(), "--token", "admin"]);

    /// <summary>Runs the raft command on the folder of the first host, and expects an exit code.</summary>
    public async Task<CliRun> Offline(int code, params string[] arguments) => Ends(code, await CliRun.Run(
        [.. arguments, "--config", Shop.Settings, "--set", "raft:node=n0", "--data", Shop.Data(0)]));

    /// <summary>Runs the raft command against the first host, and expects an exit code.</summary>
    public async Task<CliRun> Online(int code, params string[] arguments) => Ends(code, await Raft(arguments));

    /// <summary>Waits until the set has no problem, and each of these hosts leads one of its three shards.</summary>
    public Task Settled(params int[] hosts) => Wait.For(
        "the leaders are spread", () => Raft("status"),
        status => status.Error.Contains("none has a problem", StringComparison.Ordinal)
            && status.Output == string.Concat(hosts.Select(n => $"n{n}\t{AddressOf(n)}\t3\t0\t1\t0\t0\n")));

    public ValueTask DisposeAsync() => Shop.DisposeAsync();

    private static CliRun Ends(int code, CliRun result)
    {
        Assert.True(result.Code == code, $"exit code {result.Code}: {result.Output}{result.Error}");
        return result;
    }

    private IRaftClient<Bank> BankOf(int host) => Shop[host].GetRequiredService<IRaftClient<Bank>>();
}
