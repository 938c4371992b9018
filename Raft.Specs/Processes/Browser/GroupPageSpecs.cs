using Microsoft.Playwright;
using Raft.Specs.Embedding.Admin;
using static Microsoft.Playwright.Assertions;

namespace Raft.Specs.Processes.Browser;

/// <summary>The pages of an application below a path, in a real browser.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class GroupPageSpecs : IAsyncLifetime
{
    private readonly List<string> _complaints = [];
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public async Task InitializeAsync()
    {
        SetDefaultExpectTimeout((float)Wait.Limit.TotalMilliseconds);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = BrowserFactAttribute.Path,
            Args = DemoPage.Switches,
            Timeout = (float)Wait.Limit.TotalMilliseconds,
        });
    }

    public async Task DisposeAsync()
    {
        await _browser!.DisposeAsync();
        _playwright!.Dispose();
    }

    [BrowserFact]
    public async Task An_operator_finds_a_stuck_effect_gives_it_up_and_sees_a_member_stop()
    {
        await using var shop = await new ShopCluster(3).Start();
        await shop.Orders().Send(new PlaceOrder("<i>ana</i>", 60, Ships: true));
        await shop.Orders().Send(new PlaceMany(120));
        var node = shop.Follower();

        var page = await Open(shop.Root(node), "admin", 1280);
        await Expect(page.Locator("#groups tbody")).ToContainTextAsync("RaftMachine");
        await DemoPage.Shoot(page, "groups");
        await page.GetByRole(AriaRole.Link, new() { Name = "orders" }).ClickAsync();
        await Expect(page.Locator("#fact-up")).ToHaveTextAsync("3 of 3");
        await Expect(page.Locator("#commands")).ToContainTextAsync("orders {\"Count\":120}");
        await Click(page, "Numbered");
        await Expect(page.Locator("#contents")).ToContainTextAsync("1 to 50 of 120");
        await Click(page, "Next");
        await Expect(page.Locator("#contents")).ToContainTextAsync("51 to 100 of 120");
        await Click(page, "Effects");
        await Expect(page.Locator("#contents tbody")).ToContainTextAsync("the carrier <b>is closed</b>");
        await Expect(page.Locator("#contents b, #contents i")).ToHaveCountAsync(0);
        await ShootAll(page, "group-effects");

        page.Dialog += (_, question) => question.AcceptAsync();
        await page.GetByText("Give up").ClickAsync();
        await Expect(page.Locator("#contents")).ToContainTextAsync("No effect is waiting");
        await shop.Stop((node + 1) % 3);
        await Expect(page.Locator("#fact-up")).ToHaveTextAsync("2 of 3");
        Assert.Empty(_complaints);
    }

    [BrowserFact]
    public async Task An_operator_finds_the_largest_id_and_a_viewer_sees_no_data()
    {
        await using var shop = await new ShopCluster { IsJournal = true }.Start();
        string[] few = ["opened"], many = ["opened", "deposited 4", "deposited 38"];
        await shop.Persist("account-ana", [few]);
        await shop.Persist("account-bob", many, "balance 42");

        var page = await Open($"{shop.Root()}/groups/journal", "admin", 1280);
        await Expect(page.Locator("#contents tbody tr").First).ToContainTextAsync("account-bob");
        await Click(page, "account-bob");
        await Expect(page.Locator("#contents tbody")).ToContainTextAsync("deposited 38");
        await ShootAll(page, "group-journal");
        await Click(page, "Snapshots");
        await Expect(page.Locator("#contents tbody")).ToContainTextAsync("balance 42");
        await page.CloseAsync();

        var viewer = await Open($"{shop.Root()}/groups/journal/", "viewer", 390);
        await Expect(viewer.Locator("#contents")).ToContainTextAsync("only for users who may take a backup");
        await Expect(viewer.Locator("#fact-leader")).ToHaveTextAsync("n0");
        Assert.DoesNotContain("account-", await viewer.ContentAsync(), StringComparison.Ordinal);
        Assert.Empty(_complaints);
    }

    private static Task Click(IPage page, string name) =>
        page.Locator("#contents").GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();

    /// <summary>Takes pictures in light, in dark and on a phone, where nothing may be wider than the screen.</summary>
    private static async Task ShootAll(IPage page, string name)
    {
        await DemoPage.Shoot(page, $"{name}-light", whole: true);
        await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        await DemoPage.Shoot(page, $"{name}-dark", whole: true);
        await page.SetViewportSizeAsync(390, 844);
        await Wait.Until(
            "the page fits", () => page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= 390"));
        await DemoPage.Shoot(page, $"{name}-phone", whole: true);
    }

    private async Task<IPage> Open(string address, string token, int width)
    {
        var page = await _browser!.NewPageAsync(new() { ViewportSize = new() { Width = width, Height = 900 } });
        page.SetDefaultTimeout((float)Wait.Limit.TotalMilliseconds);
        page.PageError += (_, error) => _complaints.Add(error);
        page.Console += (_, line) =>
        {
            // Chromium reports the 401 before the login, and the 503 for a member that is down.
            if (line.Type == "error" && !line.Text.Contains("status of 401", StringComparison.Ordinal)
                && !line.Text.Contains("status of 503", StringComparison.Ordinal))
                _complaints.Add(line.Text);
        };
        await page.GotoAsync(address);
        await page.Locator("#token").FillAsync(token);
        await page.Keyboard.PressAsync("Enter");
        return page;
    }
}
