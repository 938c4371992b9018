using Raft.Actors.Machines;

namespace Wallets;

/// <summary>A request for one wallet, whose name decides the shard.</summary>
public interface IOfWallet
{
    string Wallet { get; }
}

[RaftType("top-up")] public sealed record TopUp(string Wallet, int Amount) : IRaftCommand<long>, IOfWallet;
[RaftType("balance-of")] public sealed record BalanceOf(string Wallet) : IRaftQuery<long>, IOfWallet;

/// <summary>The wallets of one shard.</summary>
public sealed class Balances : RaftMachine<RaftMap<string, long>>
{
    public Balances() : base([])
    {
        Command((TopUp topUp) =>
        {
            State = State.SetItem(topUp.Wallet, State.GetValueOrDefault(topUp.Wallet) + topUp.Amount);
            return State[topUp.Wallet];
        });
        Query((BalanceOf query) => State.GetValueOrDefault(query.Wallet));
    }

    /// <summary>Placement gives a shard only to a host that has room for this.</summary>
    protected override long? EstimatedBytes => State.Count * 200L;
}
