using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds a property of a reply that another release may have renamed. A reader skips what it does not know, and uses
/// defaults for what is missing, so it would take the default for the answer.
/// </summary>
internal static class RenamedReply
{
    /// <summary>Names such a pair of properties, or returns null.</summary>
    /// <param name="sent">The reply.</param>
    /// <param name="seen">The same, after this release has read and written it.</param>
    public static string? In(JsonElement sent, JsonElement seen) => (sent.ValueKind, seen.ValueKind) switch
    {
        (JsonValueKind.Array, JsonValueKind.Array) => First(sent.EnumerateArray().Zip(seen.EnumerateArray(), In)),
        (JsonValueKind.Object, JsonValueKind.Object) =>
            OnlyIn(sent, seen) is { } unknown && OnlyIn(seen, sent) is { } missing
                ? $"it has {unknown}, and this release expects {missing}"
                : First(sent.EnumerateObject()
                    .Select(one => seen.TryGetProperty(one.Name, out var same) ? In(one.Value, same) : null)),
        _ => null,
    };

    private static string? OnlyIn(JsonElement one, JsonElement other) =>
        one.EnumerateObject().Select(part => part.Name).FirstOrDefault(name => !other.TryGetProperty(name, out _));

    private static string? First(IEnumerable<string?> problems) => problems.FirstOrDefault(one => one is not null);
}
