using System.Net;
using Microsoft.Playwright;
using Raft.Specs.Processes.Browser;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The same in a real browser with a foreign web page. Its user can reach a node.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ForeignPageBrowserSpecs : IAsyncLifetime
{
    private const string Evil = "evil.example";

    // Sends a request with each method, with a form and for an image. A request that the browser does not send counts
    // as blocked.
    private const string Attack =
        """
        async node => {
          const answers = [];
          for (const [method, path] of [['GET', 'kv'], ['PUT', 'kv/stolen'], ['DELETE', 'kv/a'], ['POST', 'sessions'],
                                        ['GET', 'backup'], ['POST', 'leader/transfer'], ['DELETE', 'members/node-1']]) {
            for (const mode of ['cors', 'no-cors']) {
              const body = method === 'GET' ? undefined : 'x';
              try { answers.push((await fetch(`${node}/v1/${path}`, { method, mode, body })).status); }
              catch { answers.push('blocked'); }
            }
          }
          await new Promise(done => {
            const image = new Image();
            image.onload = image.onerror = done;
            image.src = `${node}/v1/kv/a?raw`;
          });
          return answers.map(String);
        }
        """;

    private SecuredServer? _server;
    private Chromium? _browser;

    public async Task InitializeAsync()
    {
        if (BrowserFactAttribute.Path is null)
            return;
        _server = await SecuredServer.Start(settings => settings with { Address = IPAddress.Any });
        // Some browsers ask the user before a page can reach this machine. Not all do, and the user may agree.
        _browser = await Chromium.Start(
            $"--host-resolver-rules=MAP {Evil} 127.0.0.1",
            "--disable-features=LocalNetworkAccessChecks,BlockInsecurePrivateNetworkRequests");
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null)
            await _browser.DisposeAsync();
        if (_server is not null)
            await _server.DisposeAsync();
    }

    [BrowserFact]
    public async Task A_page_whose_host_name_now_resolves_to_the_node_cannot_read_or_write()
    {
        var port = _server!.Address.Port;
        var page = await Open($"http://{Evil}:{port}/");

        var answers = await page.EvaluateAsync<string[]>(Attack, "");

        // The browser does not send some methods without a preflight request.
        Assert.Equal(["421", "blocked"], answers.Distinct().Order(StringComparer.Ordinal));
        Assert.Empty(_server.Store.Timeouts);
    }

    [BrowserFact]
    public async Task A_page_of_another_site_cannot_read_or_write()
    {
        var page = await Open($"http://{Evil}/");

        var answers = await page.EvaluateAsync<string[]>(Attack, $"http://127.0.0.1:{_server!.Address.Port}");

        // 0 is an answer that the page cannot read.
        Assert.All(answers, answer => Assert.Contains(answer, new[] { "blocked", "0" }));
        Assert.Empty(_server.Store.Timeouts);
    }

    /// <summary>Opens a page from its own server, before its host name resolves to the node.</summary>
    private async Task<IPage> Open(string address)
    {
        var page = await _browser!.NewPage();
        await page.RouteAsync(address, route => route.FulfillAsync(new() { ContentType = "text/html", Body = "<p>" }));
        await page.GotoAsync(address);
        return page;
    }
}
