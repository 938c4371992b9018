using Microsoft.Playwright;
using static Raft.Specs.Processes.Browser.DemoPage;

namespace Raft.Specs.Processes.Browser;

/// <summary>The tour on the page of a running demo.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class TourSpecs(DemoPage demo) : IClassFixture<DemoPage>
{
    [BrowserFact]
    public async Task The_tour_restores_a_cluster_with_a_dead_and_a_paused_node_before_it_kills_the_leader()
    {
        var page = await demo.Open();
        await page.ClickAsync(Row("node-2", "[data-do=kill]"));
        await page.ClickAsync(Row("node-3", "[data-do=pause]"));
        await Shows(page, "#fact-up", "1 of 3");

        await GoTo(page, 2);
        Assert.All((await demo.State()).Nodes, node => Assert.True(node is { Running: true, Paused: false }));
        await Play(page);

        var killed = Assert.Single((await demo.State()).Nodes, node => !node.Running).Node;
        await Shows(page, "#events", $"the connection to leader {killed} broke");

        await page.ClickAsync("#tour-back");
        await Shows(page, "#tour-status", "Ready.");
        Assert.All((await demo.State()).Nodes, node => Assert.True(node.Running));

        await page.ClickAsync(Row("node-3", "[data-do=pause]"));
        await Shows(page, Row("node-3", "h3 .role"), "paused");
        await page.ClickAsync("#tour-end");
        await IsRestored();
    }

    [BrowserFact]
    public async Task The_split_vote_happens_in_every_run()
    {
        var page = await demo.Open();
        await GoTo(page, 3);
        var term = int.Parse(await Text(page, "#fact-term"), null);

        for (var run = 1; run <= SpecRun.NightlySize(2, 10); run++)
        {
            await Play(page);

            // The latest event is the first. The list keeps those of several runs.
            var earlier = term;
            await Wait.Until($"all vote for themselves in run {run}, and one leads later", async () =>
            {
                var events = await page.Locator("#events span").AllTextContentsAsync();
                var ordered = Terms(events, "is a candidate in term ", ": an operator requested it").Take(3).ToList();
                var led = Terms(events, "leads term ", "").ToList();
                term = ordered.FirstOrDefault();
                Assert.DoesNotContain(term, led);
                return term > earlier && ordered.Count(one => one == term) == 3 && led.Any(one => one > term);
            });
        }
    }

    [BrowserFact]
    public async Task A_reload_ends_the_partition_and_the_slow_motion_of_the_tour()
    {
        var page = await demo.Open();
        await GoTo(page, 5);
        await page.ClickAsync("#tour-play");
        await Shows(page, "#events", "The network is split");

        await page.ReloadAsync();

        await IsRestored();
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task The_reader_plays_each_step_up_to_two_leaders_with_two_clients_and_back()
    {
        var page = await demo.Open();
        await GoTo(page, 1);

        for (var step = 2; step <= 6; step++)
        {
            await page.ClickAsync("#tour-next");
            await Shows(page, "#tour-title", $"{step} of 6: ");
            await Play(page);
            await Shoot(page, $"tour-{step}");
            await FitsWithoutScrolling(page);
        }

        var clients = await page.Locator("#tour-clients li").AllTextContentsAsync();
        Assert.Matches("^Client A: color = red at node-[123] is not confirmed", clients[0]);
        Assert.Matches("^Client B: color = blue at node-[123] is committed at index", clients[1]);
        await Shows(page, "#events", "(color = red)");
        await Shows(page, "#items", "blue");
        await page.ClickAsync("#tour-next");
        await IsRestored();
    }

    private static async Task GoTo(IPage page, int step)
    {
        await page.ClickAsync("#tour-start");
        for (var at = 1; at < step; at++)
            await page.ClickAsync("#tour-next");
        await Shows(page, "#tour-status", "Ready.");
    }

    private static async Task Play(IPage page)
    {
        await page.ClickAsync("#tour-play");
        await Shows(page, "#tour-status", "Played.");
    }

    /// <summary>The terms of the events in which a term stands between two texts.</summary>
    private static IEnumerable<int> Terms(IEnumerable<string> events, string before, string after) => events
        .Where(text => text.Contains(before, StringComparison.Ordinal)
            && text.EndsWith(after, StringComparison.Ordinal))
        .Select(text => int.Parse(text.Split(before)[1][..^after.Length], null));

    private Task IsRestored() => Wait.Until("all nodes run at full speed in one network", async () =>
        await demo.State() is { Slow: 1, Side.Count: 0 } state
        && state.Nodes.All(node => node is { Running: true, Paused: false }));
}
