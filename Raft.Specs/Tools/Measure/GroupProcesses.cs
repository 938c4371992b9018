using System.Diagnostics;
using System.Globalization;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>Three processes, each with a node of every group.</summary>
internal sealed class GroupProcesses : IAsyncDisposable
{
    private const int Size = 3;

    private readonly TempFolder _folder = TempFolder.Create("groups");
    private readonly int[] _ports = [.. Enumerable.Range(0, Size).Select(_ => FreePort.Next())];
    private readonly List<HostProcess> _running = [];
    private readonly int _groups;

    /// <summary>Starts them.</summary>
    /// <param name="groups">The number of groups.</param>
    /// <param name="settings">HOCON for each node, above the defaults.</param>
    /// <param name="program">A program that runs <see cref="GroupsMember"/>, or null for this one.</param>
    public GroupProcesses(int groups, string settings, string? program = null)
    {
        _groups = groups;
        for (var i = 0; i < Size; i++)
        {
            var file = Configure(i, settings);
            _running.Add(program is null
                ? HostProcess.StartSpecs(GroupsMember.Verb, file)
                : HostProcess.StartVersion(program, file));
        }
    }

    /// <summary>Starts the groups of another library.</summary>
    /// <param name="program">The program of <c>OtherLibraries</c>.</param>
    /// <param name="library">The library's name.</param>
    /// <param name="groups">The number of groups.</param>
    public GroupProcesses(string program, string library, int groups)
    {
        _groups = groups;
        foreach (var port in _ports)
            _running.Add(HostProcess.StartVersion(
                program, library, Path.Combine(_folder, $"{port}"), $"{port}", string.Join(',', _ports), $"{groups}"));
    }

    /// <summary>The processes that were not killed.</summary>
    public IReadOnlyList<HostProcess> Running => _running;

    /// <summary>
    /// Waits until every group has a leader in one of the processes. Returns the number of groups that each leads.
    /// </summary>
    public async Task<int[]> WaitForLeaders(Action<string, double> progress)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < ProcessCluster.MaxWait; await Task.Delay(20))
        {
            foreach (var process in _running)
                process.Type("how many?");
            var leads = _running.Select(LastCount).ToArray();
            progress("electing leaders", (double)leads.Sum() / _groups);
            if (leads.Sum() == _groups)
                return leads;
        }

        throw new TimeoutException(
            $"some groups have no leader: {string.Join(", ", _running.Select(LastCount))} of {_groups} are led\n"
            + string.Join('\n', _running.Select(process => process.Error)));
    }

    /// <summary>Kills one of the running processes.</summary>
    public async Task Kill(int index)
    {
        await _running[index].Kill();
        _running.RemoveAt(index);
    }

    /// <summary>Stops the processes and deletes their data.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running)
            await process.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>The last number that a process printed. Akka.NET also prints its errors there.</summary>
    private static int LastCount(HostProcess process) =>
        process.Output.Split('\n').LastOrDefault(line => line.Length > 0 && line.All(char.IsAsciiDigit)) is { } last
            ? int.Parse(last, CultureInfo.InvariantCulture)
            : 0;

    private string Configure(int node, string settings)
    {
        var file = Path.Combine(_folder, $"node-{node + 1}.conf");
        File.WriteAllText(file, $$"""
            groups = {{_groups}}
            akka {
              stdout-loglevel = OFF
              loglevel = ERROR
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node]}} }
            }
            {{EmbeddedNode.Configure(_folder, node, _ports)}}
            {{settings}}
            """);
        return file;
    }
}
