using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>
/// The first host lists only itself. It has an empty replica of <c>bank-2</c>, which was restored on the second.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class EmptyReplicaSpecs
{
    [Fact]
    public async Task An_empty_replica_does_not_speak_for_a_shard_that_serves_elsewhere()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.File, "--group", "bank");
        await bank.Lose(0);
        await bank.Offline(0, "restore", bank.File, "--group", "bank-1");
        await bank.Offline(0, "restore", bank.File, "--group", "bank-3");
        var restored = await CliRun.Run(
            "restore", bank.File, "--group", "bank-2", "--members", $"n1={bank.AddressOf(1)}", "--config",
            bank.Shop.Settings, "--set", "raft:node=n1", "--set", $"raft:members:n1={bank.AddressOf(1)}", "--data",
            bank.Shop.Data(1));
        Assert.True(restored.Code == 0, restored.Error);
        await bank.Start(0, 1);

        var ofBoth = await Wait.For(
            "all shards have a leader",
            () => CliRun.RunPatiently(
                "status", "--nodes", $"{bank.Shop.Root(0)},{bank.Shop.Root(1)}", "--token", "admin"),
            status => status.Code == 0);
        Assert.Contains("The shard serves, but a host looks for it on n0", ofBoth.Error);
        Assert.DoesNotContain("not-founded", ofBoth.Error);

        // Now another shard names the second host.
        await bank.Online(0, "add", "n1", bank.AddressOf(1), "--learner", "--group", "bank-1");
        Assert.Equal(5, await bank.Balance(1));
        foreach (var shard in bank.Groups(0))
            await shard.Client.ReleaseHold(Wait.Limit);
        await Wait.For(
            "the first host alone finds all shards", () => bank.Raft("status"),
            status => status.Error.Contains("3 of 3 shards have a leader, and none has a problem"));
    }
}
