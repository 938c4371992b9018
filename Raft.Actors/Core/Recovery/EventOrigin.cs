using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Decides whether the events in a refused journal belong to a replica's snapshot. The numbers of the events start
/// again when a shard is restored or moves back to a host, so an old copy can have higher ones from the former replica.
/// </summary>
internal sealed class EventOrigin
{
    private readonly Ledger _ledger = new();
    private readonly long _incarnation;
    private bool _isOtherDisk;
    private bool _isForeign;
    private long _count;

    public EventOrigin(LedgerSnapshot snapshot)
    {
        _ledger.Apply(snapshot);
        _incarnation = snapshot.Bootstrap.Incarnation;
    }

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
            if (!_isForeign && happened is not ReplicaDeleted)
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
