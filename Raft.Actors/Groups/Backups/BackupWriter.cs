using Akka.Event;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Timing;

namespace Raft.Actors.Backups;

/// <summary>
/// Writes one scheduled backup to an unfinished file, and reads it back. Only then does the file get its name in the
/// folder, or go to the application's target.
/// </summary>
/// <param name="group">The node of a group, or that of a set's first shard.</param>
/// <param name="participants">Those of its schedule.</param>
/// <param name="log">The log.</param>
internal sealed class BackupWriter(RaftGroup group, BackupParticipants participants, ILoggingAdapter log)
{
    private readonly BackupSettings _settings = group.Settings.Backups;
    private readonly ShardPlace? _set = group.Link.Shard;
    private bool _isBesideData, _hasFailed;

    /// <summary>Why the last backup could not delete the old ones, or null.</summary>
    public string? Undeleted { get; private set; }

    private string Name => _set?.Name ?? group.Name;

    // The backups of the store name no group.
    private string? Label => _set?.Name ?? group.Judge.Group;

    private BackupFolder Folder => new(_settings.Folder ?? Path.GetTempPath(), _settings.Keep, Label);

    private IEnumerable<string> Shards => ShardPlace.All(Name, _set?.Count ?? 0).Select(shard => shard.Group);

    /// <summary>Warns of a folder on the data's disk. Returns the time of its last backup of this history.</summary>
    public Task<DateTimeOffset?> InspectFolder() => InBackground(() =>
    {
        if (_settings.Folder is not { } path)
            return Task.FromResult<DateTimeOffset?>(null);
        DurableFile.MakeFolder(path, isPrivate: false);
        WarnIfBesideData();
        return Task.FromResult(Folder.LastTime(group.Time.GetUtcNow(), IsOfThisHistory));
    });

    /// <summary>Returns null when the backup is stored, or else the reason why it is not.</summary>
    public async Task<string?> Write(DateTimeOffset time, CancellationToken stop)
    {
        using var late = new CancellationTokenSource(_settings.Timeout, group.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
        try
        {
            // A hung disk ignores the token.
            var place = await Store(time, limit.Token).WaitAsync(limit.Token).ConfigureAwait(false);
            _hasFailed = false;
            log.Info("A backup of {0} is verified, and stored as {1}", Name, place);
            return null;
        }
        catch (Exception failure)
        {
            _hasFailed = true;
            var reason = late.IsCancellationRequested ? "it has not ended within raft.backup.timeout" : failure.Message;
            if (!stop.IsCancellationRequested)
                log.Warning(
                    "The backup of {0} has failed: {1}. Remove the cause; another try follows", Name,
                    reason.TrimEnd('.'));
            return reason;
        }
    }

    private async Task<string> Store(DateTimeOffset time, CancellationToken cancel)
    {
        if (participants.MissingShards() is [_, ..] missing)
            throw new InvalidOperationException(
                $"no host with a schedule runs all shards, and this one lacks {ShardPlace.Names(missing)}. Add one "
                + "host to all shards, for example as a learner, or schedule raft backup instead");
        var path = await InBackground(() => Task.FromResult(NextPath(time))).ConfigureAwait(false);
        using var file = await InBackground(
            () => Task.FromResult(new DurableFile.UnfinishedFile(path, replaces: false))).ConfigureAwait(false);
        var set = _set is null ? null : new SetBackup.Writer(file.Stream, Name, _set.Count);
        foreach (var node in set is null ? [group] : Shards.Select(RaftGroups.Get(group.System).Latest))
        {
            using var backup = await Take(node!, cancel).ConfigureAwait(false);
            await InBackground(async () =>
            {
                // Only the disk of the node's own data needs a reserve for its writes.
                if (node!.Link.Tables is not null && IsBesideData(Path.GetDirectoryName(path)!))
                    DiskPlan.CheckWriting(DiskSpace.Beside(path), backup.Snapshot.Snapshot.SizeBytes, 0);
                await (set?.Add(backup, cancel) ?? backup.WriteTo(file.Stream, null, cancel)).ConfigureAwait(false);
                return true;
            }).ConfigureAwait(false);
        }

        return await InBackground(() => Deliver(file, path, cancel)).ConfigureAwait(false);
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
        cancel.ThrowIfCancellationRequested();
        if (group.Settings.BackupTarget is { } target)
        {
            await target.Save(Path.GetFileName(path), Reader(file.Stream), cancel).WaitAsync(cancel)
                .ConfigureAwait(false);
            return Path.GetFileName(path);
        }

        file.Publish();
        WarnIfBesideData();                     // its volume may have been unmounted
        DeleteOld(() => Folder.Trim(path));
        return path;
    }

    /// <summary>After a failure the folder may be full, and the operator may have lowered the number to keep.</summary>
    private string NextPath(DateTimeOffset time)
    {
        var path = Folder.Next(time);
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
        var hasWarned = _isBesideData;
        _isBesideData = _settings.Folder is { } path && IsBesideData(path);
        if (_isBesideData && !hasWarned)
            log.Warning(
                "The backups of {0} go to {1}, which is on the disk of its data. They would be lost with that disk, "
                + "and can fill it. Set raft.backup.folder to another volume, and check that it is mounted", Name,
                _settings.Folder);
    }

    private bool IsBesideData(string folder) => StoredNodes.Of(group.System.Settings.Config, group.Settings)
        ?.Files.Any(file => Disks.AreSame(file, folder)) == true;

    private static void Verify(Stream file)
    {
        if (!SetBackup.Begins(file))
        {
            Backup.Open(Reader(file)).Dispose();
            return;
        }

        var set = SetBackup.Open(file);
        foreach (var part in set.Parts)
            set.Read(part).Dispose();
    }

    private static FileSection Reader(Stream file) => new(file, 0, file.Length, ownsFile: false) { Position = 0 };

    /// <summary>Keeps files and the application's code off the actors' threads. Virtual time waits for them.</summary>
    private Task<T> InBackground<T>(Func<Task<T>> work)
    {
        var running = Task.Run(work);
        if (group.Time is ManualTime)
            Task.WaitAny(running);
        return running;
    }
}
