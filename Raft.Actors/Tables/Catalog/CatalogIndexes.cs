using static Raft.Actors.Machines.CatalogDifference;

namespace Raft.Actors.Machines;

/// <summary>The part of <see cref="CatalogMerge"/> that checks whether the indexes can be kept.</summary>
internal static class CatalogIndexes
{
    /// <param name="catalog">The catalog before the merge.</param>
    /// <param name="schema">The release.</param>
    /// <param name="root">The merged root.</param>
    /// <param name="added">The indexes that the release adds.</param>
    /// <param name="newDrops">The drops that it adds.</param>
    public static IEnumerable<CatalogDifference> Conflicts(
        TableCatalog catalog, TableSchema schema, Shape root, List<TableIndex> added, List<TableStep> newDrops)
    {
        // In a compound index, an older property can tell the rows of earlier releases apart.
        foreach (var index in added.Where(index => index.IsUnique))
        {
            var table = root.Find(index.Table)!;
            if (index.ValuesIn(table).ToList() is [{ } first, ..] columns
                && columns.TrueForAll(column => HasValueAsDefault(column)
                    && column!.Since > Math.Max(table.Since, catalog.ActivatedAt)))
                yield return new SharedDefault(index, first, IsStored: first.DefaultSince <= catalog.Revision);
        }

        // A release from before a part of a compound index still writes the others, so it must go on running.
        foreach (var index in catalog.Indexes.Where(index => index.HasRules))
        {
            var own = schema.Root.Find(index.Table);
            var lacking = index.Columns.Zip(index.ValuesIn(own), index.ValuesIn(root.Find(index.Table)))
                .Where(column => own is not null && column.Second is null)
                .Select(column => (Name: column.First, Stored: column.Third)).ToList();
            if ((lacking.Count == index.Columns.Length || lacking.Exists(column =>
                    newDrops.Exists(drop => catalog.PathsOf(index.Table, column.Name).Contains(drop.Path))))
                && lacking.TrueForAll(column => HasValueAsDefault(column.Stored)))
                yield return new UnwrittenColumn(index, lacking[0].Name);
        }

        // A subclass that is no longer declared keeps the form that an inherited property had then.
        foreach (var (index, (at, name)) in
            catalog.Indexes.Concat(added).SelectMany(one => one.Columns.Index(), ValueTuple.Create))
        {
            var forms = index.FormsIn(root.Find(index.Table)).Where(form => index.ValueIn(form, at) is not null)
                .DistinctBy(form => TableCatalog.LayoutOf(index.ValueIn(form, at))).ToList();
            if (forms is [var one, var other, ..])
                yield return new TwoLayouts(index, name, one.PathIn(index.Table), other.PathIn(index.Table));
        }

        if (catalog.Indexes.Length + added.Count > TableLimits.Indexes)
            yield return new TooManyIndexes();
    }

    private static bool HasValueAsDefault(Shape? column) => column?.Default is not (null or "null");
}
