using System.Net;
using System.Text.Json;
using Raft.Host.Client;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Packages;

/// <summary>The samples InMemory and Conduit, copied out of the clone and built with the packed packages.</summary>
[Collection("processes")]
public sealed class SampleSpecs : IDisposable
{
    private const int Size = 3;

    /// <summary>The routes that the spec uses, for the first version of the state machine.</summary>
    private const string FirstProgram = """
        using Raft.Actors.Hosting;
        using Raft.Actors.Machines;
        using Raft.Actors.Protocol;
        using Warehouse;

        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddRaftGroup<Inventory>("inventory", builder.Configuration.GetSection("raft"));
        builder.Services.AddSingleton<ICarrier, PrintingCarrier>();
        var app = builder.Build();
        app.MapHealthChecks("/health/ready", new() { Predicate = check => check.Tags.Contains("ready") });
        app.MapPost("/stock", async (AddStock add, IRaftClient<Inventory> inventory) =>
            await inventory.TrySend(add) is var answer && answer.IsCommitted
                ? Results.Ok(new { answer.Value })
                : Results.StatusCode(answer.Outcome is CommandAnswer.Unknown ? 504 : 503));
        app.Run();
        """;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    private readonly UserFolder _folder = new();
    private readonly HttpClient _http = new(new EarlyResets(new())) { Timeout = MaxWait };
    private readonly List<(int Http, int Raft)> _ports =
        [.. Enumerable.Range(0, Size).Select(_ => (FreePort.Next(), FreePort.Next()))];

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task The_sample_passes_its_specs_and_is_upgraded_node_by_node_under_load()
    {
        await Build();
        var nodes = Enumerable.Range(0, Size).Select(node => Start(node, "first")).ToList();
        using var stop = new CancellationTokenSource();
        try
        {
            await Task.WhenAll(Enumerable.Range(0, Size).Select(Ready));
            var writers = Enumerable.Range(0, Size).Select(node => Write(node, stop.Token)).ToList();
            for (var node = 0; node < Size; node++)
            {
                await nodes[node].Kill();
                await nodes[node].DisposeAsync();
                nodes[node] = Start(node, "second");
                await Ready(node);
                await Wait.Until("the node writes", async () => (await Add(node, "step", 1)).Code == HttpStatusCode.OK);
                if (node == 0)
                    Assert.NotEqual(HttpStatusCode.OK, (await Add(node, "packs", 12)).Code);
            }

            await Wait.Until(
                "the new rule applies", async () => (await Add(0, "later packs", 12)) is (HttpStatusCode.OK, >= 12));
            await stop.CancelAsync();
            foreach (var (node, (least, most)) in (await Task.WhenAll(writers)).Index())
                Assert.InRange(await Agreed($"load-{node}"), Math.Max(1, least), most);
            Assert.Equal(0, await Agreed("packs"));
        }
        finally
        {
            await stop.CancelAsync();
            foreach (var node in nodes)
                await node.DisposeAsync();
        }
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task Conduit_passes_its_specs()
    {
        var options = await CopySamples();

        Assert.Contains("Passed!", await _folder.Dotnet(["test", "Conduit.Specs", .. options]));
    }

    /// <summary>Returns the options with which <c>dotnet</c> builds the copies.</summary>
    private async Task<string[]> CopySamples()
    {
        await _folder.Pack("Raft.Actors");
        await _folder.Pack("Raft.Actors/AspNetCore");
        await _folder.Pack("Raft.Specs/TestKit");
        const string samples = "Raft.Actors/samples/";
        foreach (var file in Repository.Files(samples, ".cs", ".csproj", ".props", ".json")
            .Where(file => !file.Path.EndsWith("packages.lock.json", StringComparison.Ordinal)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder.Path, file.Path[samples.Length..]))!);
            await _folder.Write(file.Path[samples.Length..], string.Join('\n', file.Lines));
        }

        return ["-v", "q", $"-p:RestorePackagesPath={Path.Combine(_folder.Path, "packages")}"];
    }

    private async Task Build()
    {
        var options = await CopySamples();
        Assert.Contains("Passed!", await _folder.Dotnet(["test", "InMemory.Specs", .. options]));
        await _folder.Dotnet(["build", "InMemory", "--no-restore", "-o", "second", .. options]);
        var first = await File.ReadAllTextAsync(Path.Combine(_folder.Path, "InMemory.Specs", "Version1.cs"));
        await _folder.Write("InMemory/Inventory.cs", first.Replace(".Version1;", ";", StringComparison.Ordinal));
        await _folder.Write("InMemory/Program.cs", FirstProgram);
        File.Delete(Path.Combine(_folder.Path, "InMemory", "StockWatcher.cs"));
        await _folder.Dotnet(["build", "InMemory", "--no-restore", "-o", "first", .. options]);
    }

    private HostProcess Start(int node, string version) => HostProcess.StartFile(
        "dotnet",
        [
            Path.Combine(_folder.Path, version, "InMemory.dll"), $"--urls=http://127.0.0.1:{_ports[node].Http}",
            $"--contentRoot={_folder.Path}", $"--raft:node=node-{node}", "--raft:snapshot:everyEntries=100",
            .. _ports.Select((port, i) => $"--raft:members:node-{i}=127.0.0.1:{port.Raft}"),
            $"--raft:dataFolder={Path.Combine(_folder.Path, "data", $"{node}")}", "--Logging:LogLevel:Default=Warning",
        ]);

    private Task Ready(int node) =>
        Wait.Until(
            "the node is ready",
            async () => (await Send(node, HttpMethod.Get, "health/ready", null)).Code == HttpStatusCode.OK);

    /// <summary>Adds one item at a time. Returns the least and the most that the stock can be.</summary>
    private async Task<(long Least, long Most)> Write(int node, CancellationToken stop)
    {
        var (least, most) = (0L, 0L);
        for (; !stop.IsCancellationRequested; await Task.Delay(10, CancellationToken.None))
        {
            var (code, count) = await Add(node, $"load-{node}", 1);
            if (code is HttpStatusCode.ServiceUnavailable or HttpStatusCode.NotFound)
                continue;
            most++;
            if (code != HttpStatusCode.OK)
                continue;
            Assert.InRange(count, least + 1, most);
            least = count;
        }

        return (least, most);
    }

    private async Task<long> Agreed(string sku)
    {
        var counts = new long[Size];
        for (var node = 0; node < Size; node++)
            await Wait.Until("the request succeeds", async () =>
            {
                (var code, counts[node]) = await Send(node, HttpMethod.Get, $"product?sku={sku}", null);
                return code == HttpStatusCode.OK;
            });
        return Assert.Single(counts.Distinct());
    }

    private Task<(HttpStatusCode Code, long Count)> Add(int node, string sku, int packSize)
    {
        var body = new { delivery = $"{Guid.NewGuid()}", sku, amount = 1 };
        return Send(
            node, HttpMethod.Post, "stock", packSize == 1 ? body : new { body.delivery, sku, body.amount, packSize });
    }

    /// <summary>The code is 404 if the process does not listen, and 504 if the connection breaks.</summary>
    private async Task<(HttpStatusCode Code, long Count)> Send(int node, HttpMethod method, string path, object? body)
    {
        using var request = new HttpRequestMessage(method, $"http://127.0.0.1:{_ports[node].Http}/{path}");
        request.Content = body is null ? null : JsonContent.Create(body);
        try
        {
            using var response = await _http.SendAsync(request);
            return (response.StatusCode, response.IsSuccessStatusCode && path != "health/ready"
                ? (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("value").GetInt64()
                : 0);
        }
        catch (HttpRequestException broken)
        {
            var isDown = broken.HttpRequestError == HttpRequestError.ConnectionError;
            return (isDown ? HttpStatusCode.NotFound : HttpStatusCode.GatewayTimeout, 0);
        }
    }
}
