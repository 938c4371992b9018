using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Takes and installs the snapshots of a node (§7). It is a state machine: <see cref="SnapshotStage"/> says what it is
/// doing, <see cref="SnapshotReasons"/> why another snapshot is needed, and <see cref="Advance"/> starts the next step.
/// </summary>
internal sealed class SnapshotManager
{
    /// <summary>
    /// The most images on the disk: two of the node's snapshots, a whole one for others, one that it receives, and as
    /// many that are being deleted.
    /// </summary>
    public const int MostImages = 8;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly INodeState _node;
    private readonly INodeThread _thread;
    private readonly INodeEffects _effects;
    private readonly MachineRestorer _restorer;
    private readonly TurnObserver _observer;
    private readonly SnapshotWriter _writer;
    private readonly SnapshotInstaller _installer;
    private readonly ImageSender _sender;
    private readonly ChangeCommitter _changes;
    private readonly UnusedSpace _space;
    private readonly SnapshotPace _pace;
    private readonly ImageNumbers _numbers;
    private readonly DiskWarnings _warnings;
    private readonly SnapshotCallers _callers;
    private readonly DetachedBackups _detached;
    private readonly SnapshotHealth _health;
    private SnapshotStage _stage;
    private StorageDeadline _saveDeadline;
    private TimeSpan _retryAt = TimeSpan.MinValue;
    private Install? _install;                  // a leader's complete snapshot, until it is saved
    private long _doubtfulImage;                // of a record that failed to be saved, or 0

    public SnapshotManager(
        INodeState node, INodeThread thread, INodeEffects effects, IImageStore images, MachineRestorer restorer,
        TurnObserver observer, IArchiveStore? archive)
    {
        (_node, _thread, _effects, _restorer, _observer) = (node, thread, effects, restorer, observer);
        (_numbers, _warnings) = (new ImageNumbers(thread, images), new DiskWarnings(node, thread));
        (Kept, _pace) = (new KeptSnapshots(node, effects, _numbers), new SnapshotPace(node));
        _space = new UnusedSpace(node, thread, Kept, _pace, _warnings);
        var open = new OpenImages(node.Applier.Disk.Stopped);
        _installer = new SnapshotInstaller(node, thread, images, open, _numbers, _warnings);
        _changes = new ChangeCommitter(node, thread, Rest, failure => _callers!.RefuseBackups(failure));
        Whole = new WholeImages(node, thread, () => Latest, _changes, images, _numbers, _warnings);
        Pause = new CapturePause(node, thread);
        _writer = new SnapshotWriter(node, thread, images, _numbers, Kept, _changes, Pause);
        _sender = new ImageSender(node, thread, images, open, Whole);
        _callers = new SnapshotCallers(node, () => Latest, Whole);
        _detached = new DetachedBackups(node, Pause, images, _numbers, Kept, _callers);
        _health = new SnapshotHealth(node, images, Kept, _pace, _changes, Whole, _installer);
        Archive = new LogArchive(node, thread, archive, images, _warnings);
    }

    /// <summary>The durable snapshots.</summary>
    public KeptSnapshots Kept { get; }

    /// <summary>Keeps commands away from a capture that is not serialized yet.</summary>
    public CapturePause Pause { get; }

    /// <summary>The images for followers and backups.</summary>
    public WholeImages Whole { get; }

    /// <summary>The entries before the latest snapshot, for followers.</summary>
    public LogArchive Archive { get; }

    /// <summary>
    /// The bytes that wait for a snapshot, if they are so many that the node must accept no entries; otherwise 0. See
    /// <see cref="SnapshotPace.BytesAheadOfTheDisk"/>. A full log share counts only while a snapshot is in progress, so
    /// this back-pressure always ends.
    /// </summary>
    public long BytesAheadOfTheDisk => _restorer.IsBusy ? 0
        : _stage != SnapshotStage.Idle && _node.Memory.IsLogFull ? _pace.HeldBytes
        : Math.Max(_pace.BytesAheadOfTheDisk(_changes.IsBusy), _health.ChangesAheadOfTheDisk);

    /// <summary>See <see cref="SnapshotPace.IsDueSoon"/>.</summary>
    public bool IsDueSoon => _pace.IsDueSoon;

    /// <summary>Whether the last snapshot was not saved.</summary>
    public bool HasFailed => _retryAt != TimeSpan.MinValue;

    /// <summary>See <see cref="SnapshotHealth"/>.</summary>
    public IEnumerable<Symptom> Symptoms => _health.Symptoms(isIdle: _stage == SnapshotStage.Idle);

    /// <summary>See <see cref="SnapshotPace.StateBytes"/>.</summary>
    public long StateBytes => _pace.StateBytes(Latest);

    /// <summary>The latest durable snapshot, or null if there is none with a state.</summary>
    public LedgerSnapshot? Latest => Kept.Latest;

    /// <summary>The time of the next deadline or the next try, or <see cref="TimeSpan.MaxValue"/>.</summary>
    public TimeSpan DueAt
    {
        get
        {
            var others = _changes.DueAt < Whole.DueAt ? _changes.DueAt : Whole.DueAt;
            return SaveDueAt < others ? SaveDueAt : others;
        }
    }

    private Ledger Ledger => _node.Ledger;

    private Replica Replica => _node.Role.Replica;

    /// <summary>
    /// Whether a snapshot may begin. Its record copies the ledger, which runs ahead of the disk during a journal write.
    /// </summary>
    private bool CanBegin => _stage == SnapshotStage.Idle && !_node.IsWriting;

    /// <summary>The deadline of the present save, or the time to save a leader's snapshot again.</summary>
    private TimeSpan SaveDueAt => _stage == SnapshotStage.Saving ? _saveDeadline.DueAt
        : _install is not null && CanBegin ? _retryAt
        : TimeSpan.MaxValue;

    /// <summary>
    /// The reasons for a snapshot that last until one is taken. They are recomputed from the node's state each time, so
    /// there is no flag that could be lost.
    /// </summary>
    private SnapshotReasons Owed =>
        (_callers.AreWaiting ? SnapshotReasons.Caller : 0)
        | (Kept.IsDamaged ? SnapshotReasons.Damage : 0)
        | (Kept.IsEmpty && !Replica.Lost.LacksState ? SnapshotReasons.Repair : 0)
        | (Ledger.EpochStart > Kept.Index && AppliedIndex >= Ledger.EpochStart ? SnapshotReasons.Epoch : 0)
        | (_pace.IsDueForVersion(Latest) ? SnapshotReasons.Version : 0)
        | (_pace.IsDueAfterInstall(Latest) ? SnapshotReasons.Installed : 0)
        | (_pace.IsOverPlan ? SnapshotReasons.Plan : 0)
        | (_space.NeedsSnapshot || _health.WorkAwaitsSnapshot ? SnapshotReasons.Space : 0);

    /// <summary>Whether an idle node keeps entries for followers in memory that other groups need now.</summary>
    private bool RetainsTooMuch => _pace.IsOverPlan && CanBegin && _install is null && Latest is not null
        && AppliedIndex == Kept.Index && _pace.RetainFrom(Kept.Index, Whole.Kept) > Ledger.Log.BaseIndex;

    private long AppliedIndex => _node.Applier.AppliedIndex;

    /// <summary>
    /// Finds the part of a leader's image that arrived before a restart, so that the transfer can continue. Deletes
    /// unused images. This method blocks.
    /// </summary>
    public SnapshotAssembly? Resume()
    {
        Kept.UpdateAddresses();
        _space.Measure();
        Archive.Resume(Latest?.Snapshot);
        return _installer.Resume(Kept.Index);
    }

    /// <summary>
    /// Takes a snapshot if an applied entry makes it due. It covers exactly the entries up to this one. So nodes with
    /// the same <see cref="SnapshotTurn"/> have equal images, and one can continue the transfer of another's.
    /// </summary>
    public void Applied(LogEntry entry)
    {
        _writer.HasAppliedMembers |= entry.Configuration is not null;
        _space.Measure();
        if (Pause.AllowsAfter(entry, _pace.IsDueAfter(entry, Latest)))
            Advance(SnapshotReasons.Pace);
    }

    /// <summary>Takes a snapshot for <see cref="BytesAheadOfTheDisk"/>, unless one is in progress.</summary>
    public void Take() => Advance(SnapshotReasons.Memory);

    /// <summary>Answers a caller when a durable snapshot covers all entries that are applied now.</summary>
    public void TakeFor(ICaller caller, bool wantsImage)
    {
        if (wantsImage && _detached.AreNeeded)
            _detached.Add(caller);
        else if (!_callers.Add(caller, wantsImage))
            return;
        Advance();
    }

    /// <summary>Answers a caller when the files have only the state that is applied now.</summary>
    public void FreeFor(ICaller caller)
    {
        _space.Add(caller);
        Advance();
    }

    /// <summary>The latest image is damaged. The state itself is sound, so a new snapshot is the repair.</summary>
    public Signal? ReplaceDamaged(DamagedFileException damage)
    {
        if (!Kept.IsDamaged)
            _thread.WarnOfRepair("The node takes a new snapshot in the place of a damaged one. Check the disk", damage);
        Kept.IsDamaged = true;
        Advance();
        return null;
    }

    /// <summary>
    /// Replaces the snapshot and all events by an empty log. The identity, the term, the vote and the end of the former
    /// log stay. The node has no state machine at this time, so it is idle.
    /// </summary>
    /// <param name="next">Gets the exception or null.</param>
    public void SaveEmpty(Func<Exception?, Signal?> next) =>
        Save(Kept.Describe(new SnapshotHeader(0, 0, 0, Ledger.ConfigurationAt(0), 0, 0), [], 0), failure =>
        {
            _stage = SnapshotStage.Idle;
            return next(failure);
        });

    /// <summary>Carries out a turn's snapshot actions: sends chunks, stores a part, or installs a snapshot.</summary>
    public void HandleTurn(Turn turn)
    {
        _health.Measure();
        _sender.Send(turn.Chunks);
        Archive.Read(turn.ArchiveParts);
        if (turn.Part is { } part)
            _installer.Add(part);
        if (turn.Install is { } install)
            (_install, _retryAt) = (install, TimeSpan.MinValue);
        if (!Replica.Installing)
            _installer.DeleteIfCovered(Replica.CommitIndex);
        if (turn.WantsImage)
            Whole.Want();
        Advance();
        if (RetainsTooMuch)
            _thread.Then(_ => RetainsTooMuch ? Retain(Latest!.Snapshot) : null)(null);
    }

    /// <summary>Tries again what has failed, and stops the node if the snapshot store does not answer.</summary>
    public void CheckDeadline(TimeSpan now)
    {
        Whole.CheckDeadline(now);
        if (now >= _changes.DueAt)
            _changes.Commit();
        if (now < SaveDueAt)
            return;
        if (_stage != SnapshotStage.Saving)
            Advance();
        else if (_saveDeadline.HasPassed(now))
            _thread.StopForStorage(
                $"the snapshot store has not responded for {_node.Settings.SnapshotDeadline.TotalSeconds:0.#} s");
    }

    /// <summary>Begins the next work if the node is idle: a leader's snapshot, its own one, or disk space.</summary>
    /// <param name="passing">A reason that holds only at this moment.</param>
    private void Advance(SnapshotReasons passing = SnapshotReasons.None)
    {
        if (!CanBegin || _restorer.IsBusy)
            return;
        if (_install is { } install)
        {
            if (_node.Now >= _retryAt)
                Install(install);
        }
        else if (IsDue(Owed | passing) && (AppliedIndex > Kept.Index || Kept.IsDamaged)
            && !_node.Replay.HoldsSnapshots && _writer.KnowsMembers)
            Write();
        else if (_detached.AreWaiting)
        {
            _stage = SnapshotStage.Writing;
            _detached.Write(Rest);
        }
        else if (_space.CanBeFreed)
        {
            _stage = SnapshotStage.Freeing;
            _space.Free(Rest);
        }
    }

    private bool IsDue(SnapshotReasons reasons) =>
        (reasons & SnapshotReasons.Urgent) != 0 || (reasons != 0 && _node.Now >= _retryAt);

    /// <summary>
    /// Returns to Idle and starts the next job. A whole image goes first, because it must be read from the state on
    /// disk before another snapshot changes that.
    /// </summary>
    private void Rest()
    {
        _stage = SnapshotStage.Idle;
        _node.Memory.Measure();
        Whole.Begin();
        Advance();
        _thread.Arm();
    }

    private void Write()
    {
        _stage = SnapshotStage.Writing;
        _pace.Begin();
        Kept.MakeRoom();
        _writer.Write(index => Archive.Extend(index, StateBytes, _pace.Needed(Whole.Kept)), Written);
    }

    private Signal? Written(PositionedSnapshot taken, Exception? failure)
    {
        var (snapshot, header) = (taken.Snapshot, taken.Snapshot.Snapshot);
        if (failure is UnrestorableStateException)
            _observer.CannotRestore(header.Index, failure.Message);
        if (failure is not null)
            return NotSaved(header.Index, 0, failure);
        if (_install is not null)
        {
            _numbers.Delete(snapshot.ImageNumber);       // the leader's snapshot is newer
            _changes.Discard();
            Rest();
            return null;
        }

        Save(taken, lost => lost is null ? Commit(snapshot) : NotSaved(header.Index, snapshot.ImageNumber, lost));
        return null;
    }

    private void Save(PositionedSnapshot record, Func<Exception?, Signal?> next)
    {
        (_stage, _saveDeadline) = (SnapshotStage.Saving, new(_node.Settings.SnapshotDeadline, _node.Now));
        _effects.SaveSnapshot(record.Snapshot, record.Position, _thread.Then(failure =>
        {
            _health.Failure = failure;
            if (failure is null)
            {
                _retryAt = TimeSpan.MinValue;
                _pace.Saved();
                Kept.Add(record);
                KeepInDoubt(0);
            }

            return next(failure);
        }));
        _thread.Arm();
    }

    private void Announce(LedgerSnapshot saved)
    {
        _observer.Saved(saved, saved.IsFromLeader);
        _callers.Report(null);
        Whole.Begin();
    }

    /// <summary>
    /// The node's own snapshot is durable. Returns the signal that compacts the log; that turn also starts the next
    /// job.
    /// </summary>
    private SnapshotSaved Commit(LedgerSnapshot saved)
    {
        Announce(saved);
        _stage = saved.ChangesSince is null ? SnapshotStage.Idle : SnapshotStage.Committing;
        _changes.Commit();
        return Retain(saved.Snapshot);
    }

    private SnapshotSaved Retain(SnapshotHeader latest) =>
        new(latest, _pace.RetainFrom(latest.Index, Whole.Kept)) { Image = Whole.Latest?.Snapshot };

    /// <summary>A failure is no reason to stop: the journal has everything, and the next try can succeed.</summary>
    private Signal? NotSaved(long index, long doubtfulImage, Exception failure)
    {
        _changes.Discard();
        _callers.Report(failure);
        _space.Refuse(failure);
        _health.Failure = failure is UnrestorableStateException ? null : failure;   // the observer reports that one
        if (_health.Failure is not null)
            _warnings.Warn($"Snapshot up to entry {index} was not saved. The node tries again later", failure);
        KeepInDoubt(doubtfulImage);
        if (_install is null)
            _retryAt = _node.Now + RetryDelay;
        Rest();
        return null;
    }

    /// <summary>
    /// Keeps the image of a snapshot whose save failed, until the next attempt ends. Despite a failed fsync, its record
    /// may be on the disk, and a restart would then need the image.
    /// </summary>
    private void KeepInDoubt(long image)
    {
        _numbers.Delete(_doubtfulImage);
        _doubtfulImage = image;
    }

    /// <summary>Saves a leader's snapshot, and restores the state machine from it. The log waits for both.</summary>
    private void Install(Install install) =>
        Save(Kept.Describe(install.Header, install.Tail, _installer.Number), failure =>
        {
            if (failure is not null)
            {
                _warnings.Warn("The leader's snapshot was not saved. The node tries again", failure);
                _retryAt = _node.Now + RetryDelay;
                Rest();
                return null;
            }

            (_stage, _install) = (SnapshotStage.Restoring, null);
            Announce(Latest!);
            _installer.Finish();
            _pace.Begin();
            _restorer.Restore(Latest!, () => Restored(install));
            return null;
        });

    private SnapshotInstalled Restored(Install install)
    {
        _stage = SnapshotStage.Idle;
        return new SnapshotInstalled(install.Header, install.Tail);
    }
}
