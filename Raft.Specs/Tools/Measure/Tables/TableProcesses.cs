using System.Text.Json;
using Raft.Specs.Tools.Fixtures;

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

    /// <summary>Whether the next processes get the release with a migration.</summary>
    public bool Migrates { get; set; }

    /// <summary>A compiled <see cref="ReservationService"/> to run instead, or null.</summary>
    public string? Program { get; set; }

    /// <summary>More HOCON for the next processes.</summary>
    public string Hocon { get; set; } = "";

    public string DataOf(int node) => Path.Combine(Folder, $"n{node}");

    public string AddressOf(int node) => $"127.0.0.1:{_peers[node]}";

    public Task Start(int node)
    {
        File.WriteAllText($"{DataOf(node)}.json", JsonSerializer.Serialize(new
        {
            urls = UrlOf(node),
            migrates = Migrates,
            raft = new
            {
                node = $"n{node}",
                members = Enumerable.Range(0, founders).Union([node]).ToDictionary(one => $"n{one}", AddressOf),
                dataFolder = DataOf(node),
                founders = "none",
                hocon = Hocon,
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
        await Run("bootstrap");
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

    public Task<ReservationService.Facts[]> Facts() =>
        Task.WhenAll(Running.Keys.Select(node => Get<ReservationService.Facts>(node, "facts")));

    public Task<T> AtLeader<T>(string path) => At<T>(isLeader: true, path);

    public async Task<T> At<T>(bool isLeader, string path) =>
        await Get<T>(Math.Max(0, Array.FindIndex(await Facts(), node => node.Leads == isLeader)), path);

    /// <summary>Runs a command of the program <c>raft</c> on the group.</summary>
    public Task Operate(params string[] arguments) => Run([.. arguments, "--group", ReservationService.Group]);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in Running.Values)
            await process.DisposeAsync();
        _client.Dispose();
        Folder.Dispose();
    }

    private async Task Run(params string[] arguments)
    {
        await using var raft = HostProcess.Start([.. arguments, "--nodes", $"{UrlOf(0)}/raft", "--timeout", "30m"]);
        Assert.True(await raft.Exit(_client.Timeout) == 0, $"raft {arguments[0]}: {raft.Output}{raft.Error}");
    }

    private string UrlOf(int node) => $"http://127.0.0.1:{_http[node]}";
}
