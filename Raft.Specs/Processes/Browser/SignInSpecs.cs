using Microsoft.Playwright;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Browser;

/// <summary>The page of a node that needs tokens, in a real browser.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class SignInSpecs : IAsyncLifetime
{
    private const string Reader = "reader-0123456789";

    private readonly TempFolder _folder = TempFolder.Create("sign-in");
    private readonly int _port = FreePort.Next();
    private readonly List<string> _complaints = [];
    private HostProcess? _node;
    private Chromium? _browser;

    public async Task InitializeAsync()
    {
        if (BrowserFactAttribute.Path is null)
            return;
        var config = Path.Combine(_folder, "node.conf");
        await File.WriteAllTextAsync(config, $$"""
            raft.node = node-1
            raft.members.node-1 = "127.0.0.1:{{FreePort.Next()}}"
            raft.host.http.port = {{_port}}
            raft.host.http.tokens.read = [ "{{Reader}}" ]
            """);
        _node = HostProcess.Start("node", "--config", config, "--data", _folder);
        _browser = await Chromium.Start();
        await _node.WaitForOutput("node-1 listens");
        await _node.WaitForOutput("node-1 leads");
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null)
            await _browser.DisposeAsync();
        if (_node is not null)
            await _node.DisposeAsync();
        _folder.Dispose();
    }

    [BrowserFact]
    public async Task The_page_asks_for_a_token_until_it_is_valid()
    {
        var page = await _browser!.NewPage();
        page.Console += (_, message) =>
        {
            // The spec expects the errors about refused requests.
            if (message.Type == "error" && !message.Text.Contains("401", StringComparison.Ordinal)
                && !message.Text.Contains("403", StringComparison.Ordinal))
                _complaints.Add(message.Text);
        };
        page.PageError += (_, error) => _complaints.Add(error);
        await page.GotoAsync($"http://127.0.0.1:{_port}/");

        await page.FillAsync("#token", "a-wrong-0123456789");
        await page.PressAsync("#token", "Enter");
        await Assertions.Expect(page.Locator("#sign-in-why")).ToHaveTextAsync("The token is not valid.");
        await page.FillAsync("#token", Reader);
        await page.PressAsync("#token", "Enter");

        await Assertions.Expect(page.Locator("#fact-leader")).ToHaveTextAsync("node-1");
        await page.ReloadAsync();
        await Assertions.Expect(page.Locator("#fact-leader")).ToHaveTextAsync("node-1");
        Assert.False(await page.IsVisibleAsync("#sign-in"));
        await page.FillAsync("#key", "ana");
        await page.ClickAsync("button[value=set]");
        await Assertions.Expect(page.Locator("#result")).ToHaveTextAsync(
            new System.Text.RegularExpressions.Regex("may read; this request needs a token that may write"));
        await page.ClickAsync("#forget");
        await Assertions.Expect(page.Locator("#sign-in")).ToBeVisibleAsync();
        Assert.Empty(_complaints);
    }
}
