using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// An immutable dictionary that has the same order in every process: it is sorted by its keys, and strings are compared
/// ordinally. Write <c>[]</c> for an empty one. A lookup and a change take logarithmic time.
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

    /// <summary>Creates a map. Of several items with the same key, the last one stays.</summary>
    /// <exception cref="NotSupportedException">The type cannot be a key.</exception>
    public RaftMap(IEnumerable<KeyValuePair<TKey, TValue>> items)
    {
        _order = KeyOrder.Of<TKey>();
        var all = items.ToList();
        all.ForEach(item => Checked(item.Key));
        if (!all.Zip(all.Skip(1)).All(pair => _order.Compare(pair.First.Key, pair.Second.Key) < 0))
        {
            var sorted = new SortedDictionary<TKey, TValue>(_order);
            all.ForEach(item => sorted[item.Key] = item.Value);
            all = [.. sorted];
        }

        (_items, Count) = (SortedTree<TKey, TValue>.Of(all), all.Count);
    }

    private RaftMap(IComparer<TKey> order, SortedTree<TKey, TValue> items, int count) =>
        (_order, _items, Count) = (order, items, count);

    /// <inheritdoc/>
    public int Count { get; }

    /// <inheritdoc/>
    public IEnumerable<TKey> Keys => _items.Items().Select(item => item.Key);

    /// <inheritdoc/>
    public IEnumerable<TValue> Values => _items.Items().Select(item => item.Value);

    /// <inheritdoc/>
    public TValue this[TKey key] => TryGetValue(key, out var value)
        ? value
        : throw new KeyNotFoundException($"The given key '{key}' was not present in the dictionary.");

    /// <summary>Returns a map in which a key has a value.</summary>
    public RaftMap<TKey, TValue> SetItem(TKey key, TValue value) =>
        new(_order, _items.With(Checked(key), value, _order, out var isNew), isNew ? Count + 1 : Count);

    /// <summary>Returns a map without a key. The key does not need to exist.</summary>
    public RaftMap<TKey, TValue> Remove(TKey key) =>
        _items.Without(Checked(key), _order) is var rest && rest != _items ? new(_order, rest, Count - 1) : this;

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
}
