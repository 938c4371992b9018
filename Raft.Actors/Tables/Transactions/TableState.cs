using System.Collections.Immutable;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// What a node keeps in memory of the rows in <see cref="TableHead.Meta"/>. It changes only by reading such rows, on
/// the leader as on any other node, and after a restore.
/// </summary>
/// <param name="Binding">The catalog, and how this release fits it.</param>
/// <param name="Jobs">The background work.</param>
/// <param name="Work">The timers, effects, failures and time of day.</param>
/// <param name="Position">The position of the last result.</param>
internal sealed record TableState(
    CatalogBinding Binding, ImmutableArray<TableJob> Jobs, PendingWork Work, long Position)
{
    /// <summary>The hashes of the replies whose shapes are stored for the receipts.</summary>
    public ImmutableHashSet<long> ReplyShapes { get; init; } = [];

    public static TableState Empty(TableSchema schema) =>
        new(new(TableCatalog.Empty, schema), [], PendingWork.Empty, 0);

    /// <summary>The stored rows that it is made of.</summary>
    public static Row[] RowsIn(RowView<TableHead> view) =>
        [.. view.From(Row.Key(TableHead.Meta)).TakeWhile(row => MetaRows.KindOf(row) < MetaKind.Job)];

    public TableState After(Row[] rows, long position)
    {
        var (jobs, shapes) = (Jobs, ReplyShapes);
        foreach (var row in rows)
        {
            if (MetaRows.KindOf(row) == MetaKind.Jobs)
                jobs = TableJob.ReadAll(row.Value);
            else if (MetaRows.KindOf(row) == MetaKind.ReplyShape)
                shapes = shapes.Add(row.Number);
        }

        return new(Binding.After(rows, position), jobs, PendingWorkRows.Read(Work, rows), position)
        {
            ReplyShapes = shapes,
        };
    }
}
