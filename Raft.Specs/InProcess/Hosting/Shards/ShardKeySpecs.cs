using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups.Shards.Placement;
using Raft.Specs.Tools.Fixtures;
using Shop;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;
using Mutable = Shop.Mutable;

namespace Raft.Specs.InProcess.Hosting.Shards;

/// <summary>A shard serves only its own keys, and promises no more than it can see.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ShardKeySpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("keys");
    private readonly int _port = FreePort.Next();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public Task Tables_refuse_a_key_of_another_shard_and_serve_a_request_without_one() => Run<Users>(
        request => (request as Register)?.Name ?? "", async shards =>
        {
            var wrong = Other(shards, "Ana").For<Users>();

            AssertMisrouted((await wrong.TrySend(new Register("Ana"))).Outcome);
            Assert.Equal(0, await wrong.Read(new Count()));
        });

    [Fact]
    public Task A_mutable_machine_refuses_a_key_of_another_shard() => Run<Mutable.Bank>(
        request => (request as Mutable.Deposit)?.Account ?? ((Mutable.BalanceOf)request).Account, async shards =>
        {
            var wrong = new TypedClient<Mutable.Deposit, Mutable.BalanceOf, Mutable.Balance>(
                Other(shards, "Ana"), shards.Groups[0].System);

            AssertMisrouted((await wrong.Execute(new("Ana", 1), MaxWait)).Outcome);
            AssertMisrouted((await wrong.Read(new("Ana"), ReadConsistency.Stale, MaxWait)).Outcome);
        });

    [Fact]
    public async Task A_placed_set_refuses_a_key_of_another_shard_and_a_release_with_other_keys()
    {
        var folds = false;
        await using var set = new PlacedHosts(3, shards: 2)
        {
            OtherMachine = (akka, section) => akka.WithRaftShards<Bank>(
                "bank", 2, section, request => folds ? AccountOf(request).ToUpperInvariant() : AccountOf(request)),
        };
        await set.Found(0, 1, 2);
        var shards = await set.Shop[0].GetRequiredService<IRequiredActor<Bank>>().GetRaftShards();
        var wrong = shards.ClientFor(set.Accounts[1]).For<Bank>();

        AssertMisrouted((await wrong.TrySend(new Deposit(set.Accounts[0], 1))).Outcome);
        AssertMisrouted((await wrong.TryRead(new BalanceOf(set.Accounts[0]))).Outcome);

        await set.Stop(2);
        folds = true;
        Assert.Equal("keyOf", (await Assert.ThrowsAsync<RaftConfigException>(() => set.Start(2))).Key);
    }

    [Fact]
    public async Task A_release_that_computes_other_keys_starts_only_if_the_operator_says_that_none_moves()
    {
        await Run<Bank>(AccountOf, shards => shards.ClientFor("Ana").For<Bank>().Send(new Deposit("Ana", 7)));

        Func<object, string>[] edits =
        [
            request => AccountOf(request).ToLowerInvariant(), request => AccountOf(request).Trim(),
            request => request is BalanceOf ? "all" : AccountOf(request),
        ];
        foreach (var edit in edits)
            Assert.Equal("keyOf", (await Assert.ThrowsAsync<RaftConfigException>(() => Run<Bank>(edit, Read))).Key);

        await Run<Bank>(request => $"{AccountOf(request)}", Read);
        await Run<Bank>(edits[1], Read, "--raft:ignoreOtherData=on");
        await Run<Bank>(edits[1], Read);

        static async Task Read(RaftShards shards) =>
            Assert.Equal(7, await shards.ClientFor("Ana").For<Bank>().Read(new BalanceOf("Ana")));
    }

    [Fact]
    public async Task A_set_starts_with_an_index_that_is_unique_in_its_shard_and_not_with_one_that_promises_more()
    {
        var refused = await Record.ExceptionAsync(() => Run<Promising>(_ => "", _ => Task.CompletedTask));

        Assert.Contains("write UniqueInShard = true", $"{refused}");
        await Run<Users>(_ => "", async shards =>
        {
            var (first, second) = (shards.Groups[0].Client.For<Users>(), shards.Groups[1].Client.For<Users>());
            await Task.WhenAll(first.Send(new Register("Ana")), second.Send(new Register("Ana")));
            await Assert.ThrowsAsync<CommandFailedException>(() => first.Send(new Register("Ana")));
        });
    }

    private static string AccountOf(object request) => (request as Deposit)?.Account ?? ((BalanceOf)request).Account;

    private static RaftClient Other(RaftShards shards, string key) =>
        shards.Groups.First(group => group != shards.For(key)).Client;

    private static void AssertMisrouted(object outcome) => Assert.Contains(
        "but its key belongs to bank-",
        (outcome as CommandAnswer.Refused)?.Reason ?? (outcome as ReadAnswer.Unavailable)?.Reason);

    private async Task Run<TMachine>(Func<object, string> keyOf, Func<RaftShards, Task> work, params string[] more)
        where TMachine : class, IStateMachine
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings
        {
            DisableDefaults = true,
            Args = ["--raft:node=h0", $"--raft:dataFolder={_folder}", $"--raft:members:h0=127.0.0.1:{_port}", .. more],
        });
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithRaftShards<TMachine>("bank", 2, builder.Configuration.GetSection("raft"), keyOf));
        using var host = builder.Build();
        try
        {
            await host.StartAsync();
            await work(await host.Services.GetRequiredService<IRequiredActor<TMachine>>().GetRaftShards());
        }
        finally
        {
            await host.StopAsync();
        }
    }

    [RaftType("register")]
    public sealed record Register(string Name) : IRaftCommand;

    [RaftType("count")]
    public sealed record Count : IRaftQuery<long>;

    public sealed record User([RaftIndex(UniqueInShard = true)] string Name);

    public sealed record OnlyUser([RaftIndex(Unique = true)] string Name);

    public sealed class Users : RaftTableMachine
    {
        public Users()
        {
            var users = Table<long, User>("users");
            Command((Register register) => users.Set(users.Count, new(register.Name)));
            Query((Count _) => users.Count);
        }
    }

    public sealed class Promising : RaftTableMachine
    {
        public Promising() => Table<long, OnlyUser>("users");
    }
}
