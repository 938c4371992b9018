namespace Raft.Actors.Machines;

/// <summary>
/// Hands out ascending ids for the keys of one table. An id is higher than every key in that table, so rows can also be
/// set with ids of their own. Removing a row does not free its id, and neither does an undo.
/// </summary>
/// <remarks>
/// The sequence is stored with the tables. So a failed command gives its ids back, and the restore of a backup does
/// too. A set of n shards counts from n trillion, and its shards take turns. So its ids differ from each other, and
/// from those of rows that come from a single group, from a set of another size, or from another database.
/// </remarks>
public sealed class RaftSequence
{
    private readonly TableSequence _sequence;

    internal RaftSequence(TableSequence sequence) => _sequence = sequence;

    /// <summary>Returns a new id. Each call counts as one row that the handler reads.</summary>
    /// <exception cref="InvalidOperationException">The caller is no handler of a command, and no migration.</exception>
    /// <exception cref="CommandFailedException">A key of the table is so high that no id is left.</exception>
    public long Next() => _sequence.Next();
}
