using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>The data that a node reads at its start, in addition to its ledger.</summary>
/// <param name="Receiving">The part of a leader's snapshot that arrived before the restart, or null.</param>
/// <param name="Lost">The high-water mark, if the journal lost events; otherwise null.</param>
internal sealed record StartingPoint(SnapshotAssembly? Receiving, HighWaterMark? Lost);

/// <summary>
/// Restores the state machine from images. It does so on another thread, because a large image takes long.
/// </summary>
internal sealed class MachineRestorer(INodeState node, INodeThread thread, INodeEffects effects, IImageStore images)
{
    /// <summary>
    /// Whether the state machine is being restored. During this time the node applies no entries and answers no reads.
    /// </summary>
    public bool IsBusy => node.Applier.IsRestoring;

    /// <summary>Restores the state machine from a leader's snapshot.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="then">Returns the signal for the role after the restore.</param>
    public void Restore(LedgerSnapshot snapshot, Func<Signal> then)
    {
        node.Applier.IsRestoring = true;
        node.Abilities.DropState?.Invoke();
        thread.Background(() => Read(snapshot), failure =>
        {
            if (failure is not null)
            {
                CannotStart(snapshot, failure);
                return null;
            }

            node.Applier.IsRestoring = false;
            return then();
        });
    }

    /// <summary>Opens the state on the disk of a new node, before it writes its first event.</summary>
    public void PrepareNew(Action then)
    {
        if (!node.Applier.Disk.IsPossible)
            then();
        else
            effects.Background(
                OpenEmpty,
                failure =>
                {
                    if (failure is null)
                        then();
                    else
                        CannotOpen(failure);
                });
    }

    /// <summary>Opens the state of a node without a snapshot. This method blocks.</summary>
    public void OpenEmpty()
    {
        Open(isNeeded: false);
        node.Applier.Disk.CheckIsEmpty();
    }

    /// <summary>Reads only the other data of a node that has given up its state: see <see cref="Prepare"/>.</summary>
    public void PrepareWithoutState(Func<StartingPoint> readRest, Action<StartingPoint> then)
    {
        node.Applier.AwaitState();
        StartingPoint? start = null;
        effects.Background(() => start = readRest(), failure =>
        {
            if (failure is null)
                then(start!);
            else
                CannotOpen(failure);
        });
    }

    /// <summary>Restores the state machine from the latest snapshot, before the node handles any message.</summary>
    /// <param name="kept">The snapshots.</param>
    /// <param name="readRest">Reads the other data from the disk, on the same thread.</param>
    /// <param name="then">Gets that data.</param>
    public void Prepare(KeptSnapshots kept, Func<StartingPoint> readRest, Action<StartingPoint> then)
    {
        var (latest, start, replaced) = (kept.Latest, default(StartingPoint), default(DamagedFileException));
        DamagedFileException? deleted = null;
        effects.Background(
            () =>
            {
                deleted = Open(isNeeded: latest?.ChangesSince > 0);
                if (latest is not null)
                    replaced = ReadOrReplace(kept.Record!);
                else
                    node.Applier.Disk.CheckIsEmpty();
                start = readRest();
            },
            failure =>
            {
                kept.IsDamaged = replaced is not null;
                if (deleted is not null)
                    thread.Warn($"{deleted.Message}. No snapshot needs that file, so the node has deleted it", null);
                if (replaced is not null)
                    thread.WarnOfRepair(
                        $"{replaced.Message}. The node has built that state again from its older snapshot and its "
                        + "log, and takes a new snapshot. Check the disk", null);
                if (failure is null)
                    then(start!);
                else
                    CannotStart(latest, failure);
            });
    }

    /// <summary>
    /// Stops the node: the events before the snapshot are deleted, so without its image the node would lose
    /// acknowledged writes.
    /// </summary>
    public static void CannotRead(INodeThread thread, LedgerSnapshot snapshot, Exception failure) => thread.Stop(
        IsExplained(failure)
            ? failure.Message
            : $"the image of snapshot {snapshot.Snapshot.Index} cannot be read: {failure.Message}",
        failure);

    private void CannotStart(LedgerSnapshot? snapshot, Exception failure)
    {
        if (DamagedFileException.In(failure) is { } damage)
            thread.DiscardState(damage.Message);
        else if (snapshot is not null)
        {
            node.Gate.ReportFailure($"it cannot read its leader's snapshot: {failure.Message}");
            CannotRead(thread, snapshot, failure);
        }
        else
            CannotOpen(failure);
    }

    private static bool IsExplained(Exception failure) =>
        failure is TooOldException or StateMismatchException or { InnerException: DamagedFileException };

    /// <summary>Opens the state on the disk. A damaged one is deleted, unless the snapshot builds on it.</summary>
    /// <returns>That damage, or null.</returns>
    private DamagedFileException? Open(bool isNeeded)
    {
        try
        {
            OpenFiles();
            return null;
        }
        catch (InvalidDataException broken) when (!isNeeded && DamagedFileException.In(broken) is { } damage)
        {
            if (!images.DeleteState())
                throw;
            OpenFiles();
            return damage;
        }

        void OpenFiles() => node.Applier.Disk.Open(images.StateFolder, node.Memory.MovableBytes, images.LockState);
    }

    private void CannotOpen(Exception failure) => thread.Stop(
        IsExplained(failure) ? failure.Message : $"the snapshot store cannot be read: {failure.Message}",
        failure);

    /// <summary>Returns the damage if the older snapshot has replaced the image, or null.</summary>
    private DamagedFileException? ReadOrReplace(PositionedSnapshot latest)
    {
        try
        {
            Read(latest.Snapshot);
            return null;
        }
        catch (InvalidDataException broken) when (DamagedFileException.In(broken) is { } damage)
        {
            var older = new Lazy<OlderSnapshot?>(() =>
                OlderSnapshot.Find(latest, images, node.Applier.Disk) is { } found
                && node.Succession?.CanReplay(found) != false ? found : null);
            var source = RecoveryOrder.Choose(
                damage.IsImage ? Loss.Image : Loss.State, at => at == RecoverySource.Older && older.Value is not null);
            if (source != RecoverySource.Older)
                throw;                          // the state is lost, and StateRepair looks for a peer
            if (older.Value!.Snapshot is { } snapshot)
                Read(snapshot);
            foreach (var entry in older.Value.Entries)
                node.Applier.Disk.WhileOpen(() => node.Applier.Apply(entry));
            return damage;
        }
    }

    private void Read(LedgerSnapshot snapshot)
    {
        using var image = images.Open(snapshot);
        var header = snapshot.Snapshot;
        var progress = new ImageProgress(thread, "Restoring the state", header.SizeBytes);
        using var counted = new WatchedStream(image, progress.Add);
        node.Applier.Restore(counted, header.Configuration, snapshot.ChangesSince, header.LastChange);
    }
}
