using System.Collections;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// An immutable set that has the same order in every process, as the keys of a <see cref="RaftMap{TKey, TValue}"/> do.
/// Write <c>[]</c> for an empty one. For ranges and pages, see <see cref="RaftRanges"/>.
/// </summary>
/// <typeparam name="T">A string, number, enum, GUID or date, or a tuple or a sealed record of these.</typeparam>
[CollectionBuilder(typeof(RaftCollections), nameof(RaftCollections.CreateSet))]
public sealed class RaftSet<T> : IRaftCollection<T>
{
    /// <summary>Creates a set.</summary>
    /// <exception cref="NotSupportedException">The type cannot be a key.</exception>
    public RaftSet(IEnumerable<T> items)
    {
        Tree = SortedTree<T, ValueTuple>.Of(
            items.Select(AsKey), KeyOrder.Of<T>(),
            all => all.Select(item => item.Key).ToImmutableSortedSet(KeyOrder.Of<T>()).Select(AsKey));
        Count = Tree.CountItems();
    }

    private RaftSet(SortedTree<T, ValueTuple> tree, int count) => (Tree, Count) = (tree, count);

    /// <inheritdoc/>
    public int Count { get; }

    internal SortedTree<T, ValueTuple> Tree { get; }

    /// <summary>Returns a set with an item. If it has an equal one already, that one stays.</summary>
    public RaftSet<T> Add(T item)
    {
        var tree = Tree.With(item, default, KeyOrder.Of<T>(), out var isNew);
        return isNew ? new(tree, Count + 1) : new(Tree, Count);
    }

    /// <summary>Returns a set without an item. The item does not need to exist.</summary>
    public RaftSet<T> Remove(T item)
    {
        var tree = Tree.Without(item, KeyOrder.Of<T>());
        return new(tree, tree == Tree ? Count : Count - 1);
    }

    /// <summary>Whether the set has an item.</summary>
    public bool Contains(T item) => Tree.TryFind(item, KeyOrder.Of<T>(), out _);

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => Tree.Items().Select(item => item.Key).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Whether another set has equal items.</summary>
    public override bool Equals(object? obj) =>
        obj is RaftSet<T> other && Count == other.Count && this.SequenceEqual(other);

    /// <inheritdoc/>
    public override int GetHashCode() => Count;

    private static KeyValuePair<T, ValueTuple> AsKey(T item) => new(item, default);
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
