namespace Raft.Actors.Machines;

/// <summary>Turns the commands that can be taken back into the lines of a file of corrections.</summary>
/// <param name="shard">Their shard.</param>
/// <param name="tables">Its tables at the end of the log. A correction compares rows in that form.</param>
internal sealed class UndoLines(ShardHistory shard, StoredTables tables)
{
    /// <summary>
    /// A line must fit into one command with its indexes, and a command that deletes rows is much smaller than they
    /// are. So its rows may need several lines.
    /// </summary>
    private const int MostBytes = 384 << 10, MostRows = 1000, RowOverhead = 64;

    /// <summary>Usually one line, and none if the command has left all values as they were.</summary>
    public List<Correction> Of(UndoStep step)
    {
        var (parts, bytes) = (new List<List<CorrectedRow>>(), 0);
        foreach (var row in step.Rows)
        {
            var (now, earlier) = (tables.JsonOf(row.Name, row.After), tables.JsonOf(row.Name, row.Before));
            if (now is { } one && earlier is { } other && one.Span.SequenceEqual(other.Span))
                continue;
            var size = RowOverhead + row.Key.Length + (now?.Length ?? 0) + (earlier?.Length ?? 0);
            if (parts.Count == 0 || parts[^1].Count == MostRows || bytes + size > MostBytes)
            {
                parts.Add([]);
                bytes = 0;
            }

            bytes += size;
            parts[^1].Add(new(tables.Of(row.Name)!.Stored.Name, StoredJson.Parse(row.Key), Parse(now), Parse(earlier)));
        }

        return
        [
            .. parts.Select((rows, at) => new Correction(rows)
            {
                Shard = shard.Shard + 1,
                History = Correction.HistoryOf(shard.Record),
                Receipt = at == parts.Count - 1 ? step.Receipt : default,
                Version = tables.Catalog.CompleteVersion,
                Note = $"takes back {step}{(parts.Count > 1 ? $", part {at + 1} of {parts.Count}" : "")}",
            }),
        ];
    }

    private static System.Text.Json.JsonElement? Parse(ReadOnlyMemory<byte>? json) =>
        json is { } known ? StoredJson.Parse(known) : null;
}
