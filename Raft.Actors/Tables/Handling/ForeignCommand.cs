using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// A command whose sender has other properties than the leader. A default in it can mean "not given" or "this value",
/// and only the rows that the handler has replaced show whether the difference matters.
/// </summary>
/// <param name="Ignored">A property that the command has with its default, and that the leader lacks; or null.</param>
/// <param name="Assumed">The properties that it lacks in the record of a row, so that they get their defaults.</param>
internal sealed record ForeignCommand(string? Ignored, HashSet<(Type Record, string Name)> Assumed)
{
    /// <summary>Looks at a command that the leader can read. Returns null if neither side lacks anything.</summary>
    /// <param name="command">The command.</param>
    /// <param name="shapes">Its shapes.</param>
    /// <param name="rowRecords">The records that the leader's rows can contain.</param>
    public static ForeignCommand? Of(StoredMessage command, ShapePair shapes, IReadOnlySet<Type> rowRecords)
    {
        var (ignored, assumed) = (default(string), new HashSet<(Type, string)>());
        foreach (var (value, _, variant) in RecordsIn(StoredJson.Parse(command.Json), shapes))
        {
            foreach (var part in variant.Properties)
            {
                var isGiven = part.Since <= command.Revision && value.TryGetProperty(part.Name, out _);
                if (variant.Own!.Find(part.Name) is null)
                    ignored ??= isGiven ? part.PathIn(variant.Path) : null;
                else if (!isGiven && rowRecords.Contains(variant.Own.Source!))
                    assumed.Add((variant.Own.Source!, part.Name));
            }
        }

        return ignored is null && assumed.Count == 0 ? null : new(ignored, assumed);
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
                && (Erased(StoredJson.Parse(old), StoredJson.Parse(TableRow.Of(row).Json), table.Row)
                    ?? ErasedInNewForm(tables, migrations, table.Stored.Name, replaced, row)) is { } erased)
                throw tables.RefuseOnAllNodes(
                    $"the sender's release does not know {erased}, so the command would erase its stored value. Send "
                    + "it from a process whose release has that property");
        }
    }

    private static IEnumerable<(JsonElement Value, ShapePlace Record, ShapePlace Variant)> RecordsIn(
        JsonElement json, ShapePair shapes) =>
        from found in new ShapePlace(shapes.Stored, shapes.Own, null).RecordsIn(json)
        let variant = found.Place.VariantOf(found.Value)
        where variant.Own is not null
        select (found.Value, found.Place, variant);

    /// <summary>Until a migration switches, commands have its new record, while the rows have the old one.</summary>
    private string? ErasedInNewForm(
        TableTransaction tables, DeclaredMigrations migrations, string table, Row replaced, Row row)
    {
        if (migrations.All.FirstOrDefault(one => one.Source.Name == table)
                is not { Converter: { } converter, Version: var version }
            || version <= tables.Catalog.CompleteVersion
            || (converter.NewForm(tables, replaced), converter.NewForm(tables, row)) is not ({ } old, { } next))
            return null;
        var shape = tables.Binding.Release.At(version).DeclaredRoot.Find(table)!.Parts[1].AddedAt(1);
        return Erased(old, next, new(shape with { Name = table }, shape));
    }

    /// <summary>
    /// The path at which an assumed default has taken the place of a value, or null. Nothing says which new item of a
    /// collection an old one has become, so the values at each path are counted.
    /// </summary>
    private string? Erased(JsonElement old, JsonElement next, ShapePair shapes)
    {
        var (had, has) = (ValuesIn(old), ValuesIn(next));
        return has.FirstOrDefault(path => path.Any(one => one.IsDefault && one.IsAssumed)
            && path.Count(one => !one.IsDefault) < had[path.Key].Count(one => !one.IsDefault))?.Key;

        ILookup<string, (bool IsDefault, bool IsAssumed)> ValuesIn(JsonElement json) =>
            (from found in RecordsIn(json, shapes)
             from part in found.Variant.Properties
             where Assumed.Any(one => one.Name == part.Name)
             select (
                 Path: part.PathIn(found.Record.Path),
                 IsDefault: StoredJson.IsDefault(found.Value.GetProperty(part.Name), found.Variant, part),
                 IsAssumed: Assumed.Contains((found.Variant.Own!.Source!, part.Name))))
            .ToLookup(one => one.Path, one => (one.IsDefault, one.IsAssumed));
    }
}
