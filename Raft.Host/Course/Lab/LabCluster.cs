using System.Diagnostics;
using Raft.Actors.Configuration;
using Raft.Host.Configuration;
using Raft.Host.Demo;
using Raft.Host.Nodes;

namespace Raft.Host.Course.Lab;

/// <summary>
/// The lab's three processes. Each runs the script as it does in its own terminal. This class reads the files of the
/// nodes to follow the task, as a student does.
/// </summary>
internal sealed class LabCluster : IAsyncDisposable
{
    // An election takes one or two seconds. The rest is for busy machines.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    private readonly LabSettings _settings;
    private readonly LabScreen _screen;
    private readonly List<DemoNode> _nodes;
    private readonly List<int> _led = [];

    /// <param name="settings">The task.</param>
    /// <param name="stay">Whether nodes continue when their script is done.</param>
    /// <param name="screen">Prints the events.</param>
    /// <exception cref="UsageException">A port is in use.</exception>
    public LabCluster(LabSettings settings, bool stay, LabScreen screen)
    {
        (_settings, _screen) = (settings, screen);
        _nodes = [.. LabSettings.Numbers.Select(number => new DemoNode(
            number, settings.Port + number - 1, settings.Port + number - 1,
            [
                "lab", "node", $"{number}", "--task", settings.Task.Name, "--out", settings.Folder,
                "--data", settings.Data, "--port", $"{settings.Port}",
                "--interval", $"{settings.Interval.TotalMilliseconds:0}ms",
                .. stay ? ["--stay"] : Array.Empty<string>(),
            ]))];
        foreach (var node in _nodes)
        {
            if (Ports.Problem("127.0.0.1", node.RemotingPort) is { } problem)
                throw new UsageException($"node {node.Number}: {problem}; use --port for other ports");
        }
    }

    /// <summary>The numbers of the running nodes.</summary>
    public IEnumerable<int> Running => _nodes.Where(node => node.IsRunning).Select(node => node.Number);

    /// <summary>Starts all nodes, with empty text files.</summary>
    public void Start()
    {
        Directory.CreateDirectory(_settings.Folder);
        foreach (var node in LabSettings.Numbers)
        {
            File.WriteAllText(_settings.FileOf(node), "");
            Start(node);
        }
    }

    /// <summary>Starts a node.</summary>
    public void Start(int node)
    {
        _nodes[node - 1].Start();
        _screen.Print(new(
            "started", $"node {node} starts: {_settings.AddressOf(node)}, process {_nodes[node - 1].Process!.Id}", node,
            _settings.AddressOf(node)));
    }

    /// <summary>Kills a node.</summary>
    public async Task Kill(int node)
    {
        await _nodes[node - 1].Kill();
        _screen.Print(new("killed", $"node {node} is killed", node, _settings.AddressOf(node)));
    }

    /// <summary>Waits until another node leads and its script is done.</summary>
    /// <returns>Its number.</returns>
    public async Task<int> NextLeader(CancellationToken stop)
    {
        var leader = 0;
        await Until("another node leads and is done", () => (leader = LabSettings.Numbers.Except(_led).FirstOrDefault(
            node => LinesOf(node) is [.., var last] && last == _settings.Task.DoneBy(node))) > 0, stop);
        _led.Add(leader);
        return leader;
    }

    /// <summary>Waits until the last notes of all other running nodes have this leader.</summary>
    /// <param name="leader">Its address, or None.</param>
    /// <param name="times">How many notes of each node must have it.</param>
    /// <param name="but">The node that writes nothing.</param>
    /// <param name="stop">Ends the wait.</param>
    public Task WaitForNotes(string leader, int times, int but, CancellationToken stop) => Until(
        $"the others note {_settings.Task.Leader}{leader}",
        () => Running.Where(node => node != but).All(node => LinesOf(node).TakeLast(times).ToList() is var last
            && last.Count == times && last.TrueForAll(line => line == _settings.Task.Leader + leader)),
        stop);

    /// <summary>Waits until the logs and states of all running nodes equal those of one of them.</summary>
    public Task WaitForReplication(int leader, CancellationToken stop) => Until(
        "all have the same log and state",
        () => Running.All(node => FilesOf(node) is { } files && files == FilesOf(leader)), stop);

    /// <summary>Waits until a node's process has ended.</summary>
    public Task WaitForEnd(int node, CancellationToken stop) => Until(
        $"node {node} ends", () => !_nodes[node - 1].IsRunning, stop);

    /// <summary>Stops the leader last, because the others would note its absence in their files.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var together in _nodes.GroupBy(node => node.Number == _led.LastOrDefault()).OrderBy(one => one.Key))
            await Task.WhenAll(together.Select(node => node.Stop(StopGrace)));
    }

    private async Task Until(string what, Func<bool> holds, CancellationToken stop)
    {
        var running = _nodes.Where(node => node.IsRunning).ToList();
        var limit = TimeLimit + (_settings.Interval * 5);
        for (var clock = Stopwatch.StartNew(); !holds(); await Task.Delay(Pause, stop))
        {
            if (running.Find(node => !node.IsRunning && node.Process!.ExitCode != 0) is { } failed)
                throw new LabException($"node {failed.Number} failed: {string.Join(' ', failed.LastLines)}");
            if (clock.Elapsed > limit)
                throw new LabException($"waited {Durations.Text(limit)} in vain until {what}");
        }
    }

    private string[] LinesOf(int node) =>
        Read(_settings.FileOf(node)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private (string Log, string State)? FilesOf(int node)
    {
        var names = RaftosFiles.NamesOf(_settings.AddressOf(node), _settings.Folder);
        return File.Exists(names[^1]) ? (Read(names[0]), Read(names[^1])) : null;
    }

    // The node may write to the file at the same time.
    private static string Read(string file)
    {
        using var stream = new FileStream(
            file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
