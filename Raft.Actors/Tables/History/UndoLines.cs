namespace Raft.Actors.Machines;

/// <summary>Turns a command into the line of a file of corrections that takes it back.</summary>
/// <param name="shard">Its shard.</param>
/// <param name="tables">The tables at the end of the log. A correction compares rows in that form.</param>
internal sealed class UndoLines(ShardHistory shard, StoredTables tables)
{
    /// <summary>The default of <c>raft.max-command-size</c>, less the room for a user's name and a reason.</summary>
    private const int MostCommandBytes = (1 << 20) - 4096;

    /// <summary>
    /// Why a line cannot be applied as one command, or null. A command that deletes rows is much smaller than they are.
    /// Several lines would not do, because a conflict could then leave it partly undone.
    /// </summary>
    public static string? Obstacle(Correction? line) => line is not null
        && (line.Rows.Count > TableLimits.ReadRows
            || line.Rows.Sum(row => (long)(row.After?.GetRawText().Length ?? 0)) > MostCommandBytes
            || line.Write().Length > Correction.MaxBytes
            || new CorrectionOrder("", 1, new(CorrectionMode.Apply, "", [line])).Write().Length > MostCommandBytes)
        ? $"its {line.Rows.Count} rows do not fit into one correction"
        : null;

    /// <summary>Returns null if the command has left all values as they were.</summary>
    public Correction? Of(UndoStep step)
    {
        var rows = new List<CorrectedRow>();
        foreach (var row in step.Rows)
        {
            var (now, earlier) = (tables.JsonOf(row.Name, row.After), tables.JsonOf(row.Name, row.Before));
            if (now is not { } one || earlier is not { } other || !one.Span.SequenceEqual(other.Span))
                rows.Add(new(tables.Of(row.Name)!.Stored.Name, StoredJson.Parse(row.Key), Parse(now), Parse(earlier)));
        }

        return rows.Count == 0 ? null : new(rows)
        {
            Shard = shard.Shard + 1,
            History = Correction.HistoryOf(shard.Record),
            Receipt = step.Receipt,
            Version = tables.Catalog.CompleteVersion,
            Note = Correction.NoteOf($"{step}"),
        };
    }

    private static System.Text.Json.JsonElement? Parse(ReadOnlyMemory<byte>? json) =>
        json is { } known ? StoredJson.Parse(known) : null;
}
