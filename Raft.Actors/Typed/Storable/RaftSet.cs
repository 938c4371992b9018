using System.Collections;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// An immutable set that has the same order in every process, as the keys of a <see cref="RaftMap{TKey, TValue}"/> do.
/// Write <c>[]</c> for an empty one.
/// </summary>
/// <typeparam name="T">A string, number, enum, GUID or date, or a tuple or a sealed record of these.</typeparam>
[CollectionBuilder(typeof(RaftCollections), nameof(RaftCollections.CreateSet))]
public sealed class RaftSet<T> : IReadOnlyCollection<T>
{
    private readonly ImmutableSortedSet<T> _items;

    /// <summary>Creates a set.</summary>
    /// <exception cref="NotSupportedException">The type cannot be a key.</exception>
    public RaftSet(IEnumerable<T> items) => _items = items.ToImmutableSortedSet(KeyOrder.Of<T>());

    /// <inheritdoc/>
    public int Count => _items.Count;

    /// <summary>Returns a set with an item.</summary>
    public RaftSet<T> Add(T item) => new(_items.Add(item));

    /// <summary>Returns a set without an item. The item does not need to exist.</summary>
    public RaftSet<T> Remove(T item) => new(_items.Remove(item));

    /// <summary>Whether the set has an item.</summary>
    public bool Contains(T item) => _items.Contains(item);

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Whether another set has equal items.</summary>
    public override bool Equals(object? obj) =>
        obj is RaftSet<T> other && Count == other.Count && this.SequenceEqual(other);

    /// <inheritdoc/>
    public override int GetHashCode() => Count;
}

/// <summary>The compiler calls these methods for collection expressions.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RaftCollections
{
    /// <summary>Creates a map.</summary>
    public static RaftMap<TKey, TValue> CreateMap<TKey, TValue>(ReadOnlySpan<KeyValuePair<TKey, TValue>> items)
        where TKey : notnull => new(items.ToArray());

    /// <summary>Creates a list.</summary>
    public static RaftList<T> CreateList<T>(ReadOnlySpan<T> items) => new(items.ToArray());

    /// <summary>Creates a set.</summary>
    public static RaftSet<T> CreateSet<T>(ReadOnlySpan<T> items) => new(items.ToArray());

    /// <summary>Creates bytes.</summary>
    public static RaftBytes CreateBytes(ReadOnlySpan<byte> items) => new(items);
}
