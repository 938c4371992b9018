using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Checks that the reply in a receipt still means what it meant. Replies may change freely, so the catalog does not
/// describe them. They often contain rows, though, so a property counts as changed if any stored one of its name is.
/// </summary>
/// <param name="binding">The catalog and this release.</param>
/// <param name="revision">The catalog's revision when the reply was stored.</param>
internal sealed class StoredReply(CatalogBinding binding, long revision)
{
    /// <summary>Says what this release would get wrong, or returns null.</summary>
    /// <param name="stored">The first reply.</param>
    /// <param name="seen">The same, after this release has read and written it.</param>
    public string? Misreading(JsonElement stored, JsonElement seen)
    {
        if (stored.ValueKind == JsonValueKind.Array && seen.ValueKind == JsonValueKind.Array)
            return First(stored.EnumerateArray().Zip(seen.EnumerateArray(), Misreading));
        if (stored.ValueKind != JsonValueKind.Object || seen.ValueKind != JsonValueKind.Object)
            return null;
        return First(seen.EnumerateObject().Select(own => stored.TryGetProperty(own.Name, out var first) switch
        {
            true when IsReused(own.Name) => $"its {own.Name} has been dropped since",
            true => Misreading(first, own.Value),
            false when Edited.Contains(own.Name) => $"it lacks {own.Name}, whose default has been edited",
            false => null,
        }));
    }

    private HashSet<string> Edited => field ??= [.. EditedIn(binding.Catalog.Root, binding.Schema.Root)];

    private HashSet<string> Added => field ??=
        [.. binding.Catalog.Root.Flatten().Where(part => part.Since > revision).Select(part => part.Name)];

    private static string? First(IEnumerable<string?> problems) => problems.FirstOrDefault(one => one is not null);

    private static IEnumerable<string> EditedIn(Shape? stored, Shape own) => stored?.HasTypeOf(own) != true ? []
        : own.Parts.SelectMany((part, at) => EditedIn(
                own.Kind == ShapeKind.Collection ? stored.Parts[at] : stored.Find(part.Name, part.IsChoice), part))
            .Concat(stored.Default == own.Default ? [] : [own.Name]);

    private bool IsReused(string name) => revision < binding.Catalog.ActivatedAt && Added.Contains(name)
        && binding.Catalog.Steps.Any(
            step => step.Kind == StepKind.Drop && step.Path.EndsWith($".{name}", StringComparison.Ordinal));
}
