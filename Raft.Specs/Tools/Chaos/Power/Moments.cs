using System.Text.RegularExpressions;

namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>
/// The positions in a recording at which the power fails. Random ones miss narrow windows. So the changes are sorted
/// into points, such as "after the creation of a state file", and each point gets a state before any gets a second.
/// </summary>
internal sealed partial class Moments
{
    private readonly Dictionary<string, List<int>> _points = [];
    private readonly List<string> _descriptions = [];
    private readonly int _first;

    /// <param name="recording">The recording.</param>
    /// <param name="promises">The positions at which something was acknowledged.</param>
    public Moments(Recording recording, IEnumerable<int> promises)
    {
        var (disk, lastSynced) = (new ModelDisk(recording.Start), new Dictionary<string, string>());
        _first = recording.First;
        foreach (var change in recording.Changes)
        {
            var (at, path) = (disk.Position, disk.Apply(change));
            _descriptions.Add($"{change.Kind} {path}");
            if (path is null || change.Kind == ChangeKind.Write || Unimportant().IsMatch(path))
                continue;
            var (machine, file) = (path.Split('/').ElementAtOrDefault(1) ?? "", Numbers().Replace(path, "N"));
            if (change.Kind == ChangeKind.Sync)
            {
                // The same file is synced in several procedures. The sync before it tells them apart.
                Add($"before the sync of {file}, after {lastSynced.GetValueOrDefault(machine)}", at);
                if (!Busy().IsMatch(path))
                    lastSynced[machine] = file;
                continue;
            }

            Add($"before {change.Kind} {file}", at);
            Add($"after {change.Kind} {file}", at + 1);
        }

        foreach (var position in promises)
            Add("after an acknowledgement", position);
        Add("at the end", recording.Changes.Count);
    }

    public int Points => _points.Count;

    /// <summary>Chooses positions, in ascending order. A third of those beyond the points are random.</summary>
    public List<int> Choose(int count, Random random)
    {
        var points = _points.OrderBy(point => point.Key, StringComparer.Ordinal).Select(point => point.Value).ToArray();
        random.Shuffle(points);
        return [.. Enumerable.Range(0, count).Select(Position).Order()];

        int Position(int n) => n >= points.Length && n % 3 == 0
            ? random.Next(_first, _descriptions.Count + 1)
            : points[n % points.Length][random.Next(points[n % points.Length].Count)];
    }

    public string Describe(int position) => $"after change {position} ({_descriptions.ElementAtOrDefault(position - 1)}"
        + $"; next: {_descriptions.ElementAtOrDefault(position)})";

    private void Add(string point, int position)
    {
        if (position >= _first)
            (_points.GetValueOrDefault(point) ?? (_points[point] = [])).Add(position);
    }

    [GeneratedRegex(@"\d+")]
    private static partial Regex Numbers();

    [GeneratedRegex(@"(-shm|\.pid|\.lock)$|\.db-log/")]
    private static partial Regex Unimportant();

    // Writes and marks come between the steps of all procedures.
    [GeneratedRegex(@"/(journal|snapshots)\.db-wal$")]
    private static partial Regex Busy();
}

/// <summary>The changes of a scenario.</summary>
/// <param name="Start">The files before them.</param>
/// <param name="Changes">The changes.</param>
/// <param name="First">The first position at which the power may fail.</param>
internal sealed record Recording(FileTree Start, List<DiskChange> Changes, int First)
{
    public ModelDisk DiskAt(int position)
    {
        var disk = new ModelDisk(Start);
        Changes[..position].ForEach(change => disk.Apply(change));
        return disk;
    }
}
