using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>One place of a row in an index.</summary>
/// <param name="Bytes">The id of the index, and the row's values. The name of the entry has the key after them.</param>
/// <param name="First">The first of those values. For a word, it is the whole text.</param>
/// <param name="HasNull">Whether one of them is null.</param>
/// <param name="HasUnnamedEnum">See <see cref="KeyBytes.HasUnnamedEnum"/>.</param>
internal readonly record struct IndexValue(byte[] Bytes, JsonElement First, bool HasNull, bool HasUnnamedEnum)
    : IComparable<IndexValue>
{
    /// <summary>The <see cref="KeyBytes"/> of the values, without the id.</summary>
    public ReadOnlyMemory<byte> Key =>
        Bytes.AsMemory(Protocol.Serialization.Varint.SizeOf(new CompactReader(Bytes).Number()));

    public int CompareTo(IndexValue other) => Bytes.AsSpan().SequenceCompareTo(other.Bytes);
}

/// <summary>
/// A row as its indexes see it. Its places follow from its complete JSON and the catalog alone, so every release
/// computes the same.
/// </summary>
/// <param name="Key">The JSON of its key.</param>
/// <param name="Json">Its complete JSON. The default is no row, which is in no index.</param>
internal readonly record struct IndexValues(ReadOnlyMemory<byte> Key, JsonElement Json)
{
    public static IndexValues Of(BoundTable table, TableRow? row) =>
        row is { } known ? new(known.Key, StoredJson.Parse(table.Complete(known))) : default;

    /// <summary>The values of one sorted list that another lacks.</summary>
    public static IndexValue[] Except(IndexValue[] values, IndexValue[] others) =>
        values is [] || others is [] ? values : Array.FindAll(values, value => Array.BinarySearch(others, value) < 0);

    /// <summary>Writes one value as an index has it.</summary>
    public static CompactWriter Write(
        CompactWriter to, TableIndex index, JsonElement value, Shape[] columns, int column) =>
        index.FoldedIn(columns) == column && !IsNull(value)
            ? to.TextKey(IndexedText.Fold(KeyBytes.Read<string>(value)))
            : to.Key(value, columns[column]);

    /// <summary>Whether another state of the row has the same JSON in all columns. That is quick to see.</summary>
    public bool IsUnchanged(IndexValues next, TableIndex index)
    {
        var isSame = Json.ValueKind != JsonValueKind.Undefined && next.Json.ValueKind != JsonValueKind.Undefined;
        for (var at = 0; isSame && !index.Is(IndexKind.OfKey) && at < index.Columns.Length; at++)
        {
            var (one, other) = (ValueOf(index, at), next.ValueOf(index, at));
            isSame = IsNull(one) || IsNull(other)
                ? IsNull(one) && IsNull(other)
                : StoredJson.BytesOf(one).SequenceEqual(StoredJson.BytesOf(other));
        }

        return isSame;
    }

    /// <summary>Its places in an index, sorted and without repetitions.</summary>
    /// <param name="index">The index.</param>
    /// <param name="columns">The shapes of its values.</param>
    public IndexValue[] In(TableIndex index, Shape[] columns)
    {
        if (Json.ValueKind == JsonValueKind.Undefined)
            return [];
        var first = ValueOf(index, 0);
        if (IsNull(first) && (columns.Length == 1 || index.HasSeveralEntries))
            return [];
        if (!index.HasSeveralEntries)
            return [With(first, index, columns)];
        var all = new SortedSet<IndexValue>();
        if (index.Is(IndexKind.Words))
        {
            foreach (var word in IndexedText.WordsOf(KeyBytes.Read<string>(first)))
                all.Add(new(new CompactWriter().Number(index.Id).TextKey(word).Written.ToArray(), first, false, false));
            return [.. all];
        }

        // A collection with a comparer is an object with that as its only name.
        var items = first.ValueKind == JsonValueKind.Object ? first.EnumerateObject().Single().Value : first;
        foreach (var item in items.EnumerateArray().Where(item => columns.Length > 1 || !IsNull(item)))
            all.Add(With(item, index, columns));
        return [.. all];
    }

    private static bool IsNull(JsonElement value) => value.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined;

    private IndexValue With(JsonElement first, TableIndex index, Shape[] columns)
    {
        var (to, hasNull, hasUnnamed) = (new CompactWriter(24).Number(index.Id), false, false);
        for (var at = 0; at < columns.Length; at++)
        {
            var value = at == 0 ? first : ValueOf(index, at);
            hasNull |= IsNull(value);
            hasUnnamed |= KeyBytes.HasUnnamedEnum(value, columns[at]);
            Write(to, index, value, columns, at);
        }

        return new(to.Written.ToArray(), first, hasNull, hasUnnamed);
    }

    private JsonElement ValueOf(TableIndex index, int column)
    {
        var value = index.Is(IndexKind.OfKey) ? StoredJson.Parse(Key) : Json;
        foreach (var name in index.Paths[column])
            value = !IsNull(value) && value.TryGetProperty(name, out var part) ? part : default;
        return value;
    }
}
