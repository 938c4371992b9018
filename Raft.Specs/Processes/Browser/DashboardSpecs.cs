using Microsoft.Playwright;
using static Raft.Specs.Processes.Browser.DemoPage;

namespace Raft.Specs.Processes.Browser;

/// <summary>The page of a running demo, in a real browser.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class DashboardSpecs(DemoPage demo) : IClassFixture<DemoPage>
{
    [BrowserFact]
    public async Task A_killed_leader_is_shown_as_down_and_another_node_leads_a_later_term()
    {
        var page = await demo.Open(node: 2);
        await Write(page, "ana", "4");
        var term = await Term(page);

        await page.ClickAsync("#kill-leader");

        // The demo knows the leader at that time. Another election may have happened before the click.
        var killed = "";
        await Wait.Until("a process is killed", async () =>
            (killed = (await demo.State()).Nodes.FirstOrDefault(node => !node.Running)?.Node ?? "").Length > 0);
        await Wait.Until(
            "it is shown as down", async () => await Text(page, Row(killed, "h3 .role")) == "down");
        await Wait.Until("another one leads", async () =>
            await Text(page, "#fact-leader") is var next && next.StartsWith("node-", StringComparison.Ordinal)
            && next != killed);
        await Wait.Until("two of three are left", async () => await Text(page, "#fact-up") == "2 of 3");
        Assert.True(await Term(page) > term);
        await Wait.Until("it is told", async () =>
            (await Text(page, "#events")).Contains($"{killed} is down", StringComparison.Ordinal));
        // An election can end between two events of the feed. Then the page shows the pre-vote.
        await Wait.Until("the election is told", async () => await Text(page, "#events") is var told
            && (told.Contains("is a candidate", StringComparison.Ordinal)
                || told.Contains("starts a pre-vote", StringComparison.Ordinal)));
        await Wait.Until("the sentence below the ring says what goes on", async () =>
            (await Text(page, "#story")).Contains(
                $"{killed} is down. 2 of 3 nodes are a majority", StringComparison.Ordinal));
        await Write(page, "ben", "7");
        await page.Locator("#items button:text('ben')").WaitForAsync();
        await page.Locator("#ring .leader").WaitForAsync();
        await Shoot(page, "after-a-kill");
        if (Environment.GetEnvironmentVariable("RAFT_DOCS") == "write")
            ShowInReadme("after-a-kill");

        await page.ClickAsync(Row(killed, "[data-do=restart]"));

        await Wait.Until("it is back", async () => await Text(page, "#fact-up") == "3 of 3");
        Assert.Empty(demo.Complaints);
    }

    [BrowserFact]
    public async Task A_paused_node_is_shown_as_paused_and_resumes()
    {
        var page = await demo.Open();
        var follower = await Follower(page);

        await page.ClickAsync(Row(follower, "[data-do=pause]"));
        await Wait.Until("it is silent", async () => await Text(page, "#fact-up") == "2 of 3");
        await Wait.Until(
            "it is called paused", async () => await Text(page, Row(follower, "h3 .role")) == "paused");

        await page.ClickAsync(Row(follower, "[data-do=pause]"));
        await Wait.Until("it goes on", async () => await Text(page, "#fact-up") == "3 of 3");
    }

    [BrowserFact]
    public async Task An_isolated_leader_steps_down_and_comes_back_as_a_follower()
    {
        var page = await demo.Open();
        var leader = await Text(page, "#fact-leader");

        await page.ClickAsync(Row(leader, "[data-do=isolate]"));
        await Wait.Until("another one leads", async () =>
            await Text(page, "#fact-leader") is var next && next.StartsWith("node-", StringComparison.Ordinal)
            && next != leader);
        var term = await Term(page);
        await page.ClickAsync("#heal");

        // It may have been elected again by then. It must not lead in its old term.
        await Wait.Until("it follows", async () =>
            await Text(page, Row(leader, "h3 .role")) == "follower" || await Term(page) > term);
    }

    [BrowserFact]
    public async Task A_line_between_the_nodes_splits_the_network_and_one_click_heals_it()
    {
        var page = await demo.Open();
        var ring = (await page.Locator("#ring").BoundingBoxAsync())!;

        // From the top left to below the middle. Then node-1, at the top, is alone on its side.
        await page.Mouse.MoveAsync(ring.X + (ring.Width * 0.15f), ring.Y + (ring.Height * 0.45f));
        await page.Mouse.DownAsync();
        await page.Mouse.MoveAsync(ring.X + (ring.Width * 0.5f), ring.Y + (ring.Height * 0.47f));
        await page.Mouse.MoveAsync(ring.X + (ring.Width * 0.85f), ring.Y + (ring.Height * 0.45f));
        await page.Mouse.UpAsync();

        await Wait.Until("node-1 is on its own side", async () =>
            (await demo.State()).Side is var side && (side is ["node-1"] or ["node-2", "node-3"]));
        await Wait.Until("the other two have a leader, and the page knows why node-1 has none", async () =>
            await Text(page, "#story") is var story
            && story.Contains("node-1 is cut off. 2 of 3 nodes are a majority", StringComparison.Ordinal));
        await Shoot(page, "split");
        // A write goes to the side that can commit it, although this page comes from node-1.
        await Write(page, "side", "1");

        await page.ClickAsync("#heal");
        await Wait.Until("the network is whole", async () => (await demo.State()).Side.Count == 0);
    }

    [BrowserFact]
    public async Task A_node_is_selected_by_keyboard_and_its_election_timer_can_be_made_to_expire()
    {
        var page = await demo.Open();
        var (follower, term) = (await Follower(page), await Term(page));

        await page.Locator($".node[data-node={follower}]").FocusAsync();
        await page.Keyboard.PressAsync("Enter");
        await page.ClickAsync("#selected [data-do=time-out]");

        await Wait.Until("there is an election", async () => await Term(page) > term);
    }

    [BrowserFact]
    public async Task The_page_reloads_although_its_node_is_down()
    {
        var page = await demo.Open(node: 3);
        await IsStored(page);
        await page.ClickAsync(Row("node-3", "[data-do=kill]"));
        await Wait.Until("it is down", async () => await Text(page, "#fact-up") == "2 of 3");

        await page.ReloadAsync();

        await Wait.Until("the others are shown", async () => await Text(page, "#fact-up") == "2 of 3"
            && (await Text(page, "#fact-leader")).StartsWith("node-", StringComparison.Ordinal));
        await page.ClickAsync(Row("node-3", "[data-do=restart]"));
        await Wait.Until("it is back", async () => await Text(page, "#fact-up") == "3 of 3");
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task Slow_motion_slows_every_node_until_it_ends()
    {
        var page = await demo.Open();

        foreach (var speed in new[] { 10, 1 })
        {
            await demo.SlowDown(page, speed);
            await Wait.Until(
                "the page shows the speed", () => page.IsCheckedAsync($"input[name=slow][value='{speed}']"));
        }
    }

    [BrowserFact]
    public async Task A_value_is_set_by_keyboard_alone_and_markup_in_it_stays_text()
    {
        const string value = "<img src=x onerror=alert(1)>";
        var page = await demo.Open();

        await page.FocusAsync("#key");
        await page.Keyboard.TypeAsync("markup");
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.TypeAsync(value);
        await page.Keyboard.PressAsync("Enter");

        await Wait.Until("it is committed", async () =>
        {
            var result = await Text(page, "#result");
            // On a busy machine a user would try again.
            if (await page.Locator("#result.bad").CountAsync() > 0)
                await page.Keyboard.PressAsync("Enter");
            return result.StartsWith($"markup = {value}, committed at index", StringComparison.Ordinal);
        });
        await Wait.Until("it is in the table",
            async () => (await Text(page, "#items")).Contains(value, StringComparison.Ordinal));
        Assert.Equal(0, await page.Locator("main img").CountAsync());

        await page.ClickAsync("button[value=delete]");
        await Wait.Until(
            "it is gone", async () => !(await Text(page, "#items")).Contains(value, StringComparison.Ordinal));
        Assert.Empty(demo.Complaints);
    }

    [BrowserFact]
    public async Task The_page_shows_the_beginning_of_a_long_value_and_edits_all_of_it()
    {
        var value = new string('v', 20_000);
        var page = await demo.Open();

        await page.FillAsync("#key", "long");
        await page.FillAsync("#value", value);
        await page.ClickAsync("button[value=set]");

        await Wait.Until("it is told in short", async () => await Text(page, "#result") is var told
            && told.StartsWith("long = vvv", StringComparison.Ordinal) && told.Length < 200);
        await Wait.Until("it is in the table in short", async () => await Text(page, "#items") is var items
            && items.Contains("vvv…", StringComparison.Ordinal) && items.Length < 1000);
        await page.FillAsync("#value", "");
        await page.ClickAsync("#items button:text('long')");
        Assert.Equal(value, await page.InputValueAsync("#value"));
    }

    [BrowserFact]
    public async Task Without_a_majority_the_page_says_whether_a_write_is_committed()
    {
        var page = await demo.Open();
        await page.ClickAsync(Row("node-2", "[data-do=pause]"));
        await page.ClickAsync(Row("node-3", "[data-do=pause]"));
        await Wait.Until("two are silent", async () => await Text(page, "#fact-up") == "1 of 3");

        await page.FillAsync("#key", "alone");
        await page.ClickAsync("button[value=set]");

        await Wait.Until("the write has failed", async () =>
            await Text(page, "#result") is var result
            && (result.StartsWith("Not committed: ", StringComparison.Ordinal)
                || result.StartsWith("Outcome unknown: ", StringComparison.Ordinal)));
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task The_page_fits_every_screen_in_light_and_in_dark()
    {
        foreach (var (name, width, height) in new[]
        {
            ("desktop", 1440, 900), ("phone", 390, 844), ("small-phone", 360, 640),
        })
        {
            foreach (var dark in new[] { false, true })
            {
                var page = await demo.Open(width: width, height: height, dark: dark);
                await Wait.Until(
                    "the graphs are drawn", async () => await page.Locator("#rate .line").CountAsync() > 0);
                Assert.True(await page.EvaluateAsync<int>("() => document.documentElement.scrollWidth") <= width);
                if (name == "desktop")
                    await FitsWithoutScrolling(page);
                await Shoot(page, $"{name}-{(dark ? "dark" : "light")}", whole: width < 1000);
                await page.Context.CloseAsync();
            }
        }
    }

    [BrowserFact]
    public async Task On_a_phone_the_text_of_every_button_is_one_line()
    {
        var page = await demo.Open(width: 390, height: 844);
        await page.ClickAsync("#tour-start");

        var wrapped = await page.EvaluateAsync<string[]>("""
            () => [...document.querySelectorAll("button:not(.link)")].filter((button) => {
              const text = document.createRange();
              text.selectNodeContents(button);
              return new Set([...text.getClientRects()].map((line) => line.top)).size > 1;
            }).map((button) => button.textContent)
            """);

        Assert.Empty(wrapped);
        await page.ClickAsync("#tour-end");
    }

    [BrowserFact]
    public async Task With_reduced_motion_no_message_moves()
    {
        var page = await demo.Open(calm: true);
        await Write(page, "calm", "yes");

        Assert.Equal(0, await page.Locator("#ring .dots > *").CountAsync());
    }

    private static async Task Write(IPage page, string key, string value)
    {
        await page.FillAsync("#key", key);
        await page.FillAsync("#value", value);
        await page.ClickAsync("button[value=set]");
        await Wait.Until($"{key} = {value} is committed", async () =>
        {
            // On a busy machine a user would try again.
            if (await page.Locator("#result.bad").CountAsync() > 0)
                await page.ClickAsync("button[value=set]");
            return (await Text(page, "#result")).StartsWith(
                $"{key} = {value}, committed at index", StringComparison.Ordinal);
        });
    }

    private static async Task<long> Term(IPage page) => long.Parse(await Text(page, "#fact-term"), null);

    private static async Task<string> Follower(IPage page)
    {
        var leader = await Text(page, "#fact-leader");
        return Enumerable.Range(1, 3).Select(n => $"node-{n}").First(name => name != leader);
    }
}
