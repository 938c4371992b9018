using System.Collections;

namespace Raft.Actors.Machines;

/// <summary>
/// Consecutive items of a map, a set or an index, which <c>Seek</c> returns. It is immutable and lazy: each bound
/// returns a narrower range, and enumerating it finds the first item in logarithmic time.
/// </summary>
/// <remarks>
/// A bound cannot be null, and excludes an item whose key is null. Enums are sorted by name, so <see cref="From"/>,
/// <see cref="After"/>, <see cref="Through"/> and <see cref="Before"/> throw a <see cref="NotSupportedException"/> for
/// a key that is or contains one. A bound also excludes an item if a null or NaN in its key decides the comparison,
/// as in SQL.
/// </remarks>
/// <typeparam name="TKey">What the items are sorted by: the key, or the indexed property.</typeparam>
/// <typeparam name="TItem">The type of the items.</typeparam>
public abstract class RaftRange<TKey, TItem> : IEnumerable<TItem>
{
    private const int MaxPageSize = 10_000;

    private static readonly bool HasEnum = KeyOrder.HasEnum(typeof(TKey));

    private protected RaftRange()
    {
    }

    /// <summary>The number of items if that is stored; otherwise null.</summary>
    private protected virtual int? KnownCount => null;

    /// <summary>Keeps the items at or above a bound.</summary>
    public RaftRange<TKey, TItem> From(TKey bound) => Limit(BoundKind.From, bound, order => order < 0 ? -1 : 0);

    /// <summary>Keeps the items above a bound.</summary>
    public RaftRange<TKey, TItem> After(TKey bound) => Limit(BoundKind.After, bound, order => order <= 0 ? -1 : 0);

    /// <summary>Keeps the items at or below a bound.</summary>
    public RaftRange<TKey, TItem> Through(TKey bound) => Limit(BoundKind.Through, bound, order => order > 0 ? 1 : 0);

    /// <summary>Keeps the items below a bound.</summary>
    public RaftRange<TKey, TItem> Before(TKey bound) => Limit(BoundKind.Before, bound, order => order >= 0 ? 1 : 0);

    /// <summary>Keeps the items with exactly this key or property. In an index, they are sorted by key.</summary>
    public RaftRange<TKey, TItem> At(TKey value) =>
        Match(new(BoundKind.At, value!, typeof(TKey)), ComparedWith(value), key => key);

    /// <summary>Returns the same items with the highest first. It does not change the meaning of any bound.</summary>
    public abstract RaftRange<TKey, TItem> Descending();

    /// <summary>
    /// Returns the first items, or those after an earlier page. The collection may have changed since then: the page
    /// continues after the position of the last item, even if that item is gone.
    /// </summary>
    /// <param name="size">The most items, 1 to 10,000.</param>
    /// <param name="token">The <see cref="RaftPage{T}.Next"/> of the previous page; null or empty at first.</param>
    /// <exception cref="InvalidPageTokenException">The token is damaged, or is not from this range.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The size is outside its limits.</exception>
    public abstract RaftPage<TItem> Page(int size, string? token = null);

    /// <summary>
    /// Returns the items from an offset on, and the number of all items, as a page with a number needs. A page by token
    /// is cheaper, and misses no item when earlier ones are removed.
    /// </summary>
    /// <param name="offset">The number of items before the page.</param>
    /// <param name="size">The most items, 1 to 10,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The offset or the size is outside its limits.</exception>
    public RaftOffsetPage<TItem> PageAt(int offset, int size)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        CheckPageSize(size);
        var (skipped, rest) = Pass(offset);
        return new(new(rest.Take(size)), KnownCount ?? checked(skipped + rest.Count()));
    }

    /// <summary>Returns the number of items. That of a table reads none of their rows.</summary>
    public abstract int Count();

    /// <summary>Leaves out the first items. A table reads none of their rows.</summary>
    public IEnumerable<TItem> Skip(int count)
    {
        foreach (var item in Pass(count).Others)
            yield return item;
    }

    /// <inheritdoc/>
    public abstract IEnumerator<TItem> GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The same range with only the key of each item.</summary>
    internal abstract RaftRange<TKey, TItemKey> KeysBy<TItemKey>(Func<TItem, TItemKey> keyOf);

    /// <summary>Keeps the items whose keys have the same beginning. Further bounds apply to the rest.</summary>
    /// <param name="bound">The beginning.</param>
    /// <param name="sideOf">Negative for a key before these items, 0 for theirs, and positive after them.</param>
    /// <param name="restOf">The part of a key by which these items are sorted.</param>
    internal abstract RaftRange<TRest, TItem> Match<TRest>(
        RangeBound bound, Func<TKey, int> sideOf, Func<TKey, TRest> restOf);

    /// <summary>Keeps the items whose tuples have the same first part.</summary>
    internal RaftRange<TRest, TItem> MatchFirst<TFirst, TRest>(
        TFirst first, Func<TKey, TFirst> firstOf, Func<TKey, TRest> restOf)
    {
        var compare = ComparedWith(first);
        return Match(new(BoundKind.Under, first!, typeof(TFirst)), key => compare(firstOf(key)), restOf);
    }

    private protected static void CheckPageSize(int size)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(size, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(size, MaxPageSize);
    }

    /// <summary>Passes the first items. Returns their number, and the range of the others.</summary>
    private protected abstract (int Skipped, RaftRange<TKey, TItem> Others) Pass(int count);

    /// <summary>Keeps the items on one side of a bound, which may move from one page to the next.</summary>
    private protected abstract RaftRange<TKey, TItem> Limit(RangeBound bound, Func<TKey, int> sideOf);

    private static Func<T, int> ComparedWith<T>(T bound)
    {
        if (bound is null)
            throw new ArgumentNullException(nameof(bound), "A bound cannot be null. Leave it out for an open range");
        var order = KeyOrder.Of<T>();
        return key => order.Compare(key, bound);
    }

    private RaftRange<TKey, TItem> Limit(BoundKind kind, TKey bound, Func<int, int> sideOf)
    {
        if (HasEnum)
            throw new NotSupportedException(
                $"A {TypeNames.Show(typeof(TKey))} cannot limit a range, because enums are sorted by name and not by "
                + "number. Select one value with At or Under, or store a number");
        var compare = ComparedWith(bound);
        return Limit(new(kind, bound!, typeof(TKey)), key => key is null ? -1 : sideOf(compare(key)));
    }
}
