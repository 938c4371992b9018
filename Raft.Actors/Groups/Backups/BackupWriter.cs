using Akka.Event;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Backups;

/// <summary>
/// Writes one scheduled backup to an unfinished file, and reads it back. Only then does the file get its name in the
/// folder, or go to the application's target.
/// </summary>
/// <param name="group">The node of a group, or that of a set's first shard.</param>
/// <param name="participants">Those of its schedule.</param>
/// <param name="destination">Stores the file.</param>
/// <param name="log">The log.</param>
internal sealed class BackupWriter(
    RaftGroup group, BackupParticipants participants, BackupDestination destination, ILoggingAdapter log)
{
    private readonly BackupSettings _settings = group.Settings.Backups;
    private readonly ShardPlace? _set = group.Link.Shard;
    private bool _hasFailed;

    /// <summary>Why the last backup could not delete the old ones, or null.</summary>
    public string? Undeleted { get; private set; }

    private string Name => destination.Name;

    private BackupFolder Folder => destination.Folder;

    /// <summary>Warns of a folder on the data's disk. Returns the time of its last backup of this history.</summary>
    public Task<DateTimeOffset?> InspectFolder() => destination.InBackground(() =>
    {
        if (_settings.Folder is null)
            return null;
        var folder = destination.OpenFolder();
        WarnIfBesideData();
        return folder.LastTime(group.Time.GetUtcNow(), IsOfThisHistory);
    });

    /// <summary>Returns the last entry of each shard when the backup is stored, or else why it is not.</summary>
    public async Task<(List<LogCursor>? Ends, string? Failure)> Write(DateTimeOffset time, CancellationToken stop)
    {
        var (ends, reason) = await destination.Try(cancel => Store(time, cancel), stop).ConfigureAwait(false);
        _hasFailed = reason is not null;
        if (reason is not null && !stop.IsCancellationRequested)
            log.Warning(
                "The backup of {0} has failed: {1}. Remove the cause; another try follows", Name, reason.TrimEnd('.'));
        return (ends, reason);
    }

    private async Task<List<LogCursor>> Store(DateTimeOffset time, CancellationToken cancel)
    {
        if (participants.MissingShards() is [_, ..] missing)
            throw new InvalidOperationException(
                $"no host with a schedule runs all shards, and this one lacks {ShardPlace.Names(missing)}. Add one "
                + "host to all shards, for example as a learner, or schedule raft backup instead");
        var path = await destination.InBackground(() => NextPath(time)).ConfigureAwait(false);
        using var file = await destination.Create(path).ConfigureAwait(false);
        var set = _set is null ? null : new SetBackup.Writer(file.Stream, Name, _set.Count);
        List<LogCursor> ends = [];
        foreach (var node in destination.Shards)
        {
            using var backup = await Take(node!, cancel).ConfigureAwait(false);
            ends.Add(StoredBackup.CursorOf(backup.Snapshot));
            await destination.InBackground(async () =>
            {
                if (node!.Link.Tables is not null)
                    destination.CheckRoom(path, backup.Snapshot.Snapshot.SizeBytes);
                await (set?.Add(backup, cancel) ?? backup.WriteTo(file.Stream, null, cancel)).ConfigureAwait(false);
                return true;
            }).ConfigureAwait(false);
        }

        var place = await destination.InBackground(() => Deliver(file, path, cancel)).ConfigureAwait(false);
        log.Info("A backup of {0} is verified, and stored as {1}", Name, place);
        return ends;
    }

    private Task<Backup> Take(RaftGroup node, CancellationToken cancel) =>
        Placement.ShardBackups.Take(node, () => TakeOwn(node, cancel), mayBeStale: false, cancel);

    /// <summary>The barrier keeps a node that is cut off from passing its old state for a new backup.</summary>
    private async Task<Backup> TakeOwn(RaftGroup node, CancellationToken cancel)
    {
        var fresh = new Freshness(ReadConsistency.Linearizable);
        if (await node.Client.CatchUp(fresh, node.Settings.AskTimeout, cancel).ConfigureAwait(false) is { } behind)
            throw new TimeoutException($"{node.Name} is not up to date here: {behind}");
        return await node.Client.Backup(node.Judge.Group, _settings.Timeout, cancel).ConfigureAwait(false);
    }

    private async Task<string> Deliver(DurableFile.UnfinishedFile file, string path, CancellationToken cancel)
    {
        Verify(file.Stream);
        var place = await destination.Deliver(file, path, cancel).ConfigureAwait(false);
        if (!destination.IsFolder)
            return place;
        DeleteOld(() => Folder.Trim(path));
        return place;
    }

    /// <summary>After a failure the folder may be full, and the operator may have lowered the number to keep.</summary>
    private string NextPath(DateTimeOffset time)
    {
        var path = destination.OpenFolder().Next(time);
        if (_hasFailed && _settings.Folder is not null)
            DeleteOld(() => Folder.TrimSurplus(IsOfThisHistory, Verify));
        return path;
    }

    private bool IsOfThisHistory(LedgerSnapshot record) =>
        (record.History?.Id, record.Snapshot.Configuration.Epoch) == participants.History;

    private void DeleteOld(Action delete)
    {
        try
        {
            delete();
            Undeleted = null;
        }
        catch (Exception kept) when (kept is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            Undeleted = kept.Message;
            log.Warning("The old backups of {0} cannot be deleted, so check the folder: {1}", Name, kept.Message);
        }
    }

    private void WarnIfBesideData()
    {
        if (destination.IsBesideData(_settings.Folder!))
            log.Warning(
                "The backups of {0} go to {1}, which is on the disk of its data. They would be lost with that disk, "
                + "and can fill it. Set raft.backup.folder to another volume, and check that it is mounted", Name,
                _settings.Folder);
    }

    private static void Verify(Stream file)
    {
        if (!SetBackup.Begins(file))
        {
            Backup.Open(BackupDestination.Reader(file)).Dispose();
            return;
        }

        var set = SetBackup.Open(file);
        foreach (var part in set.Parts)
            set.Read(part).Dispose();
    }
}
