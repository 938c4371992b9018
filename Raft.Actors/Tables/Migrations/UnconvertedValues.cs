using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// A three-way merge in the old form of a row. What a command has not changed, as seen through the migration, keeps its
/// stored value, even if the two functions together would have changed it.
/// </summary>
internal static class UnconvertedValues
{
    private const int MostTries = 256;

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

    /// <summary>The merged row, or else the plain one with each merged value that still fits, at any depth.</summary>
    /// <param name="merged">The row with the stored values.</param>
    /// <param name="plain">The row without them.</param>
    /// <param name="fits">Whether a row is acceptable.</param>
    /// <param name="keepsLists">Whether a list of records stays merged although it does not fit, to refuse it.</param>
    public static ReadOnlyMemory<byte> MostOf(
        JsonElement merged, JsonElement plain, Func<ReadOnlyMemory<byte>, bool> fits, bool keepsLists)
    {
        if (StoredJson.Write(to => StoredJson.Copy(to, merged)) is var whole && fits(whole))
            return whole;
        var (kept, differing) = (new HashSet<string>(), new Dictionary<string, JsonElement>());
        Mixed();

        // Values that the migration merges fit only together. So first look for the few that the command has changed.
        string[] droppable = [.. differing.Where(one => !(keepsLists && HasRecords(one.Value))).Select(one => one.Key)];
        foreach (var dropped in Enumerable.Range(1, droppable.Length).SelectMany(size => Subsets(droppable, size))
            .Take(MostTries))
        {
            kept = [.. differing.Keys.Except(dropped)];
            if (Mixed() is var mixed && fits(mixed))
                return mixed;
        }

        kept = [];
        foreach (var (path, value) in differing.ToList())
        {
            if (kept.Add(path) && !fits(Mixed()) && !(keepsLists && HasRecords(value)))
                kept.Remove(path);
        }

        return Mixed();

        ReadOnlyMemory<byte> Mixed() => StoredJson.Write(to => Mix(to, merged, plain, ""));

        void Mix(Utf8JsonWriter to, JsonElement old, JsonElement next, string path)
        {
            if (old.ValueKind != JsonValueKind.Object || next.ValueKind != JsonValueKind.Object
                || !NamesOf(old).SequenceEqual(NamesOf(next)))
            {
                if (!StoredJson.AreEqual(old, next, isExact: true))
                    differing[path] = old;
                StoredJson.Copy(to, kept.Contains(path) ? old : next);
                return;
            }

            to.WriteStartObject();
            foreach (var own in next.EnumerateObject())
            {
                to.WritePropertyName(own.Name);
                Mix(to, old.GetProperty(own.Name), own.Value, $"{path}.{own.Name}");
            }

            to.WriteEndObject();
        }
    }

    private static IEnumerable<string[]> Subsets(string[] all, int size) => size == 0 ? [[]] :
        from first in Enumerable.Range(0, all.Length - size + 1)
        from rest in Subsets(all[(first + 1)..], size - 1)
        select (string[])[all[first], .. rest];

    private static bool Merge(Utf8JsonWriter to, JsonElement stored, JsonElement seen, JsonElement next)
    {
        if (StoredJson.AreEqual(seen, next, isExact: true))
            StoredJson.Copy(to, stored);
        else if (stored.ValueKind != next.ValueKind || seen.ValueKind != next.ValueKind
            || StoredJson.AreEqual(stored, seen, isExact: true))
            StoredJson.Copy(to, next);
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
    private static bool HasRecords(JsonElement list) =>
        list.ValueKind == JsonValueKind.Array && list.EnumerateArray().Any(IsOrHasRecord);

    private static bool IsOrHasRecord(JsonElement item) => item.ValueKind == JsonValueKind.Object || HasRecords(item);

    private static IEnumerable<string> NamesOf(JsonElement record) => record.EnumerateObject().Select(one => one.Name);
}
