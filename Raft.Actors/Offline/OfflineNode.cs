using Akka.Actor;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Storage;

namespace Raft.Actors.Offline;

/// <summary>A record of a journal.</summary>
/// <param name="SequenceNr">The number of the event, or 0 for the snapshot that replaces the earlier events.</param>
/// <param name="Event">The event.</param>
public sealed record JournalRecord(long SequenceNr, RaftEvent Event);

/// <summary>The result of reading a journal.</summary>
/// <param name="Ledger">The ledger that the node would have after a start.</param>
/// <param name="LastSequenceNr">The number of the last readable event.</param>
/// <param name="Damage">The problem with the next record, or null if all records are readable.</param>
public sealed record JournalReport(Ledger Ledger, long LastSequenceNr, string? Damage);

/// <summary>
/// Reads and changes the journal of a stopped node. Use it only if no process runs the node: the caller must have the
/// lock of the data folder.
/// </summary>
/// <param name="system">An actor system that has the settings of the node's journal and snapshot plug-ins.</param>
/// <param name="group">The group.</param>
/// <param name="settings">The node's settings.</param>
public sealed class OfflineNode(ActorSystem system, string group, RaftSettings settings)
{
    private readonly IImageStore _images = PluginImages.Of(
        system, RaftNode.NameOnDisk(group, settings.Node), settings);

    /// <summary>Reads the whole journal and the image of the snapshot, and checks all checksums.</summary>
    /// <param name="each">Called for each record, in order.</param>
    public async Task<JournalReport> Read(Action<JournalRecord> each)
    {
        LedgerSnapshot? snapshot = null;
        var report = await Run(
            record =>
            {
                snapshot = record.Event as LedgerSnapshot ?? snapshot;
                each(record);
            },
            _ => [], null).ConfigureAwait(false);
        return report with { Damage = report.Damage ?? (snapshot is null ? null : DamageOf(snapshot, report.Ledger)) };
    }

    /// <summary>
    /// Reads the whole journal, checks all checksums, and applies all entries to a state machine. This includes
    /// uncommitted entries at the end, because one node alone cannot know which entries are committed. The node's
    /// files do not change: a state on the disk is copied to the temporary folder, until the process ends.
    /// </summary>
    /// <param name="machine">A new state machine of the same type as the node's.</param>
    public async Task<JournalReport> Replay(IStateMachine machine)
    {
        LedgerSnapshot? snapshot = null;
        var report = await Run(record => snapshot = record.Event as LedgerSnapshot ?? snapshot, _ => [], null)
            .ConfigureAwait(false);
        if (snapshot is not null && DamageOf(snapshot, report.Ledger) is { } damage)
            return report with { Damage = report.Damage ?? damage };
        var applier = new Applier(machine);
        if (snapshot is { Snapshot.Index: > 0 })
        {
            if (applier.Disk.IsPossible && _images.StateFolder is { } state)
                applier.Disk.Open(
                    CopyOf(state, snapshot.ChangesSince > 0),
                    Math.Min(settings.StateMemoryBytes, MemoryShare.Movable.Of(settings.MemoryBytes)));
            using var image = _images.Open(snapshot);
            applier.Restore(image, snapshot.Snapshot.Configuration, snapshot.ChangesSince);
        }

        var log = report.Ledger.Log;
        foreach (var entry in log.Slice(Math.Max(applier.AppliedIndex, log.BaseIndex) + 1, int.MaxValue, long.MaxValue))
            applier.Apply(entry);
        return report;
    }

    /// <summary>
    /// After the loss of a majority: makes this node the only voter of the cluster, in a new term and a new epoch.
    /// Entries that only other nodes have are lost. Start the other members with empty disks. They become voters when
    /// they have caught up.
    /// </summary>
    /// <param name="members">The new members. This node must be one of them.</param>
    /// <param name="note">The user and the reason, for the journal.</param>
    /// <exception cref="InvalidDataException">
    /// The journal is damaged or empty, or this node is not among the members.
    /// </exception>
    public Task<JournalReport> Recover(IReadOnlyList<Member> members, string note) =>
        Change(ledger => RecoveryEvents.Of(ledger, settings.Node, members, note, Random.Shared.NextInt64()));

    /// <summary>
    /// Skips an entry that stops all nodes because the state machine throws an exception on it. The entry stays in the
    /// log and has no effect. Stop all nodes first, and do this on each of them; otherwise their states differ.
    /// </summary>
    /// <param name="index">The entry's index.</param>
    /// <param name="note">The user and the reason, for the journal.</param>
    /// <exception cref="InvalidDataException">
    /// The journal is damaged, or the log has no command at this index.
    /// </exception>
    public Task<JournalReport> Skip(long index, string note) =>
        Change(ledger => [RecoveryEvents.Skip(ledger.Log, index, note)]);

    /// <summary>
    /// Gives the members of a stopped cluster new addresses. The node keeps its data and its membership. Do this on all
    /// nodes before you start one; otherwise they do not find each other.
    /// </summary>
    /// <param name="members">Members with their new addresses. The others keep theirs.</param>
    /// <param name="note">The user and the reason, for the journal.</param>
    /// <exception cref="InvalidDataException">
    /// The journal is damaged, or the node is in no cluster, or one of the members is not in it.
    /// </exception>
    public Task<JournalReport> Move(IReadOnlyList<Member> members, string note) =>
        Change(ledger => [RecoveryEvents.Move(ledger, members, note)]);

    /// <summary>Restores a backup to an empty disk.</summary>
    /// <param name="backup">The backup.</param>
    /// <param name="members">
    /// The members of the new cluster. Restore each of them from the same backup with the same members.
    /// </param>
    /// <exception cref="InvalidDataException">
    /// The disk is not empty, or it cannot be read. Or the only member has autopilot, and is not its founder.
    /// </exception>
    public Task<JournalReport> Restore(Backup backup, IReadOnlyList<Member> members) =>
        Restore(backup.Snapshot, RestoredImage.CopyOf(backup), members, null);

    /// <summary>
    /// Restores a backup to an empty disk. The same backup may have been restored before: nodes, sessions and locks of
    /// that time are not taken for those of this restore.
    /// </summary>
    /// <param name="backup">The backup.</param>
    /// <param name="members">
    /// The members of the new cluster. Restore each of them from the same backup with the same members.
    /// </param>
    /// <param name="time">The time of the restore, the same for all members and later than that of any earlier
    /// one.</param>
    /// <exception cref="InvalidDataException">
    /// The disk is not empty, or it cannot be read. Or the only member has autopilot, and is not its founder.
    /// </exception>
    public Task<JournalReport> Restore(Backup backup, IReadOnlyList<Member> members, DateTimeOffset time) =>
        Restore(backup.Snapshot, RestoredImage.CopyOf(backup), members, time);

    /// <summary>The index at which a majority has outvoted the node, or 0. This method blocks.</summary>
    internal long OutvotedAt(Ledger ledger) =>
        _images.LoadMark() is { } mark && JournalLossDetector.BelongsTo(mark, ledger) ? mark.DivergedAt : 0;

    /// <summary>Restores a state to an empty disk.</summary>
    /// <param name="backup">The record of the state.</param>
    /// <param name="write">Writes the image for the header of the restored snapshot.</param>
    /// <param name="members">The members of the new cluster.</param>
    /// <param name="time">The time of the restore if all members have the same, or null.</param>
    internal async Task<JournalReport> Restore(
        LedgerSnapshot backup, Action<Stream, SnapshotHeader> write, IReadOnlyList<Member> members,
        DateTimeOffset? time)
    {
        if (settings.HasAutopilot)
            AutopilotRestore.Check(members, system.Settings.Config);
        // Before the image is written: a node that has data may have an image with the same number.
        await Change(ledger => ledger.Bootstrap is null
            ? []
            : throw new InvalidDataException("the data folder is not empty: restore a backup into an empty one"))
            .ConfigureAwait(false);
        var snapshot = RecoveryEvents.Restore(
            backup, settings.ClusterId, settings.Node, Random.Shared.NextInt64(1, long.MaxValue), members,
            time?.ToUniversalTime() ?? DateTimeOffset.UtcNow, isShared: time is not null);
        if (_images.StateFolder is { } state)
            DurableFile.DeleteFolder(state);    // of a node whose other files were deleted
        // The snapshot has the identity of the disk, so it is the only record. Half of a restore would be a node that
        // starts without the data.
        return await Change(_ => [], RestoredImage.Write(_images, snapshot, write)).ConfigureAwait(false);
    }

    /// <summary>A temporary folder for a state. The caller uses its state machine for as long as it wants.</summary>
    /// <param name="state">The node's folder.</param>
    /// <param name="isNeeded">Whether the snapshot needs the files. Otherwise the new folder is not created.</param>
    private static string CopyOf(string state, bool isNeeded)
    {
        var copy = Path.Combine(Path.GetTempPath(), $"raft-replay-{Guid.NewGuid():n}");
        AppDomain.CurrentDomain.ProcessExit += (_, _) => TryDelete(copy);
        if (!isNeeded || !Directory.Exists(state))
            return copy;
        OwnFile.MakeFolder(copy);
        foreach (var file in Directory.GetFiles(state, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(copy, Path.GetRelativePath(state, file));
            OwnFile.MakeFolder(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        return copy;
    }

    private static void TryDelete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The state machine did not need it, or still has a file open on Windows.
        }
    }

    /// <summary>Writes to a journal that is readable to its end.</summary>
    private async Task<JournalReport> Change(
        Func<Ledger, IReadOnlyList<RaftEvent>> write, LedgerSnapshot? snapshot = null)
    {
        var report = await Run(_ => { }, write, snapshot).ConfigureAwait(false);
        return report.Damage is { } damage
            ? throw new InvalidDataException(
                $"nothing was changed: the data cannot be read after position {report.LastSequenceNr}: {damage}")
            : report;
    }

    /// <summary>What is wrong with the image of a snapshot, or null. Without its image a node does not start.</summary>
    private string? DamageOf(LedgerSnapshot snapshot, Ledger ledger)
    {
        if (snapshot.Lost is { } lost && !EntryLog.Covers(ledger.Log.End, lost.End))
            return $"the node has given up its state up to entry {lost.Index}, and no leader has sent it again yet";
        var header = snapshot.Snapshot;
        try
        {
            _images.Open(snapshot).Dispose();
            return null;
        }
        catch (Exception unreadable)
        {
            return $"the image of snapshot {header.Index} cannot be read: {unreadable.Message}";
        }
    }

    private async Task<JournalReport> Run(
        Action<JournalRecord> each, Func<Ledger, IReadOnlyList<RaftEvent>> write, LedgerSnapshot? snapshot)
    {
        using var held = NodeLock.TryTake(system, settings, RaftNode.NameOnDisk(group, settings.Node), out var refusal);
        if (refusal is not null)
            return new JournalReport(new Ledger(), 0, refusal.Message);
        var done = new TaskCompletionSource<JournalReport>(TaskCreationOptions.RunContinuationsAsynchronously);
        var job = new JournalJob(group, settings, each, write, snapshot, done);
        var actor = system.ActorOf(JournalEditor.Props(job));
        var report = await done.Task.ConfigureAwait(false);
        await actor.GracefulStop(TimeSpan.FromSeconds(5)).ConfigureAwait(false);
        return report;
    }
}
