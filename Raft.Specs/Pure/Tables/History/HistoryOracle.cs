using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>
/// Compares what the files of a log backup give with what the nodes have applied. Each answer must be right, and each
/// refusal true, also after a file has gone missing.
/// </summary>
internal sealed class HistoryOracle(MemoryFolder folder, AppliedResults applied, Random random, ISet<string>? seen)
{
    private const int Tries = 6;

    private readonly List<(long History, long UtcMs, long Acknowledged)> _moments = [];
    private readonly List<(long FromMs, long ToMs)> _repeated = [];
    private bool _hasWrongTime;

    /// <summary>Notes what is acknowledged at the present time.</summary>
    public void Moment(long history, long utcMs) => _moments.Add((history, utcMs, applied.Last.Position));

    public void ClocksSet(long fromMs, long toMs) => _repeated.Add((Math.Min(fromMs, toMs), Math.Max(fromMs, toMs)));

    /// <summary>The only voter is its own majority, so it confirms its clock even if that is a year ahead.</summary>
    public void Told(long toldMs, long trueMs) => _hasWrongTime |= toldMs > trueMs + 1_000_000;

    /// <summary>Whatever could be restored from a backup that stays, still can.</summary>
    public void CheckRotation(Action rotate)
    {
        var (before, count) = (folder.Logs, folder.Bytes.Count);
        rotate();
        if (folder.Logs.Count < before.Count)
            seen?.Add("a deleted log file");
        foreach (var backup in folder.Backups.Where(_ => folder.Bytes.Count < count))
        {
            var (history, index) = StoredBackup.CursorOf(backup.Records[0]);
            if (before.Find(log => !folder.Bytes.ContainsKey(log.Name)
                && log.File.Sections.Any(one => one.History == history && one.Last > index)).Name is { } lost)
                throw new CheckFailed($"{lost} is deleted, and {backup.Name} needs it");
        }
    }

    public void CheckAll()
    {
        Check();
        var logs = folder.Logs;
        var lost = (random.Next(2) == 0 ? logs.TakeLast(3) : logs.Skip(random.Next(logs.Count)).Take(1))
            .Select(log => (log.Name, Bytes: folder.Bytes[log.Name])).ToList();
        lost.ForEach(file => folder.Bytes.Remove(file.Name));
        Check();
        lost.ForEach(file => folder.Bytes[file.Name] = file.Bytes);
    }

    private static T? Refusable<T>(Func<T> work, out string refusal)
    {
        try
        {
            refusal = "";
            return work();
        }
        catch (InvalidDataException refused)
        {
            refusal = refused.Message;
            return default;
        }
    }

    private void Check()
    {
        foreach (var history in folder.Histories.Where(one => one.Shards.Count > 0))
        {
            var (id, shard) = (history.Ids[0], history.Shards[0]);
            var backups = folder.Backups.Select(one => StoredBackup.CursorOf(one.Records[0]))
                .Where(one => one.History == id).Select(one => one.Index).ToList();
            var entries = folder.Logs.SelectMany(log => log.File.Sections).Where(one => one.History == id)
                .SelectMany(one => Enumerable.Range((int)one.After + 1, (int)(one.Last - one.After))).ToHashSet();
            bool Leads(long from, long to) =>
                from <= to && Enumerable.Range((int)from + 1, (int)(to - from)).All(entries.Contains);

            for (var left = Tries; left > 0; left--)
            {
                var index = random.NextInt64(Math.Max(1, backups.Min() - 5), shard.LastIndex + 5);
                CheckPosition(history, index, isStored: backups.Exists(backup => Leads(backup, index)));
            }

            foreach (var moment in _moments.Where(one => one.History == id).OrderBy(_ => random.Next()).Take(4 * Tries))
                CheckTime(history, moment.UtcMs, moment.Acknowledged);
            foreach (var listed in history.Times.SelectMany(range => new[] { range.FromMs, range.ToMs }))
                CheckTime(history, listed, acknowledged: 0);
            var isWhole = Leads(backups.Max(), shard.LastIndex);
            if (Refusable(() => (int?)HistoryCheck.Run(shard, folder.Files), out var why) is null == isWhole)
                throw new CheckFailed($"the verification is wrong: {why}");
            if (isWhole)
                CheckUndo(id, shard, random.NextInt64(shard.Spans[^1].Backups[0].Index, shard.LastIndex + 1));
        }
    }

    private void CheckPosition(GroupHistory history, long index, bool isStored)
    {
        var position = history.Shards[0].PositionAt(index);
        using var tables = Refusable(() => folder.RollTo(history, new(Positions: [position])), out var refusal);
        seen?.Add(tables is null ? "a refused position" : "a restored position");
        if (tables is null == isStored)
            throw new CheckFailed($"position {position} is {(isStored ? $"refused: {refusal}" : "not in the files")}");
        if (tables is not null && applied.UpTo(history.Ids[0], position) is var expected
            && (tables.Head.Rows.Hash, tables.Head.Position) != (expected.Hash, expected.Position))
            throw new CheckFailed($"rolling forward to {position} gives other rows than the nodes had");
    }

    private void CheckTime(GroupHistory history, long utcMs, long acknowledged)
    {
        var (id, shard) = (history.Ids[0], history.Shards[0]);
        var results = applied.UpTo(id, long.MaxValue).Past.TakeWhile(one => shard.IndexOf(one.Position) > 0).ToList();
        if (Refusable(() => history.IndexesAt(new(utcMs)), out var refusal) is not [var index])
        {
            var isAmbiguous = refusal.Contains("ambiguous", StringComparison.Ordinal);
            seen?.Add(isAmbiguous ? "an ambiguous time" : "a refused time");
            var isSteady = _repeated.Count == 0 && !_hasWrongTime;
            if (isSteady && (isAmbiguous ? results.TrueForAll(one => one.UtcMs > 0)
                : history.Times.Exists(range => range.FromMs <= utcMs && utcMs <= range.ToMs)))
                throw new CheckFailed($"{RestorePoint.TextOf(utcMs)} is refused: {refusal}");
            return;
        }

        seen?.Add("a restored time");
        var position = shard.PositionAt(index);
        var isUnique = !_hasWrongTime && !_repeated.Exists(range => range.FromMs <= utcMs && utcMs <= range.ToMs);
        if (isUnique && position < acknowledged)
            throw new CheckFailed($"{RestorePoint.TextOf(utcMs)} gives {position}, and lacks {acknowledged}");

        // Only the results in the files can show that a time has come twice.
        if (results.Find(one => one.UtcMs > 0 && one.UtcMs <= utcMs != one.Position <= position
            && shard.Sections.Any(section => section.After < shard.IndexOf(one.Position)
                && shard.IndexOf(one.Position) <= section.Last)) is { } wrong)
            throw new CheckFailed(
                $"{RestorePoint.TextOf(utcMs)} gives {position}, but {wrong.Position} is from {wrong.UtcMs}");
    }

    /// <summary>The plain model: the rows are as if the commands that are taken back had never run.</summary>
    private void CheckUndo(long id, ShardHistory shard, long since)
    {
        var (salt, last) = (random.Next(), applied.UpTo(id, shard.PositionAt(shard.LastIndex)));
        var (stays, undone, chosen) = (new HashSet<string>(), new List<AppliedResult>(), 0);
        var rows = last.Rows;
        foreach (var result in last.Past.TakeWhile(one => one.Position > shard.PositionAt(since)))
        {
            var isChosen = IsChosen(result.Position) && result.Written.Count > 0;
            chosen += isChosen ? 1 : 0;
            if (isChosen && !stays.Overlaps(result.Written) && (result.Catalog.Version, result.Catalog.CompleteVersion)
                == (last.Catalog.Version, last.Catalog.CompleteVersion))
            {
                undone.Add(result);
                rows = rows.RemoveRange(result.Written)
                    .AddRange(result.Before!.Rows.Where(row => result.Written.Contains(row.Key)));
            }
            else if (isChosen || !IsChosen(result.Position))
                stays.UnionWith(result.Written.Concat(result.Missed));
        }

        var steps = folder.Undo(shard, since, command => IsChosen(command.Position));
        if (steps.Count != chosen || !steps.Where(one => one.Step.Obstacle is null).Select(one => one.Step.Position)
            .SequenceEqual(undone.Select(one => one.Position)))
            throw new CheckFailed($"undo after {since} takes back other commands than the model");
        seen?.UnionWith(steps.Select(one => one.Step.Obstacle is not { } why ? "an undone command"
            : why.Contains("since", StringComparison.Ordinal) ? "a later write" : "a later version"));
        var corrected = Corrected(last.Visible(last.Rows), steps.SelectMany(one => one.Lines));
        if (!corrected.ToHashSet().SetEquals(last.Visible(rows)))
            throw new CheckFailed($"undo after {since} gives other rows than the model");

        bool IsChosen(long position) => (position + salt) % 7 > 0;
    }

    private static Dictionary<string, string> Corrected(Dictionary<string, string> rows, IEnumerable<Correction> lines)
    {
        foreach (var row in lines.SelectMany(line => Correction.Read(line.Write().Span).Rows))
        {
            var key = $"{row.Table} {row.Key.GetRawText()}";
            if (rows.Remove(key, out var now) ? now != row.Before?.GetRawText() : row.Before is not null)
                throw new CheckFailed($"a correction expects {row.Before} in {key}, which has {now}");
            if (row.After is { } after)
                rows[key] = after.GetRawText();
        }

        return rows;
    }
}
