namespace Raft.Specs.Embedding.Admin;

/// <summary>One command changes the hosts of all shards.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SetGrowthSpecs
{
    [Fact]
    public async Task An_added_host_gets_its_share_of_the_leaders()
    {
        await using var bank = await new BankHosts(founders: 2).Start(0, 1, 2);
        await bank.Deposit(5);

        await bank.Online(0, "add", "n2", bank.AddressOf(2));

        await bank.Settled(0, 1, 2);
    }

    [Fact]
    public async Task Move_gives_every_shard_of_a_set_the_new_address()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        await bank.Shop.Stop(0);

        await bank.Offline(2, "move", "--group", "bank", "--members", "other=127.0.0.1:7");
        await bank.Offline(0, "move", "--group", "bank", "--members", $"n0={bank.AddressOf(1)}");

        await bank.Start(0);
        Assert.Equal((long[])[5, 5, 5], await bank.Balances());
        Assert.All(bank.Groups(0), shard =>
            Assert.Equal(bank.AddressOf(1), shard.Link.Members!.Members.Single().Value.Address));
    }
}
