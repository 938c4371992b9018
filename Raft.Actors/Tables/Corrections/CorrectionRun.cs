namespace Raft.Actors.Machines;

/// <summary>
/// Sends the lines of a file, one after the other. A line that changes a row again builds on the earlier one, so it is
/// skipped unless that was applied.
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
    private const int CheckedBytes = 64 << 10;

    /// <summary>For each row, a hash of the last line with it and of all that this builds on.</summary>
    private readonly Dictionary<UInt128, int> _lineages = [];

    /// <summary>The rows of the lines that were not applied, each with the number of the first such line.</summary>
    private readonly Dictionary<UInt128, int> _blocked = [];

    private readonly AssumedRows _assumed = new(file);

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

    /// <summary>Applies or tries a line. Call it for each line of the file, in their order.</summary>
    public async Task<CorrectionAnswer> Next(CorrectionLine line)
    {
        var rows = line.Correction.Rows.Select(row => CorrectionJson.IdOf(row, line.Shard)).ToList();
        var mode = isDry ? CorrectionMode.DryRun : CorrectionMode.Apply;
        var request = new CorrectionRequest(mode, reason, [line.Correction]) { Lineage = Follow(line, rows) };
        var answer = rows.FindIndex(_blocked.ContainsKey) is >= 0 and var at
            ? new(
                CorrectionOutcome.Skipped,
                $"it builds on line {_blocked[rows[at]]}, which has {line.Correction.Rows[at]} too and is not applied")
            : isDry ? await Try(line, rows, request) : await send(line.Shard, request);
        if (answer.Outcome is not
            (CorrectionOutcome.Applied or CorrectionOutcome.AppliedEarlier or CorrectionOutcome.NoChange))
            rows.ForEach(row => _blocked.TryAdd(row, line.Number));
        return answer with { Line = line.Number, Values = null };
    }

    /// <summary>Returns the <see cref="CorrectionRequest.Lineage"/> of a line, and notes it for later ones.</summary>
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
    private async Task<CorrectionAnswer> Try(CorrectionLine line, List<UInt128> rows, CorrectionRequest request)
    {
        var answer = await send(line.Shard, request with { Assumed = _assumed.Of(rows) });
        if (_assumed.Rivals(answer.Values ?? []).Except(rows).ToList() is [_, ..] rivals)
            answer = await send(line.Shard, request with { Assumed = _assumed.Of(rows.Concat(rivals)) });
        if (answer.Outcome == CorrectionOutcome.Applied)
            _assumed.Add(line, rows, answer.Values ?? []);
        return answer;
    }

    private IEnumerable<List<CorrectionLine>> Batches()
    {
        var (batch, bytes) = (new List<CorrectionLine>(), 0);
        foreach (var line in file.Lines)
        {
            if (batch.Count == CorrectionRequest.MaxLines || (batch.Count > 0 && bytes + line.Bytes > CheckedBytes))
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }

            batch.Add(line);
            bytes += line.Bytes;
        }

        yield return batch;
    }
}

/// <summary>
/// What the lines of a dry run would have changed so far. The leader keeps nothing of them, so each request brings the
/// rows that it depends on. Those stay in the file until then.
/// </summary>
internal sealed class AssumedRows(CorrectionFile file)
{
    private readonly Dictionary<UInt128, (long Line, int Row)> _latest = [];

    /// <summary>For each unique value, the row that really has it, and the one that would have got it last.</summary>
    private readonly Dictionary<long, UInt128> _freedBy = [], _takenBy = [];

    public void Add(CorrectionLine line, List<UInt128> rows, IEnumerable<UniqueValue> values)
    {
        foreach (var (at, row) in rows.Index())
            _latest[row] = (line.Offset, at);
        foreach (var value in values)
        {
            if (value.IsTaken)
                _takenBy[value.Hash] = rows[value.Row];
            else
                _freedBy.TryAdd(value.Hash, rows[value.Row]);
        }
    }

    /// <summary>The changed rows that decide whether some values are free.</summary>
    public IEnumerable<UInt128> Rivals(IEnumerable<UniqueValue> values) =>
        from value in values
        where value.IsTaken
        from rows in (Dictionary<long, UInt128>[])[_freedBy, _takenBy]
        where rows.ContainsKey(value.Hash)
        select rows[value.Hash];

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
