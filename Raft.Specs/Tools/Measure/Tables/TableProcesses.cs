using System.Text.Json;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Tools.Measure;

/// <summary>Up to three of <see cref="TableProcess"/>, with the default settings.</summary>
/// <param name="founders">How many of them are the first members.</param>
/// <param name="memoryBytes">The memory that each takes its machine to have, as in a container; or 0.</param>
internal sealed class TableProcesses(int founders, long memoryBytes = 0) : IAsyncDisposable
{
    private readonly int[] _http = [FreePort.Next(), FreePort.Next(), FreePort.Next()];
    private readonly int[] _peers = [FreePort.Next(), FreePort.Next(), FreePort.Next()];
    private readonly HttpClient _client =
        new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromHours(1) };

    public TempFolder Folder { get; } = TempFolder.Create("tables");

    public SortedDictionary<int, HostProcess> Running { get; } = [];

    /// <summary>The release of the state machine that the next processes get.</summary>
    public int Release { get; set; } = 1;

    /// <summary>The Raft.Host.dll for <see cref="Operate"/>, or null for the tested program.</summary>
    public string? Operator { get; init; }

    /// <summary>Delays the network between the nodes, which can then start only once; or null.</summary>
    public Placement? Distance { get; init; }

    /// <summary>A compiled <see cref="ReservationService"/> to run instead, or null.</summary>
    public string? Program { get; private set; }

    /// <summary>More HOCON for the next processes.</summary>
    public string Hocon { get; set; } = "";

    public string DataOf(int node) => Path.Combine(Folder, $"n{node}");

    public string AddressOf(int node) => $"127.0.0.1:{_peers[node]}";

    /// <summary>Sets <see cref="Program"/>.</summary>
    /// <param name="build">The library.</param>
    /// <param name="main">The class whose method <c>Run</c> takes the settings.</param>
    /// <param name="more">The source files that it needs beside those of <see cref="ReservationService"/>.</param>
    public void Compile(ProductBuild build, Type main, params string[] more)
    {
        var source = Path.Combine(Repository.Root, "Raft.Specs", "Tools", "Measure", "Tables");
        string[] files =
        [
            "ReservationService.cs", "Reservations.cs", "TimedCalls.cs",
            "../../../../Raft.Host/Bench/LatencyHistogram.cs", .. more,
        ];
        Program = build.Compile(
            Path.Combine(Folder, "program"), main.Name,
            [
                .. files.Select(file => File.ReadAllText(Path.Combine(source, file))),
                $"return await {main.FullName}.Run(args[0]);",
            ]);
        // The settings of .NET are those of PostgreSQL's callers, and not the tuning of the raft program.
        File.Copy(
            Path.ChangeExtension(typeof(TableProcesses).Assembly.Location, "runtimeconfig.json"),
            Path.ChangeExtension(Program, "runtimeconfig.json"), overwrite: true);
    }

    public Task Start(int node)
    {
        File.WriteAllText($"{DataOf(node)}.json", JsonSerializer.Serialize(new
        {
            urls = UrlOf(node),
            release = Release,
            raft = new
            {
                node = $"n{node}",
                members = Enumerable.Range(0, founders).Union([node]).ToDictionary(one => $"n{one}", AddressOf),
                dataFolder = DataOf(node),
                founders = "none",
                hocon = Distance is null ? Hocon
                    : $"{Hocon}\nakka.remote.dot-netty.tcp {{ port = {Distance.Relay(_peers[node])}, "
                        + $"public-port = {_peers[node]} }}",
            },
        }));

        // In a container, .NET limits its heap to three quarters of the memory.
        Dictionary<string, string> limit =
            memoryBytes == 0 ? [] : new() { ["DOTNET_GCHeapHardLimit"] = $"{memoryBytes / 4 * 3:x}" };
        var process = Running[node] = Program is null
            ? HostProcess.StartSpecs(limit, TableProcess.Verb, $"{DataOf(node)}.json")
            : HostProcess.StartVersion(Program, limit, $"{DataOf(node)}.json");
        process.Follow(line => File.AppendAllLines($"{DataOf(node)}.log", [line]));
        return Responds(node, "facts");
    }

    public async Task Bootstrap()
    {
        await Task.WhenAll(Enumerable.Range(0, founders).Select(Start));
        await Run(null, "bootstrap");
        await Responds(0, "ready");
    }

    public async Task Kill(int node)
    {
        Running.Remove(node, out var process);
        await process!.Kill();
        await process.DisposeAsync();
    }

    public Task Responds(int node, string path) => Wait.Until(
        $"n{node} serves /{path}", async () => await Record.ExceptionAsync(() => Get<object>(node, path)) is null,
        () => Running[node].Output + Running[node].Error);

    public async Task<T> Get<T>(int node, string path) => (await _client.GetFromJsonAsync<T>($"{UrlOf(node)}/{path}"))!;

    public async Task Post(int node, string path)
    {
        using var answer = await _client.PostAsync($"{UrlOf(node)}/{path}", null);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    public Task<ReservationService.Facts[]> Facts() =>
        Task.WhenAll(Running.Keys.Select(node => Get<ReservationService.Facts>(node, "facts")));

    public Task<T> AtLeader<T>(string path) => At<T>(isLeader: true, path);

    public async Task<T> At<T>(bool isLeader, string path) =>
        await Get<T>(Math.Max(0, Array.FindIndex(await Facts(), node => node.Leads == isLeader)), path);

    /// <summary>Runs a command of the program <c>raft</c> on the group.</summary>
    public Task Operate(params string[] arguments) =>
        Run(Operator, [.. arguments, "--group", ReservationService.Group]);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in Running.Values)
            await process.DisposeAsync();
        _client.Dispose();
        Folder.Dispose();
    }

    private async Task Run(string? program, params string[] arguments)
    {
        string[] all = [.. arguments, "--nodes", $"{UrlOf(0)}/raft", "--timeout", "30m"];
        await using var raft = program is null ? HostProcess.Start(all) : HostProcess.StartVersion(program, all);
        Assert.True(await raft.Exit(_client.Timeout) == 0, $"raft {arguments[0]}: {raft.Output}{raft.Error}");
    }

    private string UrlOf(int node) => $"http://127.0.0.1:{_http[node]}";
}
