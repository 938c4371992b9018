using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// An immutable dictionary that has the same order in every process: it is sorted by its keys, and strings are compared
/// ordinally. Write <c>[]</c> for an empty one. A lookup and a change take logarithmic time. For ranges,
/// pages and indexes, see <see cref="RaftRanges"/>.
/// </summary>
/// <typeparam name="TKey">A string, number, enum, GUID or date, or a tuple or a sealed record of these.</typeparam>
/// <typeparam name="TValue">The type of the values.</typeparam>
[CollectionBuilder(typeof(RaftCollections), nameof(RaftCollections.CreateMap))]
[SuppressMessage("Naming", "CA1710", Justification = "Map is the usual short name")]
public sealed class RaftMap<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>
    where TKey : notnull
{
    private readonly IComparer<TKey> _order;
    private readonly SortedTree<TKey, TValue> _items;
    private readonly MapIndex<TKey, TValue>[] _indexes;

    /// <summary>Creates a map. Of several items with the same key, the last one stays.</summary>
    /// <exception cref="NotSupportedException">The type cannot be a key, or an index is not possible.</exception>
    public RaftMap(IEnumerable<KeyValuePair<TKey, TValue>> items)
    {
        _order = KeyOrder.Of<TKey>();
        _items = SortedTree<TKey, TValue>.Of(
            items.Select(item => KeyValuePair.Create(Checked(item.Key), item.Value)), _order, Sorted);
        Count = _items.CountItems();
        _indexes = MapIndex<TKey, TValue>.AllOf(_items);
    }

    private RaftMap(IComparer<TKey> order, SortedTree<TKey, TValue> items, int count, MapIndex<TKey, TValue>[] indexes)
    {
        _order = order;
        _items = items;
        Count = count;
        _indexes = indexes;
    }

    /// <inheritdoc/>
    public int Count { get; }

    /// <inheritdoc/>
    public IEnumerable<TKey> Keys => _items.Items().Select(item => item.Key);

    /// <inheritdoc/>
    public IEnumerable<TValue> Values => _items.Items().Select(item => item.Value);

    internal SortedTree<TKey, TValue> Tree => _items;

    internal IEnumerable<MapIndex<TKey, TValue>> Indexes => _indexes;

    /// <inheritdoc/>
    public TValue this[TKey key] => TryGetValue(key, out var value)
        ? value
        : throw new KeyNotFoundException($"The given key '{key}' was not present in the dictionary.");

    /// <summary>Returns a map in which a key has a value.</summary>
    public RaftMap<TKey, TValue> SetItem(TKey key, TValue value)
    {
        var items = _items.With(Checked(key), value, _order, out var isNew);
        return new(_order, items, isNew ? Count + 1 : Count, IndexesOf(items, key));
    }

    /// <summary>Returns a map without a key. The key does not need to exist.</summary>
    public RaftMap<TKey, TValue> Remove(TKey key)
    {
        var items = _items.Without(Checked(key), _order);
        return items == _items ? this : new(_order, items, Count - 1, IndexesOf(items, key));
    }

    /// <summary>Returns a map without some keys.</summary>
    public RaftMap<TKey, TValue> RemoveRange(IEnumerable<TKey> keys) =>
        keys.Aggregate(this, (map, key) => map.Remove(key));

    /// <inheritdoc/>
    public bool ContainsKey(TKey key) => TryGetValue(key, out _);

    /// <inheritdoc/>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) =>
        _items.TryFind(Checked(key), _order, out value);

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => _items.Items().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Whether another map has equal keys and values.</summary>
    public override bool Equals(object? obj) => obj is RaftMap<TKey, TValue> other && Count == other.Count
        && (_items == other._items || (Keys.SequenceEqual(other.Keys) && Values.SequenceEqual(other.Values)));

    /// <inheritdoc/>
    public override int GetHashCode() => Count;

    private static TKey Checked(TKey key) => key ?? throw new ArgumentNullException(nameof(key));

    private static SortedDictionary<TKey, TValue> Sorted(IEnumerable<KeyValuePair<TKey, TValue>> items)
    {
        var sorted = new SortedDictionary<TKey, TValue>(KeyOrder.Of<TKey>());
        foreach (var (key, value) in items)
            sorted[key] = value;
        return sorted;
    }

    /// <summary>The indexes of a tree that differs from this map's in one key.</summary>
    private MapIndex<TKey, TValue>[] IndexesOf(SortedTree<TKey, TValue> next, TKey changed)
    {
        if (_indexes.Length == 0)
            return _indexes;
        RaftItem<TKey, TValue>? before = _items.TryFind(changed, _order, out var old) ? new(changed, old) : null;
        RaftItem<TKey, TValue>? after = next.TryFind(changed, _order, out var value) ? new(changed, value) : null;
        if (value is not null && ValueScope.Undecided is { } command
            && DerivedIndexes.ProblemOf(value, () => old) is { } stale)
            command.Refuse(stale);
        var indexes = new MapIndex<TKey, TValue>[_indexes.Length];
        for (var at = 0; at < indexes.Length; at++)
            indexes[at] = _indexes[at].Replace(before, after);
        return indexes;
    }
}
