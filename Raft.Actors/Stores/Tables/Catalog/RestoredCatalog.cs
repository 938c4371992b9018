namespace Raft.Actors.Machines;

/// <summary>
/// A backup lacks the names that were added after it. Its shard must get their types and first defaults from the other
/// shards, or a later release could give it different ones.
/// </summary>
internal static class RestoredCatalog
{
    public static InspectedTables Inspect(CatalogBinding backup, IReadOnlyList<TableCatalog> shards)
    {
        // A shard with an earlier version has names that the backup has dropped.
        var later = shards.Where(shard => shard.Version >= backup.Declared.Version).ToList();
        var root = later.Select(shard => shard.Root).Aggregate(backup.Declared.Root, Union);
        return new(
            backup.Declared.Version, backup.Mismatch ?? EditedDefault(backup, later),
            TableMessages.Request(TableRequestKind.Declare, (backup.Schema with { Root = root }).Write().Span));
    }

    /// <summary>The running release declares itself before anything else can be added.</summary>
    private static string? EditedDefault(CatalogBinding backup, List<TableCatalog> shards) =>
        (from added in backup.Declared.Defaults.Except(backup.Catalog.Defaults)
         join first in shards.SelectMany(shard => shard.Defaults) on added.Path equals first.Path into known
         where known.Any() && !known.Contains(added)
         select $"It is older than '{added.Path}', so its data would get {added.Json}, although the first default is "
             + $"{known.First().Json}. Restore it under a release with that default.").FirstOrDefault();

    private static Shape Union(Shape own, Shape? other) => other is null || !own.HasTypeOf(other) ? own : own with
    {
        Default = own.Default ?? other.Default,
        Parts = own.Kind == ShapeKind.Collection
            ? [.. own.Parts.Zip(other.Parts, Union)]
            :
            [
                .. own.Parts.Select(part => Union(part, other.Find(part.Name, part.IsChoice))),
                .. other.Parts.Where(part => own.Find(part.Name, part.IsChoice) is null),
            ],
    };
}
