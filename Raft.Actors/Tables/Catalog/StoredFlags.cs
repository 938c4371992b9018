using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Once a release declares <c>Weekend = Sat | Sun</c>, it writes that name for those two flags. The catalog knows what
/// the name stands for, so an earlier release can read it all the same.
/// </summary>
internal static class StoredFlags
{
    /// <summary>Writes a value with the release's own names. Returns false if it needs none, or lacks a flag.</summary>
    public static bool TrySpellOut(Utf8JsonWriter to, JsonElement value, Shape stored, Shape? own)
    {
        if (own is not { Kind: ShapeKind.Enum, Type: Shape.Flags } || value.ValueKind != JsonValueKind.String)
            return false;
        var names = value.GetString()!.Split(", ");
        var flags = names.SelectMany(name =>
            !IsKnown(name) && stored.Find(name, isChoice: true) is { IsCombination: true } combination
                ? combination.Type.Split(" | ", StringSplitOptions.RemoveEmptyEntries)
                : [name]).ToList();
        if (Array.TrueForAll(names, IsKnown) || !flags.TrueForAll(IsKnown))
            return false;
        if (flags.Count == 0)
            to.WriteNumberValue(0);
        else
            to.WriteStringValue(string.Join(", ", flags));
        return true;

        bool IsKnown(string name) => own.Find(name, isChoice: true) is not null;
    }
}
