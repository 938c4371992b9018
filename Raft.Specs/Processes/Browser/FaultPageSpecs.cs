using Microsoft.Playwright;
using static Raft.Specs.Processes.Browser.DemoPage;

namespace Raft.Specs.Processes.Browser;

/// <summary>What the page of a running demo shows of faults, live and in a replay.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FaultPageSpecs(DemoPage demo) : IClassFixture<DemoPage>
{
    [BrowserFact]
    public async Task A_write_at_an_isolated_leader_is_lost_and_the_replay_shows_the_partition()
    {
        var page = await demo.Open();
        // The page opens its session by itself. After a reload the spec cannot miss that.
        await page.RunAndWaitForResponseAsync(
            () => page.ReloadAsync(),
            response => response.Ok && response.Url.EndsWith("/v1/sessions", StringComparison.Ordinal));
        var leader = await demo.SlowDown(page, 50);
        await page.ClickAsync(Row(leader, "[data-do=isolate]"));
        await Shows(page, "#events", $"{leader} is isolated");

        await Select(page, leader);
        await page.FillAsync("#key", "lost");
        await page.ClickAsync("button[value=set]");

        var cells = page.Locator("#rows .cell[title*='lost = ']");
        await page.Locator(Row(leader, ".cell[title*='lost = ']:not(.done)")).WaitForAsync();
        Assert.Equal(1, await cells.CountAsync());
        await Select(page, leader == "node-1" ? "node-2" : "node-1");
        await page.ClickAsync("#selected [data-do=time-out]");
        await Shows(page, "#story", "Two leaders");
        await Shows(page, "#result", "Outcome unknown");

        await page.ClickAsync("#heal");

        await Shows(page, "#events", $"{leader} is reconnected");
        await Shows(page, "#events", $"{leader} steps down");
        await Shows(page, "#events", $"{leader} discards the uncommitted entry");
        Assert.Equal(0, await cells.CountAsync());

        await page.ClickAsync("#rewind");
        Assert.Contains(await Steps(page), step => step is { Leaders.Count: 2, Cuts: 2 });
    }

    [BrowserFact]
    public async Task A_replay_steps_through_an_election_that_was_recorded_at_full_speed()
    {
        var page = await demo.Open();
        var killed = await demo.SlowDown(page, 1);
        // The second click finds the node down.
        await page.Locator(Row(killed, "[data-do=kill]")).EvaluateAsync("(kill) => [kill.click(), kill.click()]");
        await Shows(page, "#order", $"{killed} is down already.");
        await Shows(page, "#story", $"{killed} is down. 2 of 3 nodes are a majority");
        await Wait.Until("the events of the voter have arrived", async () =>
            await page.Locator(".node:is(.leader, .follower) .term").AllTextContentsAsync() is [var one, var other]
            && one == other);

        await page.ClickAsync("#rewind");
        var steps = await Steps(page);

        Assert.Single(steps, step => step.Note == $"{killed} is down.");
        Assert.All(
            ["starts a pre-vote", "a pre-vote request", "its pre-vote", "is a candidate", "a vote request", "its vote"],
            (string text) => Assert.Contains(steps, step => step.Note.Contains(text, StringComparison.Ordinal)));
        var won = steps.Last(step => step.Note.Contains(" leads in term ", StringComparison.Ordinal));
        Assert.Contains(won.Header, won.Leaders);
    }

    [BrowserFact]
    public async Task The_page_reconnects_after_a_restart_of_the_demo()
    {
        var page = await demo.Open();
        await page.ClickAsync("#tour-start");
        var isReloaded = false;
        page.Load += (_, _) => isReloaded = true;

        await demo.StopDemo();
        await Shows(page, "#order", "The demo cannot be reached.");
        await page.Locator("#tour").WaitForAsync(new() { State = WaitForSelectorState.Hidden });
        await demo.StartDemo();

        await Wait.Until("the page is loaded again", () => isReloaded);
        await Shows(page, "#fact-up", "3 of 3");
        await page.ClickAsync(Row("node-2", "[data-do=isolate]"));
        await Wait.Until("the new demo takes its orders", async () => (await demo.State()).Nodes[1].Isolated);
    }

    [BrowserFact]
    public async Task The_page_reloads_while_its_node_is_paused_and_a_new_tab_names_the_other_nodes()
    {
        var page = await demo.Open(node: 3);
        await IsStored(page);
        await page.ClickAsync(Row("node-3", "[data-do=pause]"));
        await Shows(page, Row("node-3", "h3 .role"), "paused");

        await page.ReloadAsync();
        await Shows(page, "#fact-up", "2 of 3");

        var tab = await page.Context.NewPageAsync();
        await tab.GotoAsync(page.Url);
        await Shows(tab, "#problems", $"Try another node: {demo.AddressOf(1).AbsoluteUri.TrimEnd('/')}");
    }

    [BrowserFact]
    public async Task A_line_that_ends_outside_the_ring_splits_the_network_and_the_header_stays_in_place()
    {
        var page = await demo.Open(width: 1280);
        var ring = (await page.Locator("#ring").BoundingBoxAsync())!;
        var speed = (await page.Locator("#speed").BoundingBoxAsync())!;

        await page.Mouse.MoveAsync(ring.X + (ring.Width * 0.15f), ring.Y + (ring.Height * 0.45f));
        await page.Mouse.DownAsync();
        await page.Mouse.MoveAsync(ring.X + ring.Width + 100, ring.Y + (ring.Height * 0.45f), new() { Steps = 5 });
        await page.Mouse.UpAsync();

        await Shows(page, "#events", "The network is split");
        Assert.Equal("hidden", await page.GetAttributeAsync("#ring .knife", "visibility"));
        Assert.Equal(speed.X, (await page.Locator("#speed").BoundingBoxAsync())!.X);
    }

    private static Task Select(IPage page, string node) => page.ClickAsync($".node[data-node={node}] .name");
}
