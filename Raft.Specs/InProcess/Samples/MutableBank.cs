using Raft.Actors.Machines;

namespace Shop.Mutable;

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
    protected override Dictionary<string, long> Capture() => new(_balances, _balances.Comparer);
    protected override void Restore(Dictionary<string, long> state) => _balances = state;
}
