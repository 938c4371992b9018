using Raft.Testing;

namespace Shop;

public sealed class BankSpecs
{
    [Fact]
    public void All_replicas_agree_after_every_fault() => RaftSimulation.Run(
        () => new Bank(),
        command: random => new Deposit($"account {random.Next(3)}", random.Next(1, 100)),
        query: random => new BalanceOf($"account {random.Next(3)}"),
        invariant: balances => Assert.All(balances.Values, amount => Assert.True(amount > 0)));
}
