using System.Collections.Immutable;
using System.Text;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The first defaults that a release states. A backup from before a property has no catalog that knows them, so after
/// an edit only the code can carry them there.
/// </summary>
/// <param name="Values">The JSON for the path of each property.</param>
internal sealed record FirstDefaults(ImmutableDictionary<string, string> Values)
{
    public static readonly FirstDefaults None = new(ImmutableDictionary<string, string>.Empty);

    /// <summary>Converts the values of a release's lines to the types of their properties.</summary>
    /// <exception cref="InvalidOperationException">A line has a wrong path or value.</exception>
    public static FirstDefaults Of(Dictionary<string, object?> lines, Shape root, JsonFormat format)
    {
        using var culture = InvariantScope.Begin();
        return new(lines.ToImmutableDictionary(line => line.Key, line =>
        {
            var name = $"FirstDefault(\"{line.Key}\")";
            var part = PropertiesIn(root, "").LastOrDefault(one => one.Path == line.Key).Part
                ?? throw new InvalidOperationException($"{name} names no stored property. Correct or remove it");
            return JsonOf(line.Value, part, format) is { } json && StoredJson.Fits(json, part)
                ? json
                : throw new InvalidOperationException($"{name} needs a value of the type {part.Source!.Name}");
        }));
    }

    /// <summary>Replaces the defaults in a root.</summary>
    public Shape AppliedTo(Shape root) => Values.IsEmpty ? root : Apply(root, "");

    /// <summary>The added properties that a release would give another default in a backup from before them.</summary>
    /// <param name="stored">The root of the catalog.</param>
    /// <param name="declared">The release's <see cref="TableSchema.DeclaredRoot"/>.</param>
    public static IEnumerable<CatalogDifference> Edited(Shape stored, Shape declared)
    {
        var own = PropertiesIn(declared, "").ToLookup(one => one.Path, one => one.Part.Default);
        return from one in AddedIn(stored)
               let json = own[one.Path].LastOrDefault()
               where json is not null && !StoredJson.AreEqual(JsonElement.Parse(json), JsonElement.Parse(one.Json))
               select new CatalogDifference.EditedDefault(one.Path, one.Json, json);
    }

    /// <summary>The defaults that the rows and messages of a catalog get from a later revision of it.</summary>
    public static IEnumerable<(string Path, string Json)> NewIn(Shape stored, Shape next) =>
        AddedIn(next).ExceptBy(stored.WithPaths().Select(one => one.Path), one => one.Path);

    /// <summary>The properties that are younger than their record. No query is stored.</summary>
    private static IEnumerable<(string Path, string Json)> AddedIn(Shape root) =>
        from one in PropertiesIn(root, "")
        where one is { IsAdded: true, Part.Default: not null } && !TableSchema.IsOfQuery(one.Path)
        select (one.Path, one.Part.Default!);

    private static string? JsonOf(object? value, Shape part, JsonFormat format)
    {
        if (value is null)
            return part.IsNullable || !part.Source!.IsValueType ? "null" : null;
        var json = format.WriteValue(value, value.GetType());
        // These can have a converter of their property, which their type does not know.
        if (part.Kind == ShapeKind.Opaque || (part.Kind == ShapeKind.Enum && value is string))
            return Encoding.UTF8.GetString(json);
        return format.Read("", json, part.Source!) is ({ } converted, _)
            ? Encoding.UTF8.GetString(format.WriteValue(converted, part.Source!))
            : null;
    }

    private static bool IsProperty(Shape part, string parent) =>
        parent.Length > 0 && part is { IsChoice: false, Name.Length: > 0 };

    private static IEnumerable<(string Path, Shape Part, bool IsAdded)> PropertiesIn(Shape shape, string path) =>
        shape.Parts.SelectMany(part => PropertiesIn(part, part.PathIn(path))
            .Concat(IsProperty(part, path) ? [(part.PathIn(path), part, part.Since > shape.Since)] : []));

    private Shape Apply(Shape shape, string path) => TableCatalog.WithParts(shape, shape.Parts.Select(part => Apply(
        IsProperty(part, path) && Values.TryGetValue(part.PathIn(path), out var json)
            ? part with { Default = json }
            : part,
        part.PathIn(path))));
}
