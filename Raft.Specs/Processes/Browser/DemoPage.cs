using System.Text.Json;
using Microsoft.Playwright;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Browser;

/// <summary>A demo with three real processes, and a real browser.</summary>
public sealed class DemoPage : IAsyncLifetime, IDisposable
{
    private static readonly string[] Expected =
    [
        "Failed to load resource: net::", "Failed to load resource: the server responded with a status of 503",
        // A write that is tried again can find its own value.
        "Failed to load resource: the server responded with a status of 412",
    ];

    private readonly TempFolder _data = TempFolder.Create("page");
    private readonly int _offset = FreePort.Rows() - 8001;
    private HostProcess? _demo;
    private Chromium? _browser;
    private DemoControl? _hand;

    /// <summary>The errors of the pages, except those about nodes that are down.</summary>
    public List<string> Complaints { get; } = [];

    /// <summary>More options for the demo.</summary>
    public IReadOnlyList<string> More { get; init; } = [];

    /// <summary>The folder for screenshots. It is not committed.</summary>
    public static string Pictures { get; } = MakePictures();

    public async Task InitializeAsync()
    {
        if (BrowserFactAttribute.Path is null)
            return;
        await StartDemo();
        _browser = await Chromium.Start();
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null)
            await _browser.DisposeAsync();
        await StopDemo();
        _data.Dispose();
    }

    /// <summary>Starts the demo, always with the same ports and data.</summary>
    public async Task StartDemo()
    {
        _demo = HostProcess.Start(
            ["demo", "--nodes", "3", "--data", _data, "--port-offset", $"{_offset}", .. More]);
        await Wait.Until("the demo runs", () => _demo.Output.Contains("Ctrl-C stops", StringComparison.Ordinal));
        _hand?.Dispose();
        _hand = new DemoControl([AddressOf(1), AddressOf(2), AddressOf(3)]);
    }

    /// <summary>Stops the demo, and leaves the browser open.</summary>
    public async Task StopDemo()
    {
        if (_demo is null)
            return;
        _demo.CloseInput();
        _demo.Signal("TERM");
        await _demo.Exit(Wait.Limit);
        await _demo.DisposeAsync();
        _demo = null;
    }

    /// <inheritdoc/>
    public void Dispose() => _hand?.Dispose();

    /// <summary>
    /// Ends all faults of earlier specs, opens the page of a node, and waits until it shows three nodes with a
    /// leader.
    /// </summary>
    public async Task<IPage> Open(
        int node = 1, int width = 1440, int height = 900, bool dark = false, bool calm = false)
    {
        await _hand!.EndFaults();
        var page = await Show(node, width, height, dark, calm);
        await Wait.Until("all three are up and one leads", async () =>
            await Text(page, "#fact-up") == "3 of 3"
            && (await Text(page, "#fact-leader")).StartsWith("node-", StringComparison.Ordinal));
        return page;
    }

    /// <summary>Opens the page of a node without a check of its content.</summary>
    public async Task<IPage> Show(
        int node = 1, int width = 1440, int height = 900, bool dark = false, bool calm = false)
    {
        await _browser!.ClosePages();
        var page = await _browser.NewPage(new()
        {
            ViewportSize = new() { Width = width, Height = height },
            ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light,
            ReducedMotion = calm ? ReducedMotion.Reduce : ReducedMotion.NoPreference,
            AcceptDownloads = true,
        });
        page.PageError += (_, error) => Complaints.Add(error);
        page.Console += (_, line) =>
        {
            // Chromium reports each failed connection and each 503. A page with stopped nodes has such errors.
            if (line.Type == "error" && !Expected.Any(text => line.Text.StartsWith(text, StringComparison.Ordinal)))
                Complaints.Add(line.Text);
        };
        await page.GotoAsync($"http://127.0.0.1:{8000 + _offset + node}/");
        return page;
    }

    /// <summary>Starts a stopped process.</summary>
    public Task Start(string node) => _hand!.Start(node);

    /// <summary>The state of the processes in the demo.</summary>
    internal Task<DemoStateBody> State() => _hand!.State();

    /// <summary>The current text of an element.</summary>
    public static async Task<string> Text(IPage page, string selector) =>
        await page.Locator(selector).TextContentAsync() ?? "";

    /// <summary>Waits until an element has a text.</summary>
    public static Task Shows(IPage page, string selector, string text) =>
        Assertions.Expect(page.Locator(selector)).ToContainTextAsync(text);

    /// <summary>The selector of a part of a node's row among the logs.</summary>
    public static string Row(string node, string part) => $".row[data-node='{node}'] {part}";

    /// <summary>Waits until the browser has stored the page and all its files.</summary>
    public static Task IsStored(IPage page) => Wait.Until("the browser keeps the page", () => page.EvaluateAsync<bool>(
        """
        async () => {
          const files = performance.getEntriesByType("resource").map((file) => file.name)
            .filter((name) => name.includes("/dashboard/"));
          return (await Promise.all(["/", ...files].map((file) => caches.match(file)))).every(Boolean);
        }
        """));

    /// <summary>Chooses a speed on the page, waits until all nodes have it and one leader, and returns that.</summary>
    public async Task<string> SlowDown(IPage page, int factor)
    {
        await page.ClickAsync($"input[name=slow][value='{factor}']");
        var states = await Wait.For(
            $"all nodes are {factor} times slower and have one leader",
            () => Task.WhenAll(Enumerable.Range(1, 3).Select(StateOf)),
            all => all.All(state => state?.Leader is { } leader && leader == all[0]?.Leader && state.Slow == factor));
        return states[0]!.Leader!;
    }

    /// <summary>Replays the page's recording, or an opened one, step by step from its beginning.</summary>
    internal static async Task<ReplayStep[]> Steps(IPage page)
    {
        await Shows(page, "#mode", "replay");
        return JsonSerializer.Deserialize<ReplayStep[]>(await page.EvaluateAsync<string>("""
            async () => {
              const one = (selector) => document.querySelector(selector);
              const all = (selector) => [...document.querySelectorAll(selector)];
              const steps = [];
              one("#position").value = 0;
              one("#position").dispatchEvent(new Event("input"));
              while (steps.at(-1)?.Note !== "The recording ends here.") {
                one("#step").click();
                while (!one("#ring .node"))
                  await new Promise(requestAnimationFrame);
                steps.push({
                  Note: one("#tape-note").textContent, Header: one("#fact-leader").textContent,
                  Leaders: all("#ring .leader").map((node) => node.dataset.node), Cuts: all("#ring .cut").length,
                });
              }
              return JSON.stringify(steps);
            }
            """))!;
    }

    /// <summary>The address of the HTTP API of a node.</summary>
    public Uri AddressOf(int node) => new($"http://127.0.0.1:{8000 + _offset + node}");

    /// <summary>Fails if the page is higher than its window.</summary>
    public static async Task FitsWithoutScrolling(IPage page) => Assert.True(
        await page.EvaluateAsync<bool>("() => document.documentElement.scrollHeight <= innerHeight"),
        "three nodes do not fit into the window");

    /// <summary>Makes a screenshot of the page.</summary>
    public static Task Shoot(IPage page, string name, bool whole = false) =>
        page.ScreenshotAsync(new() { Path = Path.Combine(Pictures, $"{name}.png"), FullPage = whole });

    /// <summary>Replaces the picture in the README by a screenshot.</summary>
    public static void ShowInReadme(string name) => File.Copy(
        Path.Combine(Pictures, $"{name}.png"),
        Path.Combine(Repository.Root, "Raft.Actors", "AspNetCore", "Dashboard", "dashboard.png"), overwrite: true);

    private async Task<FeedState?> StateOf(int node)
    {
        using var http = new HttpClient();
        using var reader = new StreamReader(await http.GetStreamAsync(new Uri(AddressOf(node), "/v1/events")));
        await reader.ReadLineAsync();
        await reader.ReadLineAsync();
        var first = await reader.ReadLineAsync();
        return JsonSerializer.Deserialize(first!["data: ".Length..], FeedJson.Bodies.FeedFrame)!.State;
    }

    private static string MakePictures()
    {
        // In the folder of the project, for every build folder.
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && folder.Name != "Raft.Specs")
            folder = folder.Parent;
        return Directory.CreateDirectory(Path.Combine(
            folder?.FullName ?? AppContext.BaseDirectory, "TestResults", "dashboard")).FullName;
    }
}

/// <summary>What the page shows after one step of a replay.</summary>
/// <param name="Note">What has happened in the step.</param>
/// <param name="Header">The leader in the page's header.</param>
/// <param name="Leaders">The leaders in the ring.</param>
/// <param name="Cuts">The number of broken links in the ring.</param>
internal sealed record ReplayStep(string Note, string Header, IReadOnlyList<string> Leaders, int Cuts);
