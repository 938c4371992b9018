using System.Text.Json.Nodes;

namespace Raft.Specs.Embedding.Admin;

/// <summary>The restore of one shard says what goes back.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class RestorePreviewSpecs
{
    [Fact]
    public async Task A_restore_counts_what_it_discards_and_begins_with_a_warning_for_another_deployments_backup()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        var before = DateTime.UtcNow.AddSeconds(-1);
        await bank.Online(0, "backup", bank.File, "--group", "bank");
        await bank.Deposit(1);
        string[] restore = ["restore", bank.File, "--group", "bank-2"];

        var own = JsonNode.Parse((await bank.Online(0, [.. restore, "--dry-run", "--json"])).Output)!;
        var status = await bank.Groups(0)[1].Client.Status(Wait.Limit);
        Assert.Equal((status.History, null), ((string?)own["history"], (string?)own["warning"]));
        Assert.InRange((long)own["discardedEntries"]!, 1, status.LastIndex - (long)own["index"]!);
        Assert.InRange((DateTime)own["taken"]!, before, DateTime.UtcNow);

        await bank.Lose(0);
        await bank.Start(0);
        await bank.Deposit(100);
        const string Warning = "raft: The backup is from an unrelated history";
        Assert.StartsWith(Warning, (await bank.Online(0, [.. restore, "--dry-run"])).Error);
        Assert.StartsWith(Warning, (await bank.Online(0, [.. restore, "--yes"])).Error);
        Assert.Equal(5, await bank.Balance(1));
    }
}
