using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Keeps each row's parent in place, by the catalog alone. A change only notes what it may have broken, and
/// <see cref="Settle"/> looks when all changes are made. So their order does not matter, and rows can form a cycle. It
/// also keeps the <see cref="DoomedRows"/> as they are: they get no new references, and none leaves its removal.
/// </summary>
internal sealed class ReferenceChecks(TableTransaction tables)
{
    private readonly List<Link> _links = [];
    private DoomedRows? _doomed;

    /// <summary>The refusal of the first row that has left its removal, or null.</summary>
    private CommandFailedException? _escape;

    private DoomedRows Doomed => _doomed ??= DoomedRows.In(tables);

    /// <summary>The beginning of a reference's entries in an index with all rows.</summary>
    /// <exception cref="CommandFailedException">The index is being built.</exception>
    public static byte[] PrefixOf(TableTransaction tables, TableIndex reference) =>
        KeyBytes.PrefixOf(tables.Complete(tables.Binding[reference.Table], reference, "the removal of a parent").Id);

    /// <summary>The rows that refer to a key in that index. Later changes do not show in them.</summary>
    /// <exception cref="CommandFailedException">The index is being built.</exception>
    public static IEnumerable<Row> ChildEntries(
        TableTransaction tables, TableIndex reference, ReadOnlyMemory<byte> key) =>
        tables.Rows.WithPrefix(TableHead.Entries, [.. PrefixOf(tables, reference), .. key.Span]);

    /// <summary>Returns a function that names a stored child if it lacks a parent, or returns null.</summary>
    public static Func<Row, string?> OrphansOf(
        TableTransaction tables, TableIndex reference, BoundTable children, BoundTable parents)
    {
        var columns = Array.Find(children.Indexes, one => one.Index.Name == reference.Name).Columns;
        return row => IndexValues.Of(children, TableRow.Of(row)).In(reference, columns)
            .Where(value => tables.Rows.Find(parents.KeyOf(value.Key.Span)) is null)
            .Select(value => $"{RefersTo(TableRow.Of(row), reference, value)}, which does not exist").FirstOrDefault();
    }

    public static string HasChild(TableIndex reference, string parent, Row child) =>
        $"{reference.Parent} {parent} cannot be removed, because {reference.Table} {TableRow.Of(child).KeyText} "
        + "refers to it";

    /// <summary>A row has got a new parent. Those of a migration's copy are checked as a whole.</summary>
    public void NoteChild(BoundTable table, TableIndex reference, IndexValue value, TableRow row)
    {
        if (tables.Binding.Has(table))
            _links.Add(new(reference, value.Key, IsRemoval: false, RefersTo(row, reference, value)));
    }

    /// <summary>A row is removed.</summary>
    public void NoteRemoval(BoundTable table, Row row)
    {
        foreach (var reference in table.Referrers)
            _links.Add(new(reference, table.KeyIn(row), IsRemoval: true, TableRow.Of(row).KeyText));
    }

    /// <summary>A row is replaced during a removal. It looks now, because the old parent may be gone later.</summary>
    public void NoteChange(BoundTable table, TableRow old, TableRow next)
    {
        if (!Doomed.CascadesOf(table).Any())
            return;
        var (before, after) = (IndexValues.Of(table, old), IndexValues.Of(table, next));
        var escapes =
            from one in Doomed.CascadesOf(table)
            from left in IndexValues.Except(before.In(one.Index, one.Columns), after.In(one.Index, one.Columns))
            where Doomed.Has(tables.Binding[one.Index.Parent!].KeyOf(left.Key.Span))
            select IndexEntries.Refusal(
                table, one.Index,
                $"{RefersTo(old, one.Index, left)} and, unless you cancel the job, cannot leave that row, which is "
                + "being removed",
                KindOf(one.Index));
        _escape ??= escapes.FirstOrDefault();
    }

    /// <summary>A removal begins, so rows that were safe may not be any more.</summary>
    public void NoteStart() => _doomed = null;

    /// <exception cref="CommandFailedException">
    /// The changes since the last call would leave an orphan, or change what a removal takes with it.
    /// </exception>
    public void Settle()
    {
        if (_escape is not null)
            throw tables.Fail(_escape);
        var parents = new SortedDictionary<Row, Row?>(Row.Order);
        foreach (var link in _links)
        {
            var key = tables.Binding[link.Reference.Parent!].KeyOf(link.Parent.Span);
            if (!parents.TryGetValue(key, out var parent))
                parents[key] = parent = link.IsRemoval ? tables.Rows.Find(key) : tables.Charge(tables.Rows.Find(key));
            var exists = parent is not null;
            if (!exists && link.IsRemoval)
                CheckRemoval(link);
            else if (!link.IsRemoval && (!exists || (tables.HasRemovals && Doomed.Has(parent!))))
                CheckChild(link, exists ? "is being removed" : "does not exist");
        }

        Forget();
    }

    /// <summary>The changes so far need no check.</summary>
    public void Forget()
    {
        _links.Clear();
        (_doomed, _escape) = (null, null);
    }

    private static string RefersTo(TableRow row, TableIndex reference, IndexValue value) =>
        $"{row.KeyText} refers to {reference.Parent} {EntryRules.Short(value.First.GetRawText())}";

    private static FailureDetails KindOf(TableIndex reference) =>
        FailureDetails.OfLibrary(FailureCodes.Reference, reference.Name);

    /// <summary>The child may be gone again, or have another parent by now.</summary>
    private void CheckChild(Link link, string problem)
    {
        byte[] prefix = [.. KeyBytes.PrefixOf(link.Reference.Id), .. link.Parent.Span];
        if (tables.Rows.WithPrefix(TableHead.Entries, prefix).Any())
            throw tables.Fail(IndexEntries.Refusal(
                tables.Binding[link.Reference.Table], link.Reference, $"{link.Text}, which {problem}",
                KindOf(link.Reference)));
    }

    /// <summary>Only a release that declares a reference knows whether it cascades.</summary>
    private void CheckRemoval(Link link)
    {
        var (reference, children) = (link.Reference, tables.Binding[link.Reference.Table]);
        if (ChildEntries(tables, reference, link.Parent).FirstOrDefault() is not { } entry)
            return;
        var reason = HasChild(reference, link.Text, IndexEntries.RowOf(entry, children, tables));
        throw tables.Fail(tables.Binding.Schema.Indexes.Any(own => own.IsSameReference(reference))
            ? new(reason) { Kind = KindOf(reference) }
            : TableFailure.NeedsUpgrade(
                $"{reason}. The leader's release lacks that reference: deploy one that has it, or run raft tables "
                + $"--drop-index {reference.Name}"));
    }

    /// <summary>A parent that must exist if a row refers to it.</summary>
    /// <param name="Reference">The index of the children.</param>
    /// <param name="Parent">The <see cref="KeyBytes"/> of its key.</param>
    /// <param name="IsRemoval">Whether it was removed. Otherwise it has got a child.</param>
    /// <param name="Text">For a message: its key, or how that child refers to it.</param>
    private readonly record struct Link(TableIndex Reference, ReadOnlyMemory<byte> Parent, bool IsRemoval, string Text);
}
