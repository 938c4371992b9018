using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The second copy of the latest snapshot's record.</summary>
/// <param name="Position">The number of the last event that it covers.</param>
/// <param name="Read">Decodes the record.</param>
/// <param name="PutBack">Gives the record back to the snapshot store.</param>
internal sealed record SecondCopy(long Position, Func<LedgerSnapshot> Read, Action<LedgerSnapshot> PutBack);

/// <summary>
/// Replays the journal's events into a driver. A snapshot store can silently lose its latest record, which shows only
/// as a gap before the journal's first event. This class then fills the gap from the record's second copy.
/// </summary>
/// <param name="driver">The driver. It has the latest snapshot that the store has offered.</param>
/// <param name="findCopy">Returns the copy, or null.</param>
internal sealed class JournalReplay(NodeDriver driver, Func<SecondCopy?> findCopy)
{
    private readonly Lazy<SecondCopy?> _copy = new(findCopy);

    /// <summary>Applies the next event. The position is its number.</summary>
    /// <exception cref="InvalidDataException">Nothing replaces the events before it.</exception>
    public void Add(RaftEvent happened, long position)
    {
        if (happened is not NodeBootstrapped && Cover(position - 1) == RecoverySource.Stop && driver.Position == 0)
            throw new InvalidDataException(
                "the snapshot that has replaced the earlier events is missing. Put the files of the snapshots "
                + "back, or remove the node from the cluster and add it again with an empty data folder");
        if (position <= driver.Position)
            return;
        driver.Recover(happened, position);
        // The second copy was taken at this very event, but the store did not offer that snapshot, so it has lost it.
        // Use the copy although there is no gap: a state on disk may already have advanced to that snapshot.
        if (_copy.Value?.Position == position)
            Replace(Loss.Record, copy => DescribesLedger(copy.Read()));
    }

    /// <summary>The journal has no more events. The position is the highest number that it has ever had.</summary>
    /// <exception cref="InvalidDataException">The copy is from a later time.</exception>
    public void End(long position)
    {
        Cover(position);
        if (position < driver.Position)
            throw new InvalidDataException("it ends before the second copy of the snapshot");
    }

    /// <summary>
    /// Falls back on the second copy if the events up to a number are missing from both the journal and the loaded
    /// snapshot.
    /// </summary>
    private RecoverySource Cover(long upTo) =>
        Replace(driver.Position < upTo ? Loss.Record : Loss.None, copy => copy.Position >= upTo);

    private RecoverySource Replace(Loss loss, Func<SecondCopy, bool> fits)
    {
        var source = RecoveryOrder.Choose(loss, _ => _copy.Value is { } found && fits(found));
        if (source == RecoverySource.Copy && _copy.Value is { } copy)
        {
            var snapshot = copy.Read();
            driver.Recover(snapshot, copy.Position);
            copy.PutBack(snapshot);
        }

        return source;
    }

    /// <summary>
    /// Whether the copy matches the ledger as replayed so far. It may not, if an operator has mixed files from
    /// different times or nodes.
    /// </summary>
    private bool DescribesLedger(LedgerSnapshot snapshot)
    {
        var ledger = driver.Ledger;
        var end = snapshot.Tail is [.., var last]
            ? (last.Term, last.Index)
            : (snapshot.Snapshot.Term, snapshot.Snapshot.Index);
        return snapshot.Bootstrap.Incarnation == ledger.Bootstrap?.Incarnation && end == ledger.Log.End
            && (snapshot.Term, snapshot.VotedFor) == (ledger.Term, ledger.VotedFor);
    }
}
