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

    /// <summary>So many results can have their time before a step of the clocks, and be applied after it.</summary>
    private const long InFlight = 60;

    private readonly List<(long History, long UtcMs, long Acknowledged)> _moments = [];
    private readonly List<(long BeforeMs, long AfterMs, long Position)> _steps = [];
    private bool _hasWrongTime;

    /// <summary>Notes what is acknowledged at the present time.</summary>
    public void Moment(long history, long utcMs) => _moments.Add((history, utcMs, applied.Last.Position));

    public void ClocksSet(long fromMs, long toMs) => _steps.Add((fromMs, toMs, applied.Last.Position));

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

    /// <summary>Only a wrong clock before a gap can make the end of the log doubtful.</summary>
    public void CheckLatest(GroupHistory history)
    {
        using var tables = Refusable(() => folder.RollTo(history, RestorePoint.Latest), out var refusal);
        if (tables is null && !((_steps.Count > 0 || _hasWrongTime) && refusal.Contains("either may be the latest")))
            throw new CheckFailed($"the latest state is refused: {refusal}");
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
            foreach (var (from, to) in history.Times)
            {
                foreach (var edge in (long[])[from - 1, from, random.NextInt64(from, to + 1), to, to + 1])
                    CheckTime(history, edge, acknowledged: 0);
            }

            var isWhole = Leads(backups.Max(), shard.LastIndex);
            if (Refusable(() => HistoryCheck.Run(shard, folder.Files), out var why) is null == isWhole)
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
        var isListed = history.Times.Exists(range => range.FromMs <= utcMs && utcMs <= range.ToMs);
        var (at, text) = (new RestorePoint(utcMs), RestorePoint.TextOf(utcMs));
        var since = Refusable(() => history.IndexesAt(at.Before()), out _);
        var found = Refusable(() => history.IndexesAt(at), out var refusal);
        if ((since is not null, found is not null) != (isListed, isListed))
            throw new CheckFailed($"{text} is {(isListed ? $"listed, and refused: {refusal}" : "not listed")}");
        if (found is not [var index])
        {
            var isAmbiguous = refusal.Contains("ambiguous", StringComparison.Ordinal);
            seen?.Add(isAmbiguous ? "an ambiguous time" : "a refused time");
            if (isAmbiguous && _steps.Count == 0 && !_hasWrongTime && results.TrueForAll(one => one.UtcMs > 0))
                throw new CheckFailed($"{text} is refused: {refusal}");
            return;
        }

        seen?.Add("a restored time");
        var position = shard.PositionAt(index);

        // How often the clocks have shown that time, if they go on for ever.
        var crossings = _steps.FindAll(step => step.BeforeMs <= utcMs != step.AfterMs <= utcMs);
        var passes = 1 + crossings.Sum(step => step.BeforeMs > step.AfterMs ? 1 : -1);
        if (crossings.Count > 0 && passes == 1)
            seen?.Add("a time that a wrong clock has jumped over and back");
        if (passes == 1 && !_hasWrongTime && position < acknowledged && !crossings.Exists(LooksLikeAPause))
            throw new CheckFailed($"{text} gives {position}, and lacks {acknowledged}");

        // The results around the position agree with the time, as far as the clocks have run steadily.
        // A step has the position of the last result before it, although entries without a result can follow that.
        var result = applied.UpTo(id, position);
        var (first, last) = (
            _steps.Select(step => step.Position).Where(one => one <= result.Position).DefaultIfEmpty(-InFlight).Max(),
            _steps.Where(FollowsResult).Select(step => step.Position).DefaultIfEmpty(long.MaxValue).Min());
        if (results.Find(one => one.UtcMs > 0 && one.UtcMs <= utcMs != one.Position <= position
            && !_hasWrongTime && one.Position > first + InFlight && one.Position < last
            && IsStored(one)) is { } wrong)
            throw new CheckFailed($"{text} gives {position}, but {wrong.Position} is from {wrong.UtcMs}");

        // A jump ahead looks like a pause of the cluster or of the writer, unless a later reading is below its end.
        bool LooksLikeAPause((long BeforeMs, long AfterMs, long Position) jump) => jump.BeforeMs < jump.AfterMs
            && Math.Abs(applied.UpTo(id, position).Position - jump.Position) <= InFlight
            && !results.Exists(one => one.Position > position && one.UtcMs > 0 && one.UtcMs < jump.AfterMs
                && IsStored(one))
            && !shard.Sections.Any(
                one => one.After > index && one.ProvenMs > 0 && one.ProvenMs + Timeline.SkewMs < jump.AfterMs);

        bool IsStored(AppliedResult one) => shard.IndexOf(one.Position) is var at
            && shard.Sections.Any(section => section.After < at && at <= section.Last);

        // A result that was in flight has its time from before the step.
        bool FollowsResult((long BeforeMs, long AfterMs, long Position) step) => step.Position >= result.Position
            || (step.Position + InFlight >= result.Position
                && Math.Abs(result.UtcMs - step.BeforeMs) < Math.Abs(result.UtcMs - step.AfterMs));
    }

    /// <summary>The plain model: the rows are as if the commands that are taken back had never run.</summary>
    private void CheckUndo(long id, ShardHistory shard, long since)
    {
        var (salt, last) = (random.Next(), applied.UpTo(id, shard.PositionAt(shard.LastIndex)));
        var (stays, undone, chosen) = (new HashSet<string>(), new List<AppliedResult>(), 0);
        var rows = last.Rows;
        var steps = folder.Undo(shard, since, command => IsChosen(command.Position));
        // The model has no indexes. UndoSpecs checks when a unique one keeps a command.
        var duplicates = steps.Where(one => one.Step.Obstacle?.Contains("in the unique index") == true)
            .Select(one => one.Step.Position).ToHashSet();
        foreach (var result in last.Past.TakeWhile(one => one.Position > shard.PositionAt(since)))
        {
            var isChosen = IsChosen(result.Position) && result.Written.Count > 0;
            chosen += isChosen ? 1 : 0;
            if (isChosen && !stays.Overlaps(result.Written) && !duplicates.Contains(result.Position)
                && !last.Catalog.Steps.Any(step => Changes(step, result)))
            {
                undone.Add(result);
                rows = rows.RemoveRange(result.Written)
                    .AddRange(result.Before!.Rows.Where(row => result.Written.Contains(row.Key)));
            }
            else if (isChosen || !IsChosen(result.Position))
                stays.UnionWith(result.Written.Concat(result.Missed));
        }

        if (steps.Count != chosen || !steps.Where(one => one.Step.Obstacle is null).Select(one => one.Step.Position)
            .SequenceEqual(undone.Select(one => one.Position)))
            throw new CheckFailed($"undo after {since} takes back other commands than the model");
        seen?.UnionWith(steps.Select(one => one.Step.Obstacle is not { } why ? "an undone command"
            : why.Contains("since", StringComparison.Ordinal) ? "a later write" : "a later version"));
        var corrected = Corrected(last.Visible(last.Rows), steps.SelectMany(one => one.Lines));
        if (!corrected.ToHashSet().SetEquals(last.Visible(rows)))
            throw new CheckFailed($"undo after {since} gives other rows than the model");

        bool IsChosen(long position) => (position + salt) % 7 > 0;

        bool Changes(TableStep step, AppliedResult result) =>
            (step.Version > result.Catalog.Version
                || (step.Version > result.Catalog.CompleteVersion && step.Version <= last.Catalog.CompleteVersion))
            && result.Written.Exists(name => result.TableOf(name)!.Name == step.Table);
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
