namespace Raft.Actors.Machines;

/// <summary>What is known of the stored values behind a reply.</summary>
/// <param name="Properties">Those of the tables, each with whether it certainly had its default.</param>
/// <param name="Hidden">The path of a value that the handler has met and could not see, or null.</param>
internal sealed record ReplySource(IEnumerable<(Shape Property, bool IsUnset)> Properties, string? Hidden = null);

/// <summary>
/// Decides whether a caller can read the reply of another release. It skips what it does not know, and takes its own
/// default for what is missing. That default must be the stored value, or a null where nothing is stored.
/// </summary>
internal static class ReplyFit
{
    /// <summary>Why the caller would get a wrong value, or null.</summary>
    public static string? Misfit(Shape caller, Shape replier, ReplySource source)
    {
        var pairs = Pairs(caller, replier, "").ToList();
        if (ConflictIn(pairs) is var (path, expected, given))
            return $"the caller expects {Show(path)} as {expected}, and it is {given}";
        var extra = pairs.Find(one => one is { One: null, Other.IsChoice: false }).Path;
        foreach (var (missing, property, _) in pairs.Where(one => one is { One.IsChoice: false, Other: null }))
        {
            var stored = source.Properties.Where(one => one.Property.Name == property!.Name).ToList();
            var isDefaultRight = stored is []
                ? property!.Default == "null"
                : stored.TrueForAll(one => one.IsUnset && one.Property.Default == property!.Default);
            if (extra is not null)
                return $"the caller expects {missing}, and the reply has {extra} instead";
            if (!isDefaultRight || property!.Default is null || source.Hidden is not null)
                return $"the caller expects {missing}, which the reply lacks"
                    + (source.Hidden is null ? "" : $", and a row has a value in {source.Hidden}");
        }

        return null;
    }

    /// <summary>The first place at which two shapes have different types, or null.</summary>
    public static (string Path, Shape One, Shape Other)? Conflict(Shape one, Shape other) =>
        ConflictIn(Pairs(one, other, ""));

    /// <summary>The parts of two shapes by their paths. Nothing below a conflict or a missing part follows.</summary>
    public static IEnumerable<(string Path, Shape? One, Shape? Other)> Pairs(Shape? one, Shape? other, string path)
    {
        var below = one is null || other is null || !one.HasTypeOf(other) ? []
            : one.Kind == ShapeKind.Collection ? one.Parts.Zip(other.Parts, (own, same) => Pairs(own, same, path))
            : one.Parts.UnionBy(other.Parts, part => (part.Name, part.IsChoice)).Select(part => Pairs(
                one.Find(part.Name, part.IsChoice), other.Find(part.Name, part.IsChoice), part.PathIn(path)));
        return below.SelectMany(pairs => pairs).Prepend((path, one, other));
    }

    public static string Show(string path) => path.Length == 0 ? "the value" : path;

    private static (string, Shape, Shape)? ConflictIn(IEnumerable<(string Path, Shape? One, Shape? Other)> pairs) =>
        pairs.FirstOrDefault(two => two.Other is not null && two.One?.HasTypeOf(two.Other) == false)
            is (var path, { } one, { } other) ? (path, one, other) : null;
}
