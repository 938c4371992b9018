using Microsoft.Playwright;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.InProcess.Groups.Shards.Placement;
using static Microsoft.Playwright.Assertions;

namespace Raft.Specs.Processes.Browser;

/// <summary>The card of a set of shards, in a real browser.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SetCardSpecs
{
    [BrowserFact]
    public async Task An_operator_downloads_a_backup_restores_one_shard_and_changes_the_hosts()
    {
        await using var bank = await new BankHosts(founders: 1).Start(0, 1);
        await bank.Deposit(5);
        await using var browser = await Chromium.Start();
        var page = await browser.NewPageWith("admin");
        var asked = "";
        page.Dialog += (_, question) => asked = question.Message;
        page.Dialog += (_, question) => question.AcceptAsync();
        await page.GotoAsync($"{bank.Shop.Root()}/");
        var card = page.Locator(".set");
        await Expect(card).ToContainTextAsync("bank: 3 of 3 shards have a leader");

        await (await page.RunAndWaitForDownloadAsync(() => Click("Download a backup"))).SaveAsAsync(bank.File);
        await bank.Deposit(100);
        await Expect(card.Locator("form:visible")).ToHaveCountAsync(0);
        await Click("Restore a shard…");
        await card.GetByLabel("Number of a shard").FillAsync("2");
        await card.GetByLabel("Backup of the shard").SetInputFilesAsync(bank.File);
        await Click("Dry run");
        await Expect(card).ToContainTextAsync("Nothing was changed. A restore of bank-2 would involve n0.");
        Assert.Equal((long[])[105, 105, 105], await bank.Balances());
        await Click("Restore this shard");
        await Expect(card).ToContainTextAsync("bank-2 is restored");
        Assert.Matches(@"^Restore bank-2 .*\s+History: [0-9a-f]{16}\nTaken: 20.*\nDiscarded entries: [1-9]", asked);
        Assert.Equal((long[])[105, 5, 105], await bank.Balances());

        await Click("Add a host…");
        await card.GetByLabel("Host to add").FillAsync("n1");
        await card.GetByLabel("Its address").FillAsync(bank.AddressOf(1));
        await Click("Add");
        await Expect(card).ToContainTextAsync("n1 is added to 3 of 3 shards");
        await Expect(card.GetByRole(AriaRole.Img, new() { Name = "leads" })).ToHaveCountAsync(3);
        await Expect(card.GetByRole(AriaRole.Img, new() { Name = "votes" })).ToHaveCountAsync(3);
        await Click("Remove a host…");
        await card.GetByLabel("Host to remove").FillAsync("n1");
        await Click("Remove");
        await Expect(card).ToContainTextAsync("n1 is removed from 3 of 3 shards");

        Task Click(string name) => card.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();
    }

    [BrowserFact]
    public async Task A_placed_set_is_founded_on_its_card_which_then_shows_what_a_drain_has_moved()
    {
        await using var bank = await new PlacedHosts(size: 4).Start(0, 1, 2, 3);
        await using var browser = await Chromium.Start();
        var page = await browser.NewPageWith("admin");
        page.Dialog += (_, question) => question.AcceptAsync();
        await page.GotoAsync($"{bank.Shop.Root()}/");
        var card = page.Locator(".set");
        await Wait.For("the hosts are ready", () => bank.Raft("bootstrap", "--dry-run"), check => check.Code == 0);

        await card.Locator("#bootstrap button").ClickAsync();
        await bank.Settled();
        await bank.Online(0, "remove", "n3");

        await Expect(card.Locator(".recent")).ToContainTextAsync("moved from n3 to");
        await Expect(card).ToContainTextAsync($"raft add n3 {bank.AddressOf(3)} --group bank");
        await Expect(card.Locator("[data-label='Needs on disk']").First).ToContainTextAsync("B");
        await Expect(page.Locator("#groups")).ToBeHiddenAsync();
    }
}
