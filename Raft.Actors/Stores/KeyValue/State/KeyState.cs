namespace Raft.Actors.Store;

/// <summary>What a read finds at a key that it visits.</summary>
/// <param name="Visited">An item with the key. The visit costs its size.</param>
/// <param name="Seen">The item that the read sees, or null if the key does not exist for it.</param>
/// <remarks>Both can be <see cref="StoredItem.Unloaded"/>, because a merge of scans looks ahead.</remarks>
internal readonly record struct KeyState(StoredItem Visited, StoredItem? Seen)
{
    /// <summary>Loads the item that the read sees.</summary>
    public void Deconstruct(out StoredItem visited, out StoredItem? item) => (visited, item) = (Visited, Seen?.Load());
}

/// <summary>Visits the keys of a range.</summary>
internal static class KeyScans
{
    /// <summary>The items of a range, in order or backwards.</summary>
    public static IEnumerable<StoredItem> In(this ItemPages items, KeyRange keys, bool isBackwards = false)
    {
        if (keys.End is not { } end)
            return items.Find(keys.Start.Span) is { } item ? [item] : [];
        return isBackwards
            ? items.Below(end.Span).TakeWhile(item => item.Key.SequenceCompareTo(keys.Start.Span) >= 0)
            : items.From(keys.Start.Span).TakeWhile(item => end.IsEmpty || item.Key.SequenceCompareTo(end.Span) < 0);
    }

    /// <summary>The keys of two scans in the same order. Where both have a key, the second one has its item.</summary>
    public static IEnumerable<KeyState> With(
        this IEnumerable<KeyState> keys, IEnumerable<KeyState> changed, bool isBackwards)
    {
        using var one = keys.GetEnumerator();
        using var other = changed.GetEnumerator();
        var (hasOne, hasOther) = (one.MoveNext(), other.MoveNext());
        while (hasOne || hasOther)
        {
            var order = !hasOne ? 1 : !hasOther ? -1
                : (isBackwards ? -1 : 1) * one.Current.Visited.Key.SequenceCompareTo(other.Current.Visited.Key);
            yield return order < 0 ? one.Current
                : order > 0 ? other.Current
                : one.Current with { Seen = other.Current.Seen };
            if (order <= 0)
                hasOne = one.MoveNext();
            if (order >= 0)
                hasOther = other.MoveNext();
        }
    }
}
