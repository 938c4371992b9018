using System.Runtime.CompilerServices;
using Raft.Actors.Client;

namespace Raft.Actors.Machines;

/// <summary>The feed of a <see cref="RaftTableMachine"/>, for read models.</summary>
public static class RaftTableChanges
{
    /// <summary>
    /// Streams the committed changes of rows in the order of the log, with one item for each command that has any.
    /// The first item is <see cref="RaftTableChange.Missed"/>, and needs a leader.
    /// <para>
    /// The node never waits for a reader. One that is 64 MiB behind gets <see cref="RaftTableChange.Missed"/> again,
    /// and so does each reader after a snapshot has replaced the tables.
    /// The feed ends when this process's node stops, or when the host begins to shut down.
    /// </para>
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// This process has no node of the group, the client is for a whole set, or the shard has moved away.
    /// </exception>
    public static async IAsyncEnumerable<RaftTableChange> RowChanges(
        this IRaftClient<RaftTableMachine> client, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var own = client as MachineClient ?? throw MachineClient.NoFeed();
        await foreach (var step in own.Changes<RaftTableChange>(cancel).ConfigureAwait(false))
            yield return step.State;
    }
}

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
