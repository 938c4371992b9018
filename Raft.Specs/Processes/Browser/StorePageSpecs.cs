using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Processes.Browser.DemoPage;

namespace Raft.Specs.Processes.Browser;

/// <summary>The store on the page of one node, in a real browser.</summary>
public sealed class StorePageSpecs(StorePageSpecs.OneNode node) : IClassFixture<StorePageSpecs.OneNode>
{
    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_value_that_the_field_would_change_is_not_written()
    {
        (string Key, byte[] Value, string Query, string Why)[] items =
        [
            ("a/binary", [0x6B, 0x38, 0, 0xFF], "", "is not text"),
            ("a/lines", "line 1\nline 2\n"u8.ToArray(), "", "has several lines"),
            ("a/lock", "me"u8.ToArray(), "?ttl=1h", "has a TTL"),
        ];
        foreach (var (key, value, query, _) in items)
            await node.Put(key + query, value);
        var page = await node.Open();

        foreach (var (key, value, _, why) in items)
        {
            var index = await node.IndexOf(key);
            await page.ClickAsync($"#items button:text('{key}')");
            await page.Keyboard.PressAsync("Enter");

            await Shows(page, "#result", $"Nothing was written. {key} is read-only here: it {why}");
            Assert.False(await page.IsEditableAsync("#value"));
            Assert.Equal(value, await node.Get(key));
            Assert.Equal(index, await node.IndexOf(key));
        }

        await Shoot(page, "read-only");
        Assert.Empty(node.Complaints);
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_value_that_the_page_has_not_shown_is_replaced_or_deleted_only_after_a_question()
    {
        await node.Put("b", "1"u8.ToArray());
        var page = await node.Open();
        await page.FillAsync("#key", "b");
        await page.FillAsync("#value", "mine");

        await page.DblClickAsync("button[value=set]", new() { Delay = 100 });
        await Shows(page, "#result", "Nothing was written. Press Set again to replace it: b = 1,");
        await node.Put("b", "2"u8.ToArray());
        await page.ClickAsync("button[value=set]");
        await Shows(page, "#result", "Nothing was written. Press Set again to replace it: b = 2,");
        Assert.Equal("2"u8.ToArray(), await node.Get("b"));
        await page.ClickAsync("button[value=set]");
        await Shows(page, "#result", "b = mine, committed");

        await node.Put("b", "3"u8.ToArray());
        await page.ClickAsync("button[value=delete]");
        await Shows(page, "#result", "Press Delete again to delete it: b = 3,");
        await page.PressAsync("#key", "Enter");
        await Shows(page, "#result", "Nothing was written. Press Set again to replace it: b = 3,");
        await page.ClickAsync("button[value=delete]");
        await Shows(page, "#result", "Press Delete again to delete it: b = 3,");
        Assert.Equal("3"u8.ToArray(), await node.Get("b"));
        await page.ClickAsync("button[value=delete]");
        await Shows(page, "#result", "b is deleted");
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_request_while_another_one_is_on_its_way_is_refused_beside_the_result_of_that()
    {
        var page = await node.Open();

        await page.EvaluateAsync("""
            () => {
              for (const key of [" ", "second"]) {
                document.getElementById("key").value = key;
                document.getElementById("form").requestSubmit();
              }
            }
            """);

        await Shows(page, "#result.bad", "Not sent: set second. An earlier request was on its way. ␣ = , committed");
        await Shows(page, "#items", "␣");
        await node.Delete("%20");
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_question_before_a_value_is_replaced_leaves_no_entry_in_the_log()
    {
        await node.Put("c", "1"u8.ToArray());
        var page = await node.Open();
        await page.FillAsync("#key", "c");
        await page.FillAsync("#value", "unconfirmed");

        await page.ClickAsync("button[value=set]");
        await Shows(page, "#result", "Nothing was written.");

        await node.Put("c", "later"u8.ToArray());
        await page.Locator("#rows .cell[title*='c = later']").WaitForAsync();
        Assert.Equal(0, await page.Locator("#rows .cell[title*='unconfirmed']").CountAsync());
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_store_that_no_node_has_listed_is_not_called_empty()
    {
        var page = await node.Open();
        await page.Context.RouteAsync("**/v1/events", route => route.AbortAsync());

        await page.ReloadAsync();

        await Shows(page, "#story", "No node responds.");
        Assert.False(await page.IsVisibleAsync("#empty"));
        Assert.Equal("", await Text(page, "#listed"));
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_paste_of_several_lines_and_a_key_with_a_NUL_byte_are_refused_with_the_reason()
    {
        var page = await node.Open();
        await page.Context.GrantPermissionsAsync(["clipboard-read", "clipboard-write"]);
        await page.EvaluateAsync(@"() => navigator.clipboard.writeText('one\ntwo')");

        await page.PressAsync("#value", "ControlOrMeta+V");

        await Shows(page, "#result", "Nothing was pasted");
        Assert.Equal("", await page.InputValueAsync("#value"));

        await page.EvaluateAsync(@"() => document.getElementById('key').value = 'k\0z'");
        await page.ClickAsync("button[value=get]");

        await Shows(page, "#result", "A path cannot have a key with a NUL byte");
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Keys_are_browsed_by_prefix_with_their_number_their_TTL_and_their_history()
    {
        await Parallel.ForAsync(0, 130, async (number, _) => await node.Put($"many/{number:000}", [(byte)'1']));
        await node.Put("many/120", "second"u8.ToArray());
        await node.Put("many/120?ttl=2h", "third"u8.ToArray());
        var page = await node.Open();
        await Shows(page, "#listed", "100 of 13");

        await page.ClickAsync("#browse");
        await page.FillAsync("#prefix", "many/");
        await Shows(page, "#found", "100 of 130 keys");
        await page.ClickAsync("#page-next");
        await Shows(page, "#found", "30 of 130 keys, page 2");
        await page.ClickAsync("#found-items button:text('many/120')");

        await Shows(page, "#detail-facts", " of 2 h left");
        Assert.Equal("third", await Text(page, "#detail-value"));
        Assert.Equal(["second", "1"], await page.Locator("#history td:first-child").AllTextContentsAsync());
        Assert.False(await page.IsVisibleAsync("#detail-edit"));
        await Shoot(page, "browse");
        await page.SetViewportSizeAsync(390, 844);
        await Shoot(page, "browse-phone");
        await page.ClickAsync("#browser form button");
        Assert.False(await page.IsVisibleAsync("#browser"));
        Assert.Empty(node.Complaints);
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_page_shows_the_version_the_size_and_the_alarm_of_a_full_store()
    {
        var page = await node.Open();
        await Shows(page, "#fact-size", "of 256 KiB");
        Assert.Matches(@"^\d+\.\d+\.\d+", await Text(page, ".row .version"));
        Assert.Equal("", await Text(page, "#problems"));

        await node.Put("z", Encoding.ASCII.GetBytes(new string('z', 300_000)));
        try
        {
            await Shows(page, "#problems", "raft.max-state-size");
            await Shoot(page, "full");
            await page.ClickAsync("#details");
            await Shows(page, "#health-nodes", "of 256 KiB");
            await Shoot(page, "nodes");
        }
        finally
        {
            await node.Delete("z");
        }

        await Wait.Until("the alarm ends", async () => await Text(page, "#problems") == "");
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_first_commit_index_is_not_a_peak_of_commits()
    {
        var rates = await (await node.Open()).EvaluateAsync<int[]>("""
            async () => {
              const model = new (await import("/dashboard/model.js")).Model(["a"]);
              const state = (commit) => ({ role: "leader", term: 1, log: [], commit });
              model.advance(1000);
              model.apply({ t: 2500, node: "a", frame: { state: state(882) } });
              model.apply({ t: 3500, node: "a", frame: { state: state(885) } });
              model.advance(4000);
              return model.samples.map((sample) => sample.rate);
            }
            """);

        Assert.Equal([0, 0, 3], rates);
    }

    /// <summary>A node with a small quota, and a browser.</summary>
    public sealed class OneNode : IAsyncLifetime, IDisposable
    {
        private readonly HttpClient _http = new();
        private ProcessCluster? _cluster;
        private Chromium? _browser;
        private IPage? _page;

        /// <summary>The errors of scripts.</summary>
        public List<string> Complaints { get; } = [];

        public async Task InitializeAsync()
        {
            if (BrowserFactAttribute.Path is null)
                return;
            _cluster = await ProcessCluster.Start(1, 0, "--set", "raft.max-state-size=256KiB");
            _http.BaseAddress = new Uri(_cluster.AddressOf(1), "/v1/kv/");
            _browser = await Chromium.Start();
        }

        public async Task<IPage> Open()
        {
            await (_page?.CloseAsync() ?? Task.CompletedTask);
            _page = await _browser!.NewPage(new() { ViewportSize = new() { Width = 1440, Height = 900 } });
            _page.PageError += (_, error) => Complaints.Add(error);
            await _page.GotoAsync($"{_cluster!.AddressOf(1)}");
            await Shows(_page, "#fact-leader", "node-1");
            return _page;
        }

        public async Task Put(string key, byte[] value)
        {
            using var content = new ByteArrayContent(value);
            using var response = await _http.PutAsync(new Uri(key, UriKind.Relative), content);
            response.EnsureSuccessStatusCode();
        }

        public async Task Delete(string key) => (await _http.DeleteAsync(new Uri(key, UriKind.Relative))).Dispose();

        public Task<byte[]> Get(string key) => _http.GetByteArrayAsync(new Uri($"{key}?raw", UriKind.Relative));

        public async Task<long> IndexOf(string key) => (long)(await _http.GetFromJsonAsync<JsonNode>(key))!["index"]!;

        public async Task DisposeAsync()
        {
            if (_browser is not null)
                await _browser.DisposeAsync();
            if (_cluster is not null)
                await _cluster.DisposeAsync();
        }

        public void Dispose() => _http.Dispose();
    }
}
