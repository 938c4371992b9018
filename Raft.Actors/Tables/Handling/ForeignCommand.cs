using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// A request whose sender has other properties than this release. What only the sender has must be null, because any
/// other value may be chosen. What only this release has gets its default, which must not replace a stored value.
/// </summary>
/// <param name="Chosen">A property with a value that this release would ignore, or null.</param>
/// <param name="Ignored">
/// Another one that it lacks, whose null or default may be meant to replace a value; or null.
/// </param>
/// <param name="Assumed">The properties that the sender lacks, each with the revision that has added it.</param>
internal sealed record ForeignCommand(string? Chosen, string? Ignored, List<(Shape Property, long Since)> Assumed)
{
    /// <summary>Looks at a request that this release can read. Returns null if neither side lacks anything.</summary>
    public static ForeignCommand? Of(StoredMessage request, ShapePair shapes, TableSchema schema)
    {
        var (chosen, ignored, assumed) = (default(string), default(string), new HashSet<(Shape, long)>());
        foreach (var (value, _, variant) in RecordsIn(StoredJson.Parse(request.Json), shapes))
        {
            foreach (var part in variant.Properties)
            {
                var isGiven = value.TryGetProperty(part.Name, out var given) && part.Since <= request.Revision;
                var isKnown = variant.Own!.Find(part.Name) is not null;
                if (isKnown && !isGiven)
                    assumed.Add((part, AddedAt(part, variant) ?? long.MaxValue));
                else if (!isKnown && isGiven)
                {
                    ignored ??= part.PathIn(variant.Path);
                    if (given.ValueKind != JsonValueKind.Null && !schema.Forgoes(part.PathIn(variant.Path)))
                        chosen ??= part.PathIn(variant.Path);
                }
            }
        }

        return ignored is null && assumed.Count == 0 ? null : new(chosen, ignored, [.. assumed]);
    }

    /// <summary>Refuses a client's command after its handler has run, if it would ignore or erase a value.</summary>
    /// <param name="tables">The transaction.</param>
    /// <param name="before">Its changes before the handler.</param>
    /// <param name="migrations">Those of the leader's release.</param>
    public void Check(TableTransaction tables, RowChanges before, DeclaredMigrations migrations)
    {
        foreach (var row in tables.Rows.Changes.All.Where(one => one.Table == TableHead.Data && !one.IsDeleted))
        {
            if (tables.Rows.Find(row, before) is not { } replaced)
                continue;
            var table = tables.Binding.TableOf(row)!;
            var old = table.Complete(TableRow.Of(replaced));
            if (Ignored is not null && !table.Row.KnowsAll && StoredJson.Project(old, table.Row).Hidden is { } hidden)
                throw tables.Fail(TableFailure.NeedsUpgrade(
                    $"this node's release does not know {Ignored}, whose default may be meant to replace the value "
                    + $"of {hidden}"));
            if (Assumed.Count > 0
                && (Replaced(StoredJson.Parse(old), StoredJson.Parse(TableRow.Of(row).Json), table.Row)
                    ?? ReplacedInNewForm(tables, migrations, table.Stored.Name, replaced, row)) is { } erased)
                throw tables.RefuseOnAllNodes(
                    $"the sender's release does not know {erased}, so the command would erase its stored value. Send "
                    + "it from a process whose release has that property");
        }
    }

    private static long? AddedAt(Shape part, ShapePlace record) => part.Since > record.Stored.Since ? part.Since : null;

    private static IEnumerable<(JsonElement Value, ShapePlace Record, ShapePlace Variant)> RecordsIn(
        JsonElement json, ShapePair shapes) =>
        from found in new ShapePlace(shapes.Stored, shapes.Own, null).RecordsIn(json)
        let variant = found.Place.VariantOf(found.Value)
        where variant.Own is not null
        select (found.Value, found.Place, variant);

    private static ILookup<string, StoredValue> ValuesIn(JsonElement json, ShapePair shapes) =>
        (from found in RecordsIn(json, shapes)
         from part in found.Variant.Properties
         select (
             Path: part.PathIn(found.Record.Path),
             Value: new StoredValue(found.Value.GetProperty(part.Name), part, found.Variant)))
        .ToLookup(one => one.Path, one => one.Value);

    /// <summary>
    /// Nothing says which new item of a collection an old one has become, so equal values cancel out.
    /// </summary>
    private static List<StoredValue> OnlyIn(IEnumerable<StoredValue> some, IEnumerable<StoredValue> others)
    {
        var counts = others.CountBy(one => one.Json.GetRawText()).ToDictionary();
        return [.. some.Where(one => !Cancels(one.Json.GetRawText()))];

        bool Cancels(string json) => counts.ContainsKey(json) && counts[json]-- > 0;
    }

    /// <summary>Until a migration switches, commands have its new record, while the rows have the old one.</summary>
    private string? ReplacedInNewForm(
        TableTransaction tables, DeclaredMigrations migrations, string table, Row replaced, Row row)
    {
        if (migrations.Pending(tables.Catalog).FirstOrDefault(one => one.Source.Name == table)
                is not { Converter: { } converter, Version: var version }
            || (converter.NewForm(tables, replaced), converter.NewForm(tables, row)) is not ({ } old, { } next))
            return null;
        var shape = tables.Binding.Release.At(version).DeclaredRoot.Find(table)!.Parts[1].AddedAt(1);
        return Replaced(old, next, new(shape with { Name = table }, shape));
    }

    /// <summary>The path of a stored value that has changed, and may have done so because of an assumed one.</summary>
    private string? Replaced(JsonElement old, JsonElement next, ShapePair shapes)
    {
        var had = ValuesIn(old, shapes);
        return ValuesIn(next, shapes).FirstOrDefault(has => OnlyIn(had[has.Key], has) is [_, ..] lost
            && Assumed.Exists(assumed => Explains(assumed, lost, OnlyIn(has, had[has.Key]), has)))?.Key;
    }

    /// <summary>The handler may store it under its own name, under a name that is as new, or as it is.</summary>
    private static bool Explains(
        (Shape Property, long Since) assumed, List<StoredValue> lost, List<StoredValue> gained,
        IEnumerable<StoredValue> all)
    {
        var (stored, wasSet) = (lost[0], lost.Exists(one => !one.IsDefault));
        return stored.Property.Name == assumed.Property.Name
            ? gained.Count > 0 || (wasSet && all.Any(one => one.IsDefault))
            : (wasSet && gained.Count > 0 && AddedAt(stored.Property, stored.Record) >= assumed.Since)
                || (assumed.Property.Default is not (null or "null") and var json
                    && gained.Exists(one => StoredJson.AreEqual(one.Json, JsonElement.Parse(json))));
    }

    private sealed record StoredValue(JsonElement Json, Shape Property, ShapePlace Record)
    {
        public bool IsDefault => StoredJson.IsDefault(Json, Record, Property);
    }
}
