namespace Raft.Actors.Machines;

/// <summary>
/// Hands out ascending ids for the keys of one table. It never returns the key of an existing row, so rows can also be
/// set with ids of their own. Removing a row does not free its id, and neither does an undo.
/// </summary>
/// <remarks>
/// The sequence is stored with the tables. So a failed command gives its ids back, and the restore of a backup does
/// too. A single group counts on from its highest key. A shard begins at the time of its first id, in microseconds, and
/// takes turns with the other shards. So its ids differ from theirs, and are above those of earlier groups and sets.
/// </remarks>
public sealed class RaftSequence
{
    private readonly TableSequence _sequence;

    internal RaftSequence(TableSequence sequence) => _sequence = sequence;

    /// <summary>Returns a new id. Each call counts as one row that the handler reads.</summary>
    /// <exception cref="InvalidOperationException">The caller is no handler of a command, and no migration.</exception>
    /// <exception cref="CommandFailedException">
    /// No id is left, or a shard needs the time for its first id, and no majority confirms the leader's clock.
    /// </exception>
    public long Next() => _sequence.Next();
}
