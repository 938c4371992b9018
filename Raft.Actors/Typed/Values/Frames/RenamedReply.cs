using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds a property of a reply that another release may have renamed or moved. A reader skips what it does not know,
/// and uses defaults for what is missing, so it would take the default for the answer.
/// </summary>
internal static class RenamedReply
{
    /// <summary>Names such a pair of properties, or returns null.</summary>
    /// <param name="sent">The reply.</param>
    /// <param name="seen">The same, after this release has read and written it.</param>
    public static string? In(JsonElement sent, JsonElement seen) =>
        OnlyIn(sent, seen).FirstOrDefault() is { } unknown && OnlyIn(seen, sent).FirstOrDefault() is { } missing
            ? $"it has {unknown}, and this release expects {missing}"
            : null;

    /// <summary>The paths of the properties that only the first value has.</summary>
    public static IEnumerable<string> OnlyIn(JsonElement one, JsonElement other) =>
        (one.ValueKind, other.ValueKind) switch
        {
            (JsonValueKind.Array, JsonValueKind.Array) =>
                one.EnumerateArray().Zip(other.EnumerateArray(), OnlyIn).SelectMany(paths => paths),
            (JsonValueKind.Object, JsonValueKind.Object) => one.EnumerateObject().SelectMany(part =>
                other.TryGetProperty(part.Name, out var same)
                    ? OnlyIn(part.Value, same).Select(inner => $"{part.Name}.{inner}")
                    : [part.Name]),
            _ => [],
        };
}
