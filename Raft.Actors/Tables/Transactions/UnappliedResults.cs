namespace Raft.Actors.Machines;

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
