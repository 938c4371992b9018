using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The second copy of the latest snapshot's record.</summary>
/// <param name="Position">The number of the last event that it covers.</param>
/// <param name="Read">Decodes the record.</param>
/// <param name="PutBack">Gives the record back to the snapshot store.</param>
internal sealed record SecondCopy(long Position, Func<LedgerSnapshot> Read, Action<LedgerSnapshot> PutBack);

/// <summary>
/// Gives a driver the events of its journal. A snapshot store can lose its latest record without an error. Only the
/// journal shows that, so this is where the second copy takes the place of such a record.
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
        // The store has lost a snapshot that was made at this event. A state on disk may already depend on it.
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

    /// <summary>A record is lost if the journal has deleted events that no snapshot has replaced.</summary>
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

    /// <summary>An operator may have put the files of another time or node beside the copy.</summary>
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
