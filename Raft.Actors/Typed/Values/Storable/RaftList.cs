using System.Collections;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// An immutable list that equals each list with equal items. So a record with it is compared in the same way before
/// and after a restart, which is not true of an <c>ImmutableList</c>. Write <c>[]</c> for an empty one.
/// </summary>
/// <param name="items">The items.</param>
[CollectionBuilder(typeof(RaftCollections), nameof(RaftCollections.CreateList))]
public sealed class RaftList<T>(IEnumerable<T> items) : IReadOnlyList<T>, IRaftCollection<T>
{
    private readonly ImmutableList<T> _items = ImmutableList<T>.Empty.AddRange(items);

    /// <inheritdoc/>
    public int Count => _items.Count;

    /// <inheritdoc/>
    public T this[int index] => _items[index];

    /// <summary>Returns a list with one more item at its end.</summary>
    public RaftList<T> Add(T item) => new(_items.Add(item));

    /// <summary>Returns a list with one more item at an index.</summary>
    public RaftList<T> Insert(int index, T item) => new(_items.Insert(index, item));

    /// <summary>Returns a list with another item at an index.</summary>
    public RaftList<T> SetItem(int index, T item) => new(_items.SetItem(index, item));

    /// <summary>Returns a list without the first equal item, if there is one.</summary>
    public RaftList<T> Remove(T item) => new(_items.Remove(item));

    /// <summary>Returns a list without the item at an index.</summary>
    public RaftList<T> RemoveAt(int index) => new(_items.RemoveAt(index));

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Whether another list has equal items in the same order.</summary>
    public override bool Equals(object? obj) =>
        obj is RaftList<T> other && Count == other.Count && this.SequenceEqual(other);

    /// <inheritdoc/>
    public override int GetHashCode() => Count;
}
