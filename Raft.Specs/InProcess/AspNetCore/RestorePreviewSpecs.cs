using System.Text.Json.Nodes;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>The restore of one shard says what goes back, and can be undone.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class RestorePreviewSpecs
{
    [Fact]
    public async Task A_restore_counts_what_it_discards_and_takes_another_deployments_backup_only_by_its_history()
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
        Assert.Contains($"add --history {status.History}", (await bank.Online(2, [.. restore, "--yes"])).Error);
        Assert.Contains("and not of 4711", (await bank.Online(2, [.. restore, "--yes", "--history", "4711"])).Error);
        Assert.Equal(100, await bank.Balance(1));
        Assert.StartsWith(Warning, (await bank.Online(0, [.. restore, "--yes", "--history", status.History!])).Error);
        Assert.Equal(5, await bank.Balance(1));
    }

    [Fact]
    public async Task The_data_that_was_set_aside_becomes_a_backup_that_undoes_the_restore()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await using var spare = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);
        await bank.Online(0, "backup", bank.File, "--group", "bank-1");
        await bank.Deposit(100);
        var done = await bank.Online(0, "restore", bank.File, "--group", "bank-1", "--yes", "--json");
        await spare.Lose(0);

        Directory.Move((string)JsonNode.Parse(done.Output)!["setAside"]!["n0"]!, spare.Shop.Data(0));
        await spare.Offline(0, "recover", "--alone", "--yes", "--group", "bank-1");
        await spare.Start(0);
        await spare.Online(0, "backup", spare.File, "--group", "bank-1");
        var history = BackupHistory.Of(spare.File, "bank-1");
        await bank.Online(0, "restore", spare.File, "--group", "bank-1", "--yes", "--again", "--history", history);

        Assert.Equal(105, await bank.Balance(0));
    }
}
