using System.Globalization;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>What the JSON of two defaults shows. A later value outweighs an earlier one.</summary>
internal enum DefaultChange
{
    None,

    /// <summary>Only a converter's output differs, which may vary for one value, for example by a nonce.</summary>
    Possible,

    Certain,
}

/// <summary>
/// Compares values at one place in the stored types and in those of the release. The order of properties does not
/// count, nor does a member that the release adds or rolls back.
/// </summary>
internal sealed class DefaultComparison(Shape stored, Shape own, DefaultComparison? parent = null)
{
    /// <summary>Compares the defaults of a member of this record.</summary>
    public DefaultChange Of(Shape before, Shape member)
    {
        if (before.Default == member.Default)
            return DefaultChange.None;
        try
        {
            return Below(
                before, member, JsonElement.Parse(before.Default ?? ""), JsonElement.Parse(member.Default ?? ""));
        }
        catch (JsonException)
        {
            return DefaultChange.Certain;       // only one of the two has a default
        }
    }

    private static bool IsNumber(JsonElement value) => decimal.TryParse(
        value.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    private static DefaultChange OfItems(
        JsonElement old, JsonElement now, Func<int, JsonElement, JsonElement, DefaultChange> compare) =>
        (old.ValueKind, now.ValueKind) is (JsonValueKind.Array, JsonValueKind.Array)
        && old.GetArrayLength() == now.GetArrayLength()
            ? old.EnumerateArray().Zip(now.EnumerateArray()).Select((two, at) => compare(at, two.First, two.Second))
                .DefaultIfEmpty().Max()
            : DefaultChange.Certain;

    private DefaultChange Below(Shape? before, Shape? part, JsonElement old, JsonElement now) =>
        old.GetRawText() == now.GetRawText() ? DefaultChange.None
        : before is null || part is null ? DefaultChange.Certain
        : part.Kind == ShapeKind.Recursive ? Up(int.Parse(part.Type, CultureInfo.InvariantCulture) - 1).Values(old, now)
        : new DefaultComparison(before, part, this).Values(old, now);

    private DefaultComparison Up(int levels) => levels == 0 ? this : parent?.Up(levels - 1) ?? this;

    private DefaultChange Values(JsonElement old, JsonElement now)
    {
        // Quoted numbers are opaque too.
        if (own.Kind == ShapeKind.Opaque || stored.Kind == ShapeKind.Opaque)
            return IsNumber(old) && IsNumber(now) ? DefaultChange.Certain : DefaultChange.Possible;
        if ((old.ValueKind, now.ValueKind) is not (JsonValueKind.Object, JsonValueKind.Object))
            return OfItems(
                old, now, (_, one, other) => own.Type == Shape.Map ? OfItems(one, other, Item) : Item(0, one, other));
        if (own.Kind == ShapeKind.Record && now.TryGetProperty(own.Type, out var name))
            return Below(stored.Find($"{name}", isChoice: true), own.Find($"{name}", isChoice: true), old, now);
        return old.EnumerateObject().Concat(now.EnumerateObject()).Select(part => part.Name).Distinct()
            .Select(part => Property(part, old, now)).DefaultIfEmpty().Max();
    }

    private DefaultChange Item(int at, JsonElement old, JsonElement now) =>
        Below(stored.Parts.ElementAtOrDefault(at), own.Parts.ElementAtOrDefault(at), old, now);

    private DefaultChange Property(string name, JsonElement old, JsonElement now)
    {
        var (before, part) = (stored.Find(name), own.Find(name));
        // The only property of a collection names its comparer, and has its items.
        if (old.TryGetProperty(name, out var first) && now.TryGetProperty(name, out var second))
            return own.Kind == ShapeKind.Collection ? Values(first, second) : Below(before, part, first, second);
        return (before, part) is (null, not null) or ({ Since: > 1 }, null)
            ? DefaultChange.None
            : DefaultChange.Certain;
    }
}
