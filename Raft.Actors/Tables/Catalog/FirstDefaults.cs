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

    /// <summary>Names the values that would change if a release ran on an older backup, or returns null.</summary>
    public string? WarningFor(Shape stored, Shape own)
    {
        var declared = PropertiesIn(AppliedTo(own), "").ToLookup(one => one.Path, one => one.Part.Default);
        var edited = AddedIn(stored)
            .Where(one => declared[one.Path].LastOrDefault() is { } json
                && !StoredJson.AreEqual(JsonElement.Parse(json), JsonElement.Parse(one.Json)))
            .ToLookup(one => Values.ContainsKey(one.Path));
        var sentences = edited[true].Select(one =>
            $"This release states the first default {Values[one.Path]} for {one.Path}, but the stored one is "
            + $"{one.Json}. Correct the line, or if it is right, restore this group again from the right backup.");
        if (edited.Contains(false))
            sentences = sentences.Append(
                "This release has edited the default of an added property. Stored data keeps the first default, but a "
                + "backup from before that property would get the new one. To prevent that, write "
                + string.Join(" and ", edited[false].Select(one => $"FirstDefault(\"{one.Path}\", {one.Json})"))
                + " in the constructor. These values are JSON, so write a decimal, a list or a record as in C#. If "
                + "they come from a wrong backup, restore the right one instead.");
        return edited.Count == 0 ? null : string.Join(' ', sentences);
    }

    /// <summary>Names the unstated defaults that a restored catalog is about to get, or returns null.</summary>
    public string? WarningForRestored(Shape stored, Shape declared) =>
        NewIn(stored, declared).Where(one => !Values.ContainsKey(one.Path)).ToList() is [_, ..] assumed
            ? "The restored data is older than this release, and gets the defaults "
                + string.Join(", ", assumed.Select(one => $"{one.Path} = {one.Json}"))
                + ". If one of these properties was added with another default, stop the nodes, state that one with "
                + "FirstDefault in the constructor, and restore the backup again, which discards later writes."
            : null;

    /// <summary>The defaults that the rows and messages of a catalog get from a later revision of it.</summary>
    public static IEnumerable<(string Path, string Json)> NewIn(Shape stored, Shape next) =>
        AddedIn(next).ExceptBy(stored.WithPaths().Select(one => one.Path), one => one.Path);

    /// <summary>The properties that are younger than their record. No query is stored.</summary>
    private static IEnumerable<(string Path, string Json)> AddedIn(Shape root) =>
        from one in PropertiesIn(root, "")
        where one is { IsAdded: true, Part.Default: not null }
            && !one.Path.StartsWith(TableSchema.NameOf(MessageKind.Query, ""), StringComparison.Ordinal)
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
