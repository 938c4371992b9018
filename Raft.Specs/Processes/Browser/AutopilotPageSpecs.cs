namespace Raft.Specs.Processes.Browser;

/// <summary>The page of a demo whose nodes know only a seed node.</summary>
public sealed class AutopilotPageSpecs : IAsyncLifetime, IDisposable
{
    private readonly DemoPage _demo = new() { More = ["--cluster"] };

    public Task InitializeAsync() => _demo.InitializeAsync();

    public Task DisposeAsync() => _demo.DisposeAsync();

    public void Dispose() => _demo.Dispose();

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_node_that_joins_appears_and_the_page_says_what_autopilot_does()
    {
        var page = await _demo.Show();
        await Wait.Until(
            "three vote", async () => await DemoPage.Text(page, "#autopilot") == "Autopilot: Nothing to do: 3 voters");

        await _demo.Start("node-4");

        await Wait.Until("it is shown", async () => await DemoPage.Text(page, "#fact-up") == "4 of 4");
        await Wait.Until("it is called a non-voter", async () =>
            await DemoPage.Text(page, "#rows [data-node='node-4'] h3 .role") == "non-voter");
        await Wait.Until("it stands by", async () => (await DemoPage.Text(page, "#autopilot")).EndsWith(
            "node-4 can replace a failed one", StringComparison.Ordinal));
        await DemoPage.Shoot(page, "autopilot");
        Assert.Empty(_demo.Complaints);
    }
}
