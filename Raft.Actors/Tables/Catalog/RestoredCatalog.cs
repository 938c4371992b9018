using System.Collections.Immutable;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>The name of a shard, and its <see cref="TableEngine.Catalog"/>.</summary>
internal sealed record ShardCatalog(string Shard, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>It adds nothing to a backup, which then gets only what the running release declares.</summary>
    public static readonly ShardCatalog Release = new("release", default);
}

/// <summary>The tables of a backup under the running release.</summary>
/// <param name="Note">What an operator must know or do who restores them, or null.</param>
/// <param name="Mismatch">Why the release cannot use them, or null.</param>
/// <param name="Copy">Copies the image to a target, with what the shards have learned since the backup.</param>
internal sealed record InspectedTables(string? Note, string? Mismatch, Action<Stream, Stream> Copy);

/// <summary>
/// A backup lacks the names that were added after it. Its shard must get their types and first defaults from the other
/// shards, before any release can declare different ones. So they go into the restored image.
/// </summary>
internal static class RestoredCatalog
{
    /// <inheritdoc cref="TableEngine.Inspect"/>
    public static InspectedTables Inspect(Stream image, TableSchema release, IReadOnlyList<ShardCatalog> shards)
    {
        var (rows, position) = (Array.Empty<Row>(), 0L);
        RowImage<TableHead>.Read(image, read => (rows, position) = (
            [.. read.Rows.TakeWhile(row => MetaRows.KindOf(row) is not null).Where(CatalogFacts.IsOfCatalog)],
            read.Head.Position));
        var stored = CatalogFacts.After(TableCatalog.Empty, hadFacts: false, rows, position);
        CatalogAgreement.Check(
            shards.Select(shard => (shard.Shard, new CatalogBinding(WithNamesOf(stored, Read(shard)), release))));
        var catalog = shards.Select(Read).Aggregate(stored, WithNamesOf);
        var binding = new CatalogBinding(catalog, release);
        return new(RestoreNote.Of(stored, binding), binding.Mismatch, ReferenceEquals(catalog, stored)
            ? (source, target) => source.CopyTo(target)
            : (source, target) => Replace(source, target, Array.ConvertAll(rows, row => (row, Updated(row)))));

        Row Updated(Row row) => MetaRows.KindOf(row) switch
        {
            MetaKind.Catalog => row.With(catalog.Write()),
            MetaKind.Facts => CatalogFacts.RowOf(catalog) ?? row,
            _ => row,
        };

        static TableCatalog Read(ShardCatalog shard) => TableCatalog.Read(shard.Bytes);
    }

    private static TableCatalog WithNamesOf(TableCatalog own, TableCatalog shard)
    {
        if (own.Revision == 0)
            return own;                         // it has no rows yet
        // Before and after a migration, a table of one name is two different tables.
        var others = shard.Root.Parts.RemoveAll(part => shard.MigrationOf(part.Name) != own.MigrationOf(part.Name));
        shard = shard with { Root = shard.Root with { Parts = others } };
        if (shard.Version < own.Version)
            shard = shard.Activate(own.Version, StepsAfter(shard.Version, own));
        var union = new TableSchema(
            Union(own.Root, shard.Root), [], [], [], own.CompleteVersion, StepsAfter(own.CompleteVersion, own));
        var next = CatalogMerge.Of(own, union with { Revived = own.Removals.Paths }).Next;
        // These have passed the checks for slips, although the backup may never have had their names.
        var drops = StepsAfter(own.Version, shard).Where(step => step.Kind == StepKind.Drop).Select(step => step.Path)
            .Concat(shard.PendingDrops).Except(next.PendingDrops).ToList();
        return drops.Count == 0 ? next : next with { PendingDrops = next.PendingDrops.AddRange(drops) };
    }

    private static ImmutableArray<TableStep> StepsAfter(int version, TableCatalog catalog) =>
        catalog.Steps.RemoveAll(step => step.Version <= version);

    private static void Replace(Stream source, Stream target, (Row Old, Row Next)[] rows) =>
        RowImage<TableHead>.Read(source, read => (read with
        {
            Head = read.Head with
            {
                Rows = rows.Aggregate(read.Head.Rows, (sum, one) => sum - one.Old.Sum + one.Next.Sum),
            },
            Rows = read.Rows.Select(row => CatalogFacts.IsOfCatalog(row)
                ? Array.Find(rows, one => MetaRows.KindOf(one.Old) == MetaRows.KindOf(row)).Next
                : row),
        }).WriteTo(target));

    /// <summary>It takes a type that the shard has widened, so that the merge widens it here too.</summary>
    private static Shape Union(Shape own, Shape? other) =>
        other is null || !(own.HasTypeOf(other) || Widenings.IsFormer(other, own)) ? own : Joined(own, other);

    private static Shape Joined(Shape own, Shape other) => own with
    {
        Type = other.Type,
        IsNullable = other.IsNullable,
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
