using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// What a folder has of one group or set, by the contents of its files and not by their names. Each restore begins
/// another history, and the entries of two histories never mix.
/// </summary>
internal sealed class BackupListing
{
    private readonly HistoryFiles _files;
    private readonly List<List<StoredBackup>> _backups = [];
    private readonly List<LogFile> _logs = [];
    private readonly List<(string File, string Why)> _damaged = [];

    /// <summary>Reads the beginning of each backup, and the end of each log file.</summary>
    public BackupListing(IEnumerable<string> names, HistoryFiles files)
    {
        _files = files;
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            try
            {
                using var file = files.Open(name);
                if (file.Length == 0)
                    Empty.Add(name);
                else if (IsLog(name))
                    _logs.Add(LogFile.Read(file, name));
                else
                    _backups.Add(StoredBackup.AllIn(file, name));
            }
            catch (FileNotFoundException)
            {
                // The schedule has just deleted it.
            }
            catch (Exception broken) when (broken is InvalidDataException or IOException or UnauthorizedAccessException)
            {
                _damaged.Add((name, broken.Message));
            }
        }
    }

    /// <summary>The groups and sets with tables that have a backup here.</summary>
    public List<string> Names => field ??=
    [
        .. _backups.Where(parts => parts[0].Record.Snapshot.Configuration.Level >= FeatureLevel.Tables)
            .Select(parts => NameOf(parts[0])).Concat(_logs.Select(log => log.Name)).OfType<string>().Distinct(),
    ];

    /// <summary>The names without content, which an interrupted upload leaves. They never counted as stored.</summary>
    public List<string> Empty { get; } = [];

    /// <summary>The files that cannot be read, each as a sentence.</summary>
    public IEnumerable<string> Damaged => _damaged.Select(one => $"{one.File} cannot be read: {one.Why}");

    /// <summary>Whether a name is that of a backup or of a log file.</summary>
    public static bool IsOurs(string name) =>
        IsLog(name) || name.EndsWith(StoredBackup.Extension, StringComparison.Ordinal);

    /// <summary>The histories of a group, a set or one shard, in the order of their first backups' names.</summary>
    public List<GroupHistory> HistoriesOf(string name)
    {
        var whole = (
            from parts in _backups
            let own = parts.FindAll(part => Backup.GroupOf(part.Record) == name || NameOf(part) == name)
            where own.Count > 0 && (own.Count == Math.Max(1, own[0].Record.Shards) || NameOf(own[0]) != name)
            select own).ToList();
        var backups = _backups.SelectMany(parts => parts).ToLookup(part => part.History);
        var sections = _logs.SelectMany(log => log.Sections).ToLookup(section => section.History);
        var shards = whole.SelectMany(parts => parts).Select(part => part.History).Distinct()
            .ToDictionary(id => id, id => new ShardHistory(_files, backups[id], sections[id]));
        var damaged = _damaged.Select(one => one.File).Where(file => !IsOfOtherGroup(file, name)).ToList();
        var unbased =
            from log in _logs
            from section in log.Sections
            where !backups.Contains(section.History) && (log.Name == name || GroupOf(log, section) == name)
            select section.History;
        var last = _logs.FindLast(log => log.Name == name || log.Sections.Any(one => GroupOf(log, one) == name));
        var all = whole.Select(parts => parts.ConvertAll(part => part.History)).DistinctBy(GroupHistory.IdOf).ToList();
        return
        [
            .. all.Select((ids, at) => new GroupHistory(name, ids, ids.ConvertAll(id => shards[id]), damaged)
            {
                IsSplit = all.Skip(at + 1).Any(later => later.Intersect(ids).Any()),
            }),
            .. unbased.Distinct().Select(id => new GroupHistory(name, [id], [], damaged)
            {
                LacksBackup = last!.Sections.Any(section => section.History == id),
            }),
        ];
    }

    private static bool IsLog(string name) => name.EndsWith(LogFile.Extension, StringComparison.Ordinal);

    private static string? GroupOf(LogFile log, LogSection section) =>
        log.Shards > 0 ? new ShardPlace(log.Name, section.Shard, log.Shards).Group : log.Name;

    private static string? NameOf(StoredBackup part) => Backup.GroupOf(part.Record) is var group
        && part.Record.Shards > 0 ? ShardPlace.Of(group ?? "")?.Name : group;

    /// <summary>Only its name can tell that of a damaged file.</summary>
    private bool IsOfOtherGroup(string file, string name) => Names.Exists(other =>
        other != name && other != ShardPlace.Of(name)?.Name
        && file.Contains($"Z-{other}{StoredBackup.Extension}", StringComparison.Ordinal));
}
