using Microsoft.Playwright;
using Raft.Specs.InProcess.AspNetCore;
using Raft.Specs.Tools.Fixtures;
using static Microsoft.Playwright.Assertions;

namespace Raft.Specs.Processes.Browser;

/// <summary>The button that founds a cluster, in a real browser.</summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class BootstrapButtonSpecs
{
    [BrowserFact]
    public async Task Each_page_shows_the_folder_and_founds_only_after_a_confirmation()
    {
        await using var shop = new ShopCluster { Founders = "none" };
        await using var store = ProcessCluster.Prepare(1);
        store.Start(1, "--set", "raft.founders=none");
        await shop.Start(0);
        await store.Until("the store listens", async () => await store.Status(1) is not null);
        await using var browser = await Chromium.Start();

        Assert.Contains(shop.Data(0), await Order(await browser.NewPageWith("admin"), $"{shop.Root()}/", false));
        Assert.Null(shop.Group(0).Link.History);
        await Order(await browser.NewPageWith("admin"), $"{shop.Root()}/groups/orders/", confirms: true);
        await Wait.Until("the group serves", () => shop.Group(0).Link.Serving.IsReady);

        Assert.Contains(store.Data, await Order(await browser.NewPage(), $"{store.AddressOf(1)}", true));
        Assert.Equal(1, await store.Leader());
    }

    /// <summary>Presses the button, and returns the question that the page asks.</summary>
    private static async Task<string> Order(IPage page, string url, bool confirms)
    {
        var asked = new TaskCompletionSource<IDialog>(TaskCreationOptions.RunContinuationsAsynchronously);
        page.Dialog += (_, dialog) => asked.SetResult(dialog);
        await page.GotoAsync(url);
        var button = page.GetByRole(AriaRole.Button, new() { Name = "Bootstrap a new cluster" });
        var click = button.ClickAsync();
        var question = await asked.Task.WaitAsync(Wait.Limit);
        await (confirms ? question.AcceptAsync() : question.DismissAsync());
        await click;
        await (confirms ? Expect(button).ToHaveCountAsync(0) : Expect(button).ToBeEnabledAsync());
        return question.Message;
    }
}
