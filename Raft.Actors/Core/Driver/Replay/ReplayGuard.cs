using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Notices a release that changes the past. It gives the high-water mark a <see cref="ReplayDigest"/>, and compares
/// the replay after the next start with it. To report a change, it only watches the usual replay. To stop for one, it
/// replays before the node has a role, so that nothing is served, sent or written until the result is known.
/// </summary>
internal sealed class ReplayGuard(INodeState node, INodeThread thread, INodeEffects effects, KeptSnapshots kept)
{
    private const string InDevelopment = " In development, you can also delete the data folder.";

    private const string WayOut = " If no release starts on this data, start the right one with "
        + "raft.replay.on-change = report (raft:replay:onChange in JSON), and reset this node (raft reset) while one "
        + "with the right state leads.";

    private ReplayCheck? _check;                // until its result is known
    private ReplayDigest? _digest;
    private ReplayDifference? _difference;
    private bool _isEvidence;                   // the witness shows the difference, so a rollback can end that
    private bool _isUnsaved;                    // the difference
    private bool _isDisputed;
    private int _restores;
    private (int Revision, byte[]? Shapes)? _described;
    private (long Entries, long Bytes) _replayed;

    /// <summary>The problem <c>replay-differs</c>, or null.</summary>
    public Symptom? Symptom => _difference is null ? null : new(
        ProblemCode.ReplayDiffers, node.Settings.Node, $"The past has changed: {_difference}.")
    {
        Advice = Advice + DevelopmentHint,
    };

    /// <summary>What the check has covered, once it has passed; otherwise null.</summary>
    public string? Passed { get; private set; }

    /// <summary>Whether the replay since the start has not been compared with the node's past yet.</summary>
    public bool IsPending => _check is not null;

    /// <summary>Whether the node has the problem <c>replay-differs</c>.</summary>
    public bool HasDifference => _difference is not null;

    /// <summary>Whether the node reports a changed past that its next snapshot would make final.</summary>
    public bool CanRollBack => (HasDifference && !IsInSnapshot) || node.Comparison.Releases.Symptom is not null;

    /// <summary>Whether a snapshot would replace entries whose difference is not stored yet.</summary>
    public bool HoldsSnapshots => _isUnsaved || (_check is { ReadsState: true } && IsHashSlow);

    private Applier Applier => node.Applier;

    private bool Stops => _digest is { IsDisputed: false } && node.Settings.OnReplayChange == ReplayChangeAction.Stop;

    /// <summary>The types of this release.</summary>
    private byte[]? Shapes
    {
        get
        {
            var revision = node.Abilities.Types?.Revision ?? 0;
            if (_described?.Revision != revision)
                _described = (revision, DescribeTypes());
            return _described.Value.Shapes;
        }
    }

    private bool IsHashSlow => node.Abilities.Immutable is not null;

    private bool IsInSnapshot => kept.Index >= _difference?.First;

    /// <summary>Whether the digest is still that of the release before the start.</summary>
    private bool KeepsDigest => _check is not null || (_isEvidence && !IsInSnapshot);

    private string DevelopmentHint => node.Settings.IsDevelopment ? InDevelopment : "";

    private string Advice => IsInSnapshot
        ? "A rollback cannot correct this node. If another one has the right state, let it lead, and reset this one "
            + "(raft reset). Otherwise restore a backup, or accept the change by raising raft.replay.generation."
        : _digest is { IsDisputed: true }
        ? "This node differed from other members before its restart, and either side may have been right. If its "
            + "former release was right, copy its data folder, roll it back, let it lead, and reset the others. Only "
            + "if its present release is right, reset this one (raft reset)."
        : _digest is { Index: 0 }
        ? "The stored types are those of the restored backup. Start the release that took it. If that release had the "
            + "wrong default, restore the last backup from before it, or accept this reading by raising "
            + "raft.replay.generation."
        : Remedies.RollBack + BeforeActivation;

    private string BeforeActivation => node.Abilities.Succession is { } versions && versions.Active < versions.Known[^1]
        ? " The change is final once the successor is activated, so an automatic activation waits."
        : "";

    /// <summary>Begins the check, when the node has restored its snapshot.</summary>
    /// <param name="mark">The stored mark; null if there is none, or if the node has given up its state.</param>
    /// <param name="then">Continues the start, unless the node stops.</param>
    public void Start(HighWaterMark? mark, Action then)
    {
        _restores = Applier.Hashes.Restores;
        if (ReplayCheck.DigestIn(mark, node.Ledger, kept.Record?.Snapshot) is { } stored
            && stored.Generation == node.Settings.ReplayGeneration)
        {
            _difference = stored.Difference;
            var check = new ReplayCheck(stored, Applier);
            check.CompareTypes(node.Abilities);
            // A snapshot alone is checked for edited types, and once more after their rollback.
            if (check.IsPossibleWith(node.Ledger.Log) || check.Types?.Edits is not null
                || _difference?.Last < _difference?.First)
                (_check, _digest) = (check, stored);
            else if (_difference is not null)
                Warn();
        }

        if (_check is not null && (Stops || !_check.IsPossibleWith(node.Ledger.Log)))
            ReplayFirst(_check, then);
        else
            then();
    }

    /// <summary>The node has applied an entry.</summary>
    public void Applied(LogEntry entry)
    {
        if (_check is not null)
            Watch(entry);
    }

    /// <summary>The reason to stop, when the state machine has thrown on an entry.</summary>
    public string Explain(LogEntry entry, Exception broken) =>
        ApplyFailure.Explain(entry, broken, Applier, wasApplied: entry.Index <= _check?.Digest.Index);

    /// <summary>The digest for the next mark, or null. It is the same object until it has changed.</summary>
    public ReplayDigest? Digest()
    {
        if (node.Abilities.IsBuiltIn || Applier.IsRestoring)
            return _digest;
        ForgetIfReplaced();
        if (KeepsDigest)
            return _digest;
        _isDisputed |= node.Comparison.IsDisputed;
        var index = Applier.Hashes.Last.Index;
        var sample = node.Comparison.SampleAfter(_digest?.Sample?.Index ?? 0);
        var isCurrent = index == _digest?.Index && sample is null && _isDisputed == _digest.IsDisputed
            && _digest.Shapes == Shapes;
        if (isCurrent || index == 0 || node.Ledger.Log.TermAt(index) is not { } term)
            return _digest;
        var hashes = Applier.Hashes;
        return _digest = new(node.Settings.ReplayGeneration, hashes.RestoredAt, index, term, hashes.Chain)
        {
            Sample = sample ?? _digest?.Sample,
            Difference = _difference,
            IsDisputed = _isDisputed,
            Shapes = Shapes,
        };
    }

    /// <summary>Adds what a backup records about the release that has taken it.</summary>
    public LedgerSnapshot Label(LedgerSnapshot backup) => backup with
    {
        IsSuspect = node.Comparison.IsPastSuspect,
        Shapes = KeepsDigest && backup.Snapshot.Index <= kept.Index ? _digest?.Shapes : Shapes,
        ReplayGeneration = Shapes is null ? 0 : node.Settings.ReplayGeneration,
    };

    /// <summary>Returns once what the node has applied before it had a role.</summary>
    public (long Entries, long Bytes) TakeReplayed()
    {
        (var replayed, _replayed) = (_replayed, default);
        return replayed;
    }

    /// <summary>A mark is durable.</summary>
    public void Saved(HighWaterMark mark) => _isUnsaved &= mark.Digest?.Difference != _difference;

    private void Watch(LogEntry entry)
    {
        ForgetIfReplaced();
        if (_check is not { } check || entry.Index > check.Digest.Index || !check.Applied(node.Ledger.Log))
            return;
        if (!check.IsPossibleWith(node.Ledger.Log))
            (_check, _digest) = (null, null);
        else if (check.ReadsState && IsHashSlow)
            CompareInBackground(check);
        else
            Conclude(check, check.Compare());
    }

    private void CompareInBackground(ReplayCheck check)
    {
        ReplayDifference? found = null;
        thread.Background(() => found = check.Compare(), failure =>
        {
            if (failure is not null)
            {
                thread.Warn("The replayed state was not compared with the one before the restart", failure);
                _check = null;
            }
            else if (check == _check)
                Conclude(check, found);
            return ResumeCommit.Instance;       // any turn saves the mark, and begins a snapshot that has waited
        });
    }

    private void ReplayFirst(ReplayCheck check, Action then)
    {
        var (log, found) = (node.Ledger.Log, default(ReplayDifference));
        effects.Background(Replay, failure =>
        {
            if (failure is not null && DamagedFileException.In(failure) is { } damage)
                thread.DiscardState(damage.Message);
            else if (failure is not null)
                thread.Stop(
                    Explain(log[Math.Min(Applier.Hashes.Last.Index + 1, log.LastIndex)], failure)
                        + (node.Settings.IsDevelopment ? $".{InDevelopment.TrimEnd('.')}" : ""),
                    // A release that is only too old changes no past, so the other shards of its host may run.
                    failure is TooOldException ? failure : new ReplayRefusedException(failure));
            else if (found is not null && Stops)
                Refuse(found);
            else
            {
                for (var index = check.First; index <= Applier.AppliedIndex; index++)
                    _replayed = (_replayed.Entries + 1, _replayed.Bytes + log[index].SizeBytes);
                Conclude(check, found);
                then();
            }
        });

        void Replay()
        {
            check.ApplyAll(log);
            found = check.Compare();
        }
    }

    private void Refuse(ReplayDifference found)
    {
        _difference = found;
        thread.Stop(
            $"this release would change the past ({ProblemCode.ReplayDiffers.Name()}): {found}. The node has served "
            + "nothing, and its data is intact. "
            + $"{Advice}{(_digest is { Index: 0 } ? "" : WayOut)}{DevelopmentHint}".TrimEnd('.'),
            new ReplayRefusedException(null));
    }

    private void Conclude(ReplayCheck check, ReplayDifference? found)
    {
        _check = null;
        // A difference that a snapshot has made final stays, whatever later replays find.
        if (_difference is null || check.Repeats(_difference))
            _difference = found;
        else if (found is not null)
            _difference = found with { First = _difference.First };
        _isEvidence = found is not null;
        _isUnsaved = _isEvidence && _difference != check.Digest.Difference;
        if (_difference != check.Digest.Difference)
            _digest = check.Digest with { Difference = _difference };
        if (_difference is not null)
            Warn();
        else
            Passed = check.Coverage;
        if (found is null && check.Types?.Edits is { } edits)
            thread.Warn(
                $"This release changes the stored types: {edits}. No checked value on this node reads differently, "
                + "but one in a backup, a pending timer or from an older member may. Unless that is intended, roll "
                + "back", null);
    }

    private byte[]? DescribeTypes()
    {
        if (node.Abilities.Types is not { } types)
            return null;
        var shapes = types.DescribeTypes();
        if (shapes is null)
            thread.Warn(
                "The stored types are too large or too unusual to be described, so no start will notice an edited "
                + "default. Pin each default in a test", null);
        return shapes;
    }

    private void Warn() => thread.Warn(
        $"The past has changed ({ProblemCode.ReplayDiffers.Name()}): {_difference}. The node serves the changed state. "
        + (Advice + DevelopmentHint).TrimEnd('.'), null);

    /// <summary>A leader's snapshot is another node's past, of which this one knows nothing.</summary>
    private void ForgetIfReplaced()
    {
        if (_restores == Applier.Hashes.Restores)
            return;
        _restores = Applier.Hashes.Restores;
        (_check, _digest, _difference) = (null, null, null);
        _isEvidence = _isUnsaved = _isDisputed = false;
    }
}
