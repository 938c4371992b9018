using System.CommandLine;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Storage;
using Raft.Host.Configuration;
using Raft.Host.Migration;
using Raft.Host.Nodes;

namespace Raft.Host.Cli;

/// <summary>
/// A folder of backups and log files, while a command works on it. It only reads that folder. Its own files are in the
/// temporary folder, and Ctrl-C deletes them too.
/// </summary>
internal sealed class HistoryFolder
{
    private const int MostShownDamage = 10;

    private readonly ParseResult _line;
    private readonly string _path;
    private readonly StepProgress _progress;
    private readonly CancellationToken _cancel;
    private string[] _listed = [];
    private string? _opened, _missed;           // since the listing: the last file that was read, and one that was gone

    private HistoryFolder(ParseResult line, string path, string scratch, CancellationToken cancel)
    {
        (_line, _path, _progress, _cancel) = (line, path, new(text => Verb.WriteError(line, text)), cancel);
        Files = new(Open, scratch, _progress.Begin);
        Listing = List();
        foreach (var damage in Listing.Damaged.Take(MostShownDamage))
            Verb.WriteError(line, damage);
        foreach (var empty in Listing.Empty.Take(MostShownDamage))
            Verb.WriteError(line, $"{empty} is empty, as after an interrupted upload, and is passed over");
    }

    public HistoryFiles Files { get; }

    public BackupListing Listing { get; private set; }

    /// <summary>Does some work on a folder. Returns <paramref name="ifStopped"/> if the operator ends it.</summary>
    /// <exception cref="UsageException">Its files do not allow it, or cannot be read.</exception>
    public static async Task<T?> With<T>(
        ParseResult line, string path, Func<HistoryFolder, Task<T>> work, T? ifStopped, CancellationToken cancel)
    {
        if (!Directory.Exists(path))
            throw new UsageException($"{path}: there is no such folder of backups and log files");
        using var stop = new StopSignals();
        using var link = cancel.Register(stop.Stop);
        var scratch = Path.Combine(Path.GetTempPath(), $"raft-history-{Guid.NewGuid():n}");
        HistoryFolder? folder = null;
        try
        {
            DurableFile.MakeFolder(scratch);
            return await work(folder = new(line, path, scratch, stop.Token));
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            return ifStopped;
        }
        catch (Exception failure) when (folder?.DeletedFileBehind(failure) is { } gone)
        {
            throw new UsageException(
                $"{path}: {failure.Message.TrimEnd('.')}. The rotation of the backups has deleted {gone} while this "
                + "command ran. To keep the oldest times, work on a copy of the folder, or raise raft.backup.keep");
        }
        catch (InvalidDataException refused)
        {
            throw new UsageException($"{path}: {refused.Message}");
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException
            or System.Data.Common.DbException)
        {
            throw new UsageException(
                $"{broken.Message.TrimEnd('.')}. This command reads {path}, and needs room for four times its tables "
                + $"in {Path.GetTempPath()}, which TMPDIR changes");
        }
        finally
        {
            DurableFile.DeleteFolder(scratch);
        }
    }

    /// <summary>Lists the folder again if the rotation has deleted files since, and returns whether it has.</summary>
    public bool FollowRotation()
    {
        if (!Array.Exists(_listed, IsGone))
            return false;
        Listing = List();
        return true;
    }

    /// <summary>The histories of a group, of a set or of one shard; without a name, those of all.</summary>
    /// <exception cref="InvalidDataException">There is none.</exception>
    public List<GroupHistory> HistoriesOf(string? group) =>
        (group is null ? Listing.Names : [group]).SelectMany(Listing.HistoriesOf).ToList() is [_, ..] found
        && found.All(one => one.HasTables)
            ? found
            : throw new InvalidDataException(Listing.Names is [_, ..] names
                ? $"it has no backup of the tables of {group}, only of {string.Join(", ", names)}"
                : "it has no backup of tables. For any other state machine, name one backup file");

    /// <summary>The one history that the operator means.</summary>
    /// <exception cref="InvalidDataException">That is not clear. The message lists the choices.</exception>
    public GroupHistory Choose(string? group, string? id)
    {
        if (group is null && Listing.Names is [_, _, ..] names)
            throw new InvalidDataException($"it has several groups. Add --group with one: {string.Join(", ", names)}");
        var all = HistoriesOf(group);
        return all.FindAll(one => id is null || one.Id.Equals(id, StringComparison.OrdinalIgnoreCase)) is [var only]
            ? only
            : throw new InvalidDataException(
                (id is null ? $"it has {all.Count} histories, as after a restore" : $"it has no history {id}")
                + ". Add --history with one of these:"
                + string.Concat(all.Select(one => $"\n  {one.Id}  can restore {one.TimesInWords}")));
    }

    /// <summary>Rolls a history forward, and returns an ordinary backup in a file without a name.</summary>
    /// <param name="history">The history.</param>
    /// <param name="point">The moment of the new backup.</param>
    /// <param name="changes">An earlier moment, and what gets each result since then with its shard; or null.</param>
    public async Task<FileStream> BackupAt(
        GroupHistory history, RestorePoint point, (RestorePoint Since, Action<int, LoggedCommand> Add)? changes = null)
    {
        if (history.IsSplit && point == RestorePoint.Latest)
            throw new InvalidDataException(
                $"history {history.Id} has no latest state, because some shards were restored and the others went on. "
                + $"Name a time with --at. The files can restore {history.TimesInWords}");
        var since = changes is { } wanted ? history.IndexesAt(wanted.Since.Before()) : null;
        var (indexes, file) = (history.IndexesAt(point, since), OwnFile.Nameless(Path.GetTempPath()));
        try
        {
            var set = history.IsSet ? new SetBackup.Writer(file, history.Name, indexes.Count) : null;
            List<long> times = [];
            foreach (var (at, shard) in history.Shards.Index())
            {
                using var backup = Roll(shard, since?[at] ?? indexes[at], indexes[at], point, changes?.Add);
                await (set?.Add(backup, _cancel) ?? backup.WriteTo(file, null, _cancel));
                times.Add(backup.Snapshot.TakenMs);
            }

            if (point.UtcMs is null && times.Min() > 0)
                Verb.WriteError(_line, StateOf(history, times) + (point.Positions is null
                    ? ", where the files end. If there were later writes, look for later files"
                    : ""));
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    public void ThrowIfStopped() => _cancel.ThrowIfCancellationRequested();

    private static string StateOf(GroupHistory history, List<long> times) => times.Min() == times.Max()
        ? $"this is the state of {RestorePoint.TextOf(times[0])}"
        : $"the shards are from different times, between {RestorePoint.TextOf(times.Min())} for "
            + $"{history.Shards[times.IndexOf(times.Min())].Name} and {RestorePoint.TextOf(times.Max())}";

    private BackupListing List()
    {
        _progress.Begin("listing the files", long.MaxValue);
        _listed = [.. Directory.GetFiles(_path).Select(Path.GetFileName).OfType<string>().Where(BackupListing.IsOurs)];
        var listing = new BackupListing(_listed, Files);
        (_opened, _missed) = (null, null);
        return listing;
    }

    private WatchedStream Open(string name)
    {
        try
        {
            return Watched(BackupOptions.Open(Path.Combine(_path, _opened = name)));
        }
        catch (FileNotFoundException)
        {
            _missed = name;
            throw;
        }
    }

    /// <summary>The file whose deletion explains a failure, or null. On a file server it ends a read too.</summary>
    private string? DeletedFileBehind(Exception failure) => failure switch
    {
        InvalidDataException => _missed,
        IOException when _opened is not null && IsGone(_opened) => _opened,
        _ => null,
    };

    private bool IsGone(string name) => !File.Exists(Path.Combine(_path, name));

    private Backup Roll(ShardHistory shard, long since, long last, RestorePoint point, Action<int, LoggedCommand>? add)
    {
        using var tables = new RolledTables(shard, shard.BackupUpTo(since), Files);
        tables.RollTo(since);
        tables.RollTo(last, add is null ? null : command => add((shard.Shard ?? 0) + 1, command));
        return tables.Save(Watched(OwnFile.Nameless(Path.GetTempPath())), point.UtcMs);
    }

    private WatchedStream Watched(Stream file) => new(file, ownsInner: true, report: bytes =>
    {
        ThrowIfStopped();
        _progress.Add(bytes);
    });
}
