using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Takes, saves and deletes the snapshots of a node (§7). The node keeps two snapshots and the events after the older
/// one, so it can still recover if one snapshot is damaged. The image that it writes counts as one of the two.
/// </summary>
internal sealed partial class SnapshotManager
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
    private readonly IImageStore _images;
    private readonly SnapshotInstaller _installer;
    private readonly ImageSender _sender;
    private readonly ChangeCommitter _changes;
    private readonly EventCleaner _events;
    private readonly SnapshotPace _pace;
    private readonly ImageNumbers _numbers;
    private readonly DiskWarnings _warnings;
    private readonly SnapshotCallers _callers;
    private PositionedSnapshot? _latest;
    private (long Image, long Position) _previous;
    private PositionedSnapshot? _saving;
    private Install? _installNext;
    private bool _isWritingImage;

    public SnapshotManager(
        INodeState node, INodeThread thread, INodeEffects effects, IImageStore images, MachineRestorer restorer,
        TurnObserver observer, IArchiveStore? archive)
    {
        (_node, _thread, _effects, _images, _restorer, _observer) = (node, thread, effects, images, restorer, observer);
        (_events, _pace) = (new EventCleaner(effects), new SnapshotPace(node));
        (_numbers, _warnings) = (new ImageNumbers(thread, images), new DiskWarnings(node, thread));
        _installer = new SnapshotInstaller(thread, images, _numbers, _warnings);
        _changes = new ChangeCommitter(node, thread, Continue);
        Whole = new WholeImages(node, thread, () => Latest, _changes, images, _numbers, _warnings);
        _sender = new ImageSender(node, thread, images, Whole);
        _callers = new SnapshotCallers(node, () => Latest, Whole);
        Archive = new LogArchive(node, thread, archive, _warnings);
    }

    /// <summary>The images for followers and backups.</summary>
    public WholeImages Whole { get; }

    /// <summary>The entries before the latest snapshot, for followers.</summary>
    public LogArchive Archive { get; }

    /// <summary>See <see cref="SnapshotPace.BytesAheadOfTheDisk"/>.</summary>
    public long BytesAheadOfTheDisk => _restorer.IsBusy ? 0 : _pace.BytesAheadOfTheDisk(_changes.IsBusy);

    /// <summary>The latest durable snapshot, or null if there is none with a state.</summary>
    public LedgerSnapshot? Latest => IsEmpty ? null : _latest?.Snapshot;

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

    /// <summary>Records the snapshot from which the node recovered.</summary>
    public void Recovered(LedgerSnapshot snapshot, long position)
    {
        _latest = new PositionedSnapshot(snapshot, position);
        _previous = (snapshot.PreviousImage, snapshot.PreviousPosition);
        _events.DeletedUpTo = snapshot.PreviousPosition;
        _numbers.Found(snapshot.ImageNumber, snapshot.PreviousImage);
    }

    /// <summary>
    /// Finds the part of a leader's image that arrived before a restart, so that the transfer can continue. Deletes
    /// unused images. This method blocks.
    /// </summary>
    public SnapshotAssembly? Resume()
    {
        if (_latest is { } latest)
        {
            // The members may have moved since: a follower gets their addresses with this snapshot.
            var header = latest.Snapshot.Snapshot;
            var moved = Ledger.ConfigurationAt(header.Index);
            if (!moved.Equals(header.Configuration))
                _latest = latest with
                {
                    Snapshot = latest.Snapshot with { Snapshot = header with { Configuration = moved } },
                };
        }

        _shrink.HasShrunk(_node.Applier.StateBytes);
        Archive.Resume(Latest?.Snapshot);
        return _installer.Resume(Latest?.Snapshot.Index ?? 0);
    }

    /// <summary>
    /// Takes a snapshot if an applied entry makes it due. It covers exactly the entries up to this one. So all nodes
    /// take their snapshots at the same entries, and a new leader can continue the transfer of the old leader's
    /// snapshot.
    /// </summary>
    public void Applied(LogEntry entry)
    {
        if (_shrink.HasShrunk(_node.Applier.StateBytes))
            _freesAfter = entry.Index;
        if (_pace.IsDueAfter(entry, Latest))
            Take();
    }

    /// <summary>Answers a caller when a durable snapshot covers all entries that are applied now.</summary>
    public void TakeFor(ICaller caller, bool wantsImage)
    {
        if (_callers.Add(caller, wantsImage))
            Take();
    }

    /// <summary>
    /// Takes a snapshot now. The node only captures its state; another thread writes the image while the node applies
    /// more commands. The snapshot replaces the events that are durable now. Recovery applies later events after the
    /// snapshot.
    /// </summary>
    public void Take()
    {
        var applied = _node.Applier;
        if (_isWritingImage || _saving is not null || _changes.IsBusy || Replica.Installing
            || !HasNews)
            return;
        _isWritingImage = true;
        _pace.Begin();
        MakeRoom();
        var index = applied.AppliedIndex;
        var term = Ledger.Log.TermAt(index)
            ?? throw new InvariantViolation($"the log does not have entry {index}, which is applied");
        var header = new SnapshotHeader(index, term, applied.ClockMs, Ledger.ConfigurationAt(index), 0, 0)
        {
            LastChange = (_node.Machine as IDurableStateMachine)?.LastChange ?? 0,
        };
        var (image, written) = (_changes.Capture(out var since), default((long, uint, ReadOnlyMemory<byte>)));
        var taken = Describe(header, Ledger.TailAfter(index), _numbers.Next(), since);
        var archive = Archive.Extend(index, _pace.StateBytes(Latest), _pace.Needed(Whole.Kept));
        _thread.Background(
            () =>
            {
                archive.Write();
                written = ImageCheck.Write(_images, taken.Snapshot, image, _node.Machine);
            },
            failure =>
            {
                archive.Written();
                return Written(taken, written, failure);
            });
    }

    /// <summary>
    /// Carries out the snapshot actions of a turn: sends chunks, stores a part, or installs a snapshot.
    /// </summary>
    public void HandleTurn(Turn turn)
    {
        _sender.Send(turn.Chunks);
        Archive.Read(turn.ArchiveParts);
        if (turn.Part is { } part)
            _installer.Add(part);
        if (turn.Install is { } install)
            Begin(install);
        if (!Replica.Installing)
            _installer.DeleteIfCovered(Replica.CommitIndex);
        if (turn.WantsImage)
            Whole.Want();
        if (LacksEpoch && !_node.IsWriting && _node.Now >= _savingSince + RetryDelay)
            Take();
        TakeIfOwed();
        FreeIfOwed();
    }

    /// <summary>
    /// Stops the node if the snapshot store has not answered within its time limit. Saves a leader's snapshot again
    /// after a failure.
    /// </summary>
    public void CheckDeadline(TimeSpan now)
    {
        Whole.CheckDeadline(now);
        if (now >= _changes.DueAt)
            _changes.Commit();
        if (now < SaveDueAt)
            return;
        if (_saving is null)
            BeginNext();
        else if (_saveDeadline.HasPassed(now))
            _thread.Stop(
                $"the snapshot store has not responded for {_node.Settings.SnapshotDeadline.TotalSeconds:0.#} s",
                null);
    }

    /// <summary>
    /// Whether the last snapshot is from before a recovery of the cluster. No new member can join with it.
    /// </summary>
    private bool LacksEpoch =>
        Ledger.EpochStart > (Latest?.Snapshot.Index ?? 0) && _node.Applier.AppliedIndex >= Ledger.EpochStart;

    /// <summary>
    /// Creates the record of a snapshot from the present ledger. Between turns all events of the ledger are durable.
    /// </summary>
    private PositionedSnapshot Describe(
        SnapshotHeader header, IReadOnlyList<LogEntry> tail, long number, long? changesSince = null) => new(
        new LedgerSnapshot(Ledger.Bootstrap!, Ledger.Term, Ledger.VotedFor, header, tail, default)
        {
            ImageNumber = number,
            PreviousImage = _latest?.Snapshot.ImageNumber ?? 0,
            PreviousPosition = _latest?.Position ?? 0,
            LeaseMs = Ledger.LeaseMs,
            History = Ledger.History,
            ChangesSince = changesSince,
            IsFromLeader = Replica.Installing,
            Lost = Replica.Lost.LacksState ? Replica.Lost.State! with { End = Replica.LostEnd } : null,
        },
        _node.Position);

    private Signal? Written(
        PositionedSnapshot taken, (long Length, uint Checksum, ReadOnlyMemory<byte> Small) image, Exception? failure)
    {
        _isWritingImage = false;
        var (snapshot, header) = (taken.Snapshot, taken.Snapshot.Snapshot);
        if (failure is UnrestorableStateException)
            _observer.CannotRestore(header.Index, failure.Message);
        if (failure is IOException or UnauthorizedAccessException or UnrestorableStateException)
        {
            _savingSince = _node.Now;
            return NotSaved(snapshot, failure);
        }

        if (failure is not null)
        {
            if (DamagedFileException.In(failure) is { } damage)
                _thread.DiscardState(damage.Message);
            else
                _thread.Stop($"the state machine's image cannot be written: {failure.Message}", failure);
            return null;
        }

        if (!image.Small.IsEmpty)
        {
            _numbers.Free(snapshot.ImageNumber);
            snapshot = snapshot with { ImageNumber = 0, Image = image.Small };
        }

        if (Replica.Installing || header.Index < Ledger.Log.BaseIndex)
        {
            _numbers.Delete(snapshot.ImageNumber);       // the leader's snapshot is newer
            _changes.Discard();
            Continue();
            return null;
        }

        header = header with { SizeBytes = image.Length, Checksum = image.Checksum };
        Save(taken with { Snapshot = snapshot with { Snapshot = header } }, null);
        return null;
    }

    /// <summary>The node can take or install the next snapshot now.</summary>
    private void Continue()
    {
        Whole.Begin();
        BeginNext();
        if (_callers.AreWaiting)
            Take();
    }

    /// <summary>Saves a leader's complete snapshot, and then installs it.</summary>
    private void Begin(Install install)
    {
        if (_saving is null && !_changes.IsBusy)
            Save(Describe(install.Header, install.Tail, _installer.Number), install);
        else
            _installNext = install;
    }

    private void BeginNext()
    {
        if (_installNext is not { } next)
            return;
        _installNext = null;
        Begin(next);
    }

    private Signal? Saved(PositionedSnapshot saved, Install? install, Exception? failure)
    {
        _saving = null;
        if (failure is not null && install is not null)
        {
            _installNext = install;             // the log waits for this snapshot
            _warnings.Warn("The leader's snapshot was not saved. The node tries again", failure);
            _thread.Arm();
            return null;
        }

        if (failure is not null)
            return NotSaved(saved.Snapshot, failure);
        _savingSince = TimeSpan.MinValue;       // only a failure delays the next snapshot
        Replace(saved);
        _observer.Saved(saved.Snapshot, install is not null);
        _callers.Report(null);
        Whole.Begin();
        if (install is not null)
        {
            _installer.Finish();
            _pace.Begin();
            _restorer.Restore(saved.Snapshot, new SnapshotInstalled(install.Header, install.Tail));
            return null;
        }

        _changes.Commit();
        if (!_changes.IsBusy)
            Continue();
        var header = saved.Snapshot.Snapshot;
        return new SnapshotSaved(header, _pace.RetainFrom(header.Index, Whole.Kept))
        {
            Image = Whole.Latest?.Snapshot,
        };
    }

    /// <summary>
    /// Deletes the older snapshot if it has an image, so that the next image needs no more room. It stays if the next
    /// snapshot has the position of the latest, and so overwrites it.
    /// </summary>
    private void MakeRoom()
    {
        if (_previous.Image == 0 || _latest is not { } latest || latest.Position == _node.Position)
            return;
        DeleteBefore(latest.Position);
        _numbers.Delete(_previous.Image);
        _previous.Image = 0;
    }

    /// <summary>Deletes what the new snapshot and the one before it replace.</summary>
    private void Replace(PositionedSnapshot saved)
    {
        if (_latest is { } latest && latest.Position != saved.Position)
        {
            _numbers.Delete(_previous.Image);
            _previous = (latest.Snapshot.ImageNumber, latest.Position);
        }
        else
            _numbers.Delete(_latest?.Snapshot.ImageNumber ?? 0);
        (_latest, _isDamaged) = (saved, false);
        DeleteBefore(_previous.Position);
        _events.DeleteUpTo(_previous.Position);
    }

    private void DeleteBefore(long position)
    {
        if (position > 1)                       // some plug-ins take a limit of 0 or less as no limit
            _effects.DeleteSnapshots(position - 1);
    }

    /// <summary>A failure is no reason to stop: the journal has everything, and the next snapshot can
    /// succeed.</summary>
    private Signal? NotSaved(LedgerSnapshot snapshot, Exception failure)
    {
        _changes.Discard();
        _callers.Report(failure);
        Answer(_freeCallers, failure);
        if (failure is not UnrestorableStateException)
            _warnings.Warn(
                $"Snapshot up to entry {snapshot.Snapshot.Index} was not saved. The node tries again later", failure);
        _numbers.Delete(snapshot.ImageNumber);
        BeginNext();
        return null;
    }

    /// <summary>A snapshot and the number of the last event that it covers.</summary>
    private sealed record PositionedSnapshot(LedgerSnapshot Snapshot, long Position);
}
