using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>
/// The types of replies in the catalog. A leader records its own, so a release that gives a value another type under
/// the same name is refused before any caller meets it. They stand among the queries, which version 0.8.0 never
/// compares.
/// </summary>
internal static class CatalogReplies
{
    public const string Prefix = "query:reply:";

    /// <summary>The rank of a release that has a property which no leader has had.</summary>
    public const int Newest = (1 << 24) - 1;

    // Each request is checked too, so a catalog above this size can do without them.
    private const int MaxCatalogBytes = 256 << 10;

    public static bool IsOne(string path) => path.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>What the catalog gets for a message's reply.</summary>
    public static Shape Of(string message, Shape reply)
    {
        return WithoutDefaults(reply) with { Name = Prefix + message };

        static Shape WithoutDefaults(Shape shape) =>
            shape with { Default = null, Parts = [.. shape.Parts.Select(WithoutDefaults)] };
    }

    public static IEnumerable<CatalogDifference> Conflicts(Shape root, ImmutableArray<Shape> replies) =>
        from own in replies
        let conflict = root.Find(own.Name) is { } stored ? ReplyFit.Conflict(stored, own) : null
        where conflict is not null
        select new CatalogDifference.OtherReply(
            own.Name[Prefix.Length..], conflict.Value.Path, conflict.Value.One, conflict.Value.Other);

    /// <summary>Returns the same catalog if it has these replies already.</summary>
    public static TableCatalog Learn(TableCatalog catalog, ImmutableArray<Shape> replies)
    {
        var root = Union(catalog.Root, catalog.Root with { Parts = replies }, catalog.Revision + 1);
        if (ReferenceEquals(root, catalog.Root))
            return catalog;
        var next = catalog.Next(root, catalog.Indexes);
        return next.Write().Length <= MaxCatalogBytes ? next : catalog;
    }

    /// <summary>Grows with each release that adds a property to a reply.</summary>
    public static int RankOf(Shape root, ImmutableArray<Shape> replies) => (int)Math.Min(Newest, replies
        .SelectMany(own => ReplyFit.Pairs(own, root.Find(own.Name), "")).Where(two => two.One is not null)
        .Select(two => two.Other?.Since ?? Newest).DefaultIfEmpty().Max());

    private static Shape Union(Shape stored, Shape? own, long revision) => own is null ? stored
        : TableCatalog.WithParts(stored, stored.Kind == ShapeKind.Collection
            ? stored.Parts.Zip(own.Parts, (part, same) => Union(part, same, revision))
            : stored.Parts.Select(part => Union(part, own.Find(part.Name, part.IsChoice), revision)).Concat(own.Parts
                .Where(part => stored.Find(part.Name, part.IsChoice) is null).Select(part => part.AddedAt(revision))));
}
