using System.Net;
using Raft.Actors;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>An operator uses the raft command on a set of shards.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SetCommandSpecs
{
    [Fact]
    public async Task Backups_of_a_set_are_whole_files()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        var folder = Path.Combine(bank.Shop.Folder, "backups");
        await bank.Deposit(5);

        await bank.Online(0, "backup", folder, "--keep", "2", "--group", "bank-1");
        for (var round = 0; round < 3; round++)
            await bank.Online(0, "backup", folder, "--keep", "2");
        using var answer = await bank.Shop.Send("GET", "/sets/bank/v1/backup");
        await File.WriteAllBytesAsync(bank.File, await answer.Content.ReadAsByteArrayAsync());
        Assert.Contains("valid backup of all 3 shards of bank", (await CliRun.Run("verify", bank.File)).Output);

        await bank.Groups(0)[2].Stop();
        Assert.Contains("bank-3 has none", (await bank.Online(3, "backup", folder, "--keep", "1")).Error);
        Assert.Equal((2, 3), (Directory.GetFiles(folder, "*-bank.raft").Length, Directory.GetFiles(folder).Length));
    }

    [Fact]
    public async Task A_new_member_needs_a_valid_address()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);

        using var wrong = await bank.Shop.Post("/sets/bank/v1/members", """{"node": "n0", "address": "no port"}""");
        Assert.Equal(HttpStatusCode.BadRequest, wrong.StatusCode);
    }

    [Fact]
    public async Task A_name_means_the_set_unless_a_group_has_exactly_that_name()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0);
        await bank.Deposit(5);

        Assert.Matches(
            @"^n0\t\S+\t3\t0\t3\t0\t0\t[\d.]+\t", (await bank.Online(0, "top", "--interval", "100ms")).Output);
        Assert.Contains("is a set of 3 shards", (await bank.Online(2, "hash", "--group", "bank")).Error);

        var plain = bank.Groups(0)[0];
        RaftGroups.Get(plain.System).Start("bank", plain.Settings, () => new Shop.Bank());
        await Wait.For(
            "the group", () => bank.Raft("status", "--group", "bank"),
            one => one.Output.Contains("\tleader\t", StringComparison.Ordinal));
    }
}
