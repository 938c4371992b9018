using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds the stored values that a migration loses in a row, and that its release has not named. A function can run
/// without an error and still do that: every added property has a default, so the compiler accepts one that forgets
/// it. A value that is unset may be computed.
/// </summary>
internal sealed class DiscardCheck
{
    private const int MostNames = 5;

    private readonly Migration _migration;
    private readonly ShapePlace _root;

    /// <summary>
    /// The properties that get another default, so that a forgotten one changes although it is unset.
    /// </summary>
    private readonly HashSet<string> _redefaulted;

    public DiscardCheck(Migration migration)
    {
        var row = migration.Source.Shape.Parts[1].AddedAt(1) with { Name = migration.Source.Name };
        (_migration, _root) = (migration, new(row, row, null));
        _redefaulted =
        [
            .. from old in row.Flatten()
               join next in migration.Targets.SelectMany(table => table.Shape.Flatten()) on old.Name equals next.Name
               where old.Default is not null && next.Default is not null && old.Default != next.Default
               select old.Name,
        ];
    }

    /// <summary>With <c>back</c> there is a proof: what comes back has not been lost.</summary>
    /// <param name="old">The old row.</param>
    /// <param name="returned">The same, after both functions.</param>
    /// <exception cref="CommandFailedException">A value is lost.</exception>
    public void Compare(JsonElement old, JsonElement returned) =>
        Refuse(Changed(old, returned, _root), "both functions");

    /// <summary>
    /// Without <c>back</c>, a value is kept if a new row has it under its name. Otherwise the function runs again with
    /// other values in its place, and must then write something else.
    /// </summary>
    /// <param name="old">The old row.</param>
    /// <param name="written">What the function has set for it.</param>
    /// <param name="hasEffect">Whether another old row gives other new ones; null if it cannot be read.</param>
    /// <exception cref="CommandFailedException">A value is lost.</exception>
    public void Trace(JsonElement old, List<(BoundTable Table, TableRow Row)> written, Func<byte[], bool?> hasEffect)
    {
        if (written is [] && !_migration.Discards.Contains(_root.Path))
            throw new CommandFailedException(
                "its migration sets nothing for this row. If it is meant to leave rows out, or another migration "
                + $"reads them, add discards: [\"{_root.Path}\"]");
        if (written is [] || written.Exists(one => one.Row.Json.Span.SequenceEqual(StoredJson.BytesOf(old))))
            return;
        var kept = written.SelectMany(one => ValuesIn(one.Row.Key, one.Table.Key).Concat(
            ValuesIn(one.Row.Json, one.Table.Row))).Select(NameAndValue).ToHashSet();
        Refuse(
            _root.ValuesIn(old).Where(one => IsSet(one.Value, one.Place) && !kept.Contains(NameAndValue(one)))
                .DistinctBy(one => one.Place.Path).Where(one => !IsNamed(one.Place.Path) && !IsUsed(one))
                .Select(one => one.Place.Path),
            "your function");

        bool IsUsed((JsonElement Value, ShapePlace Place) one)
        {
            var effects = OtherValues.For(one.Value, one.Place.Stored)
                .Select(other => hasEffect(OtherValues.Replace(old, [one.Value], other))).OfType<bool>();
            return effects.DefaultIfEmpty(true).Contains(true);
        }

        static IEnumerable<(JsonElement, ShapePlace)> ValuesIn(ReadOnlyMemory<byte> json, ShapePair shapes) =>
            new ShapePlace(shapes.Stored, shapes.Own, null).ValuesIn(StoredJson.Parse(json));

        static (string, string) NameAndValue((JsonElement Value, ShapePlace Place) one) =>
            (one.Place.Path[(one.Place.Path.LastIndexOf('.') + 1)..], one.Value.GetRawText());
    }

    private bool IsSet(JsonElement value, ShapePlace place) =>
        !place.IsUnset(value) || _redefaulted.Contains(place.Stored.Name);

    /// <summary>Without <c>back</c>, the table's name only allows a function to leave whole rows out.</summary>
    private bool IsNamed(string path) => Array.Exists(_migration.Discards, named => path == named
        || (TableCatalog.IsBelow(path, named) && (named != _root.Path || _migration.Converter is not null)));

    private IEnumerable<string> Changed(JsonElement old, JsonElement returned, ShapePlace place)
    {
        if (StoredJson.AreEqual(old, returned) || !IsSet(old, place))
            return [];
        var (had, has) = (place.PartsOf(old)?.ToList(), place.PartsOf(returned)?.ToList());
        if (had is [] && place.Stored.Kind == ShapeKind.Collection)
            return [];
        return had is [_, ..] && has is not null && PathsOf(had).SequenceEqual(PathsOf(has))
            ? had.Zip(has).SelectMany(two => Changed(two.First.Value, two.Second.Value, two.First.Place))
            : [place.Path];

        static IEnumerable<string> PathsOf(List<(JsonElement Value, ShapePlace Place)> parts) =>
            parts.Select(one => one.Place.Path);
    }

    private void Refuse(IEnumerable<string> lost, string functions)
    {
        if (lost.Where(path => !IsNamed(path)).Distinct().Take(MostNames).ToList() is [_, ..] paths)
            throw new CommandFailedException(
                $"its migration loses or changes {string.Join(", ", paths)}. Pass that on in {functions}. If it is "
                + $"meant, add discards: [{string.Join(", ", paths.Select(path => $"\"{path}\""))}]");
    }
}
