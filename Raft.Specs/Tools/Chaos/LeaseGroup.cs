using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos;

/// <summary>Three processes with a Raft group that provides the leases of other clusters.</summary>
internal sealed class LeaseGroup : IAsyncDisposable
{
    private const int Size = 3;

    private readonly TempFolder _folder = TempFolder.Create("leases");
    private readonly int[] _ports = [.. Enumerable.Range(0, Size).Select(_ => FreePort.Next())];
    private readonly HostProcess?[] _processes = new HostProcess?[Size];

    public LeaseGroup()
    {
        for (var i = 0; i < Size; i++)
        {
            File.WriteAllText(FileOf(i), $$"""
                system = leases
                akka {
                  stdout-loglevel = OFF
                  actor.provider = remote
                  remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[i]}} }
                }
                {{NodeOf(_folder, i, _ports)}}
                """);
            Start(i);
        }
    }

    /// <summary>The configuration of a process with a node of the group, without its own address.</summary>
    /// <param name="folder">The folder for its data.</param>
    /// <param name="node">The position of its port.</param>
    /// <param name="ports">The ports at which the nodes reach each other.</param>
    public static string NodeOf(string folder, int node, IReadOnlyList<int> ports) => $$"""
        {{SplitMember.HasLeases}} = on
        {{ProcessCluster.PatientElections}}
        {{EmbeddedNode.Configure(folder, node, ports)}}
        """;

    /// <summary>The example configuration for users of Akka.NET.</summary>
    public static string Example => Path.Combine(
        Path.GetDirectoryName(typeof(Raft.Host.Cli.CommandLine).Assembly.Location)!, "hocon", "lease.conf")
        .Replace('\\', '/');

    /// <summary>The addresses of the processes as a list in HOCON.</summary>
    public string Addresses => string.Join(", ", _ports.Select(port => $"\"akka.tcp://leases@127.0.0.1:{port}\""));

    public IEnumerable<HostProcess> Processes => _processes.OfType<HostProcess>();

    /// <summary>Kills one of them, another one for each turn.</summary>
    /// <exception cref="SplitException">One has already ended.</exception>
    public Task Kill(int turn) => _processes.FirstOrDefault(process => process!.HasExited) is { } gone
        ? throw new SplitException($"a process of the lease group has ended by itself:\n{gone.Output}{gone.Error}")
        : _processes[turn % Size]!.Kill();

    /// <summary>Restarts the killed process.</summary>
    public void RestartEnded()
    {
        for (var node = 0; node < Size; node++)
        {
            if (_processes[node]!.HasExited)
                Start(node);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            if (process is not null)
                await process.DisposeAsync();
        }

        _folder.Dispose();
    }

    private string FileOf(int node) => Path.Combine(_folder, $"{node}.conf");

    private void Start(int node) => _processes[node] = HostProcess.StartSpecs(SplitMember.Verb, FileOf(node));
}
