using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Keeps each row's parent in place, by the catalog alone. A change only notes what it may have broken, and
/// <see cref="Settle"/> looks when all changes are made. So their order does not matter, and rows can form a cycle.
/// </summary>
internal sealed class ReferenceChecks(TableTransaction tables)
{
    private readonly List<Link> _links = [];

    /// <summary>The rows that refer to a key in an index with all rows. Later changes do not show in them.</summary>
    /// <exception cref="CommandFailedException">The index is being built.</exception>
    public static IEnumerable<Row> ChildEntries(TableTransaction tables, TableIndex reference, ReadOnlyMemory<byte> key)
    {
        var complete = tables.Complete(tables.Binding[reference.Table], reference, "the removal of a parent");
        return tables.Rows.WithPrefix(TableHead.Entries, [.. KeyBytes.PrefixOf(complete.Id), .. key.Span]);
    }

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

    /// <exception cref="CommandFailedException">The changes since the last call would leave an orphan.</exception>
    public void Settle()
    {
        var parents = new SortedDictionary<Row, bool>(Row.Order);
        foreach (var link in _links)
        {
            var key = tables.Binding[link.Reference.Parent!].KeyOf(link.Parent.Span);
            if (!parents.TryGetValue(key, out var exists))
                parents[key] = exists = link.IsRemoval
                    ? tables.Rows.Find(key) is not null
                    : tables.Charge(tables.Rows.Find(key)) is not null;
            if (!exists && link.IsRemoval)
                CheckRemoval(link);
            else if (!link.IsRemoval && (!exists || tables.RemovalOf(link.Reference.Parent!, link.Parent) is not null))
                CheckChild(link, exists ? "is being removed" : "does not exist");
        }

        Forget();
    }

    /// <summary>The changes so far need no check.</summary>
    public void Forget() => _links.Clear();

    private static string RefersTo(TableRow row, TableIndex reference, IndexValue value) =>
        $"{row.KeyText} refers to {reference.Parent} {EntryRules.Short(value.First.GetRawText())}";

    private static FailureDetails KindOf(Link link) =>
        FailureDetails.OfLibrary(FailureCodes.Reference, link.Reference.Name);

    /// <summary>The child may be gone again, or have another parent by now.</summary>
    private void CheckChild(Link link, string problem)
    {
        byte[] prefix = [.. KeyBytes.PrefixOf(link.Reference.Id), .. link.Parent.Span];
        if (tables.Rows.WithPrefix(TableHead.Entries, prefix).Any())
            throw tables.Fail(IndexEntries.Refusal(
                tables.Binding[link.Reference.Table], link.Reference, $"{link.Text}, which {problem}", KindOf(link)));
    }

    /// <summary>Only a release that declares a reference knows whether it cascades.</summary>
    private void CheckRemoval(Link link)
    {
        var (reference, children) = (link.Reference, tables.Binding[link.Reference.Table]);
        if (ChildEntries(tables, reference, link.Parent).FirstOrDefault() is not { } entry)
            return;
        var reason = HasChild(reference, link.Text, IndexEntries.RowOf(entry, children, tables));
        throw tables.Fail(tables.Binding.Schema.Indexes.Any(own => own.IsSameReference(reference))
            ? new(reason) { Kind = KindOf(link) }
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
