namespace Raft.Actors.Store;

/// <summary>
/// The order of keys in lists and images of the first version: that of
/// <see cref="string.CompareOrdinal(string, string)"/>, which compares UTF-16. There is one difference to the order of
/// the UTF-8 bytes: characters above U+FFFF, whose first bytes are F0 to F4, are before U+E000 to U+FFFF, whose first
/// bytes are EE and EF.
/// </summary>
internal static class TextOrder
{
    private const byte Low = 0xEE, High = 0xF0, AfterHigh = 0xF5;

    /// <summary>Compares two keys in the order of texts.</summary>
    public static int Compare(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        var same = one.CommonPrefixLength(other);
        return same == one.Length || same == other.Length
            ? one.Length - other.Length
            : Rank(one[same]) - Rank(other[same]);
    }

    /// <summary>Returns items whose keys are texts in the order of texts, from the given key on.</summary>
    public static IEnumerable<StoredItem> From(IItems items, byte[] key)
    {
        // After the key comes the rest of the keys that have its last such character in the same place, and so on.
        var start = key;
        for (var at = key.Length - 1; at >= 0; at--)
        {
            if (key[at] is < Low or >= AfterHigh)
                continue;
            var before = key[..at];
            foreach (var item in Between(items, start, [.. before, key[at] < High ? High : AfterHigh], at + 1))
                yield return item;
            if (key[at] >= High)
            {
                foreach (var item in Between(items, [.. before, Low], [.. before, High], at + 1))
                    yield return item;
            }

            start = [.. before, AfterHigh];
        }

        foreach (var item in Between(items, start, [], 0))
            yield return item;
    }

    /// <param name="items">The items.</param>
    /// <param name="start">The first key, in the order of bytes.</param>
    /// <param name="end">The first key after the range, or empty.</param>
    /// <param name="from">The characters before this position are the same, or already in order.</param>
    private static IEnumerable<StoredItem> Between(IItems items, byte[] start, byte[] end, int from)
    {
        for (byte[]? before = start; before is not null;)
        {
            before = null;
            foreach (var item in items.From(start))
            {
                if (end.Length > 0 && item.Key.SequenceCompareTo(end) >= 0)
                    yield break;
                var at = item.Key[from..].IndexOfAnyInRange(Low, (byte)(High - 1));
                if (at >= 0)
                {
                    before = item.Key[..(from + at)].ToArray();
                    break;
                }

                yield return item;
            }

            if (before is null)
                yield break;
            foreach (var item in Between(items, [.. before, High], [.. before, AfterHigh], before.Length + 1))
                yield return item;
            foreach (var item in Between(items, [.. before, Low], [.. before, High], before.Length + 1))
                yield return item;
            start = [.. before, AfterHigh];
        }
    }

    private static int Rank(byte value) => value is >= Low and < High ? value + 0x10 : value;
}
