using System.Collections.Immutable;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>A <see cref="RaftReferencesAttribute"/> between two tables of a release.</summary>
internal sealed record DeclaredReference(TableAccess Child, TableIndex Index, TableAccess Parent, bool Cascades)
{
    /// <summary>The entries of the rows that refer to a parent.</summary>
    /// <param name="tables">The transaction.</param>
    /// <param name="key">The <see cref="KeyBytes"/> of the parent's key.</param>
    /// <exception cref="CommandFailedException">They cannot be known before a build or a switch.</exception>
    public IEnumerable<Row> EntriesOf(TableTransaction tables, ReadOnlyMemory<byte> key) =>
        ReferenceChecks.ChildEntries(tables, StoredIn(tables), key);

    /// <summary>The beginning of all its entries.</summary>
    /// <exception cref="CommandFailedException">They cannot be known before a build or a switch.</exception>
    public byte[] PrefixIn(TableTransaction tables) => ReferenceChecks.PrefixOf(tables, StoredIn(tables));

    private TableIndex StoredIn(TableTransaction tables)
    {
        Child.ConverterIn(tables)?.Indexes.CheckRules(tables, Index);
        return Child.BoundIn(tables).Indexes.First(one => one.Index.IsSameReference(Index)).Index;
    }
}

/// <summary>
/// What a release adds to the references in the catalog: its cascades, and the pauses for those that the catalog gets
/// only with the switch of a migration.
/// </summary>
internal sealed class DeclaredReferences
{
    private const string Remedy = "A cascade is part of its command, so use StartRemoval for a row with many children";

    private readonly List<DeclaredReference> _all = [];

    /// <summary>The constructor has ended.</summary>
    /// <exception cref="InvalidOperationException">A reference names no table, or one with other keys.</exception>
    public void Close(List<TableAccess> tables)
    {
        var root = TableCatalog.Empty.Root with { Parts = [.. tables.Select(table => table.Shape)] };
        foreach (var (child, (index, declared)) in tables.SelectMany(table => table.Indexes, ValueTuple.Create))
        {
            if (declared.Reference is not { } mark)
                continue;
            var place = $"The [RaftReferences] of {string.Join(',', index.Columns)} in {child.Name}";
            var parent = tables.Find(table => table.Name == mark.Table) ?? throw new InvalidOperationException(
                $"{place} names \"{mark.Table}\", and this release has no such table. It has "
                + string.Join(", ", tables.Select(table => table.Name)));
            if (!index.FitsParent(root))
                throw new InvalidOperationException(
                    $"{place} needs the type of the keys of {parent.Name}, "
                    + TypeNames.Show(parent.Shape.Parts[0].Source!));
            _all.Add(new(child, index, parent, mark.OnDelete == OnDelete.Cascade));
        }
    }

    /// <summary>The references to the rows of a table.</summary>
    public IEnumerable<DeclaredReference> To(TableAccess parent) => _all.Where(one => one.Parent == parent);

    /// <summary>Those to a table, and to each table that its cascades reach.</summary>
    public List<DeclaredReference> Below(TableAccess root)
    {
        var found = To(root).ToList();
        for (var at = 0; at < found.Count; at++)
        {
            if (found[at].Cascades)
                found.AddRange(To(found[at].Child).Except(found).ToList());
        }

        return found;
    }

    /// <summary>The cascades among them, as <see cref="DoomedRows"/> needs them.</summary>
    public ImmutableArray<string> CascadesBelow(TableAccess root) =>
        [.. Below(root).Where(one => one.Cascades).Select(one => DoomedRows.NameOf(one.Index))];

    /// <summary>Refuses to set a row while the table of its parents waits for a switch.</summary>
    public void CheckSet(TableTransaction tables, TableAccess child)
    {
        foreach (var reference in _all)
        {
            if (reference.Child == child)
                reference.Parent.BoundIn(tables);
        }
    }

    /// <summary>Refuses to remove a row while its children wait for a build or a switch, as a cascade does.</summary>
    public void CheckRemove(TableTransaction tables, TableAccess parent)
    {
        foreach (var reference in To(parent))
            _ = reference.EntriesOf(tables, default);
    }

    /// <summary>Removes the rows that a removed one takes with it.</summary>
    public void Cascade(TableTransaction tables, TableAccess table, Row removed)
    {
        if (_all.Count == 0)
            return;

        // A chain of rows can be longer than the call stack allows.
        var open = new Stack<(TableAccess Table, Row Row)>([(table, removed)]);
        while (open.TryPop(out var parent))
        {
            foreach (var reference in To(parent.Table))
            {
                var entries = reference.EntriesOf(tables, parent.Table.BoundIn(tables).KeyIn(parent.Row));
                var children = reference.Child.BoundIn(tables);
                foreach (var entry in reference.Cascades ? entries : [])
                {
                    var child = IndexEntries.RowOf(entry, children, tables);
                    tables.Remedy = Remedy;
                    reference.Child.Delete(tables, tables.Charge(child)!, cascades: false);
                    tables.Remedy = null;
                    open.Push((reference.Child, child));
                }
            }
        }
    }
}
