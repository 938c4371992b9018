namespace Raft.Actors.Machines;

/// <summary>
/// Tells from the changes of a command whether it adds data. One that shrinks the tables never does, whatever receipt,
/// timer, effect or waiting job it adds.
/// </summary>
internal static class TableGrowth
{
    /// <summary>Fails a command that adds data while <see cref="TableTransaction.WhyFull"/> is set.</summary>
    /// <param name="tables">The tables after its handler.</param>
    /// <param name="before">Their changes before it.</param>
    /// <param name="work">The timers and effects after it.</param>
    /// <param name="whyFull">A further reason, or null.</param>
    public static void Check(TableTransaction tables, RowChanges before, PendingWork work, string? whyFull = null)
    {
        if ((tables.WhyFull ?? whyFull) is not { } full)
            return;
        var rows = tables.Rows;
        var growth = rows.Changes.All.Where(row => MetaRows.KindOf(row) == MetaKind.Size)
            .Sum(size => BytesIn(size.Value) - BytesIn(rows.Find(size, before)?.Value ?? default));
        var newWork = PendingWorkRows.Between(work, work).Where(row => !row.IsDeleted && rows.Find(row) is null);
        var newRows = rows.Changes.All.Where(row =>
            (row.Table == TableHead.Receipts || MetaRows.KindOf(row) == MetaKind.JobQueue)
            && rows.Find(row, before) is null);
        if (growth > 0 || (growth == 0 && newWork.Concat(newRows).Any()))
            throw tables.Fail(TableFailure.NotNow(full));
    }

    private static long BytesIn(ReadOnlyMemory<byte> size)
    {
        var from = new CompactReader(size);
        from.Number();                          // the rows
        return from.Number();
    }
}
