using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>A <see cref="RaftTable{TKey, TRow}"/> with any types, as a migration lists them.</summary>
public abstract class RaftTable
{
    private protected RaftTable(TableAccess access) => Access = access;

    internal TableAccess Access { get; }
}

/// <summary>
/// A table of a <see cref="RaftTableMachine"/>, sorted by its keys like a <see cref="RaftMap{TKey, TValue}"/>. The
/// handlers of commands can change it and see their own changes, and those of queries can read it. Any other use throws
/// an <see cref="InvalidOperationException"/>.
/// </summary>
/// <remarks>
/// A key can have 1 KiB, and a row 256 KiB. A handler can read 10,000 rows and 64 MiB, except that of a background
/// query. If a table throws a <see cref="CommandFailedException"/>, the request fails even if its handler catches it.
/// </remarks>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TRow">The type of the rows.</typeparam>
public sealed class RaftTable<TKey, TRow> : RaftTable
    where TKey : notnull
    where TRow : notnull
{
    internal RaftTable(TableAccess access)
        : base(access)
    {
    }

    /// <summary>The number of rows. It reads none of them.</summary>
    public long Count => Access.Count();

    /// <summary>The row with a key.</summary>
    /// <exception cref="KeyNotFoundException">There is none.</exception>
    public TRow this[TKey key] => TryGetValue(key, out var row)
        ? row
        : throw new KeyNotFoundException($"The table {Access.Name} has no row with the key '{key}'.");

    /// <summary>Whether a key has a row.</summary>
    public bool ContainsKey(TKey key) => Access.Contains(key);

    /// <summary>Gets the row with a key, if there is one.</summary>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TRow row)
    {
        var found = Access.Get(key);
        row = found is null ? default : (TRow)found;
        return found is not null;
    }

    /// <summary>The row with a key, or the default of its type.</summary>
    public TRow? GetValueOrDefault(TKey key) => TryGetValue(key, out var row) ? row : default;

    /// <summary>Adds or replaces a row. Stored properties that this release does not know keep their values.</summary>
    /// <exception cref="CommandFailedException">A unique index has its values, or a limit is exceeded.</exception>
    public void Set(TKey key, TRow row) => Access.Set(key, row);

    /// <summary>Removes a row, with the rows that refer to it by a cascade. Returns whether there was one.</summary>
    public bool Remove(TKey key) => Access.Remove(key);

    /// <summary>Removes a row, and gets it. Returns whether there was one.</summary>
    public bool Remove(TKey key, [MaybeNullWhen(false)] out TRow row) => TryGetValue(key, out row) && Remove(key);

    /// <summary>
    /// Returns all rows as a range, sorted by key. A range sees the table as it was at its <c>Seek</c>, so a loop over
    /// it can change the table. It is valid until its handler ends.
    /// </summary>
    public RaftRange<TKey, RaftItem<TKey, TRow>> Seek() => Range<TKey>();

    /// <summary>
    /// Returns the rows as a range, sorted by a property and then by key. It omits those whose property is null. While
    /// the index is being built, the request has a temporary outcome, which clients and timers retry.
    /// </summary>
    /// <param name="property">Names a property with a <see cref="RaftIndexAttribute"/>. It is never run.</param>
    /// <exception cref="ArgumentException">The expression is anything else.</exception>
    public RaftRange<TProperty, RaftItem<TKey, TRow>> Seek<TProperty>(Expression<Func<TRow, TProperty?>> property) =>
        Range<TProperty>(property);

    /// <summary>Returns the rows as a range, sorted by a compound index and then by key.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    public RaftRange<(T1, T2), RaftItem<TKey, TRow>> Seek<T1, T2>(
        Expression<Func<TRow, T1>> first, Expression<Func<TRow, T2>> second) => Range<(T1, T2)>(first, second);

    /// <summary>Returns the rows as a range, sorted by a compound index and then by key.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    public RaftRange<(T1, T2, T3), RaftItem<TKey, TRow>> Seek<T1, T2, T3>(
        Expression<Func<TRow, T1>> first, Expression<Func<TRow, T2>> second, Expression<Func<TRow, T3>> third) =>
        Range<(T1, T2, T3)>(first, second, third);

    /// <summary>Returns the rows as a range, sorted by a compound index and then by key.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    public RaftRange<(T1, T2, T3, T4), RaftItem<TKey, TRow>> Seek<T1, T2, T3, T4>(
        Expression<Func<TRow, T1>> first, Expression<Func<TRow, T2>> second, Expression<Func<TRow, T3>> third,
        Expression<Func<TRow, T4>> fourth) => Range<(T1, T2, T3, T4)>(first, second, third, fourth);

    /// <summary>
    /// Returns the rows as a range, sorted by the items of a collection and then by key:
    /// <c>Seek(article =&gt; article.Tags).At("raft")</c>. A row comes once, at its lowest item in the range.
    /// </summary>
    /// <param name="items">Names a collection with a <see cref="RaftIndexAttribute"/>. It is never run.</param>
    /// <exception cref="ArgumentException">The expression is anything else.</exception>
    [OverloadResolutionPriority(1)]
    public RaftRange<TItem, RaftItem<TKey, TRow>> Seek<TItem>(Expression<Func<TRow, IRaftCollection<TItem>?>> items) =>
        Range<TItem>(items);

    /// <summary>Returns the rows as a range, sorted by a compound index that begins with a collection.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    [OverloadResolutionPriority(1)]
    public RaftRange<(T1, T2), RaftItem<TKey, TRow>> Seek<T1, T2>(
        Expression<Func<TRow, IRaftCollection<T1>?>> items, Expression<Func<TRow, T2>> second) =>
        Range<(T1, T2)>(items, second);

    /// <summary>Returns the rows as a range, sorted by a compound index that begins with a collection.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    [OverloadResolutionPriority(1)]
    public RaftRange<(T1, T2, T3), RaftItem<TKey, TRow>> Seek<T1, T2, T3>(
        Expression<Func<TRow, IRaftCollection<T1>?>> items, Expression<Func<TRow, T2>> second,
        Expression<Func<TRow, T3>> third) => Range<(T1, T2, T3)>(items, second, third);

    /// <summary>Returns the rows as a range, sorted by a compound index that begins with a collection.</summary>
    /// <exception cref="ArgumentException">No <see cref="RaftIndexAttribute"/> names these properties.</exception>
    [OverloadResolutionPriority(1)]
    public RaftRange<(T1, T2, T3, T4), RaftItem<TKey, TRow>> Seek<T1, T2, T3, T4>(
        Expression<Func<TRow, IRaftCollection<T1>?>> items, Expression<Func<TRow, T2>> second,
        Expression<Func<TRow, T3>> third, Expression<Func<TRow, T4>> fourth) =>
        Range<(T1, T2, T3, T4)>(items, second, third, fourth);

    /// <summary>Returns the rows as a range, sorted by a part of their key and then by the whole key.</summary>
    /// <param name="part">Names a part of the key that has an index or a reference. It is never run.</param>
    /// <exception cref="ArgumentException">The expression is anything else.</exception>
    public RaftRange<TPart, RaftItem<TKey, TRow>> SeekKey<TPart>(Expression<Func<TKey, TPart?>> part) =>
        Range<TPart>(Access.Seek([part], IndexKind.OfKey));

    /// <summary>
    /// Returns the rows as a range of the words in a text, whatever their case. <c>At("raft log")</c> keeps the rows
    /// that have all these words, sorted by key. For <c>StartingWith("raft lo")</c>, the last word can go on.
    /// </summary>
    /// <param name="text">Names a string with <see cref="RaftIndexAttribute.Words"/>. It is never run.</param>
    /// <exception cref="ArgumentException">The expression is anything else.</exception>
    public RaftRange<string, RaftItem<TKey, TRow>> SeekWords(Expression<Func<TRow, string?>> text) =>
        Range<string>(Access.Seek([text], IndexKind.Words));

    /// <summary>
    /// Returns each value of an indexed property with the number of its rows, in the order of the index. It reads one
    /// row for each value, and counts the others.
    /// </summary>
    /// <param name="property">Names a property with a <see cref="RaftIndexAttribute"/>. It is never run.</param>
    /// <exception cref="ArgumentException">The expression is anything else.</exception>
    public IEnumerable<RaftItem<TProperty, int>> CountBy<TProperty>(Expression<Func<TRow, TProperty?>> property) =>
        Counts<TProperty>(property);

    /// <summary>Returns each item of an indexed collection with the number of rows that have it.</summary>
    /// <param name="items">Names a collection with a <see cref="RaftIndexAttribute"/>. It is never run.</param>
    /// <exception cref="ArgumentException">The expression is anything else.</exception>
    [OverloadResolutionPriority(1)]
    public IEnumerable<RaftItem<TItem, int>> CountBy<TItem>(Expression<Func<TRow, IRaftCollection<TItem>?>> items) =>
        Counts<TItem>(items);

    private static TableRange<TBound, RaftItem<TKey, TRow>> Range<TBound>(TableScan all) =>
        new(all, static (scan, position) => scan.ItemAt<TKey, TRow>(position));

    private TableRange<TBound, RaftItem<TKey, TRow>> Range<TBound>(params LambdaExpression[] properties) =>
        Range<TBound>(Access.Seek(properties));

    private IEnumerable<RaftItem<T, int>> Counts<T>(LambdaExpression property) =>
        Access.Seek([property]).Counts().Select(one => new RaftItem<T, int>((T)one.Value, checked((int)one.Count)));
}
