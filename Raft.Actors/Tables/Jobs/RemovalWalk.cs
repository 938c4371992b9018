using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds what the removal of a row takes with it, each row after all its children. Removing any beginning of that list
/// leaves no orphan. It needs no cursor, because each step begins again with the rows that are left.
/// </summary>
internal sealed class RemovalWalk(TableRelease release, TableTransaction tables)
{
    /// <exception cref="CommandFailedException">Another row refers to this one without a cascade.</exception>
    public static void CheckRemovable(TableRelease release, TableTransaction tables, TableAccess table, Row row)
    {
        foreach (var reference in release.References.To(table).Where(one => !one.Cascades))
        {
            if (ChildrenOf(tables, reference, row).FirstOrDefault(child => Row.Order.Compare(child, row) != 0)
                is { } child)
                throw tables.Fail(new(ReferenceChecks.HasChild(reference.Index, TableRow.Of(row).KeyText, child))
                {
                    Kind = FailureDetails.OfLibrary(FailureCodes.Reference, reference.Index.Name),
                });
        }
    }

    /// <summary>The caller removes each row before it asks for the next. The given one comes last.</summary>
    /// <param name="table">The table of that row.</param>
    /// <param name="key">The <see cref="KeyBytes"/> of its key.</param>
    public IEnumerable<Row> Below(TableAccess table, ReadOnlyMemory<byte> key)
    {
        if (tables.Rows.Find(table.BoundIn(tables).KeyOf(key.Span)) is not { } root)
            yield break;

        // The rows of a cycle can only go together, so they stay for the cascade of the last row.
        var (path, staying) = (new Stack<Level>([Open(table, root)]), new SortedSet<Row>([root], Row.Order));
        while (path.TryPeek(out var level))
        {
            if (level.Children.MoveNext())
            {
                var (of, child) = level.Children.Current;
                if (staying.Add(child))
                    path.Push(Open(of, child));
                else
                    level.IsInCycle |= Row.Order.Compare(child, level.Row) != 0;
                continue;
            }

            path.Pop();
            if (level.IsInCycle && path.TryPeek(out var parent))
                parent.IsInCycle = true;
            else
                yield return level.Row;
        }
    }

    /// <summary>A child may have gone meanwhile, as that of another row.</summary>
    private static IEnumerable<Row> ChildrenOf(TableTransaction tables, DeclaredReference reference, Row parent) =>
        from entry in reference.EntriesOf(tables, reference.Parent.BoundIn(tables).KeyIn(parent))
        where tables.Rows.Changes.Find(entry) is not { IsDeleted: true }
        select tables.Charge(IndexEntries.RowOf(entry, reference.Child.BoundIn(tables), tables))!;

    private Level Open(TableAccess table, Row row)
    {
        CheckRemovable(release, tables, table, row);
        var children = from reference in release.References.To(table)
                       where reference.Cascades
                       from child in ChildrenOf(tables, reference, row)
                       select (reference.Child, child);
        return new(row, children.GetEnumerator());
    }

    private sealed record Level(Row Row, IEnumerator<(TableAccess Table, Row Row)> Children)
    {
        public bool IsInCycle { get; set; }
    }
}
