using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// A request whose sender has other properties than this release. What only the sender has must be null, because any
/// other value may be chosen. What only this release has gets its default, which must not replace a stored value.
/// The same holds for the command of a timer or a job, whose sender is the release that has started it.
/// </summary>
/// <param name="Chosen">A property with a value that this release would ignore, or null.</param>
/// <param name="Ignored">
/// Another one that it lacks, whose null or default may be meant to replace a value; or null.
/// </param>
/// <param name="Assumed">The properties that the sender lacks, and whose default the release has not accepted.</param>
/// <param name="IsStored">Whether it belongs to a timer or a job, so that nobody can send it again.</param>
internal sealed record ForeignCommand(
    string? Chosen, string? Ignored, List<ForeignCommand.Lacked> Assumed, bool IsStored)
{
    /// <summary>Looks at a request that this release can read. Returns null if neither side lacks anything.</summary>
    public static ForeignCommand? Of(StoredMessage request, ShapePair shapes, TableSchema schema)
    {
        var (chosen, ignored, assumed) = (default(string), default(string), new HashSet<Lacked>());
        var isStored = request.Revision != StoredJson.Present;
        foreach (var (value, _, variant) in RecordsIn(StoredJson.Parse(request.Json), shapes))
        {
            foreach (var part in variant.Properties)
            {
                var isGiven = value.TryGetProperty(part.Name, out var given) && part.Since <= request.Revision;
                var isKnown = variant.Own!.Find(part.Name) is not null;
                if (isKnown == isGiven)
                    continue;
                var path = part.PathIn(variant.Path);
                if (isKnown && !schema.AcceptedDefaults.Contains(path))
                    assumed.Add(new(part, path, AddedAt(part, variant) ?? long.MaxValue));
                else if (isGiven && !(isStored && schema.Forgoes(path)))
                {
                    ignored ??= path;
                    if (given.ValueKind != JsonValueKind.Null && !schema.Forgoes(path))
                        chosen ??= path;
                }
            }
        }

        return ignored is null && assumed.Count == 0 ? null : new(chosen, ignored, [.. assumed], isStored);
    }

    /// <summary>Refuses a command or a row of a job after its handler has run, if a value would be lost.</summary>
    /// <param name="scope">The handler.</param>
    /// <param name="before">The changes of its transaction before it.</param>
    /// <param name="migrations">Those of the leader's release.</param>
    /// <param name="trials">Runs the handler again.</param>
    public void Check(TableScope scope, RowChanges before, DeclaredMigrations migrations, CommandTrials trials)
    {
        var (tables, started) = (scope.Tables, scope.Started!);
        var hasJob = started.Exists(one => one is IRaftJob or TableJob);
        CheckIgnored(tables, before, hasJob);
        foreach (var (table, old, row) in Assumed.Count > 0 ? ReplacedRows(tables, before) : [])
        {
            if (FormsOf(tables, migrations, table).Select(form => Replaced(form, old, row, trials))
                    .FirstOrDefault(one => one is not null) is var (assumed, erased))
                throw Refusal(tables, assumed, $"the command would erase the stored value of {erased}");
        }

        // All values in a timer, a job or an effect count as chosen, and nothing tells where they have come from.
        if (started is not [] && Assumed is [var passed, ..])
            throw Refusal(
                tables, passed.Path,
                $"the {(hasJob ? "job" : "timer or effect")} that it starts could erase stored values");
        if (Assumed is [var lacked, ..] && tables.Rows.Changes.All.Any(row =>
                row.Table == TableHead.Data && row.IsDeleted && tables.Rows.Find(row, before) is not null))
            throw Refusal(tables, lacked.Path, "the command could remove rows that it does not mean");
    }

    /// <summary>Why code that no check can follow must not get this request, or null.</summary>
    /// <param name="code">A job, or a handler of failures or of effects.</param>
    public string? WhyNotFor(string code) =>
        Assumed is [var first, ..] ? Reason(first.Path, $"{code} could erase stored values") : null;

    /// <summary>The part of the check which a leader that knows more would pass.</summary>
    private void CheckIgnored(TableTransaction tables, RowChanges before, bool hasJob)
    {
        if (Ignored is not null && hasJob)
            throw tables.Fail(StoredJson.Unknown(Ignored));
        foreach (var (table, old, _) in Ignored is null ? [] : ReplacedRows(tables, before))
        {
            if (!table.Row.KnowsAll
                && StoredJson.Project(table.Complete(TableRow.Of(old)), table.Row).Hidden is { } hidden)
                throw tables.Fail(TableFailure.NeedsUpgrade(
                    $"this node's release does not know {Ignored}, whose default may be meant to replace the value "
                    + $"of {hidden}"));
        }
    }

    private static IEnumerable<(BoundTable Table, Row Old, Row Next)> ReplacedRows(
        TableTransaction tables, RowChanges before) =>
        from row in tables.Rows.Changes.All
        where row.Table == TableHead.Data && !row.IsDeleted
        let old = tables.Rows.Find(row, before)
        where old is not null
        select (tables.Binding.TableOf(row)!, old, row);

    private static long? AddedAt(Shape part, ShapePlace record) => part.Since > record.Stored.Since ? part.Since : null;

    private static IEnumerable<(JsonElement Value, ShapePlace Record, ShapePlace Variant)> RecordsIn(
        JsonElement json, ShapePair shapes) =>
        from found in new ShapePlace(shapes.Stored, shapes.Own, null).RecordsIn(json)
        let variant = found.Place.VariantOf(found.Value)
        where variant.Own is not null
        select (found.Value, found.Place, variant);

    /// <summary>All values of a row: its properties, and the single values that have no name.</summary>
    private static ILookup<string, StoredValue> ValuesIn(JsonElement json, ShapePair shapes) =>
        (from found in RecordsIn(json, shapes)
         from part in found.Variant.Properties
         select (
             Path: part.PathIn(found.Record.Path),
             Value: new StoredValue(found.Value.GetProperty(part.Name), part, found.Variant)))
        .Concat(
            from one in new ShapePlace(shapes.Stored, shapes.Own, null).ValuesIn(json)
            let isItem = one.Place.Stored.Name is ""
            where isItem || ReferenceEquals(one.Place.Stored, shapes.Stored)
            select (
                Path: isItem ? $"{one.Place.Path}[]" : one.Place.Path,
                Value: new StoredValue(one.Value, one.Place.Stored, one.Place)))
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
    private static IEnumerable<Func<Row, ILookup<string, StoredValue>?>> FormsOf(
        TableTransaction tables, DeclaredMigrations migrations, BoundTable table)
    {
        yield return row => ValuesIn(StoredJson.Parse(table.Complete(TableRow.Of(row))), table.Row);
        var name = table.Stored.Name;
        if (migrations.Pending(tables.Catalog).FirstOrDefault(one => one.Source.Name == name)
            is not { Converter: { } converter, Version: var version })
            yield break;
        var shape = tables.Binding.Release.At(version).DeclaredRoot.Find(name)!.Parts[1].AddedAt(1);
        yield return row =>
            converter.NewForm(tables, row) is { } json ? ValuesIn(json, new(shape with { Name = name }, shape)) : null;
    }

    private CommandFailedException Refusal(TableTransaction tables, string assumed, string harm) =>
        tables.RefuseOnAllNodes(Reason(assumed, harm));

    private string Reason(string assumed, string harm) => $"the sender's release does not know {assumed}, so {harm}. "
        + (IsStored ? "Roll back until that has run" : "Send it from a process whose release has that property")
        + $", or if the default is right for older senders, add AcceptDefault(\"{assumed}\") to the constructor";

    /// <summary>The paths of an assumed property, and of a stored value that has changed because of it.</summary>
    private (string Assumed, string Stored)? Replaced(
        Func<Row, ILookup<string, StoredValue>?> valuesOf, Row old, Row next, CommandTrials trials)
    {
        if ((valuesOf(old), valuesOf(next)) is not ({ } had, { } all))
            return null;
        foreach (var has in all)
        {
            var lost = OnlyIn(had[has.Key], has);
            if (lost is [])
                continue;
            var gained = OnlyIn(has, had[has.Key]);
            if (Assumed.Find(one => Replaces(one, lost, gained, has)) is { } cause)
                return (cause.Path, has.Key);
        }

        return null;

        bool Replaces(
            Lacked assumed, List<StoredValue> lost, List<StoredValue> gained, IGrouping<string, StoredValue> has)
        {
            var (stored, wasSet) = (lost[0], lost.Exists(one => !one.IsDefault));

            // Its name says where a property is stored. But if both are null, the handler may fill it.
            if (stored.Property.Name == assumed.Property.Name)
                return gained is []
                    ? wasSet && has.Any(one => one.IsDefault)
                    : assumed.Property.Default != "null" || lost.Exists(one => one.Json.GetRawText() != "null");

            // The sender cannot mean to reset what is as new. Handlers often make other changes, so trials decide.
            // If the handler rejects all other values, nothing shows that it is harmless.
            var isAsNew = wasSet && gained is not [] && AddedAt(stored.Property, stored.Record) >= assumed.Since;
            var hasItsValue = assumed.Property.Default is { } json
                && gained.Exists(one => StoredJson.AreEqual(one.Json, JsonElement.Parse(json)));
            return (isAsNew && gained.Exists(one => one.IsDefault))
                || ((isAsNew || hasItsValue) && trials.Of(next, assumed, has.Key, stored.Json).DefaultIfEmpty()
                    .Any(row => row is null || valuesOf(row) is not { } other
                        || OnlyIn(has, other[has.Key]) is not []));
        }
    }

    /// <summary>A property of the request, with the revision that has added it.</summary>
    internal sealed record Lacked(Shape Property, string Path, long Since);

    private sealed record StoredValue(JsonElement Json, Shape Property, ShapePlace Record)
    {
        public bool IsDefault => StoredJson.IsDefault(Json, Record, Property);
    }
}
