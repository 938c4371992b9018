using System.Text;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>The machines of an operator. Each has its own file, volume, addresses and process.</summary>
/// <param name="use">What they run.</param>
/// <param name="features">The features.</param>
/// <param name="release">The program of the last release, if a node runs it.</param>
internal sealed class OperatedNodes(ClusterUse use, ClusterFeatures features, string? release) : IAsyncDisposable
{
    /// <summary>What a process prints when it serves HTTP.</summary>
    public const string Listens = "listens:";

    /// <summary>Up to four members, and two machines for mistakes.</summary>
    public static readonly int[] All = [1, 2, 3, 4, 5, 6];

    private readonly Dictionary<int, string> _peers = All.ToDictionary(n => n, _ => NewAddress());
    private readonly Dictionary<int, Uri> _clients = All.ToDictionary(n => n, _ => new Uri($"http://{NewAddress()}"));
    private readonly Dictionary<int, HostProcess> _started = [];
    private readonly Dictionary<int, string> _groups = [];
    private readonly Dictionary<int, StringBuilder> _earlierLogs = All.ToDictionary(n => n, _ => new StringBuilder());

    public ClusterUse Use => use;

    public OperatedProgram Program { get; } = OperatedProgram.Of(use);

    public TempFolder Folder { get; } = TempFolder.Create("operator");

    /// <summary>The node that starts with the last release, or null.</summary>
    public int? OnRelease { get; set; }

    /// <summary>The machines whose process was started and not stopped. It may have ended by itself.</summary>
    public int[] Started => [.. _started.Keys.Order()];

    public HostProcess this[int node] => _started[node];

    public bool Has(ClusterFeatures feature) => features.HasFlag(feature);

    public string PeerAddressOf(int node) => _peers[node];

    public Uri AddressOf(int node) => _clients[node];

    /// <summary>The path of a node's own routes, with the group as its last start has spelt it.</summary>
    public string PathOf(int node) => Program.NodePath(_groups.GetValueOrDefault(node, Program.Group));

    public string DataOf(int node) => Program.DataOf(Settings(node, []));

    /// <summary>The value of <c>--members</c>.</summary>
    public string Named(IEnumerable<int> nodes) =>
        string.Join(',', nodes.Select(node => $"{NodeSettings.NameOf(node)}={_peers[node]}"));

    /// <summary>Gives a node another address for its peers, from its next file on.</summary>
    public void Readdress(int node) => _peers[node] = NewAddress();

    /// <summary>The settings of a node that founds a cluster with any majority of its list.</summary>
    public NodeSettings Settings(int node, IEnumerable<int> listed) => new(
        node, NodeSettings.NameOf(node), listed.Union([node]).ToDictionary(NodeSettings.NameOf, PeerAddressOf),
        Program.Group, Path.Combine(Folder, $"volume-{node}"));

    /// <summary>Starts nodes, each with a new file, and waits until they listen.</summary>
    public async Task Start(params IEnumerable<NodeSettings> nodes)
    {
        var processes = nodes.Select(Launch).ToList();
        await Task.WhenAll(processes.Select(process => process.WaitForOutput(Listens)));
    }

    /// <summary>Starts a node without waiting. Beside a running process, the caller owns the second one.</summary>
    public HostProcess Launch(NodeSettings node)
    {
        var process = Program.Launch(node, Configure(node), node.Machine == OnRelease ? release : null);
        if (_started.TryAdd(node.Machine, process))
            _groups[node.Machine] = node.Group;
        return process;
    }

    /// <summary>Stops a node as a service manager does.</summary>
    public async Task Stop(int node)
    {
        if (OperatingSystem.IsWindows())
            this[node].CloseInput();
        else
            this[node].Signal("TERM");
        Assert.Equal(0, await this[node].Exit(Wait.Limit));
        await Kill(node);
    }

    /// <summary>Kills the processes that these machines have.</summary>
    public async Task Kill(params IEnumerable<int> nodes)
    {
        AssertNoneEnded();
        var killed = nodes.Intersect(Started).ToList();
        await Task.WhenAll(killed.Where(node => !this[node].HasExited).Select(node => this[node].Kill()));
        foreach (var node in killed)
        {
            _started.Remove(node, out var process);
            _earlierLogs[node].Append(process!.Output).Append(process.Error).Append('\n');
            await process.DisposeAsync();
        }
    }

    /// <summary>Fails if a process has ended, and nobody has expected that.</summary>
    public void AssertNoneEnded()
    {
        foreach (var (node, process) in _started)
        {
            if (process is { HasExited: true, WasEnded: false })
                Assert.Fail($"node-{node} ended by itself: {process.Error}");
        }
    }

    /// <summary>Gives machines new, empty volumes.</summary>
    public void Wipe(params IEnumerable<int> nodes)
    {
        foreach (var volume in nodes.Select(node => Settings(node, []).Volume).Where(Directory.Exists))
            Directory.Delete(volume, recursive: true);
    }

    /// <summary>Renames a data folder, as the manual says. It replaces the one of the last time.</summary>
    public void MoveAside(int node)
    {
        var (data, aside) = (DataOf(node), $"{DataOf(node)}-old");
        if (!Directory.Exists(data))
            return;
        if (Directory.Exists(aside))
            Directory.Delete(aside, recursive: true);
        Directory.Move(data, aside);
    }

    /// <summary>Writes a node's file, and returns the command line for its data.</summary>
    public string[] Offline(NodeSettings node, params string[] words) =>
        [.. words, .. Program.OfflineOptions(node, Configure(node))];

    /// <summary>Writes the output of all processes of each node to a file.</summary>
    public void WriteLogs(string folder)
    {
        foreach (var (node, earlier) in _earlierLogs)
        {
            var last = _started.GetValueOrDefault(node);
            File.WriteAllText(Path.Combine(folder, $"node-{node}.log"), $"{earlier}{last?.Output}{last?.Error}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _started.Values)
            await process.DisposeAsync();
        Folder.Dispose();
    }

    private static string NewAddress() => $"127.0.0.1:{FreePort.Next()}";

    private string Configure(NodeSettings node)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Folder, $"settings-{node.Machine}"));
        var file = Path.Combine(folder.FullName, Program.FileName);
        File.WriteAllText(file, Program.TextOf(node, AddressOf(node.Machine), SharedSettings()));
        return file;
    }

    // The log is short, so a node that was away needs more than entries. Only the store has several fast clients.
    private string SharedSettings() => $$"""
        raft {
          state-memory = {{(Has(ClusterFeatures.Disk) ? "64KiB" : "64MiB")}}
          compare-interval = {{(Has(ClusterFeatures.Comparison) ? "1s" : "0s")}}
          snapshot { every-entries = {{(use == ClusterUse.Store ? 200 : 40)}}, retain-entries = 20 }
          snapshot.archive-share = {{(Has(ClusterFeatures.Archive) ? 1 : 0)}}
        }
        {{ProcessCluster.PatientElections}}
        """ + (!Has(ClusterFeatures.Autopilot) ? "" : $$"""
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = [{{string.Join(", ", All.Select(n => $"\"akka.tcp://raft@{_peers[n]}\""))}}]
        raft.autopilot { enabled = on, stabilisation = 2s, interval = 500ms }
        """);
}
