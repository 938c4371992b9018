using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Machines;

namespace Shop;

[RaftType("deposit")] public sealed record Deposit(string Account, long Amount) : IRaftCommand<long>;
[RaftType("balance")] public sealed record BalanceOf(string Account) : IRaftQuery<long>;

public sealed class Bank : RaftMachine<RaftMap<string, long>>
{
    public Bank() : base([])
    {
        Command((Deposit deposit) =>
        {
            var balance = State.GetValueOrDefault(deposit.Account) + deposit.Amount;
            State = State.SetItem(deposit.Account, balance);
            return balance;
        });
        Query((BalanceOf query) => State.GetValueOrDefault(query.Account));
    }
}

public static class Embedded
{
    public static async Task<long> Run(string hocon)
    {
        using var system = ActorSystem.Create("shop", hocon);
        var bank = RaftGroups.Get(system).Start("bank", () => new Bank()).Client.For<Bank>();

        await bank.Send(new Deposit("ana", 4));
        long balance = await bank.Read(new BalanceOf("ana"));

        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return balance;
    }
}
