using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>The raft command restores or recovers a set in the folder of a stopped host.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SetRecoverySpecs
{
    [Fact]
    public async Task A_restore_that_misses_a_shard_founds_none_and_is_completed_by_repeating_it()
    {
        await using var bank = await new BankHosts().Start(0, 1, 2);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.File, "--group", "bank");
        await bank.Deposit(100);
        await bank.Lose(0, 1, 2);

        await bank.Offline(0, "restore", bank.File, "--group", "bank-1");
        Assert.Contains("still lacks bank-2", (await bank.Offline(0, "restore", bank.File, "--group", "bank-3")).Error);
        await bank.Start(0, 1, 2);
        Assert.Equal(5, await bank.Balance(0));
        var status = await bank.Online(1, "status");
        Assert.Contains("has restored shards of bank, but lacks bank-2", status.Error);

        await bank.Shop.Stop(0);
        Assert.Contains("is for bank-2", (await bank.Offline(0, "restore", bank.File, "--group", "bank")).Error);
        Assert.Contains("is not empty", (await bank.Offline(2, "restore", bank.File, "--group", "bank")).Error);
        await bank.Start(0);
        await bank.Online(0, "hold", "--release", "--group", "bank");
        await bank.Settled(0, 1, 2);
        Assert.Equal((long[])[5, 5, 5], await bank.Balances(host: 2));
    }

    [Fact]
    public async Task Recover_lists_all_shards_and_changes_only_the_confirmed_ones()
    {
        await using var bank = await new BankHosts().Start(0, 1, 2);
        await bank.Deposit(5);
        await bank.Settled(0, 1, 2);
        var shard = bank.Groups(0)[0];
        var alone = ClusterConfiguration.Of(shard.Settings.ListedMembers.Members[shard.Settings.Node]);
        var other = RaftGroups.Get(shard.System).Start(
            "other", shard.Settings with { InitialConfiguration = alone }, () => new Shop.Bank());
        await other.Client.For<Shop.Bank>().Send(new Shop.Deposit("ana", 1));
        await bank.Lose(1, 2);
        await bank.Shop.Stop(0);
        string[] recover = ["recover", "--group", "bank", "--yes"];

        var some = await bank.Offline(0, [.. recover, "--shards", "1,3"]);
        Assert.Matches(@"bank-2\tterm \d+\tindex \d+\tcan be recovered", some.Error);
        Assert.Contains("the folder also has other. Before", some.Error);
        Assert.Contains("empty one folder at a time", some.Error);
        Assert.Equal("2 of 3 shards of bank are recovered on n0. Not recovered: bank-2\n", some.Output);
        await bank.Offline(2, [.. recover, "--shards", "2-4"]);
        Assert.Contains("ACKNOWLEDGED, in bank-2.", (await bank.Offline(0, recover)).Error);

        await bank.Start(0, 1, 2);
        await bank.Settled(0, 1, 2);
        Assert.Equal((long[])[5, 5, 5], await bank.Balances(host: 1));
    }

    [Fact]
    public async Task A_repeated_recovery_of_a_set_corrects_its_members()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        await bank.Shop.Stop(0);
        string[] recover = ["recover", "--group", "bank", "--yes", "--members"];
        var (self, right) = ($"n0={bank.AddressOf(0)}", $"n1={bank.AddressOf(1)}");
        await bank.Offline(0, [.. recover, $"{self},n1=127.0.0.1:{FreePort.Next()}"]);

        Assert.Contains("ACKNOWLEDGED", (await bank.Offline(0, [.. recover, $"{self},{right}"])).Error);
        Assert.DoesNotContain("ACKNOWLEDGED", (await bank.Offline(0, [.. recover, $"{self},{right}"])).Error);
        var ahead = await bank.Offline(0, [.. recover, $"{self},{right}", "--least-revision", $"{1L << 52}"]);
        Assert.Contains("Give that restore --least-revision", ahead.Error);

        await bank.Start(0);
        await bank.Deposit(1);
        Assert.All(bank.Groups(0), shard =>
            Assert.Equal(bank.AddressOf(1), shard.Link.Members!.Members[new NodeId("n1")].Address));
    }
}
