using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// A three-way merge in the old form of a row. What a command has not changed, as seen through the migration, keeps its
/// stored value, even if the two functions together would have changed it.
/// </summary>
internal static class UnconvertedValues
{
    /// <summary>Returns the JSON to store, and whether it has each value that the command has left.</summary>
    /// <param name="stored">The row before the command.</param>
    /// <param name="seen">The same after the migration and <c>back</c>.</param>
    /// <param name="next">What <c>back</c> has made of the command's row.</param>
    public static (ReadOnlyMemory<byte> Json, bool IsWhole) Keep(JsonElement stored, JsonElement seen, JsonElement next)
    {
        var isWhole = true;
        var json = StoredJson.Write(to => isWhole = Merge(to, stored, seen, next));
        return (json, isWhole);
    }

    private static bool Merge(Utf8JsonWriter to, JsonElement stored, JsonElement seen, JsonElement next)
    {
        if (StoredJson.AreEqual(seen, next, isExact: true))
            StoredJson.Copy(to, stored);
        else if (stored.ValueKind != next.ValueKind || seen.ValueKind != next.ValueKind
            || StoredJson.AreEqual(stored, seen, isExact: true))
            StoredJson.Copy(to, next);
        else if (next.ValueKind == JsonValueKind.Array && ItemsOf(stored).SetEquals(ItemsOf(seen)))
            StoredJson.Copy(to, next);          // the functions only sort the items, or drop duplicates
        else if (next.ValueKind == JsonValueKind.Array)
            return MergeItems(to, [.. stored.EnumerateArray()], [.. seen.EnumerateArray()], next);
        else if (next.ValueKind == JsonValueKind.Object && NamesOf(stored).SequenceEqual(NamesOf(next))
            && NamesOf(seen).SequenceEqual(NamesOf(next)))
            return MergeProperties(to, stored, seen, next);
        else
            StoredJson.Copy(to, next);
        return true;
    }

    private static bool MergeProperties(Utf8JsonWriter to, JsonElement stored, JsonElement seen, JsonElement next)
    {
        var isWhole = true;
        to.WriteStartObject();
        foreach (var own in next.EnumerateObject())
        {
            to.WritePropertyName(own.Name);
            isWhole &= Merge(to, stored.GetProperty(own.Name), seen.GetProperty(own.Name), own.Value);
        }

        to.WriteEndObject();
        return isWhole;
    }

    /// <summary>Nothing says which new item an old one has become, so only unchanged items are recognized.</summary>
    private static bool MergeItems(Utf8JsonWriter to, JsonElement[] stored, JsonElement[] seen, JsonElement next)
    {
        var unused = seen.Zip(stored).GroupBy(one => one.First.GetRawText(), one => one.Second)
            .ToDictionary(same => same.Key, same => new Queue<JsonElement>(same));
        var hasNew = false;
        to.WriteStartArray();
        foreach (var item in next.EnumerateArray())
        {
            var known = default(JsonElement);
            var isKnown = unused.GetValueOrDefault(item.GetRawText())?.TryDequeue(out known) == true;
            hasNew |= !isKnown;
            StoredJson.Copy(to, isKnown ? known : item);
        }

        to.WriteEndArray();

        // A command is not refused for the trailing zeros of a number in an item that it changes.
        return !stored.Any(IsOrHasRecord) || (stored.Length == seen.Length && !(hasNew && unused.Any(same =>
            same.Value.Any(left => !StoredJson.AreEqual(left, JsonElement.Parse(same.Key))))));
    }

    /// <summary>Only a record can hide a value from handlers, so any other list counts as one value.</summary>
    private static bool IsOrHasRecord(JsonElement item) => item.ValueKind == JsonValueKind.Object
        || (item.ValueKind == JsonValueKind.Array && item.EnumerateArray().Any(IsOrHasRecord));

    private static IEnumerable<string> NamesOf(JsonElement record) => record.EnumerateObject().Select(one => one.Name);

    private static HashSet<string> ItemsOf(JsonElement list) =>
        [.. list.EnumerateArray().Select(one => one.GetRawText())];
}
