using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>
/// How far the log backup of each shard has come, and whether it begins at a full backup. A writer learns that in the
/// same way from the files that it stores, and from those that it finds in its folder.
/// </summary>
/// <param name="shards">The number of shards, or 1 for a single group.</param>
internal sealed class LogEnds(int shards)
{
    /// <summary>A new writer must open its files within the time for one try, also on a slow file server.</summary>
    private const int MostReadFiles = 1000;

    private readonly Run[] _runs = new Run[shards];
    private readonly LogCursor[] _backups = new LogCursor[shards];

    /// <summary>Whether the latest entries of a shard are of no use without a new full backup.</summary>
    public bool NeedsBackup => Enumerable.Range(0, shards).Any(shard => !HasBackup(shard));

    /// <summary>The shards for which a gap is the reason, and not a new history.</summary>
    public List<int> Gaps => [.. Enumerable.Range(0, shards).Where(at => _runs[at].FollowsGap && !HasBackup(at))];

    /// <summary>The ends that another writer can continue without a full backup.</summary>
    public LogCursor[] Safe => [.. Enumerable.Range(0, shards).Select(at => HasBackup(at) ? this[at] : default)];

    /// <summary>The entry after which the next file of a shard begins.</summary>
    public LogCursor this[int shard] => _runs[shard].End is { History: not 0 } end ? end : _backups[shard];

    /// <summary>Continues from the <see cref="Safe"/> ends of another writer.</summary>
    public static LogEnds From(IReadOnlyList<LogCursor>? safe, int shards)
    {
        var ends = new LogEnds(shards);
        ends.BackedUp(safe ?? []);
        return ends;
    }

    /// <summary>
    /// Continues from the files of a folder. It reads the log files backwards, until they reach the last full backup.
    /// If that is too far back, the log is not known to begin at it, and so gets a new one.
    /// </summary>
    /// <param name="logs">The names of the log files, in their order.</param>
    /// <param name="read">Reads one of them, or returns null.</param>
    /// <param name="backups">The full backups.</param>
    /// <param name="present">The name that a file would get now. A later one is from a clock that was ahead.</param>
    /// <param name="shards">The number of shards, or 1.</param>
    public static LogEnds From(
        IEnumerable<string> logs, Func<string, LogFile?> read, IEnumerable<BackupFile> backups, string present,
        int shards)
    {
        var (ends, newest) = (new LogEnds(shards), new List<LogFile>());
        var all = backups.Where(one => one.Records.Count == shards)
            .OrderBy(one => string.CompareOrdinal(one.Name, present) < 0)
            .ThenBy(one => one.Name, StringComparer.Ordinal).ToList();
        var cursors = all.LastOrDefault()?.Records.Select(StoredBackup.CursorOf).ToList() ?? [];
        var unreached = Enumerable.Range(0, shards).ToHashSet();
        foreach (var name in logs.Reverse().Take(MostReadFiles).TakeWhile(_ => unreached.Count > 0))
        {
            if (read(name) is not { } log || Math.Max(1, log.Shards) != shards)
                continue;
            newest.Add(log);
            if (string.CompareOrdinal(name, all.LastOrDefault()?.Name) < 0 && string.CompareOrdinal(name, present) < 0)
                unreached.ExceptWith(log.Sections.Where(Reaches).Select(section => section.Shard));
        }

        foreach (var log in Enumerable.Reverse(newest))
            ends.Stored(log);
        ends.BackedUp(cursors);
        foreach (ref var run in ends._runs.AsSpan())
            run = run with { End = run.End with { IsUnconfirmed = true } };
        return ends;

        bool Reaches(LogSection section) => cursors.ElementAtOrDefault(section.Shard) is var backup
            && (section.History != backup.History || section.After <= backup.Index);
    }

    /// <summary>Takes note of a file that is durable. Returns the sections that follow a gap.</summary>
    public List<LogSection> Stored(LogFile file)
    {
        List<LogSection> gaps = [];
        foreach (var section in file.Sections)
        {
            var (before, run) = (this[section.Shard], _runs[section.Shard]);
            var isSameHistory = section.History == before.History;
            var isGap = isSameHistory && section.After > before.Index;
            var isSameEnd = isSameHistory && section is { Check: 0 } && section.Last == before.Index;
            var end = new LogCursor(section.History, section.Last) { Check = isSameEnd ? before.Check : section.Check };
            _runs[section.Shard] = isSameHistory && !isGap && run.End.History != 0
                ? run with { End = end.Index < before.Index ? before : end }
                : new(section.After, end, isGap);
            if (isGap)
                gaps.Add(section);
        }

        return gaps;
    }

    /// <summary>Takes note of a full backup that is durable, with its last entry in each shard.</summary>
    public void BackedUp(IReadOnlyList<LogCursor> backup)
    {
        for (var shard = 0; backup.Count == shards && shard < shards; shard++)
            _backups[shard] = backup[shard];
    }

    private bool HasBackup(int shard) => _runs[shard] is var run && (run.End.History == 0
        || (_backups[shard].History == run.End.History && _backups[shard].Index >= run.After));

    /// <summary>The latest entries without a gap.</summary>
    private readonly record struct Run(long After, LogCursor End, bool FollowsGap);
}
