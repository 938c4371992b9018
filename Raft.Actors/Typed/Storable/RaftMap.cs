using System.Collections;
using System.Collections.Immutable;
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
    private readonly ImmutableSortedDictionary<TKey, TValue> _items;

    /// <summary>Creates a map. Of several items with the same key, the last one stays.</summary>
    /// <exception cref="NotSupportedException">The type cannot be a key.</exception>
    public RaftMap(IEnumerable<KeyValuePair<TKey, TValue>> items) =>
        _items = ImmutableSortedDictionary.Create(KeyOrder.Of<TKey>(), NeverEqual.Instance).SetItems(items);

    private RaftMap(ImmutableSortedDictionary<TKey, TValue> items) => _items = items;

    /// <inheritdoc/>
    public int Count => _items.Count;

    /// <inheritdoc/>
    public IEnumerable<TKey> Keys => _items.Keys;

    /// <inheritdoc/>
    public IEnumerable<TValue> Values => _items.Values;

    /// <inheritdoc/>
    public TValue this[TKey key] => _items[key];

    /// <summary>Returns a map in which a key has a value.</summary>
    public RaftMap<TKey, TValue> SetItem(TKey key, TValue value) => new(_items.SetItem(key, value));

    /// <summary>Returns a map without a key. The key does not need to exist.</summary>
    public RaftMap<TKey, TValue> Remove(TKey key) => new(_items.Remove(key));

    /// <summary>Returns a map without some keys.</summary>
    public RaftMap<TKey, TValue> RemoveRange(IEnumerable<TKey> keys) => new(_items.RemoveRange(keys));

    /// <inheritdoc/>
    public bool ContainsKey(TKey key) => _items.ContainsKey(key);

    /// <inheritdoc/>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) => _items.TryGetValue(key, out value);

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Whether another map has equal keys and values.</summary>
    public override bool Equals(object? obj) => obj is RaftMap<TKey, TValue> other && Count == other.Count
        && (_items == other._items || (Keys.SequenceEqual(other.Keys) && Values.SequenceEqual(other.Values)));

    /// <inheritdoc/>
    public override int GetHashCode() => Count;

    // The dictionary of .NET keeps the old value if it equals the new one, and a record can be equal by its id alone.
    private sealed class NeverEqual : IEqualityComparer<TValue>
    {
        public static readonly NeverEqual Instance = new();

        public bool Equals(TValue? x, TValue? y) => false;

        public int GetHashCode(TValue obj) => 0;
    }
}
