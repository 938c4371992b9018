using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Raft.AspNetCore;
using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Six <see cref="PlacedProcess"/>, h1 to h6, in three zones. Their network can be cut.</summary>
internal sealed class PlacedProcesses : IAsyncDisposable
{
    public const int Size = 6;

    public static readonly TimeSpan DeadServer = TimeSpan.FromSeconds(20);

    private readonly TempFolder _folder = TempFolder.Create("placed");
    private readonly int[] _ports = NewPorts(), _httpPorts = NewPorts();
    private readonly HostProcess?[] _hosts = new HostProcess?[Size];
    private readonly Network _network;

    public PlacedProcesses() =>
        _network = new(_ports, host => _hosts[host - 1] is { HasExited: false } process ? process.Id : null);

    public HttpClient Http { get; } = new() { Timeout = TimeSpan.FromMinutes(1) };

    public string Backups => Path.Combine(_folder, "backups");

    public IEnumerable<int> Running =>
        Enumerable.Range(1, Size).Where(host => _hosts[host - 1] is { HasExited: false });

    public static string ZoneOf(int host) => $"zone-{"abc"[(host - 1) % 3]}";

    public string UrlOf(int host) => $"http://127.0.0.1:{_httpPorts[host - 1]}";

    public string FolderOf(int host) => Path.Combine(_folder, $"h{host}");

    /// <summary>Writes a host's settings, and returns their file.</summary>
    public string Configure(int host, bool takesBackups = false)
    {
        var raft = new JsonObject
        {
            ["node"] = $"h{host}",
            ["dataFolder"] = FolderOf(host),
            ["founders"] = "none",
            ["autopilot"] = new JsonObject
            {
                ["enabled"] = true,
                ["replicas"] = 3,
                ["deadServer"] = $"{DeadServer.TotalSeconds}s",
            },
        };
        if (takesBackups)
            raft["backup"] = new JsonObject { ["every"] = "15s", ["folder"] = Backups, ["keep"] = 100 };
        File.WriteAllText($"{FolderOf(host)}.json", new JsonObject
        {
            ["url"] = UrlOf(host),
            ["port"] = _ports[host - 1],
            ["publicPort"] = _network.PortOf(host),
            ["zone"] = ZoneOf(host),
            ["seeds"] = string.Join(',', Enumerable.Range(1, 3).Select(seed =>
                $"akka.tcp://{PlacedProcess.Set}@127.0.0.1:{_network.PortOf(seed)}")),
            ["raft"] = raft,
        }.ToJsonString());
        return $"{FolderOf(host)}.json";
    }

    public async Task Start(int host, bool takesBackups = false)
    {
        await Kill(host);
        var process = _hosts[host - 1] = HostProcess.StartSpecs(PlacedProcess.Verb, Configure(host, takesBackups));
        await Until($"h{host} listens", async () => process.HasExited || await Placement(host) is not null);
        Assert.False(process.HasExited, LastLines(process));
    }

    public async Task Kill(int host)
    {
        if (Interlocked.Exchange(ref _hosts[host - 1], null) is { } process)
            await process.DisposeAsync();
    }

    /// <summary>Stops a host as a service manager does.</summary>
    public async Task Stop(int host)
    {
        _hosts[host - 1]!.CloseInput();
        await _hosts[host - 1]!.Exit(Wait.Limit);
        await Kill(host);
    }

    public void CutOff(int[] hosts) => _network.Cut(
        from inside in hosts
        from outside in Enumerable.Range(1, Size).Except(hosts)
        from direction in new[] { (inside, outside), (outside, inside) }
        select direction);

    public void Heal() => _network.Heal();

    /// <summary>Runs the raft command against a host.</summary>
    public Task<CliRun> Raft(int host, params string[] arguments) =>
        CliRun.RunPatiently([.. arguments, "--nodes", $"{UrlOf(host)}/raft"]);

    /// <summary>What a host knows of the placement, or null if it does not say.</summary>
    public async Task<PlacementBody?> Placement(int host)
    {
        await Task.Delay(200);
        try
        {
            var json = await Http.GetStringAsync($"{UrlOf(host)}/raft/sets/{PlacedProcess.Set}/v1/placement");
            return JsonSerializer.Deserialize(json, SetJson.Bodies.PlacementBody);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>Waits until the running hosts have all replicas, and nothing is left to do.</summary>
    public async Task<PlacementBody> Settled()
    {
        PlacementBody? seen = null;
        await Until("the set has settled", async () =>
            (seen = await Placement(Running.First())) is { State: "settled" }
            && seen.Hosts.Where(host => host.State == "up").ToList() is var up && up.Count == Running.Count()
            && up.Sum(host => host.Replicas) == 3 * PlacedProcess.Shards, () => $"{seen?.Summary}");
        return seen!;
    }

    public async Task<(long Heap, long Disk)> Needs(int host) => (
        long.Parse(await Http.GetStringAsync($"{UrlOf(host)}/heap"), CultureInfo.InvariantCulture),
        Folders.BytesIn(FolderOf(host)));

    public Task Until(string what, Func<Task<bool>> holds, Func<string>? evidence = null) => Wait.Until(
        what, holds, () => string.Join('\n', _hosts.Select((host, i) => $"h{i + 1}:\n{LastLines(host)}")
            .Prepend(evidence?.Invoke())));

    public async ValueTask DisposeAsync()
    {
        for (var host = 1; host <= Size; host++)
            await Kill(host);
        await _network.DisposeAsync();
        Http.Dispose();
        _folder.Dispose();
    }

    private static int[] NewPorts() => [.. Enumerable.Range(0, Size).Select(_ => FreePort.Next())];

    private static string LastLines(HostProcess? host) =>
        string.Join('\n', $"{host?.Output}{host?.Error}".Split('\n').TakeLast(30));
}
