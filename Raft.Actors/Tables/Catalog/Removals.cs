using System.Collections.Immutable;
using System.Globalization;

namespace Raft.Actors.Machines;

/// <summary>A table or a property that a release has given up. Its values are still stored.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Revision">The revision that has noted it. What that has added is from the same release.</param>
/// <param name="Version">The lowest version of the releases that have lacked it since.</param>
internal sealed record Removal(string Path, long Revision, int Version)
{
    // No path has a space before its first dot.
    private const string Mark = "removed ";

    public static bool IsOne(string text) => text.StartsWith(Mark, StringComparison.Ordinal);

    public static Removal Read(string text) => text.Split(' ', 4) is [_, var first, var second, var path]
        && long.TryParse(first, CultureInfo.InvariantCulture, out var revision)
        && int.TryParse(second, CultureInfo.InvariantCulture, out var version)
            ? new(path, revision, version)
            : throw new InvalidDataException("the catalog of its tables cannot be read");

    /// <summary>It stands among the pending drops, which version 0.8.0 keeps whatever they name.</summary>
    public string Write() => FormattableString.Invariant($"{Mark}{Revision} {Version} {Path}");

    /// <summary>Whether a path names what was given up, or a part of it.</summary>
    public bool Covers(string path) => path == Path || TableCatalog.IsBelow(path, Path);
}

/// <summary>
/// Tells a release that uses a removed name again from a rollback. The old values are right only for the rollback.
/// </summary>
/// <remarks>
/// The order of revisions is not always that of releases: a restored catalog can get the names of several releases at
/// once, from the last of them. So a release is also compared with the one that has declared the removal.
/// </remarks>
internal static class Removals
{
    /// <summary>The removals of a catalog's next revision, with those of a release.</summary>
    public static ImmutableArray<Removal> With(TableCatalog catalog, TableSchema schema) =>
    [
        .. catalog.Removals.Select(one => one.Version > schema.Newest && !PathsOf(schema).Contains(one.Path)
            ? one with { Version = schema.Newest }
            : one),
        .. Named(catalog, schema).Concat(Outlived(catalog, schema)).Except(catalog.Removals.Select(one => one.Path))
            .Select(path => new Removal(path, catalog.Revision + 1, schema.Newest)),
    ];

    /// <summary>Returns the same catalog if it has those of a release already.</summary>
    public static TableCatalog Learn(TableCatalog catalog, TableSchema schema) =>
        With(catalog, schema) is var all && !all.SequenceEqual(catalog.Removals)
            ? catalog.Next(catalog.Root, catalog.Indexes) with { Removals = all }
            : catalog;

    /// <summary>
    /// Forgets that the names of a release were removed, because it has come back and now switches a migration. That
    /// renews the names in its tables, so it would no longer look like a rollback.
    /// </summary>
    public static TableCatalog Without(TableCatalog catalog, TableSchema schema) =>
        catalog with { Removals = catalog.Removals.RemoveAll(one => PathsOf(schema).Contains(one.Path)) };

    /// <summary>The removed names of a release that is not known to be from before their removal.</summary>
    public static IEnumerable<CatalogDifference> Reused(TableCatalog catalog, TableSchema schema)
    {
        if (catalog.Removals.IsEmpty)
            return [];
        var own = PathsOf(schema).Except(schema.Revived).ToHashSet();
        return from removal in catalog.Removals
               where own.Contains(removal.Path) && !IsFromBefore(removal, catalog, schema)
               select new CatalogDifference.Reused(removal.Path);
    }

    /// <summary>
    /// Either all its names are older, or it precedes the release that has declared the removal. That release has not
    /// told the catalog what its predecessors had added inside the removed names, so those parts prove nothing then.
    /// </summary>
    private static bool IsFromBefore(Removal removal, TableCatalog catalog, TableSchema schema) =>
        NewestOf(catalog, PathsOf(schema)) < removal.Revision
        || (NewestOf(catalog, KeptPathsOf(catalog, schema)) <= removal.Revision
            && (schema.Newest < removal.Version || LacksAdditionOf(removal.Revision, catalog, schema)));

    /// <summary>Whether a release lacks a name that a revision has added, and that nobody has given up since.</summary>
    private static bool LacksAdditionOf(long revision, TableCatalog catalog, TableSchema schema) =>
        ReplyFit.Pairs(catalog.Root, schema.Root, "").Any(two => two is { One.IsChoice: false, Other: null }
            && two.One.Since == revision && !TableSchema.IsOfQuery(two.Path) && !schema.Forgoes(two.Path)
            && !catalog.Removals.Any(one => Shape.WithoutKeyMarks(one.Path) == two.Path));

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
        var newest = lacking is [] ? 0 : NewestOf(catalog, KeptPathsOf(catalog, schema));
        return lacking.Where(two => two.One!.Since < newest).Select(two => two.Path);
    }

    /// <summary>The revision that has added the latest of some names.</summary>
    private static long NewestOf(TableCatalog catalog, IEnumerable<string> paths)
    {
        var stored = catalog.Root.WithPaths().ToLookup(one => one.Path, one => one.Shape.Since);
        return paths.Select(path => stored[path].DefaultIfEmpty(long.MaxValue).Min()).DefaultIfEmpty().Max();
    }

    private static IEnumerable<string> KeptPathsOf(TableCatalog catalog, TableSchema schema) =>
        PathsOf(schema).Where(path => !catalog.Removals.Any(one => one.Covers(path)));

    private static IEnumerable<string> PathsOf(TableSchema schema) =>
        schema.Root.WithPaths().Select(one => one.Path).Where(path => !TableSchema.IsOfQuery(path));
}
