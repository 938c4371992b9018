using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

// The parts of programs in the documents.
namespace Shop.Fragments;

[RaftType("deposit")]
public sealed record Deposit(string Account, long Amount, [Since(2)] long Times = 1) : IRaftCommand<long>;

[RaftType("transfer", Version = 3)]
public sealed record Transfer(string From, string To, long Amount) : IRaftCommand<long>;

// Version 4 counts in cents. The first class stays, because the log has its commands.
[RaftType("deposit", Version = 4)]
public sealed record DepositCents(string Account, long Cents) : IRaftCommand<long>;

public static class Moved
{
    [RaftType("deposit", FromAkka = true)]
    public sealed record Deposit(string Account, long Amount);
}

public interface IAccountTable
{
    Task Update(string account, long balance);

    Task ReplaceAll(IReadOnlyDictionary<string, long> balances);
}

public static class Calls
{
    public static async Task<long> Ask(IRequiredActor<Bank> group)
    {
        var bank = await group.GetAsync();
        var written = await bank.Ask<TypedAnswer<long>>(new Shop.Deposit("ana", 4), TimeSpan.FromSeconds(15));
        var read = await bank.Ask<TypedReadAnswer<long>>(new BalanceOf("ana"), TimeSpan.FromSeconds(15));
        return Math.Max(written.Value, read.Value);
    }

    public static void Remote(IServiceCollection services)
    {
        services.AddRaftClient<Bank>(
            "bank",
            ["akka.tcp://shop@10.0.0.1:9101", "akka.tcp://shop@10.0.0.2:9101", "akka.tcp://shop@10.0.0.3:9101"]);
    }

    public static async Task Follow(IRaftClient<Bank> bank, IAccountTable table, CancellationToken cancel)
    {
        await foreach (var change in bank.Changes(cancel))
        {
            if (change.Command is Shop.Deposit deposit)
                await table.Update(deposit.Account, change.State[deposit.Account]);
            else
                await table.ReplaceAll(change.State);
        }
    }

    public static void Checks(WebApplicationBuilder builder)
    {
        builder.Services.AddRaftGroup<Bank>("bank", builder.Configuration.GetSection("raft"));
        builder.Services.AddHealthChecks().AddRaftServing("bank").AddRaftLeader("bank");
        var app = builder.Build();
        foreach (var tag in (string[])["live", "ready", "serving", "leader"])
            app.MapHealthChecks($"/health/{tag}", new() { Predicate = check => check.Tags.Contains(tag) });
    }

    public static RaftGroup Autopilot(ActorSystem system)
    {
        var group = RaftGroups.Get(system).Start("bank", () => new Bank());
        return group;
    }

    public static void Lease(AkkaConfigurationBuilder akka) =>
        akka.WithRaftLease(new RaftLeaseOption
        {
            Group = "kv",
            Nodes = { "akka.tcp://raft@10.0.0.1:9001", "akka.tcp://raft@10.0.0.2:9001" },
        });
}
