using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.AspNetCore;
using static Microsoft.Playwright.Assertions;

namespace Raft.Specs.Processes.Browser;

/// <summary>The tables of a group, in a real browser.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class TablesPageSpecs
{
    private const string Markup = "<img src=x onerror=alert(1)><b>bold</b> & a+b/c?";

    [BrowserFact]
    public async Task A_viewer_sees_the_tables_and_only_an_administrator_their_rows()
    {
        var release = new Release();
        await using var shop = await new ShopCluster
        {
            HasNodes = false,
            Groups = (services, section) => services.AddSingleton(release).AddRaftGroup<Orders>("orders", section),
        }.Start();
        await shop[0].GetRequiredService<IRaftClient<Orders>>().Send(new Seed());
        await shop.Stop();
        release.HasIndex = true;
        await shop.Start();
        await using var browser = await Chromium.Start();

        var card = await Open("viewer");
        await Expect(card).ToContainTextAsync("users:Email:unique building, 0 of 2 rows");
        ((TableEngine)shop.Group(0).Link.Tables!).RowsOfAChore = 9;
        await Expect(card).ToContainTextAsync("users:Email:unique failed");
        await Expect(card).ToContainTextAsync("Net Decimal");
        await Expect(card).Not.ToContainTextAsync("same values");
        await Expect(card.GetByRole(AriaRole.Button)).ToHaveCountAsync(0);

        card = await Open("admin");
        await Expect(card).ToContainTextAsync("\"bob\" has the same values as \"ana\"");
        await Click("orders");
        await Expect(card.Locator("tbody tr")).ToHaveCountAsync(50);
        await Click("Next");
        await Expect(card.Locator("tbody tr")).ToHaveCountAsync(10);
        await card.GetByLabel("Search by").SelectOptionAsync("orders:Customer");
        await Find("bob", "Value");
        await Expect(card).ToContainTextAsync("no row with that value");
        await Find("ana", "Value");
        await Expect(card.Locator("tbody tr")).ToHaveCountAsync(50);
        await Click("Next");
        await Expect(card.Locator("tbody tr")).ToHaveCountAsync(10);
        await card.GetByLabel("Search by").SelectOptionAsync("");
        await Find("none");
        await Expect(card).ToContainTextAsync("no row with that key");
        await Find(Markup);
        await Expect(card.Locator("td[data-label=Note]")).ToHaveTextAsync(Markup);
        await Expect(card.Locator("td[data-label=Tracking]")).ToHaveTextAsync($"{long.MaxValue}");
        await card.Page.SetViewportSizeAsync(375, 700);
        Assert.InRange(await card.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"), 1, 375);
        await Click(Markup);
        await Expect(card.Page.Locator("#entry-text")).ToContainTextAsync($"\"Note\": \"{Markup}\"");
        await Expect(card.Page.Locator(":is(#contents, #entry) :is(img, b)")).ToHaveCountAsync(0);

        Task Click(string name) => card.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();

        async Task Find(string text, string field = "Key")
        {
            await card.GetByPlaceholder(field).FillAsync(text);
            await Click("Show");
        }

        async Task<ILocator> Open(string role)
        {
            var page = await browser.NewPageWith(role);
            await page.GotoAsync($"{shop.Root()}/groups/orders/#tables");
            return page.Locator("#contents");
        }
    }

    [RaftType("seed")]
    private sealed record Seed : IRaftCommand;

    private sealed record Order(
        [RaftIndex] string Customer, decimal Net, DateOnly Due, long Tracking, RaftList<string> Lines, string? Note);

    private sealed record User(string Email);

    private sealed record UniqueUser([RaftIndex(Unique = true)] string Email);

    private sealed class Release
    {
        public bool HasIndex { get; set; }
    }

    private sealed class Orders : RaftTableMachine
    {
        public Orders(Release release)
        {
            var orders = Table<string, Order>("orders");
            var users = release.HasIndex ? null : Table<string, User>("users");
            if (release.HasIndex)
                Table<string, UniqueUser>("users");
            Command((Seed _) =>
            {
                Array.ForEach(["ana", "bob"], name => users!.Set(name, new("shared@example.org")));
                for (var n = 0; n < 60; n++)
                    orders.Set(
                        n == 0 ? Markup : $"order-{n:00}",
                        new("ana", n * 9.95m, new(2027, 1, 2), long.MaxValue - n, ["tea"], n == 0 ? Markup : null));
            });
            Engine.RowsOfAChore = 0;
        }
    }
}
