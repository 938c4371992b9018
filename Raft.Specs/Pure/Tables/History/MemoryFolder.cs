using Raft.Actors.Backups;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>The backup folder of the group <c>shop</c>, in memory.</summary>
internal sealed class MemoryFolder
{
    public const string Group = "shop";

    private int _count;

    public SortedDictionary<string, byte[]> Bytes { get; } = new(StringComparer.Ordinal);

    public HistoryFiles Files => new(name => new MemoryStream(Bytes[name]), null, (_, _) => { });

    public List<GroupHistory> Histories => new BackupListing(Bytes.Keys, Files).HistoriesOf(Group);

    public List<(string Name, LogFile File)> Logs =>
        [.. Named(LogFile.Extension).Select(name => (name, ReadLog(name)))];

    public List<BackupFile> Backups =>
    [
        .. Named(StoredBackup.Extension)
            .Select(name => new BackupFile(name, [Backup.RecordOf(Files.Open(name))], default)),
    ];

    public static Backup BackupOf(LedgerSnapshot record, byte[] image) => new(
        record with { Snapshot = record.Snapshot with { SizeBytes = image.Length, Checksum = Crc32C.Of(image) } },
        new MemoryStream(image), Group);

    public static byte[] BytesOf(Backup backup)
    {
        using var file = new MemoryStream();
        backup.WriteTo(file).GetAwaiter().GetResult();
        return file.ToArray();
    }

    public string Add(long utcMs, string extension, byte[] bytes)
    {
        var name = $"raft-{utcMs:D15}.{++_count:D5}Z-{Group}{extension}";
        Bytes[name] = bytes;
        return name;
    }

    /// <summary>The number of times that a writer or a rotation has read a log file.</summary>
    public int LogReads { get; set; }

    /// <summary>Where a new writer continues, as <see cref="BackupFolder.EndsOfLog"/> finds it.</summary>
    public LogEnds EndsAt(long utcMs) =>
        LogEnds.From(Named(LogFile.Extension), ReadLog, Backups, $"raft-{utcMs + 1:D15}", shards: 1);

    /// <summary>Deletes what a new backup replaces, as <see cref="BackupFolder.Trim"/> does.</summary>
    public void Trim(string newest, int keep)
    {
        var latest = Backups.Find(one => one.Name == newest)!;
        BackupRotation.Obsolete(latest, Backups, keep).ToList().ForEach(one => Bytes.Remove(one.Name));
        BackupRotation.ObsoleteLogs(latest, Backups, keep, Named(LogFile.Extension), ReadLog).ToList()
            .ForEach(name => Bytes.Remove(name));
    }

    /// <summary>Rolls a history forward, as the commands do.</summary>
    public RolledTables RollTo(GroupHistory history, RestorePoint point)
    {
        var (shard, index) = (history.Shards[0], history.IndexesAt(point)[0]);
        var tables = new RolledTables(shard, shard.BackupUpTo(index), Files);
        tables.RollTo(index);
        return tables;
    }

    /// <summary>Takes back the chosen commands after an index, as <c>raft undo</c> does.</summary>
    public List<(UndoStep Step, List<Correction> Lines)> Undo(
        ShardHistory shard, long since, Predicate<LoggedCommand> isChosen, bool hasSuccessor = false)
    {
        using var plan = new UndoPlan(null) { HasSuccessor = hasSuccessor };
        using var tables = new RolledTables(shard, shard.BackupUpTo(since), Files);
        tables.RollTo(since);
        tables.RollTo(shard.LastIndex, command => plan.Add(command, isChosen(command)));
        return [.. plan.Steps(tables, shard).Select(step => (step, new[] { step.Line }.OfType<Correction>().ToList()))];
    }

    private LogFile ReadLog(string name)
    {
        LogReads++;
        return LogFile.Read(Files.Open(name), name);
    }

    private IEnumerable<string> Named(string extension) =>
        Bytes.Keys.Where(name => name.EndsWith(extension, StringComparison.Ordinal));
}
