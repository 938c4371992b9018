using Microsoft.Playwright;

namespace Raft.Specs.Processes.Browser;

/// <summary>
/// A running browser. Playwright gives up after 30 s, or 5 s for an expectation, which is too soon on a busy machine.
/// So each spec gets its pages here, and they wait as long as every other spec of real processes.
/// </summary>
internal sealed class Chromium(IPlaywright playwright, IBrowser browser) : IAsyncDisposable
{
    private static readonly float Limit = (float)Wait.Limit.TotalMilliseconds;

    private static readonly string[] Switches =
    [
        "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
        "--disable-component-update", "--disable-sync",
    ];

    /// <summary>Starts the browser that <see cref="BrowserFactAttribute"/> has found.</summary>
    public static async Task<Chromium> Start(params string[] moreSwitches)
    {
        Assertions.SetDefaultExpectTimeout(Limit);
        var playwright = await Playwright.CreateAsync();
        var browser = await playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = BrowserFactAttribute.Path,
            Args = [.. Switches, .. moreSwitches],
            Timeout = Limit,
        });
        return new(playwright, browser);
    }

    /// <summary>An empty page with its own cookies and storage.</summary>
    public async Task<IPage> NewPage(BrowserNewContextOptions? options = null)
    {
        var context = await browser.NewContextAsync(options);
        context.SetDefaultTimeout(Limit);
        return await context.NewPageAsync();
    }

    /// <summary>An empty page whose requests have a token.</summary>
    public Task<IPage> NewPageWith(string token) =>
        NewPage(new() { ExtraHTTPHeaders = [new("Authorization", $"Bearer {token}")] });

    /// <summary>Closes the pages of earlier specs, which would continue to draw and use the processors.</summary>
    public async Task ClosePages()
    {
        foreach (var context in browser.Contexts.ToList())
            await context.CloseAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
    }
}
