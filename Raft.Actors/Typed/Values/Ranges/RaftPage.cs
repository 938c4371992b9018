namespace Raft.Actors.Machines;

/// <summary>A part of a <see cref="RaftRange{TKey, TItem}"/>. It can be the reply to a query.</summary>
/// <param name="Items">The items, in the order of the range.</param>
/// <param name="Next">
/// The token for the next page, or null on the last one. It needs no escaping in a URL. A handler's token is encrypted,
/// and fits only its own group or shard.
/// </param>
public sealed record RaftPage<T>(RaftList<T> Items, string? Next)
{
    /// <summary>Returns the same page with converted items, such as only the values of a map.</summary>
    public RaftPage<TResult> Select<TResult>(Func<T, TResult> convert) => new(new(Items.Select(convert)), Next);
}

/// <summary>The items of a range from an offset on. It can be the reply to a query.</summary>
/// <param name="Items">The items, in the order of the range.</param>
/// <param name="Total">The number of items in the whole range.</param>
public sealed record RaftOffsetPage<T>(RaftList<T> Items, int Total)
{
    /// <summary>Returns the same page with converted items.</summary>
    public RaftOffsetPage<TResult> Select<TResult>(Func<T, TResult> convert) => new(new(Items.Select(convert)), Total);
}

/// <summary>An item in a range of a map. Unlike a <c>KeyValuePair</c>, it can be part of a reply.</summary>
/// <param name="Key">Its key in the map.</param>
/// <param name="Value">Its value.</param>
public readonly record struct RaftItem<TKey, TValue>(TKey Key, TValue Value);
