using System.Text;
using Raft.Specs.Host;
using Raft.Specs.Processes;
using Raft.Specs.Released;

namespace Raft.Specs.Chaos.Operator;

/// <summary>The machines of an operator: their configuration files, data folders and processes.</summary>
internal sealed class OperatedNodes : IAsyncDisposable
{
    /// <summary>Up to four members, and two machines for mistakes.</summary>
    public static readonly int[] All = [1, 2, 3, 4, 5, 6];

    private readonly ClusterFeatures _features;
    private readonly string? _release;
    private readonly Dictionary<int, string> _addresses;
    private readonly Dictionary<int, HostProcess> _started = [];
    private readonly Dictionary<int, StringBuilder> _earlierLogs = All.ToDictionary(n => n, _ => new StringBuilder());

    /// <param name="features">The features.</param>
    /// <param name="release">The program of the last release, if a node runs it.</param>
    public OperatedNodes(ClusterFeatures features, string? release)
    {
        (_features, _release, _addresses) = (features, release, All.ToDictionary(n => n, Processes.PeerAddressOf));
        foreach (var (name, value) in UpgradePace.Shared.Variables)
            Processes.Variables[name] = value;
    }

    public ProcessCluster Processes { get; } = ProcessCluster.Prepare(All.Length);

    /// <summary>The node that starts with the last release, or null.</summary>
    public int? OnRelease { get; set; }

    public bool Has(ClusterFeatures feature) => _features.HasFlag(feature);

    public string AddressOf(int node) => _addresses[node];

    public string FolderOf(int node) => Path.Combine(Processes.Data, $"node-{node}");

    /// <summary>The value of <c>--members</c>.</summary>
    public string Named(IEnumerable<int> nodes) => string.Join(',', nodes.Select(n => $"node-{n}={AddressOf(n)}"));

    /// <summary>Gives a node another address for its peers, from its next file on.</summary>
    public void Readdress(int node) => _addresses[node] = $"127.0.0.1:{FreePort.Next()}";

    /// <summary>The text of a node's file. The log is short, so a node that was away needs more than entries.</summary>
    public string Settings(int node, IEnumerable<int> listed, bool joins) => $$"""
        raft {
          node = node-{{node}}
          members { {{string.Join(", ", listed.Union([node]).Select(n => $"node-{n} = \"{AddressOf(n)}\""))}} }
          join = {{(joins ? "on" : "off")}}
          host.http.port = {{Processes.AddressOf(node).Port}}
          state-memory = {{(Has(ClusterFeatures.Disk) ? "64KiB" : "64MiB")}}
          compare-interval = {{(Has(ClusterFeatures.Comparison) ? "1s" : "0s")}}
          snapshot { every-entries = 200, retain-entries = 20 }
          snapshot.archive-share = {{(Has(ClusterFeatures.Archive) ? 1 : 0)}}
        }
        {{ProcessCluster.PatientElections}}
        """ + (!Has(ClusterFeatures.Autopilot) ? "" : $$"""
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = [{{string.Join(", ", All.Select(n => $"\"akka.tcp://raft@{AddressOf(n)}\""))}}]
        raft.autopilot { enabled = on, stabilisation = 2s, interval = 500ms }
        """);

    public void Configure(int node, string settings) => File.WriteAllText(Processes.ConfigOf(node), settings);

    /// <summary>Starts nodes, each with a new file, and waits until they listen.</summary>
    public async Task Start(IReadOnlyCollection<int> nodes, Func<int, string> settings)
    {
        foreach (var node in nodes)
        {
            Configure(node, settings(node));
            Processes.StartProgram(node, node == OnRelease ? _release : null);
            if (_started.Remove(node, out var before))
            {
                _earlierLogs[node].Append(before.Output).Append(before.Error).Append('\n');
                await before.DisposeAsync();
            }

            _started[node] = Processes[node];
        }

        await Task.WhenAll(nodes.Select(node => Processes[node].WaitForOutput("listens:")));
    }

    /// <summary>Stops a node as a service manager does.</summary>
    public async Task Stop(int node)
    {
        Processes[node].Signal("TERM");
        Assert.Equal(0, await Processes[node].Exit(ProcessCluster.MaxWait));
    }

    public Task Kill(params IEnumerable<int> nodes) => Task.WhenAll(nodes.Select(node =>
    {
        Assert.False(Processes[node].HasExited, $"node-{node} ended by itself: {Processes[node].Error}");
        return Processes[node].Kill();
    }));

    public void Wipe(params IEnumerable<int> nodes)
    {
        foreach (var folder in nodes.Select(FolderOf).Where(Directory.Exists))
            Directory.Delete(folder, recursive: true);
    }

    /// <summary>Runs a command on the files of a stopped node.</summary>
    public Task<Cli> Offline(int node, params string[] words) =>
        Cli.Run([.. words, "--config", Processes.ConfigOf(node), "--data", Processes.Data]);

    /// <summary>Writes the output of all processes of each node to a file.</summary>
    public void WriteLogs(string folder)
    {
        foreach (var (node, last) in _started)
            File.WriteAllText(Path.Combine(folder, $"node-{node}.log"), _earlierLogs[node] + last.Output + last.Error);
    }

    public ValueTask DisposeAsync() => Processes.DisposeAsync();
}
