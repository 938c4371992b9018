using Raft.Actors.Machines;

namespace Wallets;

/// <summary>A request for one wallet, whose name decides the shard.</summary>
public interface IOfWallet
{
    string Wallet { get; }
}

[RaftType("top-up")]
public sealed record TopUp([RaftOnce] string? Id, string Wallet, int Amount) : IRaftCommand<long>, IOfWallet;

[RaftType("balance-of")] public sealed record BalanceOf(string Wallet) : IRaftQuery<long>, IOfWallet;

/// <summary>The wallets of one shard.</summary>
public sealed class Balances : RaftTableMachine
{
    public Balances()
    {
        var balances = Table<string, long>("balances");

        Command((TopUp topUp) =>
        {
            var balance = balances.GetValueOrDefault(topUp.Wallet) + topUp.Amount;
            balances.Set(topUp.Wallet, balance);
            return balance;
        });
        Query((BalanceOf query) => balances.GetValueOrDefault(query.Wallet));
    }
}
