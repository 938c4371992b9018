namespace Raft.Actors.Machines;

/// <summary>
/// Sends the lines of a file in their order, and more of them at once as long as they succeed. A line that changes a
/// row again builds on the earlier one, so it is skipped unless that was applied.
/// </summary>
/// <param name="file">The file.</param>
/// <param name="reason">The user's reason.</param>
/// <param name="isDry">Whether nothing may change.</param>
/// <param name="send">
/// Sends a request to the shard with a number. It may do so again after an unknown outcome, or throw to end the run.
/// </param>
internal sealed class CorrectionRun(
    CorrectionFile file, string reason, bool isDry, Func<int, CorrectionRequest, Task<CorrectionAnswer>> send)
{
    private const int RequestBytes = 64 << 10, MostTrials = 16;

    /// <summary>For each row, a hash of the last line with it and of all that this builds on.</summary>
    private readonly Dictionary<UInt128, int> _lineages = [];

    /// <summary>The rows of the lines that were not applied, each with the number of the first such line.</summary>
    private readonly Dictionary<UInt128, int> _blocked = [];

    private readonly AssumedRows _assumed = new(file);

    /// <summary>The lines that are read and have no answer yet.</summary>
    private readonly List<OpenLine> _open = [];

    /// <summary>After a request has thrown: the number of the first line without an answer.</summary>
    public int NextNumber => _open[0].Line.Number;

    /// <summary>Lets the leaders check all lines. Returns the answer about an invalid one, or null.</summary>
    /// <param name="progress">Gets the number of lines that have passed.</param>
    public async Task<CorrectionAnswer?> Check(Action<int>? progress = null)
    {
        var done = 0;
        foreach (var batch in Batches())
        {
            foreach (var lines in batch.GroupBy(line => line.Shard).Select(shard => shard.ToList()))
            {
                var answer = await send(
                    lines[0].Shard, new(CorrectionMode.Check, reason, lines.ConvertAll(line => line.Correction)));
                if (answer.Outcome != CorrectionOutcome.Checked)
                    return answer with { Line = lines[Math.Clamp(answer.Line, 1, lines.Count) - 1].Number };
            }

            done += batch.Count;
            progress?.Invoke(done);
        }

        return null;
    }

    /// <summary>Applies or tries all lines, and returns each with its answer, in their order.</summary>
    public async IAsyncEnumerable<(CorrectionLine Line, CorrectionAnswer Answer)> Answers()
    {
        using var lines = file.Lines.GetEnumerator();

        // The first line goes alone, so that an error before any answer means that no other line has run.
        for (var width = 1; Fill(lines, width);)
        {
            var batch = NextBatch(width);
            var answers = batch is [] ? [Skip(_open[0])] : isDry ? await Try(batch) : await Apply(batch);
            foreach (var (open, answer) in _open.Zip(answers))
            {
                if (!answer.IsDone)
                    open.Rows.ForEach(row => _blocked.TryAdd(row, open.Line.Number));
                yield return (open.Line, answer with { Line = open.Line.Number, Values = null });
            }

            _open.RemoveRange(0, answers.Count);

            // The lines behind one that fails are sent in vain.
            width = isDry ? MostTrials
                : answers.Count >= batch.Count && answers[^1].IsDone ? Math.Min(2 * width, CorrectionRequest.MaxApplied)
                : Math.Max(1, answers.Count);
        }
    }

    /// <summary>Reads ahead. Returns false after the last line.</summary>
    private bool Fill(IEnumerator<CorrectionLine> lines, int count)
    {
        for (var bytes = _open.Sum(one => one.Line.Bytes); _open.Count < count && bytes < RequestBytes;)
        {
            if (!lines.MoveNext())
                break;
            var line = lines.Current;
            var rows = line.Correction.Rows.Select(row => CorrectionJson.IdOf(row, line.Shard)).ToList();
            _open.Add(new(line, rows, Follow(line, rows)));
            bytes += line.Bytes;
        }

        return _open.Count > 0;
    }

    /// <summary>The next lines that can go together; none if the first is blocked. Trials must share no row.</summary>
    private List<OpenLine> NextBatch(int width)
    {
        var (batch, rows, bytes) = (new List<OpenLine>(), new HashSet<UInt128>(), 0);
        foreach (var open in _open.Take(width))
        {
            bytes += open.Line.Bytes;
            if (open.Rows.Exists(_blocked.ContainsKey) || open.Line.Shard != _open[0].Line.Shard
                || (batch.Count > 0 && bytes > RequestBytes) || (isDry && rows.Overlaps(open.Rows)))
                break;
            batch.Add(open);
            rows.UnionWith(open.Rows);
        }

        return batch;
    }

    private CorrectionAnswer Skip(OpenLine open)
    {
        var at = open.Rows.FindIndex(_blocked.ContainsKey);
        return new(
            CorrectionOutcome.Skipped,
            $"it builds on line {_blocked[open.Rows[at]]}, which has {open.Line.Correction.Rows[at]} too and is not "
            + "applied");
    }

    /// <summary>A request with several lines that is refused as a whole gives no answer.</summary>
    private async Task<IReadOnlyList<CorrectionAnswer>> Apply(List<OpenLine> batch)
    {
        var request = new CorrectionRequest(CorrectionMode.Apply, reason, batch.ConvertAll(one => one.Line.Correction))
        {
            Lineages = batch.ConvertAll(one => one.Lineage),
        };
        var answer = await send(batch[0].Line.Shard, request);
        return batch.Count == 1 ? [answer] : answer.Lines ?? [];
    }

    /// <summary>Returns the lineage of a line, and notes it for later ones.</summary>
    private int Follow(CorrectionLine line, List<UInt128> rows)
    {
        var earlier = new CompactWriter();
        foreach (var row in rows.Where(_lineages.ContainsKey))
            earlier.Number(_lineages[row]);
        var lineage = earlier.Written.IsEmpty ? 0 : HashOf(earlier);
        var next = HashOf(earlier.Integer(CorrectionJson.IdOf(line.Correction, line.Shard)));
        rows.ForEach(row => _lineages[row] = next);
        return lineage;

        static int HashOf(CompactWriter bytes) => 1 + (int)(CorrectionJson.HashOf(bytes) % int.MaxValue);
    }

    /// <summary>The first answer shows which other rows matter, because they free or take the same values.</summary>
    private async Task<IReadOnlyList<CorrectionAnswer>> Try(List<OpenLine> batch)
    {
        var answers = await Task.WhenAll(batch.ConvertAll(open => TryWith(open, open.Rows)));
        foreach (var (at, open) in batch.Index())
        {
            if (_assumed.Rivals(answers[at].Values ?? []).Except(open.Rows).ToList() is [_, ..] rivals)
                answers[at] = await TryWith(open, open.Rows.Concat(rivals));
            if (answers[at].Outcome == CorrectionOutcome.Applied)
                _assumed.Add(open.Line, open.Rows, answers[at].Values ?? []);
        }

        return answers;
    }

    private Task<CorrectionAnswer> TryWith(OpenLine open, IEnumerable<UInt128> rows) => send(
        open.Line.Shard,
        new(CorrectionMode.DryRun, reason, [open.Line.Correction])
        {
            Lineages = [open.Lineage],
            Assumed = _assumed.Of(rows),
        });

    private IEnumerable<List<CorrectionLine>> Batches()
    {
        var (batch, bytes) = (new List<CorrectionLine>(), 0);
        foreach (var line in file.Lines)
        {
            if (batch.Count == CorrectionRequest.MaxLines || (batch.Count > 0 && bytes + line.Bytes > RequestBytes))
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }

            batch.Add(line);
            bytes += line.Bytes;
        }

        yield return batch;
    }

    private sealed record OpenLine(CorrectionLine Line, List<UInt128> Rows, int Lineage);
}

/// <summary>
/// What the lines of a dry run would have changed so far. The leader keeps nothing of them, so each request brings the
/// rows that it depends on. Those stay in the file until then.
/// </summary>
internal sealed class AssumedRows(CorrectionFile file)
{
    private readonly Dictionary<UInt128, (long Line, int Row)> _latest = [];

    /// <summary>For each value, the rows that have freed it, and the one that would have got it last.</summary>
    private readonly Dictionary<long, HashSet<UInt128>> _freedBy = [];
    private readonly Dictionary<long, UInt128> _takenBy = [];

    public void Add(CorrectionLine line, List<UInt128> rows, IEnumerable<UniqueValue> values)
    {
        foreach (var (at, row) in rows.Index())
            _latest[row] = (line.Offset, at);
        foreach (var value in values)
        {
            if (value.IsTaken)
                _takenBy[value.Hash] = rows[value.Row];
            else if (!_freedBy.TryAdd(value.Hash, [rows[value.Row]]))
                _freedBy[value.Hash].Add(rows[value.Row]);
        }
    }

    /// <summary>The changed rows that decide whether some values are free.</summary>
    public IEnumerable<UInt128> Rivals(IEnumerable<UniqueValue> values) =>
        from value in values
        where value.IsTaken
        from row in (_freedBy.GetValueOrDefault(value.Hash) ?? [])
            .Concat(_takenBy.TryGetValue(value.Hash, out var taker) ? [taker] : [])
        select row;

    /// <summary>The latest state of those of some rows that have changed, or null if none has.</summary>
    public Correction? Of(IEnumerable<UInt128> rows)
    {
        List<CorrectedRow> changed =
        [
            .. from row in rows
               where _latest.ContainsKey(row)
               group _latest[row].Row by _latest[row].Line into places
               let line = file.At(places.Key).Correction
               from at in places
               select line.Rows[at] with { Before = null },
        ];
        return changed.Count > 0 ? new(changed) : null;
    }
}
