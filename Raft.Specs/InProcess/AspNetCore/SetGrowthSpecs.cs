using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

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
    public async Task One_command_replaces_a_disk_or_a_host_with_its_priorities()
    {
        await using var bank = await new BankHosts().Start(0, 1, 2);
        await bank.Deposit(5);
        await bank.Settled(0, 1, 2);
        string[] replace = ["add", "n3", bank.AddressOf(3), "--replace", "n1"];

        await bank.Lose(2);
        await bank.Start(2);
        var cure = $"add n2 {bank.AddressOf(2)} --replace n2 --group bank";
        await Wait.For(
            "the cure", () => bank.Raft("status"), one => one.Error.Contains(cure, StringComparison.Ordinal));
        await bank.Online(0, cure.Split(' '));
        await bank.Settled(0, 1, 2);

        // On a busy machine, three seconds may end before the host has answered.
        var learner = await Wait.For(
            "the order is sent", () => bank.Raft([.. replace, "--learner", "--timeout", "3s"]),
            one => one.Code is 0 or 4);
        var early = await Wait.For(
            "the host has answered", () => bank.Raft([.. replace, "--timeout", "3s"]),
            one => one.Code == 0 || one.Error.Contains("not complete in bank-1 to bank-3", StringComparison.Ordinal));
        Assert.Equal((4, 4), (learner.Code, early.Code));
        await bank.Start(3);
        Assert.Equal("n3 has the place of n1 in 3 of 3 shards of bank\n", (await bank.Online(0, replace)).Output);
        Assert.Contains("n1 is no member of bank-1 to bank-3", (await bank.Online(1, replace)).Error);
        await bank.Settled(0, 2, 3);
        using var ofGuest = await bank.Shop.Send("GET", "/sets/bank/v1/status", "viewer", node: 1);
        Assert.Contains("3 of 3 shards have a leader", await ofGuest.Content.ReadAsStringAsync());
        await CliRun.RunPatiently(
            "backup", bank.File, "--nodes", $"{bank.Shop.Root(1)},{bank.Shop.Root(3)}", "--token", "admin");
        Assert.True(File.Exists(bank.File));

        Assert.StartsWith(
            "n2 is removed from 3 of 3 shards of bank. With fewer than three voters, one failure stops bank-1",
            (await bank.Online(0, "remove", "n2")).Output);
        await bank.Online(1, "remove", "n2");
        Assert.Equal((long[])[5, 5, 5], await bank.Balances(host: 3));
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
