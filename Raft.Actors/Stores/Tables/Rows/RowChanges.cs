using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Written and deleted rows of all tables. It is immutable, so a savepoint or a range just keeps one.
/// </summary>
/// <param name="Tree">The rows.</param>
/// <param name="Bytes">Their size in a result.</param>
internal sealed record RowChanges(SortedTree<Row, Row> Tree, long Bytes)
{
    public static readonly RowChanges None = new(SortedTree<Row, Row>.Empty, 0);

    private static readonly Comparer<Row> Order = Comparer<Row>.Create((one, other) =>
        one.Table.Number == other.Table.Number ? Row.Order.Compare(one, other) : one.Table.Number - other.Table.Number);

    public IEnumerable<Row> All => Tree.Items().Select(item => item.Value);

    public Row? Find(Row key) => Tree.TryFind(key, Order, out var found) ? found : null;

    public RowChanges With(Row row) => new(
        Tree.With(row, row, Order, out var isNew),
        Bytes + TableResult.SizeOf(row) - (isNew ? 0 : TableResult.SizeOf(Find(row)!)));

    /// <summary>Removes a change, unless a later one has replaced it.</summary>
    public RowChanges Without(Row row) =>
        Find(row) == row ? new(Tree.Without(row, Order), Bytes - TableResult.SizeOf(row)) : this;

    /// <summary>The changes from one key up to, and not including, another.</summary>
    public IEnumerable<Row> Between(Row low, Row high, bool isDescending) => Tree
        .Items(row => Order.Compare(row, low) < 0 ? -1 : Order.Compare(row, high) < 0 ? 0 : 1, isDescending)
        .Select(item => item.Value);
}

/// <summary>
/// The results in a leader's log that it has not applied yet. Only its next commands see them. They are kept apart
/// from the applied rows, so no query and no snapshot can.
/// </summary>
internal sealed class UnappliedResults
{
    private readonly Queue<(long Index, long Term, IReadOnlyList<Row> Rows)> _waiting = new();

    public RowChanges Rows { get; private set; } = RowChanges.None;

    /// <summary>The state after the last of them, or null if there is none.</summary>
    public TableState? Latest { get; private set; }

    public long Bytes => Rows.Bytes;

    public void Add(CommandContext context, IReadOnlyList<Row> rows, TableState after)
    {
        _waiting.Enqueue((context.Index, context.Term, rows));
        (Rows, Latest) = (rows.Aggregate(Rows, (all, row) => all.With(row)), after);
    }

    public void Applied(CommandContext context)
    {
        // The same index and term mean the same log up to here (§5.3).
        if (_waiting.TryDequeue(out var first) && (first.Index, first.Term) == (context.Index, context.Term)
            && _waiting.Count > 0)
            Rows = first.Rows.Aggregate(Rows, (all, row) => all.Without(row));
        else
            Clear();
    }

    public void Clear()
    {
        _waiting.Clear();
        (Rows, Latest) = (RowChanges.None, null);
    }
}
