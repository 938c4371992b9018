using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The snapshots of a repair.</summary>
internal sealed partial class SnapshotManager
{
    private bool _isDamaged;

    /// <summary>What the node had given up for a repair at its latest snapshot, or null.</summary>
    public LostState? Lost => _latest?.Snapshot.Lost;

    /// <summary>Whether the latest snapshot is that of <see cref="SaveEmpty"/>.</summary>
    private bool IsEmpty => _latest?.Snapshot is { Snapshot.Index: 0 };

    /// <summary>
    /// Whether a new snapshot is possible and of use. A log that begins again has its last members at index 0, so it
    /// knows the members of an entry only after its last configuration.
    /// </summary>
    private bool HasNews => _node.Applier is { IsRestoring: false, AppliedIndex: var applied } && (IsEmpty
        ? !Replica.Lost.LacksState && applied >= Math.Max(1, Ledger.ConfigurationIndex)
        : _isDamaged || applied > (Latest?.Snapshot.Index ?? 0));

    /// <summary>
    /// Replaces the snapshot and all events by an empty log. The identity, the term, the vote and the end of the former
    /// log stay.
    /// </summary>
    /// <param name="next">Gets the exception or null.</param>
    public void SaveEmpty(Func<Exception?, Signal?> next)
    {
        var empty = Describe(new SnapshotHeader(0, 0, 0, Ledger.ConfigurationAt(0), 0, 0), [], 0);
        Request(empty, failure =>
        {
            (_saving, _savingSince) = (null, TimeSpan.MinValue);
            if (failure is null)
                Replace(empty);
            return next(failure);
        });
    }

    /// <summary>The latest image is damaged. The state itself is sound, so a new snapshot is the repair.</summary>
    public Signal? ReplaceDamaged(DamagedFileException damage)
    {
        if (!_isDamaged)
            _thread.Warn("The node takes a new snapshot in the place of a damaged one. Check the disk", damage);
        _isDamaged = true;
        TakeIfOwed();
        return null;
    }

    /// <summary>Takes a snapshot if the latest one is damaged, or has no state after a repair.</summary>
    private void TakeIfOwed()
    {
        if ((_isDamaged || IsEmpty) && !_node.IsWriting && _node.Now >= _savingSince + RetryDelay)
            Take();
    }
}
