namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>Where a scenario runs: its disks, their recording, and the writes that its clients have sent.</summary>
internal sealed class Bench : IAsyncDisposable
{
    private readonly Random _random;
    private readonly List<PoweredCluster> _clusters = [];
    private readonly List<int> _reports = [];
    private Recording _earlier;
    private Recorder? _recorder;

    /// <param name="root">A new folder, for the disks and for other files of the scenario.</param>
    /// <param name="seed">Selects the writes, the faults and the states.</param>
    public Bench(string root, int seed)
    {
        (Root, _random) = (Path.Combine(root, "disks"), new Random(seed));
        var empty = new FileTree { ["/disk-1"] = null, ["/disk-2"] = null, ["/disk-3"] = null };
        _earlier = Begin(new Recording(empty, [], 0), empty);
    }

    /// <summary>The recorded folder, with <c>disk-1</c> to <c>disk-3</c>.</summary>
    public string Root { get; }

    public WriteHistory Writes { get; } = new();

    public Recorder Recorder => _recorder ?? throw new InvalidOperationException("the recording has ended");

    /// <summary>The number of changes so far.</summary>
    public int Position => _earlier.Changes.Count + Recorder.Position;

    /// <summary>The positions at which a write was acknowledged, or a command has reported its end.</summary>
    public IEnumerable<int> Promises => Writes.Acknowledgements.Concat(_reports);

    /// <summary>Notes that a command has reported its end. Returns the position.</summary>
    public int Report()
    {
        _reports.Add(Position);
        return _reports[^1];
    }

    public Random NewRandom()
    {
        lock (_random)
            return new Random(_random.Next());
    }

    public PoweredCluster Cluster(int nodes, Func<NodePlace, PoweredNode> start, params string[] settings)
    {
        _clusters.Add(new PoweredCluster(this, nodes, start, settings));
        return _clusters[^1];
    }

    /// <summary>Leaves out the states before this moment, which other scenarios have.</summary>
    public void Focus() => _earlier = _earlier with { First = Position };

    /// <summary>Stops the nodes and the recording, and proves that it has missed no change.</summary>
    public async Task<Recording> End()
    {
        foreach (var cluster in _clusters)
            await cluster.Stop();
        var changes = Recorder.Stop().Select(change => change.Kind is ChangeKind.Sync or ChangeKind.FailedSync
            ? change with { Number = _earlier.Changes.Count + change.Number }
            : change);
        var recording = _earlier with { Changes = [.. _earlier.Changes, .. changes] };
        _recorder = null;
        var replayed = recording.DiskAt(recording.Changes.Count).After(Outage.Kept, NewRandom());
        return replayed.DifferencesTo(FileTree.Read(Root)) is [var path, ..]
            ? throw new InvalidOperationException($"the recorder has missed a change of {path}")
            : recording;
    }

    /// <summary>Goes on as if the processes had been killed at a position: what was not synced still is not.</summary>
    public void Kill(Recording recording, int position)
    {
        Writes.Cut(position);
        _earlier = Begin(
            new Recording(recording.Start, recording.Changes[..position], recording.First),
            recording.DiskAt(position).After(Outage.Kept, NewRandom()));
    }

    /// <summary>Goes on with other files, which are durable and have the writes up to a position.</summary>
    public void Replace(FileTree files, int position)
    {
        Writes.Cut(position);
        Writes.Rebase();
        _earlier = Begin(new Recording(files, [], 0), files);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var cluster in _clusters)
            await cluster.DisposeAsync();
        _recorder?.Stop();
        Directory.Delete(Root, recursive: true);
    }

    private Recording Begin(Recording earlier, FileTree files)
    {
        files.WriteTo(Root);
        _recorder = new Recorder(Root);
        return earlier;
    }
}
