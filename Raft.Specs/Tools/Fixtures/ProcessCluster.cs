using System.Text;
using System.Text.Json;
using Raft.Actors.Memory;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>
/// A cluster of real Raft.Host processes on free ports, in its own folder. Its configuration is that of a user: a few
/// lines for each node, which include <c>hocon/common.conf</c>.
/// </summary>
internal sealed class ProcessCluster : IAsyncDisposable
{
    // An election takes some seconds, and a process starts in one. The rest is for a busy machine: with builds and
    // other runs, three processes once needed 160 s.
    public static readonly TimeSpan MaxWait = Wait.Limit;

    // A leader that waits for a processor does not lose its leadership. A single node does not need this.
    public const string PatientElections =
        "raft { heartbeat-interval = 200ms, election-timeout { min = 1500ms, max = 3000ms } }\n";

    // The settings of a user, instead of those for specs on a busy machine.
    public const string UsualElections =
        "raft { heartbeat-interval = 100ms, election-timeout { min = 500ms, max = 1000ms } }\n";

    // A node's default limit is shorter than a stall and an election on a busy machine.
    private const string Patiently = "?timeout=30s";

    private readonly HttpClient _http = new() { Timeout = MaxWait };
    private readonly int[] _httpPorts;
    private readonly int[] _peerPorts;
    private readonly HostProcess?[] _processes;
    private readonly HashSet<HostProcess> _withoutHeapCheck = [];      // verified, or of a version without the metric
    private long _heapBytes;

    private ProcessCluster(int size)
    {
        Folder = TempFolder.Create("cluster");
        _httpPorts = [.. Enumerable.Range(0, size).Select(_ => FreePort.Next())];
        _processes = new HostProcess?[size];
        _peerPorts = [.. Enumerable.Range(0, size).Select(_ => FreePort.Next())];
    }

    private ProcessCluster(int founders, int spare)
        : this(founders + spare)
    {
        var members = Enumerable.Range(1, founders).Select(n => $"  node-{n} = \"{PeerAddressOf(n)}\"\n");
        File.WriteAllText(
            Path.Combine(Folder, "members.conf"),
            $"include \"{Hocon("common.conf")}\"\nraft.members {{\n{string.Concat(members)}}}\n"
                + (founders > 1 ? PatientElections : ""));
        for (var n = 1; n <= Size; n++)
            File.WriteAllText(
                ConfigOf(n),
                $"include \"members.conf\"\nraft.node = node-{n}\nraft.host.http.port = {_httpPorts[n - 1]}\n"
                    + (n > founders ? $"raft.join = on\nraft.members.node-{n} = \"{PeerAddressOf(n)}\"\n" : ""));
    }

    public TempFolder Folder { get; }

    public string Data => Path.Combine(Folder, "data");

    public int Size => _processes.Length;

    public IEnumerable<int> Running => Enumerable.Range(1, Size).Where(n => IsRunning(_processes[n - 1]));

    public HostProcess this[int node] =>
        _processes[node - 1] ?? throw new InvalidOperationException($"node-{node} was not started");

    /// <summary>Starts a cluster and waits for its leader.</summary>
    /// <param name="founders">The number of first members. They are nodes 1 to this number.</param>
    /// <param name="spare">The number of further nodes that a spec can start and add.</param>
    /// <param name="more">More options for all nodes.</param>
    public static async Task<ProcessCluster> Start(int founders, int spare = 0, params string[] more)
    {
        var cluster = new ProcessCluster(founders, spare);
        for (var n = 1; n <= founders; n++)
            cluster.Start(n, more);
        await cluster.Leader();
        return cluster;
    }

    /// <summary>The limit of <c>Until</c>.</summary>
    public TimeSpan Patience { get; set; } = MaxWait;

    /// <summary>Environment variables of the nodes that start after this.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>Limits the heap of the nodes that start after this. <see cref="Leader"/> verifies it.</summary>
    public void LimitHeap(long bytes) =>
        (_heapBytes, Variables["DOTNET_GCHeapHardLimit"]) = (bytes, $"{bytes:X}");  // the native program ignores 0x…

    /// <summary>Sets the token for all later requests.</summary>
    public void Show(string token) => _http.DefaultRequestHeaders.Add("Authorization", $"Bearer {token}");

    public static ProcessCluster Prepare(int size, int spare = 0) => new(size, spare);

    /// <summary>Prepares nodes that know their own address and that of node 1. Starts none.</summary>
    /// <param name="size">The number of nodes.</param>
    /// <param name="more">More settings for all nodes, as HOCON.</param>
    public static ProcessCluster PrepareWithOneSeed(int size, string more)
    {
        var cluster = new ProcessCluster(size);
        for (var n = 1; n <= size; n++)
            File.WriteAllText(cluster.ConfigOf(n), $"""
                include "{Hocon("common.conf")}"
                include "{Hocon("cluster.conf")}"
                akka.cluster.seed-nodes = ["{cluster.RemoteAddressOf(1)}"]
                raft.node = node-{n}
                raft.members.node-{n} = "{cluster.PeerAddressOf(n)}"
                raft.host.http.port = {cluster._httpPorts[n - 1]}
                {PatientElections}{more}
                """);
        return cluster;
    }

    public void Start(int node, params string[] more) =>
        _processes[node - 1] = HostProcess.StartWith(
            Variables, ["node", "--config", ConfigOf(node), "--data", Data, .. more]);

    /// <summary>Starts a node with another command before it.</summary>
    public void StartAfter(string[] command, int node, params string[] more) => _processes[node - 1] =
        HostProcess.StartAfter(command, ["node", "--config", ConfigOf(node), "--data", Data, .. more]);

    /// <summary>Starts a node with the program of another version, or with the present one for null.</summary>
    public void StartProgram(int node, string? program)
    {
        if (program is null)
            Start(node);
        else
            _withoutHeapCheck.Add(_processes[node - 1] = HostProcess.StartVersion(
                program, Variables, "node", "--config", ConfigOf(node), "--data", Data));
    }

    public string ConfigOf(int node) => Path.Combine(Folder, $"node-{node}.conf");

    /// <summary>The size of all files of a node.</summary>
    public long DataBytesOf(int node) => Folders.BytesIn(Path.Combine(Data, $"node-{node}"));

    public string JournalOf(int node) => Path.Combine(Data, $"node-{node}", "journal.db");

    public Uri AddressOf(int node) => new($"http://127.0.0.1:{_httpPorts[node - 1]}");

    /// <summary>The address of a node for its peers.</summary>
    public string PeerAddressOf(int node) => $"127.0.0.1:{_peerPorts[node - 1]}";

    /// <summary>The address of a node's actor system.</summary>
    public string RemoteAddressOf(int node) => $"akka.tcp://raft@{PeerAddressOf(node)}";

    /// <summary>The addresses of the nodes for <c>--nodes</c>.</summary>
    public string Nodes => string.Join(',', Enumerable.Range(1, Size).Select(AddressOf));

    public ClusterClient Client(TimeSpan timeout) => new([.. Enumerable.Range(1, Size).Select(AddressOf)], timeout);

    /// <summary>Waits until all running nodes know the same leader. Returns its number.</summary>
    public async Task<int> Leader()
    {
        var leader = await CommonLeader();
        foreach (var node in Running.Where(node => _heapBytes > 0 && _withoutHeapCheck.Add(this[node])))
        {
            // A follower can know its leader before it has any data, and refuses requests until then.
            await Wait.Until($"node-{node} has data", async () =>
            {
                using var response = await _http.GetAsync(new Uri(AddressOf(node), "/metrics"));
                return response.StatusCode != System.Net.HttpStatusCode.ServiceUnavailable;
            });
            var metrics = MetricsSample.Read(await Metrics(node));
            Assert.Equal(MemoryShare.Clients.Of(_heapBytes), metrics.Sum("raft_memory_limit_bytes", "\"clients\""));
        }

        return leader;
    }

    private Task<int> CommonLeader() => Until("every running node knows of the same leader", async () =>
    {
        var views = await Task.WhenAll(Running.Select(Status));
        var leaders = views.Select(view => view?.Leader).Distinct().ToList();
        return leaders is [{ } leader] && views.Any(view => view!.Node == leader && view.Role == "leader")
            ? int.Parse(leader["node-".Length..], null)
            : (int?)null;
    });

    /// <summary>Fails if a node ended by itself. The message has its output.</summary>
    private void CheckNoNodeEnded()
    {
        for (var node = 1; node <= Size; node++)
        {
            if (_processes[node - 1] is { HasExited: true, WasEnded: false } gone)
                throw new InvalidOperationException($"node-{node} ended by itself:\n{gone.Output}{gone.Error}");
        }
    }

    public async Task<StatusBody?> Status(int node)
    {
        try
        {
            using var response = await _http.GetAsync(new Uri(AddressOf(node), "/v1/status"));
            return response.IsSuccessStatusCode
                ? JsonSerializer.Deserialize(await response.Content.ReadAsByteArrayAsync(), ApiJson.Bodies.StatusBody)
                : null;
        }
        catch (Exception broken) when (broken is HttpRequestException or System.Net.Sockets.SocketException)
        {
            return null;
        }
    }

    /// <summary>The metrics of a node in the format of Prometheus.</summary>
    public Task<string> Metrics(int node) => _http.GetStringAsync(new Uri(AddressOf(node), "/metrics"));

    public async Task<HttpResponseMessage> Put(int node, string key, string value, string query = Patiently) =>
        await _http.PutAsync(
            new Uri(AddressOf(node), $"/v1/kv/{key}{query}"), new ByteArrayContent(Encoding.UTF8.GetBytes(value)));

    /// <summary>Sends a request to one node. Returns the status and the JSON.</summary>
    public async Task<(int Status, JsonElement Body)> Send(
        int node, HttpMethod method, string path, string body = "", params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(method, new Uri(AddressOf(node), path))
        {
            Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body)),
        };
        foreach (var (name, value) in headers)
            request.Headers.Add(name, value);
        using var response = await _http.SendAsync(request);
        return ((int)response.StatusCode,
            JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync()).RootElement);
    }

    /// <summary>The value of a key on a node, or null if the key does not exist.</summary>
    public async Task<string?> Get(int node, string key, string query = Patiently)
    {
        using var response = await _http.GetAsync(new Uri(AddressOf(node), $"/v1/kv/{key}{query}"));
        if (response.StatusCode == System.Net.HttpStatusCode.NotFound)
            return null;
        response.EnsureSuccessStatusCode();
        return JsonSerializer.Deserialize(
            await response.Content.ReadAsByteArrayAsync(), ApiJson.Bodies.ItemBody)!.Value;
    }

    /// <summary>Waits up to a limit for a result of real processes.</summary>
    public async Task<T> Until<T>(string what, Func<Task<T?>> look)
        where T : struct
    {
        return await Wait.For(what, () =>
        {
            if (!_processes.Any(IsRunning))
                throw new TimeoutException($"All nodes have ended, and it is not true that {what}.\n{Logs()}");
            CheckNoNodeEnded();
            return look();
        }, Logs, Patience);
    }

    /// <summary>The output of all nodes.</summary>
    public string Logs() => string.Join('\n', Enumerable.Range(1, Size).Where(n => _processes[n - 1] is not null)
        .Select(n => $"node-{n}, {(IsRunning(this[n]) ? "running" : "ended")}:\n{this[n].Output}{this[n].Error}"));

    /// <summary>Waits up to a limit until a condition holds.</summary>
    public Task Until(string what, Func<Task<bool>> holds) =>
        Until(what, async () => await holds() ? true : (bool?)null);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            if (process is not null)
                await process.DisposeAsync();
        }
        _http.Dispose();
        Folder.Dispose();
    }

    private static bool IsRunning(HostProcess? process) => process is { HasExited: false };

    private static string Hocon(string file)
    {
        var copied = Path.Combine(Path.GetDirectoryName(typeof(ClusterClient).Assembly.Location)!, "hocon", file);
        return copied.Replace('\\', '/');
    }
}
