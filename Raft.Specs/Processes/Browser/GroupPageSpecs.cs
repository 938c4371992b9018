using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Raft.Specs.InProcess.AspNetCore;
using static Microsoft.Playwright.Assertions;

namespace Raft.Specs.Processes.Browser;

/// <summary>The pages of an application below a path, in a real browser.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed partial class GroupPageSpecs : IAsyncLifetime
{
    private readonly List<string> _complaints = [];
    private Chromium? _browser;

    public async Task InitializeAsync() => _browser = await Chromium.Start();

    public async Task DisposeAsync() => await _browser!.DisposeAsync();

    [BrowserFact]
    public async Task The_first_screen_leads_an_operator_to_the_failing_effects_and_shows_that_a_member_stops()
    {
        await using var shop = await new ShopCluster(3).Start();
        var node = shop.Follower();
        var page = await Open(shop.Root(node), "admin", 1280);
        await Expect(page.Locator("#groups tbody")).ToContainTextAsync("RaftMachine");
        await page.GetByRole(AriaRole.Link, new() { Name = "orders" }).ClickAsync();
        await Expect(page.Locator("#problems")).ToHaveTextAsync("No problems");
        await Expect(page.Locator("#tile-rate b")).ToHaveTextAsync("0");
        await Expect(page.Locator("#ring")).ToBeHiddenAsync();

        await Task.WhenAll(Enumerable.Range(0, 60).Select(n => shop.Orders().Send(new PlaceOrder($"<i>{n}", 1, true))));
        await Expect(page.Locator("#tile-failing b")).ToHaveTextAsync("60");
        await Expect(page.Locator("#tile-timers b")).ToHaveTextAsync("60");
        // The page measures only between two readings in a row, and on a busy machine it can miss one.
        await Wait.Until("a latency is shown", async () =>
        {
            await shop.Orders().Send(new PlaceOrder("more", 1));
            return Duration().IsMatch(await DemoPage.Text(page, "#tile-latency b"));
        });
        await Expect(page.Locator("#problems")).ToContainTextAsync("the carrier <b>is closed</b>");
        await ShootAll(page, "group-overview");

        await page.GetByText("Show them").ClickAsync();
        await Expect(page.Locator("#contents tbody")).ToContainTextAsync("the carrier <b>is closed</b>");
        await Expect(page.Locator("[data-label='Next attempt']").First).ToHaveTextAsync(Duration());
        await Expect(page.Locator("#contents b, #contents i")).ToHaveCountAsync(0);
        await Click(page, "Select all 60");
        await Expect(page.Locator("#contents")).ToContainTextAsync("60 selected");
        await page.Locator("#contents tbody input").First.UncheckAsync();
        await ShootAll(page, "group-effects");
        page.Dialog += (_, question) => question.AcceptAsync();
        await Click(page, "Abandon");
        await Expect(page.Locator("#contents .result")).ToHaveTextAsync("Abandoned: 59 of 59 effects.");
        await Expect(page.Locator("#contents tbody tr")).ToHaveCountAsync(1);

        shop.Carrier.IsOpen = true;
        await page.ClickAsync("#views [href='#failures']");
        await Click(page, "Dismiss");
        await page.ClickAsync("#views [href='#overview']");
        await Expect(page.Locator("#problems")).ToHaveTextAsync("No problems");
        await shop.Stop((node + 1) % 3);
        await Expect(page.Locator("#members")).ToContainTextAsync("no response");
        await Expect(page.Locator("#problems")).ToContainTextAsync($"n{(node + 1) % 3}");
        await shop.Stop(node);
        await Expect(page.Locator("#problems")).ToContainTextAsync("The problems are unknown");
        Assert.True(_complaints.Count == 0, string.Join('\n', _complaints));
    }

    [BrowserFact]
    public async Task An_operator_reads_a_map_and_a_whole_command_and_finds_the_ring()
    {
        await using var shop = await new ShopCluster().Start();
        await shop.Orders().Send(new PlaceOrder("ana", 2));
        await shop.Orders().Send(new PlaceMany(120));
        await shop.Orders().Send(new PlaceOrder($"{new string('x', 5000)} ends here", 60));

        var page = await Open($"{shop.Root()}/groups/orders/#state", "admin", 1280);
        await Expect(page.Locator("#contents")).ToContainTextAsync("ana → {Seats: 2, Notes: [\"paid\"]} …");
        await ShootAll(page, "group-state");
        await Click(page, "Numbered");
        await Expect(page.Locator("#contents")).ToContainTextAsync("1 to 50 of 120");
        await Click(page, "Next");
        await Expect(page.Locator("#contents")).ToContainTextAsync("51 to 100 of 120");
        await page.ClickAsync("#views [href='#commands']");
        await Expect(page.Locator("#contents")).ToContainTextAsync("orders {\"Count\":120}");
        // The leader may record a member's disk after the last command.
        await page.Locator("#contents tbody tr:has-text('xxxxx') button").First.ClickAsync();
        await Expect(page.Locator("#entry-text")).ToContainTextAsync("x ends here\", \"Seats\": 60,");
        await page.Keyboard.PressAsync("Escape");
        await page.ClickAsync("#views [href='#ring']");
        await Expect(page.Locator("#ring .leader")).ToBeVisibleAsync();
        await Expect(page.Locator("#details")).ToBeHiddenAsync();
        await ShootAll(page, "group-ring");
        Assert.True(_complaints.Count == 0, string.Join('\n', _complaints));
    }

    [BrowserFact]
    public async Task An_operator_finds_the_largest_id_and_a_viewer_sees_no_data()
    {
        await using var shop = await new ShopCluster { IsJournal = true }.Start();
        string[] few = ["opened"], many = ["opened", "deposited 4", "deposited 38"];
        await shop.Persist("account-ana", [few]);
        await shop.Persist("account-bob", many, "balance 42");

        var page = await Open($"{shop.Root()}/groups/journal#journal", "admin", 1280);
        await Expect(page.Locator("#contents tbody tr").First).ToContainTextAsync("account-bob");
        await Click(page, "account-bob");
        await Expect(page.Locator("#contents tbody")).ToContainTextAsync("deposited 38");
        await ShootAll(page, "group-journal");
        await Click(page, "Snapshots");
        await Expect(page.Locator("#contents tbody")).ToContainTextAsync("balance 42");
        await page.CloseAsync();

        var viewer = await Open($"{shop.Root()}/groups/journal/#commands", "viewer", 390);
        await Expect(viewer.Locator("#contents")).ToContainTextAsync("only for users who may take a backup");
        await Expect(viewer.Locator("#fact-leader")).ToHaveTextAsync("n0");
        Assert.DoesNotContain("account-", await viewer.ContentAsync(), StringComparison.Ordinal);
        Assert.True(_complaints.Count == 0, string.Join('\n', _complaints));
    }

    [GeneratedRegex(@"\d m?s$")]
    private static partial Regex Duration();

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
        await page.SetViewportSizeAsync(1280, 900);
        await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Light });
    }

    private async Task<IPage> Open(string address, string token, int width)
    {
        var page = await _browser!.NewPage(new() { ViewportSize = new() { Width = width, Height = 900 } });
        page.PageError += (_, error) => _complaints.Add(error);
        page.Console += (_, line) =>
        {
            // Chromium reports the 401 before the login, and each request to a process that is down.
            if (line.Type == "error" && !line.Text.Contains("status of 401", StringComparison.Ordinal)
                && !line.Text.Contains("status of 503", StringComparison.Ordinal)
                && !line.Text.Contains("net::", StringComparison.Ordinal))
                _complaints.Add($"{line.Text} at {line.Location}");
        };
        await page.GotoAsync(address);
        await page.Locator("#token").FillAsync(token);
        await page.Keyboard.PressAsync("Enter");
        return page;
    }
}
