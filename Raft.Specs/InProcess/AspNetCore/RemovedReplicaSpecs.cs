namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>A shard has moved to another host, and the host with its old copy is recovered.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class RemovedReplicaSpecs
{
    [Fact]
    public async Task Recover_leaves_a_removed_replica_alone_unless_it_is_named()
    {
        await using var bank = await new BankHosts(founders: 2).Start(0, 1);
        await bank.Deposit(5);
        await bank.Online(0, "remove", "n0", "--group", "bank-2");
        await bank.Online(0, "remove", "n0", "--group", "bank-3");
        await bank.Shop.Stop(0);
        string[] recover = ["recover", "--yes", "--group"];

        var plain = await bank.Offline(0, [.. recover, "bank"]);
        var repeated = await bank.Offline(0, [.. recover, "bank"]);
        var byNumber = await bank.Offline(0, [.. recover, "bank", "--shards", "2"]);
        var byName = await bank.Offline(0, [.. recover, "bank-3"]);

        Assert.Matches(@"bank-2\tterm \d+\tindex \d+\twas removed", plain.Error);
        Assert.Equal("1 of 3 shards of bank are recovered on n0. Not recovered: bank-2, bank-3\n", plain.Output);
        Assert.Equal(plain.Output, repeated.Output);
        Assert.EndsWith("Not recovered: bank-3\n", byNumber.Output);
        Assert.All([byNumber, byName], named => Assert.Contains("by its own log, n0 was removed", named.Error));
    }
}
