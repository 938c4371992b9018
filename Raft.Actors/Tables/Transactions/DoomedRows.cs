using System.Collections.Immutable;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that are being removed: the roots of removals, and all from which cascades lead up to one. It remembers its
/// answers, and its reads count against the limits of the handler or the step.
/// </summary>
/// <param name="tables">The transaction.</param>
/// <param name="cascades">The <see cref="NameOf"/> of each cascade that may lead to a root.</param>
/// <param name="isRoot">Gets a table, and the key of one of its rows.</param>
internal sealed class DoomedRows(
    TableTransaction tables, ImmutableArray<string> cascades, Func<BoundTable, Row, bool> isRoot)
{
    private readonly SortedSet<Row> _doomed = new(Row.Order), _safe = new(Row.Order);

    /// <summary>
    /// Those of all removals that run or wait in a queue. The leader's release may lack a cascade that they have begun
    /// with, or have one more.
    /// </summary>
    public static DoomedRows In(TableTransaction tables) => new(
        tables,
        [
            .. from job in tables.Jobs
               where job.Kind == JobKind.Remove
               group job.Order!.Id by job.Subject into lane
               from name in JobRecord.Of(tables.Rows.Find(JobRecord.KeyOf(lane.Max())))!.Cascades
                   .Union(tables.Binding.Schema.Cascades.GetValueOrDefault(lane.Key, []))
               select name,
        ],
        (table, key) => tables.RemovalOf(table.Stored.Name, table.KeyIn(key)) is not null);

    /// <summary>It is the same for a declared reference and a stored one, and survives a rebuild.</summary>
    public static string NameOf(TableIndex reference) => $"{reference.Table}:{reference.Order}:{reference.Parent}";

    /// <summary>The references of a table that may lead to a root.</summary>
    public IEnumerable<(TableIndex Index, Shape[] Columns)> CascadesOf(BoundTable table) =>
        table.Indexes.Where(one => one.Index.Parent is not null && cascades.Contains(NameOf(one.Index)));

    /// <param name="row">A stored row, or only its key.</param>
    public bool Has(Row row)
    {
        var has = Climb(row);
        tables.Remedy = null;
        if (has)
            _doomed.Add(row);
        return has;
    }

    private bool Climb(Row row)
    {
        var (open, seen) = (new Queue<Row>([row]), new SortedSet<Row>([row], Row.Order));
        while (open.TryDequeue(out var key))
        {
            var table = tables.Binding.TableOf(key)!;
            if (_safe.Contains(key))
                continue;
            if (_doomed.Contains(key) || isRoot(table, key))
                return true;
            if (!CascadesOf(table).Any() || (key.IsDeleted ? tables.Charge(tables.Rows.Find(key)) : key) is not { } own)
                continue;
            tables.Remedy ??= $"During a removal, that includes the rows above {table.Stored.Name} "
                + $"{TableRow.Of(own).KeyText}. If those are many, do without references to it, or cancel the removal";
            foreach (var parent in ParentsOf(table, own).Where(seen.Add))
                open.Enqueue(parent);
        }

        _safe.UnionWith(seen);
        return false;
    }

    private IEnumerable<Row> ParentsOf(BoundTable table, Row child)
    {
        var values = IndexValues.Of(table, TableRow.Of(child));
        return from cascade in CascadesOf(table)
               from value in values.In(cascade.Index, cascade.Columns)
               select tables.Binding[cascade.Index.Parent!].KeyOf(value.Key.Span);
    }
}
