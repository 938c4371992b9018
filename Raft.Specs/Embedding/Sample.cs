using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Shop;

[RaftType("deposit")]
public sealed record Deposit(string Account, long Amount);
public sealed record BalanceOf(string Account);
public sealed record Balance(long Amount);

public sealed class Bank : TypedMachine<Deposit, BalanceOf, Balance, Dictionary<string, long>>
{
    private Dictionary<string, long> _balances = [];

    protected override Balance Apply(CommandContext context, Deposit deposit) =>
        new(_balances[deposit.Account] = _balances.GetValueOrDefault(deposit.Account) + deposit.Amount);
    protected override Balance Query(BalanceOf query) => new(_balances.GetValueOrDefault(query.Account));
    protected override Dictionary<string, long> Capture() => new(_balances);
    protected override void Restore(Dictionary<string, long> state) => _balances = state;
}

public static class Embedded
{
    public static async Task<long> Run(string hocon)
    {
        using var system = ActorSystem.Create("shop", hocon);
        var group = RaftGroups.Get(system).Start("bank", () => new Bank());
        var bank = new TypedClient<Deposit, BalanceOf, Balance>(group);
        var written = await bank.Execute(new Deposit("ana", 4), TimeSpan.FromSeconds(30));
        var read = await bank.Read(new BalanceOf("ana"), ReadConsistency.Linearizable, TimeSpan.FromSeconds(30));
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return written.IsCommitted && read.IsAnswered
            ? read.Value!.Amount
            : throw new InvalidOperationException($"The deposit: {written}. The balance: {read}");
    }
}
