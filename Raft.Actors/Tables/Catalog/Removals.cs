using System.Collections.Immutable;
using System.Globalization;

namespace Raft.Actors.Machines;

/// <summary>A table or a property that a release has given up. Its values are still stored.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Revision">The revision that has noted it. No earlier release has a name from then on.</param>
internal sealed record Removal(string Path, long Revision)
{
    // No path has a space before its first dot.
    private const string Mark = "removed ";

    public static bool IsOne(string text) => text.StartsWith(Mark, StringComparison.Ordinal);

    public static Removal Read(string text) => text.Split(' ', 3) is [_, var revision, var path]
        && long.TryParse(revision, CultureInfo.InvariantCulture, out var number)
            ? new(path, number)
            : throw new InvalidDataException("the catalog of its tables cannot be read");

    /// <summary>It stands among the pending drops, which version 0.8.0 keeps whatever they name.</summary>
    public string Write() => FormattableString.Invariant($"{Mark}{Revision} {Path}");
}

/// <summary>
/// Tells a release that uses a removed name again from a rollback. The old values are right only for the rollback.
/// </summary>
internal static class Removals
{
    /// <summary>The removals of a catalog's next revision, with those of a release.</summary>
    public static ImmutableArray<Removal> With(TableCatalog catalog, TableSchema schema) => catalog.Removals.AddRange(
        Named(catalog, schema).Concat(Outlived(catalog, schema)).Except(catalog.Removals.Select(one => one.Path))
            .Select(path => new Removal(path, catalog.Revision + 1)));

    /// <summary>Returns the same catalog if it has those of a release already.</summary>
    public static TableCatalog Learn(TableCatalog catalog, TableSchema schema) =>
        With(catalog, schema) is var all && all.Length > catalog.Removals.Length
            ? catalog.Next(catalog.Root, catalog.Indexes) with { Removals = all }
            : catalog;

    /// <summary>
    /// Forgets that the names of a release were removed, because it has come back and now switches a migration. That
    /// renews the names in its tables, so it would no longer look like a rollback.
    /// </summary>
    public static TableCatalog Without(TableCatalog catalog, TableSchema schema) =>
        catalog with { Removals = catalog.Removals.RemoveAll(one => PathsOf(schema).Contains(one.Path)) };

    /// <summary>The removed names of a release that also has a name from their removal or later.</summary>
    public static IEnumerable<CatalogDifference> Reused(TableCatalog catalog, TableSchema schema)
    {
        if (catalog.Removals.IsEmpty)
            return [];
        var (own, newest) = (PathsOf(schema).ToHashSet(), NewestOf(catalog, schema));
        return from removal in catalog.Removals
               where removal.Revision <= newest && own.Contains(removal.Path) && !schema.Revived.Contains(removal.Path)
               select new CatalogDifference.Reused(removal.Path);
    }

    private static IEnumerable<string> Named(TableCatalog catalog, TableSchema schema) => schema.Unrelated.IsEmpty
        ? []
        : catalog.Root.WithPaths().Where(one => !one.Shape.IsChoice).Select(one => one.Path)
            .Where(path => schema.Unrelated.Contains(Shape.WithoutKeyMarks(path)) && !TableSchema.IsOfQuery(path))
            .Except(PathsOf(schema));

    /// <summary>A release that lacks a name and has a later one is no rollback, whatever its lines say.</summary>
    private static IEnumerable<string> Outlived(TableCatalog catalog, TableSchema schema)
    {
        var lacking = catalog.Tables.Select(table => table.Name)
            .SelectMany(table => ReplyFit.Pairs(catalog.Root.Find(table), schema.Root.Find(table), table))
            .Where(two => two is { One.IsChoice: false, Other: null } && !schema.Forgoes(two.Path)).ToList();
        var newest = lacking is [] ? 0 : NewestOf(catalog, schema);
        return lacking.Where(two => two.One!.Since < newest).Select(two => two.Path);
    }

    /// <summary>The revision that has added the latest name of a release.</summary>
    private static long NewestOf(TableCatalog catalog, TableSchema schema)
    {
        var stored = catalog.Root.WithPaths().ToLookup(one => one.Path, one => one.Shape.Since);
        return PathsOf(schema).Max(path => stored[path].DefaultIfEmpty(long.MaxValue).Min());
    }

    private static IEnumerable<string> PathsOf(TableSchema schema) =>
        schema.Root.WithPaths().Select(one => one.Path).Where(path => !TableSchema.IsOfQuery(path));
}
