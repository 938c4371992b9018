using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>The node processes, each with its own disk, and the relay between them.</summary>
internal sealed class ChaosCluster : IAsyncDisposable
{
    private static readonly TimeSpan LookLimit = TimeSpan.FromSeconds(1);

    private readonly HttpClient _http;
    private readonly int[] _httpPorts;
    private readonly HostProcess?[] _processes;
    private readonly StringBuilder[] _logs;
    private readonly bool[] _mayEnd;

    public ChaosCluster(int size, HttpClient http, string settings = "", Cables? cables = null)
    {
        _http = http;
        Cables = cables;
        Size = size;
        Folder = TempFolder.Create("chaos");
        _httpPorts = [.. Nodes.Select(_ => FreePort.Next())];
        _processes = new HostProcess?[size];
        _logs = [.. Nodes.Select(_ => new StringBuilder())];
        _mayEnd = new bool[size];
        var ports = Nodes.Select(_ => FreePort.Next()).ToArray();
        Network = new Network(
            ports, node => _processes[node - 1] is { HasExited: false } process ? process.Id : null, cables);
        Disks = [.. Nodes.Select(n => new SmallDisk(Path.Combine(Data, NameOf(n))))];
        Configure(ports, settings);
    }

    public int Size { get; }

    public IEnumerable<int> Nodes => Enumerable.Range(1, Size);

    public TempFolder Folder { get; }

    public Network Network { get; }

    /// <summary>The networks of the nodes, if they have their own.</summary>
    public Cables? Cables { get; }

    public IReadOnlyList<SmallDisk> Disks { get; }

    /// <summary>Nodes that ended by themselves, with their output.</summary>
    public List<string> Ended { get; } = [];

    public IReadOnlyList<Uri> Addresses => [.. Nodes.Select(AddressOf)];

    private string Data => Path.Combine(Folder, "data");

    public static string NameOf(int node) => $"node-{node}";

    public Uri AddressOf(int node) => new($"http://{HostOf(node)}:{_httpPorts[node - 1]}");

    public bool IsUp(int node) => _processes[node - 1] is { HasExited: false };

    public void Start(int node)
    {
        if (IsUp(node))
            return;
        RecordEnd(node);
        _processes[node - 1] = HostProcess.StartAfter(
            Cables?.In(node) ?? [], "node", "--config", ConfigOf(node), "--data", Data, "--stop-with-parent");
    }

    /// <summary><c>kill -9</c>.</summary>
    public async Task Kill(int node)
    {
        if (!IsUp(node))
            return;
        _mayEnd[node - 1] = true;
        await _processes[node - 1]!.Kill();
        RecordEnd(node);
    }

    /// <summary>Sends SIGTERM. Kills the process if it does not end in time.</summary>
    public async Task Stop(int node)
    {
        if (!IsUp(node))
            return;
        _mayEnd[node - 1] = true;
        if (OperatingSystem.IsWindows())
            _processes[node - 1]!.CloseInput();
        else
            _processes[node - 1]!.Signal("TERM");
        try
        {
            await _processes[node - 1]!.Exit(TimeSpan.FromSeconds(10));
        }
        catch (TimeoutException)
        {
            Ended.Add($"{NameOf(node)} did not stop within ten seconds after SIGTERM");
            await Kill(node);
        }

        RecordEnd(node);
    }

    public void Signal(int node, string name)
    {
        if (IsUp(node))
            _processes[node - 1]!.Signal(name);
    }

    /// <summary>While this is set, an end of the node is no error. A node with a full disk ends itself.</summary>
    public void MayEnd(int node, bool may) => _mayEnd[node - 1] = may;

    /// <summary>Restarts nodes that ended by themselves.</summary>
    public void RestartEnded()
    {
        foreach (var node in Nodes)
        {
            if (!IsUp(node))
                Start(node);
        }
    }

    public Task<StatusBody?> Status(int node) => Get(node, "/v1/status", ApiJson.Bodies.StatusBody);

    /// <summary>The number of the leader, or null if no node knows one.</summary>
    public async Task<int?> Leader()
    {
        var views = await Task.WhenAll(Nodes.Select(Status));
        var leader = views.Where(v => v is { Role: "leader" }).MaxBy(v => v!.Term)?.Node;
        return leader is null ? null : int.Parse(leader["node-".Length..], CultureInfo.InvariantCulture);
    }

    /// <summary>Sends a GET request to a node. Null if there is no answer of this type.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="path">The path in its HTTP API.</param>
    /// <param name="type">The type of the answer.</param>
    /// <param name="limit">The longest wait. The default is one second, for callers that repeat the request.</param>
    public Task<T?> Get<T>(int node, string path, JsonTypeInfo<T> type, TimeSpan? limit = null)
        where T : class => Get(new Uri(AddressOf(node), path), type, limit);

    private async Task<T?> Get<T>(Uri address, JsonTypeInfo<T> type, TimeSpan? limit)
        where T : class
    {
        using var patience = new CancellationTokenSource(limit ?? LookLimit);
        try
        {
            using var response = await _http.GetAsync(address, patience.Token);
            var body = await response.Content.ReadAsByteArrayAsync(patience.Token);
            return response.IsSuccessStatusCode ? JsonSerializer.Deserialize(body, type) : null;
        }
        catch (Exception broken) when (broken is HttpRequestException or OperationCanceledException or IOException)
        {
            return null;
        }
    }

    /// <summary>The keys with a prefix in the local state of a node.</summary>
    /// <param name="node">Its address.</param>
    /// <param name="prefix">The prefix.</param>
    public async Task<Dictionary<string, (string? Value, long? Index)>> Items(Uri node, string prefix)
    {
        var items = await StoredKeys.Read(
            async path => await Get(new Uri(node, path), ApiJson.Bodies.ListBody, ProcessCluster.MaxWait)
                ?? throw new InvalidOperationException($"{node} does not list its keys."),
            prefix, isLocal: true);
        return items.Values.ToDictionary(item => item.Key, item => (item.Value, (long?)item.Index));
    }

    /// <summary>The size of a node's files.</summary>
    public long DataBytesOf(int node) => Folders.BytesIn(Path.Combine(Data, NameOf(node)));

    /// <summary>The part of <see cref="DataBytesOf"/> that is the archive of the log.</summary>
    public long ArchiveBytesOf(int node) =>
        Path.Combine(Data, NameOf(node), "snapshots.db-log") is var archive && Directory.Exists(archive)
            ? Folders.BytesIn(archive)
            : 0;

    /// <summary>Writes the output of each node to its own file.</summary>
    public void WriteLogs(string folder)
    {
        foreach (var node in Nodes)
            File.WriteAllText(Path.Combine(folder, NameOf(node) + ".log"), LogOf(node));
    }

    /// <summary>The status and the log of each node. A spec reports it when a wait times out.</summary>
    public async Task<string> Describe()
    {
        var text = new StringBuilder();
        foreach (var node in Nodes)
        {
            var status = await Status(node);
            var state = IsUp(node) ? "running" : "ended";
            text.AppendLine(CultureInfo.InvariantCulture, $"{NameOf(node)}, {state}: {status}").Append(LogOf(node));
        }

        return text.ToString();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            if (process is not null)
                await process.DisposeAsync();
        }

        await Network.DisposeAsync();
        foreach (var disk in Disks)
            disk.Dispose();
        Folder.Dispose();
    }

    /// <summary>The first log line about nodes that differ, in any life of any node; null if there is none.</summary>
    public string? Alarm => Nodes.SelectMany(node => LogOf(node).Split('\n'))
        .FirstOrDefault(line => line.Contains("have diverged", StringComparison.Ordinal));

    private string LogOf(int node) => _logs[node - 1].ToString()
        + (_processes[node - 1] is { } process ? process.Output + process.Error : "");

    private string HostOf(int node) => Cables?.AddressOf(node) ?? "127.0.0.1";

    private string ConfigOf(int node) => Path.Combine(Folder, $"node-{node}.conf");

    /// <summary>Keeps the output of an ended process, and records the end if the process ended by itself.</summary>
    private void RecordEnd(int node)
    {
        if (_processes[node - 1] is not { } process)
            return;
        _logs[node - 1].Append(process.Output).Append(process.Error);
        if (!_mayEnd[node - 1])
            Ended.Add($"{NameOf(node)} ended by itself: {process.Error.TrimEnd().Split('\n')[^1]}");
        _mayEnd[node - 1] = false;
        _processes[node - 1] = null;
    }

    private void Configure(int[] ports, string settings)
    {
        var members = Nodes.Select(n => $"  {NameOf(n)} = \"{Cables?.Hub ?? "127.0.0.1"}:{Network.PortOf(n)}\"\n");
        var program = Path.GetDirectoryName(typeof(ClusterClient).Assembly.Location)!;
        var common = Path.Combine(program, "hocon", "common.conf");
        // Snapshots every few seconds and a short log. So a node that was down gets a snapshot.
        File.WriteAllText(Path.Combine(Folder, "members.conf"), $$"""
            include "{{common.Replace('\\', '/')}}"
            raft.members {
            {{string.Concat(members)}}}
            raft.founders = all
            raft.snapshot {
              every-entries = 400
              retain-entries = 100
            }
            {{settings}}
            """);
        foreach (var node in Nodes)
        {
            File.WriteAllText(ConfigOf(node), $$"""
                include "members.conf"
                raft.node = {{NameOf(node)}}
                raft.host.http { host = "{{HostOf(node)}}", port = {{_httpPorts[node - 1]}} }
                raft.host.security.i-accept-that-anyone-can-read-and-write = on
                akka.remote.dot-netty.tcp { hostname = "{{HostOf(node)}}", port = {{ports[node - 1]}} }
                """);
        }
    }
}
