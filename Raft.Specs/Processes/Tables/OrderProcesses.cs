using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Processes.Tables;

/// <summary>Three processes of the <see cref="OrderService"/>, their operator and their customer.</summary>
internal sealed class OrderProcesses : IAsyncDisposable
{
    public static readonly int[] All = [0, 1, 2];

    private readonly int[] _http = [.. All.Select(_ => FreePort.Next())];
    private readonly int[] _peers = [.. All.Select(_ => FreePort.Next())];
    private readonly HostProcess?[] _nodes = new HostProcess?[3];
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private int _orders, _requests;

    public TempFolder Folder { get; } = TempFolder.Create("orders");

    /// <summary>Each order as its last acknowledged command has left it.</summary>
    public ConcurrentDictionary<string, JsonObject> Acknowledged { get; set; } = new();

    /// <summary>More HOCON for the next starts.</summary>
    public string Hocon { get; set; } = "";

    private string Output => string.Join('\n', _nodes.Select(node => $"{node?.Output}{node?.Error}"));

    public async Task Found(string release)
    {
        foreach (var node in All)
            await Start(node, release);

        // A refused request can be repeated, but one that has timed out after founding cannot.
        await Task.WhenAll(All.Select(node => Reports(node, "")));
        await Operate("bootstrap", "--timeout", "4m");
        await Post("register", new { id = "ana", email = "ana@example.org" });
    }

    public async Task Start(int node, string release)
    {
        await Stop(node);
        await File.WriteAllTextAsync(SettingsOf(node), JsonSerializer.Serialize(new
        {
            urls = UrlOf(node),
            logging = new { logLevel = new { @default = "Warning", microsoft = "Error" } },
            raft = new
            {
                node = $"n{node}",
                members = All.ToDictionary(one => $"n{one}", one => $"127.0.0.1:{_peers[one]}"),
                dataFolder = DataOf(node),
                founders = "none",
                hocon = "raft { snapshot.every-entries = 50, election-timeout { min = 1s, max = 2s } }\n" + Hocon,
            },
        }));
        _nodes[node] = HostProcess.StartSpecs(UserProgram.Verb, release, SettingsOf(node));
    }

    /// <summary>Replaces one process at a time under load. No node may have a problem between two of them.</summary>
    public Task RollOut(string release) => UnderLoad(async () =>
    {
        foreach (var node in All)
        {
            await Start(node, release);
            await AllAreHealthy();
        }
    });

    public Task Rebuild(int node, string release) => UnderLoad(async () =>
    {
        await Erase(node);
        await Start(node, release);
        await Reports(node, "");
        await Operate("add", $"n{node}", $"127.0.0.1:{_peers[node]}");
    });

    public async Task Restore(string backup, string release, params string[] options)
    {
        await Task.WhenAll(All.Select(Erase));
        var restored = await CliRun.Run(
            ["restore", backup, "--config", SettingsOf(0), "--group", "orders", .. options]);
        Assert.True(restored.Code == 0, $"{restored}");
        foreach (var node in All)
            await Start(node, release);
        await Operate("hold", "--release");
        await UnderLoad(AllAreHealthy);
    }

    /// <summary>Orders until some work has ended, and then compares each node with all acknowledged orders.</summary>
    public async Task UnderLoad(Func<Task> work)
    {
        var done = work();
        while (!await Wait.Ends(done, TimeSpan.FromMilliseconds(100)))
            await Order();
        await done;
        await AllAreHealthy();
        for (var kind = 0; kind < 4; kind++)
            await Order();
        foreach (var node in All)
            await Compare(node);
    }

    public Task<CliRun> Operate(params string[] arguments) => Wait.For(
        $"raft {arguments[0]} succeeds",
        () => CliRun.RunPatiently(
        [
            .. arguments, "--nodes", $"{UrlOf(0)}/raft",
            .. arguments[0] == "bootstrap" ? [] : (string[])["--group", "orders"],
        ]),
        result => result.Code == 0);

    /// <summary>Waits until the readiness check of a node has a text.</summary>
    public Task Reports(int node, string text) => Wait.Until(
        $"n{node} reports '{text}'",
        async () => (await Try(node, "ready", null))?.Body.Contains(text, StringComparison.Ordinal) == true,
        () => Output);

    public async Task<Dictionary<string, JsonNode>> Stored(int node = 0) =>
        (await _client.GetFromJsonAsync<JsonArray>($"{UrlOf(node)}/orders"))!
        .ToDictionary(item => $"{item!["key"]}", item => item!["value"]!);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(All.Select(Stop));
        _client.Dispose();
        Microsoft.Data.Sqlite.SqliteConnection.ClearAllPools();
        Folder.Dispose();
    }

    private Task AllAreHealthy() => Task.WhenAll(All.Select(node => Reports(node, "Healthy")));

    public async Task Order()
    {
        var (id, lines) = ($"o{++_orders}", new[] { new { sku = "tea", count = 3, price = 29.99m } });
        var receipt = await Post("place", new { id, customer = "ana", lines, vatPercent = 19 });
        string[] steps = (_orders % 4) switch { 0 => ["pay", "refund"], 1 => ["remind"], 2 => ["pay"], _ => [] };
        foreach (var step in steps)
            receipt = await Post(step, new { id });
        Acknowledged[id] = receipt["order"]!.AsObject();
    }

    // A release shows only the properties that it has. An effect and a migration change theirs after the reply.
    private async Task Compare(int node)
    {
        var stored = await Stored(node);
        Assert.Equal(Acknowledged.Keys.Order(), stored.Keys.Order());
        Assert.Empty(
            from order in Acknowledged
            from value in order.Value
            where value is { Key: not "isInvoiced", Value: not null }
                && stored[order.Key].AsObject().ContainsKey(value.Key)
                && !JsonNode.DeepEquals(value.Value, stored[order.Key][value.Key])
            select $"{value} of {order.Key} is {stored[order.Key][value.Key]} on n{node}");
        Assert.Equal(
            stored.Where(order => $"{order.Value["stage"]}" == "Open").Select(order => order.Key).Order(),
            (await _client.GetFromJsonAsync<string[]>($"{UrlOf(node)}/unpaid"))!.Order());
    }

    /// <summary>Repeats a command through one ready node after another, as its key allows.</summary>
    public async Task<JsonNode> Post(string path, object command)
    {
        var (status, body) = await Wait.For<(HttpStatusCode, string)>(
            $"{path} has an outcome",
            async () => ++_requests % 3 is var node && await Try(node, "ready", null) is (HttpStatusCode.OK, _)
                && await Try(node, path, command) is (not HttpStatusCode.ServiceUnavailable, _) answer ? answer : null,
            () => Output);
        Assert.True(status == HttpStatusCode.OK, $"{path}: {status} {body}\n{Output}");
        return JsonNode.Parse(body)!;
    }

    private async Task<(HttpStatusCode Status, string Body)?> Try(int node, string path, object? command)
    {
        try
        {
            var url = $"{UrlOf(node)}/{path}";
            using var answer = await (command is null ? _client.GetAsync(url) : _client.PostAsJsonAsync(url, command));
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
        }
        catch (Exception down) when (down is HttpRequestException or System.Net.Sockets.SocketException)
        {
            return null;
        }
    }

    private async Task Stop(int node)
    {
        if (Interlocked.Exchange(ref _nodes[node], null) is { } process)
            await process.DisposeAsync();
    }

    private async Task Erase(int node)
    {
        await Stop(node);
        Directory.Delete(DataOf(node), recursive: true);
    }

    private string UrlOf(int node) => $"http://127.0.0.1:{_http[node]}";

    private string DataOf(int node) => Path.Combine(Folder, $"n{node}");

    private string SettingsOf(int node) => Path.Combine(Folder, $"n{node}.json");
}
