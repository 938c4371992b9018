using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Compares one replay of a log with the digest that the node has stored before.</summary>
/// <param name="digest">The digest.</param>
/// <param name="applier">Has restored the latest snapshot, and has applied nothing since.</param>
internal sealed class ReplayCheck(ReplayDigest digest, Applier applier)
{
    private Func<ulong>? _stateHash;
    private Func<bool>? _findsMisread, _findsInSnapshot;
    private long _last;
    private bool _haveRepliesChanged;
    private bool _hasPast = applier.AppliedIndex > 0;       // until the first command, any release may begin the state

    public ReplayDigest Digest => digest;

    /// <summary>The first entry of the replay.</summary>
    public long First { get; } = applier.AppliedIndex + 1;

    /// <summary>Whether the replay has reached a state with a hash in the digest.</summary>
    public bool ComparesState => _stateHash is not null;

    /// <summary>Whether <see cref="Compare"/> goes through the whole state.</summary>
    public bool ReadsState => ComparesState || _findsMisread is not null;

    /// <summary>What a finished check has compared, for the log.</summary>
    public string Coverage => FormattableString.Invariant($"the replies of {_last - First + 1} entries, ")
        + (ComparesState ? FormattableString.Invariant($"the state at entry {digest.Sample!.Index}") : "no state")
        + (digest.Shapes is null ? "" : ", and the defaults of the types");

    /// <summary>How the release has changed the digest's types, or null.</summary>
    public ITypeChanges? Types { get; private set; }

    /// <summary>The digest of a mark, unless the node's state has been replaced since; otherwise null.</summary>
    /// <param name="mark">The stored mark, or null.</param>
    /// <param name="ledger">The node's ledger.</param>
    /// <param name="latest">The latest snapshot, also the empty one with which a repair begins; or null.</param>
    public static ReplayDigest? DigestIn(HighWaterMark? mark, Ledger ledger, LedgerSnapshot? latest)
    {
        // A restored node has no past of its own yet, and only its backup says how to read the snapshot.
        if (latest is { Shapes: { } shapes } && mark?.Incarnation != ledger.Bootstrap?.Incarnation)
            return new(latest.ReplayGeneration, latest.Snapshot.Index, 0, 0, 0) { Shapes = shapes };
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

    /// <summary>Compares the types of a machine with those in the digest, if both have any.</summary>
    public void CompareTypes(MachineAbilities machine)
    {
        Types = digest.Shapes is { } stored ? machine.Types?.ChangesSince(stored) : null;

        // The replay may use a value of the snapshot, and then remove it.
        _findsInSnapshot = First > 1 && Types is { Edits: not null } ? Types.Capture([]) : null;
    }

    /// <summary>Whether the witnessed entries are in a log: neither in its snapshot, nor lost by its disk.</summary>
    public bool IsPossibleWith(EntryLog log) => digest.Index >= First && log.TermAt(digest.Index) == digest.Term;

    /// <summary>Looks at the result of the entry that was just applied. Returns whether it was the last one.</summary>
    public bool Applied(EntryLog log)
    {
        var index = applier.AppliedIndex;
        _hasPast = _hasPast || log[index].Kind == EntryKind.Command;
        if (_hasPast && digest.Sample is { } sample && sample.Index == index && sample.Kind == applier.HashKind)
            _stateHash = applier.CaptureHash();
        if (index < digest.Index)
            return false;
        _haveRepliesChanged = applier.Hashes.Chain != digest.Chain;
        CaptureValues(log);
        return true;
    }

    /// <summary>
    /// Applies all witnessed entries. They are committed, because the node has applied them before. This method blocks,
    /// and passes on the exceptions of the state machine. Without such entries, only the snapshot is checked.
    /// </summary>
    public void ApplyAll(EntryLog log)
    {
        if (!IsPossibleWith(log))
        {
            CaptureValues(log);
            return;
        }

        do
            applier.Disk.WhileOpen(() => applier.Apply(log[applier.AppliedIndex + 1]));
        while (!Applied(log));
    }

    /// <summary>What differs after the last entry, or null. This may hash a large state, on any thread.</summary>
    public ReplayDifference? Compare()
    {
        var hasStateChanged = ComparesState && !HasSameState();
        var finding = (_haveRepliesChanged, hasStateChanged, _findsMisread?.Invoke() == true) switch
        {
            (true, true, _) or (true, _, true) => "other replies and another state than the node had before",
            (true, _, _) when ComparesState => FormattableString.Invariant(
                $"other replies than the node had before, but the same state at entry {digest.Sample!.Index}"),
            (true, _, _) => "other replies than the node had before, and no hash shows whether the state differs too",
            (_, true, _) => "another state than the node had before, but the same replies",
            (_, _, true) => "values that are at an edited default, and so may differ from those that were stored",
            _ => null,
        };
        var isInState = hasStateChanged && !_haveRepliesChanged;
        return finding is null ? null
            : new(First, isInState ? digest.Sample!.Index : _last, isInState) { Finding = finding + Cause() };
    }

    /// <summary>Whether this replay has repeated the comparison that found a difference earlier.</summary>
    public bool Repeats(ReplayDifference earlier) => First <= earlier.First && (ComparesState || !earlier.IsInState);

    private string Cause() => Types switch
    {
        { Edits: { } edits } => $" ({edits})",
        { Additions: { } added } =>
            $" (this release adds {added}, which old commands must leave at exactly the default: 0.00 is not 0)",
        _ => "",
    };

    private void CaptureValues(EntryLog log)
    {
        _last = applier.AppliedIndex;
        if (Types is not { Edits: not null })
            return;
        List<ReadOnlyMemory<byte>> commands = [];
        for (var index = Math.Max(First, log.BaseIndex + 1); index <= _last; index++)
        {
            if (log[index] is { Kind: EntryKind.Command } entry)
                commands.Add(entry.Payload);
        }

        var (before, after) = (commands.Count > 0 ? _findsInSnapshot : null, Types.Capture(commands));
        _findsMisread = () => before?.Invoke() == true || after();
    }

    private bool HasSameState()
    {
        try
        {
            return _stateHash!() == digest.Sample!.Hash;
        }
        catch (UnrestorableStateException)
        {
            return false;                       // the witnessed state could be written
        }
    }
}
