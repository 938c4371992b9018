using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>Written and deleted rows of all tables.</summary>
internal sealed class RowChanges(RowTree? rows = null)
{
    private readonly RowTree _rows = rows ?? new();

    /// <summary>Their size in a result.</summary>
    public long Bytes { get; private set; }

    public IEnumerable<Row> All => _rows.All;

    /// <summary>The changes so far, for a savepoint or a range. It copies no row.</summary>
    public RowChanges Copy() => new(_rows.Copy()) { Bytes = Bytes };

    public Row? Find(Row key) => _rows.Find(key);

    /// <summary>Returns the earlier change of that row, or null.</summary>
    public Row? Put(Row row)
    {
        var old = _rows.Put(row);
        Bytes += TableResult.SizeOf(row) - (old is null ? 0 : TableResult.SizeOf(old));
        return old;
    }

    /// <summary>The changes from one key up to another, which no row has.</summary>
    public IEnumerable<Row> Between(Row low, Row high, bool isDescending) => _rows
        .From(isDescending ? high : low, isDescending ? Row.Backward : Row.Forward)
        .TakeWhile(row => row.Table == low.Table && row.IsBetween(low, high));
}

/// <summary>
/// The results in a leader's log that it has not applied yet. Only its next commands see them. They are kept apart
/// from the applied rows, so no query and no snapshot can.
/// </summary>
internal sealed class UnappliedResults
{
    private const int MostAppliedBytes = 256 << 10;

    private readonly Queue<(long Index, long Term, TableResult Result)> _waiting = new();
    private long _appliedBytes;

    public RowChanges Rows { get; private set; } = new();

    /// <summary>The state after the last of them, or null if there is none.</summary>
    public TableState? Latest { get; private set; }

    public long Bytes => Rows.Bytes;

    public void Add(CommandContext context, TableResult result, TableState after)
    {
        _waiting.Enqueue((context.Index, context.Term, result));
        Latest = after;
        foreach (var row in result.Rows)
            Rows.Put(row);
    }

    public void Applied(CommandContext context)
    {
        // The same index and term mean the same log up to here (§5.3).
        if (_waiting.TryDequeue(out var first) && (first.Index, first.Term) == (context.Index, context.Term)
            && _waiting.Count > 0)
            Forget(first.Result);
        else if (Latest is not null)
            Clear();
    }

    public void Clear()
    {
        _waiting.Clear();
        (Rows, Latest, _appliedBytes) = (new(), null, 0);
    }

    /// <summary>Applied rows do no harm here, and usually the end of their batch soon clears all.</summary>
    private void Forget(TableResult applied)
    {
        if ((_appliedBytes += applied.Rows.Sum(TableResult.SizeOf)) < Math.Max(MostAppliedBytes, Bytes / 2))
            return;
        (Rows, _appliedBytes) = (new(), 0);
        foreach (var row in _waiting.SelectMany(one => one.Result.Rows))
            Rows.Put(row);
    }
}
