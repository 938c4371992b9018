using Microsoft.Playwright;
using Raft.Specs.InProcess.Typed.Immutable.Succession;
using static Microsoft.Playwright.Assertions;

namespace Raft.Specs.Processes.Browser;

/// <summary>The button that activates a successor, in a real browser.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class VersionPanelSpecs
{
    [BrowserFact]
    public async Task An_operator_rehearses_and_activates_a_version()
    {
        var isBroken = true;
        await using var shop = await OperatorSpecs.Upgraded(_ => _ = isBroken ? throw new FormatException("<b>") : "");
        await using var browser = await Chromium.Start();
        var page = await browser.NewPageWith("admin");
        page.Dialog += (_, question) => question.AcceptAsync();
        await page.GotoAsync($"{shop.Root()}/groups/billing-1/");
        var panel = page.Locator("#version");
        await Expect(panel).ToContainTextAsync("All 2 shards: Version 2 is active. Version 3 can be activated.");

        await panel.GetByText("Rehearse").ClickAsync();
        await Expect(panel).ToContainTextAsync("the state cannot be converted: <b>");
        isBroken = false;
        await panel.GetByText("Activate version 3").ClickAsync();

        await Expect(panel).ToContainTextAsync("Version 3 is active. No member needs an earlier class");
        await Expect(panel.GetByRole(AriaRole.Button)).ToHaveCountAsync(0);
    }
}
