namespace Raft.Actors.Machines;

/// <summary>What one command has changed in all tables, or the notice that the reader has missed changes.</summary>
public sealed class RaftTableChange
{
    private readonly AppliedRows? _rows;

    internal RaftTableChange(long index, AppliedRows? rows) => (Index, _rows) = (index, rows);

    /// <summary>The position in the log, as in the reply to the command.</summary>
    public long Index { get; }

    /// <summary>
    /// Whether changes up to <see cref="Index"/> were left out. Load your read model again with queries, and go on
    /// reading. The next items can repeat what those queries have returned, or be older, so apply them by key.
    /// </summary>
    public bool Missed => _rows is null;

    /// <summary>The set and removed rows of one table, sorted by key; none if <see cref="Missed"/>.</summary>
    /// <typeparam name="TKey">The type of the table's keys.</typeparam>
    /// <typeparam name="TRow">The type of its rows.</typeparam>
    /// <param name="table">Its stored name.</param>
    /// <exception cref="ArgumentException">This release declares no table with that name and these types.</exception>
    /// <exception cref="InvalidOperationException">
    /// This release cannot read a row, for example because it has a newer enum member.
    /// </exception>
    public IReadOnlyList<RaftRowChange<TKey, TRow>> Of<TKey, TRow>(string table)
        where TKey : notnull
        where TRow : notnull => _rows?.Of<TKey, TRow>(table) ?? [];
}

/// <summary>A row that was set or removed.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Row">The new row, or the one that was removed.</param>
/// <param name="IsRemoved">Whether the key has no row any more.</param>
public readonly record struct RaftRowChange<TKey, TRow>(TKey Key, TRow Row, bool IsRemoved);
