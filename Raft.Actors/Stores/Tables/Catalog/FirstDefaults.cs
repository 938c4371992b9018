using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>
/// The first defaults that a release states. A backup from before a property has no catalog that knows them, so after
/// an edit only the code can carry them there.
/// </summary>
/// <param name="Values">For the path of each property, the type of the value, with the value as its default.</param>
internal sealed record FirstDefaults(ImmutableDictionary<string, Shape> Values)
{
    private const int MaxShown = 10;

    public static readonly FirstDefaults None = new(ImmutableDictionary<string, Shape>.Empty);

    /// <summary>Replaces the defaults in a root.</summary>
    public Shape AppliedTo(Shape root) => Values.IsEmpty ? root : Apply(root, "");

    /// <summary>Why a line does not fit the root of its own release, or null.</summary>
    public string? ProblemWith(Shape root)
    {
        var properties = PropertiesIn(root, "").ToLookup(one => one.Path, one => one.Part);
        return Values.Select(line => properties[line.Key].LastOrDefault() switch
        {
            null => $"FirstDefault(\"{line.Key}\") names no stored property of this release. Correct or remove it",
            var part when !Fits(line.Value, part) => $"FirstDefault(\"{line.Key}\") needs a value of the type {part}",
            _ => null,
        }).FirstOrDefault(problem => problem is not null);
    }

    /// <summary>Names the values that would change if a release ran on an older backup, or returns null.</summary>
    public string? WarningFor(Shape stored, Shape own)
    {
        var declared = PropertiesIn(AppliedTo(own), "").ToLookup(one => one.Path, one => one.Part.Default);
        var queries = TableSchema.NameOf(MessageKind.Query, "");
        var edited = PropertiesIn(stored, "")
            .Where(one => one.IsAdded && !one.Path.StartsWith(queries, StringComparison.Ordinal)
                && declared[one.Path].LastOrDefault() is { } json && json != one.Part.Default)
            .Select(one => $"FirstDefault(\"{one.Path}\", {one.Part.Default})").Take(MaxShown).ToList();
        return edited.Count == 0 ? null
            : "This release has edited the default of an added property. Stored data keeps the first default, but a "
                + "backup from before that property would get the new one. To prevent that, write "
                + $"{string.Join(" and ", edited)} in the constructor, with the value in the property's type";
    }

    private static bool Fits(Shape value, Shape part) =>
        (value with { IsNullable = value.IsNullable || part.IsNullable }).HasTypeOf(part)
        && StoredJson.Fits(value.Default!, part);

    private static bool IsProperty(Shape part, string parent) =>
        parent.Length > 0 && part is { IsChoice: false, Name.Length: > 0 };

    private static IEnumerable<(string Path, Shape Part, bool IsAdded)> PropertiesIn(Shape shape, string path) =>
        shape.Parts.SelectMany(part => PropertiesIn(part, part.PathIn(path))
            .Concat(IsProperty(part, path) ? [(part.PathIn(path), part, part.Since > shape.Since)] : []));

    private Shape Apply(Shape shape, string path) => TableCatalog.WithParts(shape, shape.Parts.Select(part => Apply(
        IsProperty(part, path) && Values.TryGetValue(part.PathIn(path), out var value) && Fits(value, part)
            ? part with { Default = value.Default }
            : part,
        part.PathIn(path))));
}
