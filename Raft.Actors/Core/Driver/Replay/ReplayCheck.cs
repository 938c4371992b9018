using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Compares one replay of a log with the digest that the node has stored before.</summary>
/// <param name="digest">The digest.</param>
/// <param name="applier">Has restored the latest snapshot, and has applied nothing since.</param>
internal sealed class ReplayCheck(ReplayDigest digest, Applier applier)
{
    private Func<ulong>? _stateHash;
    private bool _haveRepliesChanged;

    public ReplayDigest Digest => digest;

    /// <summary>The first entry of the replay.</summary>
    public long First { get; } = applier.AppliedIndex + 1;

    /// <summary>Whether the replay has reached a state with a hash in the digest.</summary>
    public bool ComparesState => _stateHash is not null;

    /// <summary>The digest of a mark, unless the node's state has been replaced since; otherwise null.</summary>
    /// <param name="mark">The stored mark, or null.</param>
    /// <param name="ledger">The node's ledger.</param>
    /// <param name="latest">The latest snapshot, also the empty one with which a repair begins; or null.</param>
    public static ReplayDigest? DigestIn(HighWaterMark? mark, Ledger ledger, LedgerSnapshot? latest)
    {
        if (mark?.Digest is not { } stored)
            return null;
        // A recovery begins a new epoch, but keeps the log before it.
        var isBeforeRecovery = mark.Incarnation == ledger.Bootstrap?.Incarnation && stored.Index < ledger.EpochStart;
        if (!isBeforeRecovery && !JournalLossDetector.BelongsTo(mark, ledger))
            return null;
        var isReplaced = latest is { Snapshot.Index: 0 }
            || (latest is { IsFromLeader: true } && latest.Snapshot.Index != stored.RestoredAt);
        return isReplaced ? null : stored;
    }

    /// <summary>Whether the witnessed entries are in a log: neither in its snapshot, nor lost by its disk.</summary>
    public bool IsPossibleWith(EntryLog log) => digest.Index >= First && log.TermAt(digest.Index) == digest.Term;

    /// <summary>Looks at the result of the entry that was just applied. Returns whether it was the last one.</summary>
    public bool Applied()
    {
        var index = applier.AppliedIndex;
        if (digest.Sample is { } sample && sample.Index == index && sample.Kind == applier.HashKind)
            _stateHash = applier.CaptureHash();
        if (index < digest.Index)
            return false;
        _haveRepliesChanged = applier.Hashes.Chain != digest.Chain;
        return true;
    }

    /// <summary>
    /// Applies all witnessed entries. They are committed, because the node has applied them before. This method blocks,
    /// and passes on the exceptions of the state machine.
    /// </summary>
    public void ApplyAll(EntryLog log)
    {
        do
            applier.Disk.WhileOpen(() => applier.Apply(log[applier.AppliedIndex + 1]));
        while (!Applied());
    }

    /// <summary>What differs after the last entry, or null. This may hash a large state, on any thread.</summary>
    public ReplayDifference? Compare()
    {
        if (_haveRepliesChanged)
            return new(First, digest.Index, IsInState: false);
        return ComparesState && !HasSameState() ? new(First, digest.Sample!.Index, IsInState: true) : null;
    }

    /// <summary>Whether this replay has repeated the comparison that found a difference earlier.</summary>
    public bool Repeats(ReplayDifference earlier) => First <= earlier.First && (ComparesState || !earlier.IsInState);

    private bool HasSameState()
    {
        try
        {
            return _stateHash!() == digest.Sample!.Hash;
        }
        catch (Machines.UnrestorableStateException)
        {
            return false;                       // the witnessed state could be written
        }
    }
}
