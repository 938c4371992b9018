using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The whole images for followers and backups. The snapshots of a state on the disk have only its changes. So their
/// whole image is written when somebody needs it, from a view of that state at exactly the latest snapshot, while the
/// node applies more commands.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Its thread.</param>
/// <param name="latestSnapshot">Returns the latest durable snapshot, or null.</param>
/// <param name="changes">The changes that are not in the state on the disk yet.</param>
/// <param name="images">Stores the images.</param>
/// <param name="numbers">Their numbers.</param>
/// <param name="warnings">Gets the failures.</param>
internal sealed class WholeImages(
    INodeState node, INodeThread thread, Func<LedgerSnapshot?> latestSnapshot, ChangeCommitter changes,
    IImageStore images, ImageNumbers numbers, DiskWarnings warnings)
{
    public const string NotWritten = "the image of the backup was not written";

    private const string Work = "Writing the whole state for a backup or a follower";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>An image that nobody reads stays for a while, because another follower may need it too.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    private readonly List<(ICaller Caller, long UpTo)> _backups = [];
    private LedgerSnapshot? _written;
    private LedgerSnapshot? _writing;
    private TimeSpan _usedAt;
    private TimeSpan _tryAt = TimeSpan.MinValue;
    private bool _isWanted;

    /// <summary>The latest snapshot that has a whole image on the disk, or null.</summary>
    public LedgerSnapshot? Latest => latestSnapshot() is { ChangesSince: null } whole ? whole : _written;

    /// <summary>The snapshot whose whole image is or will be there. A follower needs the log after it.</summary>
    public SnapshotHeader? Kept => (_writing ?? _written)?.Snapshot;

    /// <summary>The time to delete an image that nobody reads, or <see cref="TimeSpan.MaxValue"/>.</summary>
    public TimeSpan DueAt => _written is null ? TimeSpan.MaxValue : _usedAt + KeptFor;

    /// <inheritdoc cref="DiskPlan.RefusalOfBackup"/>
    public IOException? Refusal => node.Abilities.WritesResults
        ? DiskPlan.RefusalOfBackup(images.FreeBytes, node.Applier.UncommittedBytes)
        : null;

    /// <summary>The answer after which a client asks another member for the backup.</summary>
    public NoAnswer NoImage(string why) => new($"on {node.Settings.Node}, {NotWritten}: {why}");

    /// <summary>Ends the wait of the backups, unless an image is being written.</summary>
    public void Refuse(Exception failure)
    {
        if (_writing is not null)
            return;
        _backups.ForEach(backup => backup.Caller.Answer(NoImage(failure.Message)));
        _backups.Clear();
    }

    /// <summary>A follower needs a whole image.</summary>
    public void Want()
    {
        if (_writing is not null)
            return;
        _isWanted = true;
        Begin();
    }

    /// <summary>Answers the request for a backup, at once or when a whole image is there.</summary>
    /// <param name="caller">Gets the backup.</param>
    /// <param name="upTo">The backup must have all entries up to here.</param>
    public void Answer(ICaller caller, long upTo)
    {
        _backups.Add((caller, upTo));
        Begin();
    }

    /// <summary>
    /// Begins to write an image if somebody needs one. The state on the disk must be that of the latest snapshot, so
    /// this waits until its changes are there.
    /// </summary>
    public void Begin()
    {
        AnswerBackups();
        if (_writing is not null || changes.IsBusy || latestSnapshot() is not { ChangesSince: not null } latest
            || (_backups.Count == 0 && (!_isWanted || node.Now < _tryAt)))
            return;
        (_isWanted, _writing) = (false, latest);
        var (number, written) = (numbers.Next(), default((long, uint, ReadOnlyMemory<byte>)));
        var (stateBytes, takesWrites) = (node.Applier.StateBytes, !IsNeededForMajority);
        Action<long>? checkDisk = node.Abilities.WritesResults
            ? done => DiskPlan.CheckWriting(images.MeasureFreeBytes(), stateBytes, done, takesWrites)
            : null;
        IMachineView? state = null;
        Exception? closed = null;
        try
        {
            state = node.Applier.Disk.OpenView();
        }
        catch (Exception unreadable)
        {
            closed = unreadable;
        }

        thread.Background(
            () =>
            {
                using var view = state ?? throw closed!;
                using var changed = images.Open(latest);
                written = images.Write(number, target =>
                {
                    var progress = new ImageProgress(thread, Work, stateBytes, checkDisk);
                    using var counted = new WatchedStream(target, progress.Add);
                    Applier.WriteWhole(changed, view, counted);
                });
            },
            failure => Written(latest, number, written, failure));
    }

    /// <summary>Deletes the image if nobody has read it for a while.</summary>
    public void CheckDeadline(TimeSpan now)
    {
        if (now < DueAt)
            return;
        _usedAt = now;
        thread.Then(_ => IsSent ? null : Forget())(null);
    }

    /// <summary>
    /// The latest image cannot be read. If it is the one of the node's own snapshot, the node could not start with it.
    /// </summary>
    public void CannotRead(Exception failure)
    {
        if (Latest is { } own && ReferenceEquals(own, latestSnapshot()))
        {
            if (!thread.Repairs(failure))
                MachineRestorer.CannotRead(thread, own, failure);
            return;
        }

        warnings.Warn("The whole image for followers cannot be read. The node writes it again", failure);
        thread.Then(_ => Forget())(null);
    }

    /// <summary>Whether a follower that answers is receiving the image.</summary>
    private bool IsSent => node.Role is Leader leader && leader.Peers.Values.Any(
        follower => follower.Transfer?.Snapshot == _written?.Snapshot && node.Now - follower.AnsweredAt < KeptFor);

    /// <summary>Whether nothing can be committed until a follower has the image.</summary>
    private bool IsNeededForMajority => node.Role is Leader leader && node.Ledger.Configuration.Voters is var voters
        && Quorum.Majority(voters.Count) > 1 + leader.Peers.Count(peer => voters.Contains(peer.Key)
            && peer.Value.Match >= node.Ledger.Log.BaseIndex
            && peer.Value.Responds(node.Now, node.Settings.Consensus) == true);

    private ImageWritten Forget()
    {
        numbers.Delete(_written?.ImageNumber ?? 0);
        _written = null;
        return new ImageWritten(Latest?.Snapshot);
    }

    private ImageWritten? Written(
        LedgerSnapshot latest, long number, (long Length, uint Checksum, ReadOnlyMemory<byte> Small) image,
        Exception? failure)
    {
        _writing = null;
        // If this fails, the next commit tries again and reports it.
        if (node.Abilities.EmptyLog is { } emptyLog)
            thread.Background(() => node.Applier.Disk.WhileOpen(emptyLog), _ => null);
        if (failure is not null)
        {
            numbers.Delete(number);
            warnings.Warn("The whole image for followers and backups was not written", failure);
            thread.Repairs(failure);
            _tryAt = node.Now + RetryDelay;
            Refuse(failure);
            return _written is null || IsSent ? null : Forget();        // the next try may need its room
        }

        Forget();
        if (!image.Small.IsEmpty)
            numbers.Delete(number);
        _written = latest with
        {
            ChangesSince = null,
            ImageNumber = image.Small.IsEmpty ? number : 0,
            Image = image.Small,
            Snapshot = latest.Snapshot with { SizeBytes = image.Length, Checksum = image.Checksum },
        };
        _usedAt = node.Now;
        Begin();
        thread.Arm();
        return new ImageWritten(Latest!.Snapshot);
    }

    private void AnswerBackups()
    {
        if (_backups.Count == 0 || Latest is not { } whole)
            return;
        foreach (var (caller, _) in _backups.FindAll(backup => backup.UpTo <= whole.Snapshot.Index))
            Answer(caller, whole);
        _backups.RemoveAll(backup => backup.UpTo <= whole.Snapshot.Index);
    }

    private void Answer(ICaller caller, LedgerSnapshot whole)
    {
        var image = Stream.Null;
        thread.Background(() => image = images.Open(whole), broken =>
        {
            // The node may have been outvoted since the request.
            var refusal = broken is null
                ? node.Comparison.Refusal
                : $"the image of the snapshot cannot be read: {broken.Message}";
            if (refusal is not null)
                image.Dispose();
            caller.Answer(refusal is null ? new BackupTaken(node.Replay.Label(whole), image) : new NoAnswer(refusal));
            if (DamagedFileException.In(broken) is not null && ReferenceEquals(whole, Latest))
                CannotRead(broken!);
            return null;
        });
    }
}
