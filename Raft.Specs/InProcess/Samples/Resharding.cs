using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

// The code in resharding.md.
namespace Shop.Resharding;

[RaftType("export")] public sealed record Export(string? Next) : IRaftQuery<RaftPage<RaftItem<string, long>>>;
[RaftType("import")] public sealed record Import(string Account, long Balance) : IRaftCommand<long>;

public sealed class Bank : RaftTableMachine
{
    public Bank()
    {
        var balances = Table<string, long>("balances");

        Command((Deposit deposit) =>
        {
            var balance = balances.GetValueOrDefault(deposit.Account) + deposit.Amount;
            balances.Set(deposit.Account, balance);
            return balance;
        });
        Query((BalanceOf query) => balances.GetValueOrDefault(query.Account));
        Query((Export export) => balances.Seek().Page(100, export.Next));
        Command((Import import) =>
        {
            if (!balances.ContainsKey(import.Account))
                balances.Set(import.Account, import.Balance);
            return balances[import.Account];
        });
    }
}

public static class BothBanks
{
    public static void Add(IServiceCollection services, IConfigurationSection section)
    {
        services.AddAkka("raft", akka => akka
            .WithRaftRemoting()
            .WithRaftGroup<Bank>("bank", section)
            .WithRaftShards<Bank>("accounts", 8, section, request => request switch
            {
                Deposit deposit => deposit.Account,
                BalanceOf query => query.Account,
                Import import => import.Account,
                _ => throw new ArgumentException("it has no account"),
            }));
        services.AddRaftClient<Bank>("bank");
        services.AddRaftClient<Bank>("accounts");
    }
}

public sealed class BankCopy(
    [FromKeyedServices("bank")] IRaftClient<Bank> group, [FromKeyedServices("accounts")] IRaftClient<Bank> shards)
{
    public async Task Run()
    {
        string? next = null;
        do
        {
            var page = await group.Read(new Export(next));
            await Task.WhenAll(page.Items.Select(Copy));
            next = page.Next;
        }
        while (next is not null);
    }

    private async Task Copy(RaftItem<string, long> account)
    {
        if (await shards.Send(new Import(account.Key, account.Value)) != account.Value)
            throw new InvalidOperationException($"{account.Key} has changed since it was copied");
    }
}
