using System.Linq.Expressions;

namespace Raft.Actors.Machines;

/// <summary>
/// Ranges of maps, sets and indexes: <c>loans.Seek(loan =&gt; loan.Member).At("ana").Page(50, token)</c>.
/// </summary>
public static class RaftRanges
{
    /// <param name="range">A range of a table or a map.</param>
    extension<TBound, TKey, TValue>(RaftRange<TBound, RaftItem<TKey, TValue>> range)
    {
        /// <summary>The same range with only the keys. That of an index usually reads no rows.</summary>
        public RaftRange<TBound, TKey> Keys => range.KeysBy(item => item.Key);
    }

    /// <summary>Returns all items of a map as a range, sorted by key.</summary>
    public static RaftRange<TKey, RaftItem<TKey, TValue>> Seek<TKey, TValue>(this RaftMap<TKey, TValue> map)
        where TKey : notnull =>
        new TreeRange<TKey, TValue, RaftItem<TKey, TValue>>(
            map.Tree, (key, value) => new(key, value), PageTokens<TKey>.OfKeys).By(key => key);

    /// <summary>Returns all items of a set as a range.</summary>
    public static RaftRange<T, T> Seek<T>(this RaftSet<T> set) =>
        new TreeRange<T, ValueTuple, T>(set.Tree, (item, _) => item, PageTokens<T>.OfKeys).By(item => item);

    /// <summary>
    /// Returns the items of a map as a range, sorted by a property and then by key. It omits those whose property is
    /// null.
    /// </summary>
    /// <param name="map">The map.</param>
    /// <param name="property">Names a property with a <see cref="RaftIndexAttribute"/>. It is never run.</param>
    /// <exception cref="ArgumentException">The expression is anything else.</exception>
    public static RaftRange<TProperty, RaftItem<TKey, TValue>> Seek<TKey, TValue, TProperty>(
        this RaftMap<TKey, TValue> map, Expression<Func<TValue, TProperty?>> property)
        where TKey : notnull => SeekIndex<TKey, TValue, TProperty>(map, property);

    /// <summary>Returns the items of a map as a range, sorted by a compound index and then by key.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    public static RaftRange<(T1, T2), RaftItem<TKey, TValue>> Seek<TKey, TValue, T1, T2>(
        this RaftMap<TKey, TValue> map, Expression<Func<TValue, T1>> first, Expression<Func<TValue, T2>> second)
        where TKey : notnull => SeekIndex<TKey, TValue, (T1, T2)>(map, first, second);

    /// <summary>Returns the items of a map as a range, sorted by a compound index and then by key.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    public static RaftRange<(T1, T2, T3), RaftItem<TKey, TValue>> Seek<TKey, TValue, T1, T2, T3>(
        this RaftMap<TKey, TValue> map, Expression<Func<TValue, T1>> first, Expression<Func<TValue, T2>> second,
        Expression<Func<TValue, T3>> third)
        where TKey : notnull => SeekIndex<TKey, TValue, (T1, T2, T3)>(map, first, second, third);

    /// <summary>Returns the items of a map as a range, sorted by a compound index and then by key.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    public static RaftRange<(T1, T2, T3, T4), RaftItem<TKey, TValue>> Seek<TKey, TValue, T1, T2, T3, T4>(
        this RaftMap<TKey, TValue> map, Expression<Func<TValue, T1>> first, Expression<Func<TValue, T2>> second,
        Expression<Func<TValue, T3>> third, Expression<Func<TValue, T4>> fourth)
        where TKey : notnull => SeekIndex<TKey, TValue, (T1, T2, T3, T4)>(map, first, second, third, fourth);

    /// <summary>Keeps the items whose key or property begins with a text. The comparison is ordinal.</summary>
    public static RaftRange<string, TItem> StartingWith<TItem>(this RaftRange<string, TItem> range, string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return range.Match(
            new(BoundKind.StartingWith, prefix, typeof(string)),
            key => string.CompareOrdinal(key, 0, prefix, 0, prefix.Length), key => key);
    }

    /// <summary>Keeps the items whose tuple has this first part. Further bounds apply to the second part.</summary>
    public static RaftRange<T2, TItem> Under<T1, T2, TItem>(this RaftRange<(T1, T2), TItem> range, T1 first) =>
        range.MatchFirst(first, key => key.Item1, key => key.Item2);

    /// <summary>Keeps the items whose tuple has this first part. Further bounds apply to the other parts.</summary>
    public static RaftRange<(T2, T3), TItem> Under<T1, T2, T3, TItem>(
        this RaftRange<(T1, T2, T3), TItem> range, T1 first) =>
        range.MatchFirst(first, key => key.Item1, key => (key.Item2, key.Item3));

    /// <summary>Keeps the items whose tuple has this first part. Further bounds apply to the other parts.</summary>
    public static RaftRange<(T2, T3, T4), TItem> Under<T1, T2, T3, T4, TItem>(
        this RaftRange<(T1, T2, T3, T4), TItem> range, T1 first) =>
        range.MatchFirst(first, key => key.Item1, key => (key.Item2, key.Item3, key.Item4));

    private static RaftRange<TProperty, RaftItem<TKey, TValue>> SeekIndex<TKey, TValue, TProperty>(
        RaftMap<TKey, TValue> map, params LambdaExpression[] property)
        where TKey : notnull
    {
        var name = IndexedMembers.NameOf(property);
        var index = map.Indexes.OfType<MapIndex<TKey, TValue, TProperty>>().FirstOrDefault(one => one.Name == name);
        return index?.Seek()
            ?? throw new ArgumentException(IndexedMembers.Missing("map", typeof(TValue), property), nameof(property));
    }
}
