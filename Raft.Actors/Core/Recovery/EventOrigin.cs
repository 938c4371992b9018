using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Decides whether the events in a refused journal belong to a replica's snapshot. The numbers of the events start
/// again when a shard is restored or moves back to a host, so an old copy can have higher ones from the former replica.
/// </summary>
internal sealed class EventOrigin
{
    private readonly Ledger _ledger = new();
    private readonly long? _incarnation;
    private bool _isOtherDisk;
    private bool _isForeign;
    private long _count;

    /// <param name="snapshot">The snapshot. Without one, the events only have to be complete.</param>
    public EventOrigin(LedgerSnapshot? snapshot)
    {
        if (snapshot is not null)
            _ledger.Apply(snapshot);
        _incarnation = snapshot?.Bootstrap.Incarnation;
    }

    /// <summary>
    /// For an operator: the entries that a stopped replica once had and now lacks, or null. Without a snapshot, only
    /// its mark shows that the whole log is that of a former replica.
    /// </summary>
    public static string? LossOf(HighWaterMark? mark, Ledger ledger) =>
        mark is { LastLogIndex: > 0 } && mark.Incarnation != ledger.Bootstrap?.Incarnation
        && ledger.Log.BaseIndex == 0 && !RecoveryEvents.EndsWithRecovery(ledger)
            ? $"the journal is empty, or that of a former replica: this one had entries up to {mark.LastLogIndex} or "
                + "further. They may have been acknowledged, so prefer a node or a copy that has them"
            : JournalLossDetector.LostEntries(mark, ledger);

    /// <summary>Takes the next event whose number the snapshot covers.</summary>
    public void AddEarlier(RaftEvent happened)
    {
        // A restore leaves the first events of an empty disk in place, so another identity alone proves nothing.
        _isOtherDisk |= happened is NodeBootstrapped disk && disk.Incarnation != _incarnation;
        _isForeign |= _isOtherDisk && StoredNode.ShowsHistory(happened);
    }

    /// <summary>Takes the next event after the snapshot.</summary>
    public void AddLater(RaftEvent happened)
    {
        _count++;
        try
        {
            if (_incarnation is not null && !_isForeign && happened is not ReplicaDeleted)
                _ledger.Apply(happened);
        }
        catch (InvariantViolation)
        {
            _isForeign = true;
        }
    }

    /// <summary>Whether the later events cannot continue the snapshot.</summary>
    /// <param name="expected">By how much the journal's highest number exceeds that of the snapshot.</param>
    public bool IsForeign(long expected) => expected > 0 && (_isForeign || _count < expected);
}
