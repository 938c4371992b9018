using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Storage;
using Raft.Actors.Timing;

namespace Raft.Actors.Backups;

/// <summary>The folder or the application's target that gets the backups and the log files of a schedule.</summary>
/// <param name="group">The node of a group, or that of a set's first shard.</param>
internal sealed class BackupDestination(RaftGroup group)
{
    private readonly BackupSettings _settings = group.Settings.Backups;
    private readonly ShardPlace? _set = group.Link.Shard;
    private readonly Lock _noting = new();
    private bool _hasUsedFolder;

    /// <summary>The name of the group or the set.</summary>
    public string Name => _set?.Name ?? group.Name;

    public bool IsFolder => group.Settings.BackupTarget is null;

    /// <summary>The folder. For a target it is the one in which a file waits. The store's files name no group.</summary>
    public BackupFolder Folder =>
        new(_settings.Folder ?? Path.GetTempPath(), _settings.Keep, _set?.Name ?? group.Judge.Group)
        {
            Every = _settings.HasLog ? _settings.Every : default,
        };

    /// <summary>This process's node of each shard, or null where it has none.</summary>
    public IEnumerable<RaftGroup?> Shards => _set is null ? [group]
        : ShardPlace.All(_set.Name, _set.Count).Select(shard => RaftGroups.Get(group.System).Latest(shard.Group));

    /// <summary>The file in the data folder that names the folder which has had the mark; null without one.</summary>
    private string? Note => StoredNodes.Of(group.System.Settings.Config, group.Settings) is { } data
        ? Path.Combine(data.Folder, $"{Name}.backups")
        : null;

    public static FileSection Reader(Stream file) => new(file, 0, file.Length, ownsFile: false) { Position = 0 };

    /// <summary>Returns the <see cref="Folder"/> for writing. This method blocks.</summary>
    /// <exception cref="IOException">It has lost its mark and all its files, as without its volume.</exception>
    public BackupFolder OpenFolder()
    {
        var folder = Folder;
        if (_settings.Folder is not { } path)
            return folder;
        if (!folder.Mark.IsSet)
        {
            if (HasUsed(path) && folder.Names() is ([], []))
                throw new IOException(
                    $"{path} has lost its mark and all backups, so its volume may not be mounted. Mount it. If it is a "
                    + $"new volume, mark it: mkdir -p {folder.Mark.Place}");
            folder.Mark.Set();
        }

        lock (_noting)
        {
            if (!HasUsed(path) && Note is { } note)
                DurableFile.Write(note, Encoding.UTF8.GetBytes(path));
            _hasUsedFolder = true;
        }

        return folder;
    }

    /// <summary>Runs the writing of one file within its time limit. Returns its result, or why it has failed.</summary>
    public async Task<(T? Result, string? Failure)> Try<T>(
        Func<CancellationToken, Task<T>> write, CancellationToken stop, TimeSpan? patience = null)
    {
        var isShorter = patience < _settings.Timeout;
        using var late = new CancellationTokenSource(isShorter ? patience!.Value : _settings.Timeout, group.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
        try
        {
            // A hung disk ignores the token.
            return (await write(limit.Token).WaitAsync(limit.Token).ConfigureAwait(false), null);
        }
        catch (Exception failure)
        {
            var within = isShorter ? $"{patience!.Value.TotalSeconds:0} s" : "raft.backup.timeout";
            return (default, late.IsCancellationRequested ? $"it has not ended within {within}" : failure.Message);
        }
    }

    public bool IsBesideData(string folder) => StoredNodes.Of(group.System.Settings.Config, group.Settings)
        ?.Files.Any(file => Disks.AreSame(file, folder)) == true;

    /// <summary>Only the disk of the node's own data needs a reserve for its writes.</summary>
    /// <exception cref="IOException">A file of this size would take it.</exception>
    public void CheckRoom(string path, long bytes)
    {
        if (IsBesideData(Path.GetDirectoryName(path)!))
            DiskPlan.CheckWriting(DiskSpace.Beside(path), bytes, 0);
    }

    public Task<DurableFile.UnfinishedFile> Create(string path) =>
        InBackground(() => new DurableFile.UnfinishedFile(path, replaces: false));

    /// <summary>Gives a whole file its name in the folder, or passes it to the target. Returns where it is.</summary>
    public async Task<string> Deliver(DurableFile.UnfinishedFile file, string path, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        if (group.Settings.BackupTarget is not { } target)
        {
            file.Publish();
            return path;
        }

        await target.Save(Path.GetFileName(path), Reader(file.Stream), cancel).WaitAsync(cancel).ConfigureAwait(false);
        return Path.GetFileName(path);
    }

    /// <summary>Keeps files and the application's code off the actors' threads. Virtual time waits for them.</summary>
    public Task<T> InBackground<T>(Func<Task<T>> work)
    {
        var running = Task.Run(work);
        if (group.Time is ManualTime)
            Task.WaitAny(running);
        return running;
    }

    /// <inheritdoc cref="InBackground{T}(Func{Task{T}})"/>
    public Task<T> InBackground<T>(Func<T> work) => InBackground(() => Task.FromResult(work()));

    private bool HasUsed(string path) =>
        _hasUsedFolder || (Note is { } note && File.Exists(note) && File.ReadAllText(note) == path);
}
