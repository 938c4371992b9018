using System.Globalization;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Host.Cli;

/// <summary>
/// A folder of backups. Each is named by its time, but a clock may be wrong, and a node may be behind: the term and the
/// index in a file say which backup is later. The backup of a set is earlier only if that holds for every shard.
/// </summary>
/// <param name="path">The folder.</param>
/// <param name="keep">How many are kept.</param>
/// <param name="group">The embedded group, whose name ends that of each file; null for the store.</param>
internal sealed class BackupFolder(string path, int keep, string? group = null)
{
    private const string Start = "raft-????????T?????????Z", Extension = ".raft";

    private readonly string _end = group is null ? Extension : $"-{group}{Extension}";

    /// <summary>The name of a backup that is made now.</summary>
    public string Next()
    {
        DurableFile.MakeFolder(path, isPrivate: false);
        DurableFile.DeleteAbandoned(Path.Combine(path, Start + _end));
        var now = DateTime.UtcNow.ToString("yyyyMMdd'T'HHmmssfff'Z'", CultureInfo.InvariantCulture);
        return Path.Combine(path, $"raft-{now}{_end}");
    }

    /// <summary>
    /// Keeps the new backup and the latest of those before it, and deletes the earlier ones. Other files stay and do
    /// not count: a backup that is ahead of the new one or of another history, and a file that is no backup.
    /// </summary>
    /// <param name="newest">The file that was just written.</param>
    /// <returns>The number of backups of other histories.</returns>
    public int Trim(string newest)
    {
        if (RecordsOf(newest) is not { } latest)
            return 0;
        // The backups of a group that version 0.4.0 has written lack its name.
        var isOurs = Directory.EnumerateFiles(path, Start + _end)
            .Union(Directory.EnumerateFiles(path, Start + Extension))
            .Where(file => Path.GetFileName(file) != Path.GetFileName(newest))
            .Select(file => (File: file, Records: RecordsOf(file)!))
            .Where(backup => backup.Records is not null)
            .ToLookup(backup => backup.Records.Count == latest.Count
                && latest.Zip(backup.Records, HaveOneHistory).All(Holds));
        var earlier = isOurs[true]
            .Where(backup => latest.Zip(backup.Records, IsNotBehind).All(Holds))
            .OrderByDescending(backup => Sum(backup.Records, header => header.Term))
            .ThenByDescending(backup => Sum(backup.Records, header => header.Index))
            .ThenByDescending(backup => backup.File, StringComparer.Ordinal);
        foreach (var (file, _) in earlier.Skip(keep - 1))
            File.Delete(file);
        return isOurs[false].Count(other => other.File.EndsWith(_end, StringComparison.Ordinal));

        static bool Holds(bool ofShard) => ofShard;
    }

    private static bool IsNotBehind(LedgerSnapshot next, LedgerSnapshot before) =>
        before.Snapshot.Index <= next.Snapshot.Index && before.Snapshot.Term <= next.Snapshot.Term;

    // After a restore, the indexes of a thousand shards can add up to more than a long.
    private static decimal Sum(List<LedgerSnapshot> records, Func<SnapshotHeader, long> part) =>
        records.Sum(record => (decimal)part(record.Snapshot));

    /// <summary>
    /// A restore and a recovery begin a new history, and the earlier backups may have the only copy of the writes that
    /// were given up. A backup of an earlier version has no identity, but the disks of its members tell the same.
    /// </summary>
    private static bool HaveOneHistory(LedgerSnapshot next, LedgerSnapshot before)
    {
        if (next.Bootstrap.ClusterId != before.Bootstrap.ClusterId
            || next.Snapshot.Configuration.Epoch != before.Snapshot.Configuration.Epoch)
            return false;
        if (next.History is not null && before.History is not null)
            return next.History == before.History;
        return !DisksOf(before).Any() || DisksOf(before).Intersect(DisksOf(next)).Any();

        static IEnumerable<long> DisksOf(LedgerSnapshot backup) =>
            backup.Snapshot.Configuration.Members.Values.Select(member => member.Incarnation).Where(disk => disk != 0);
    }

    /// <summary>The record of a backup, or one for each shard of a set; null for any other file.</summary>
    private static List<LedgerSnapshot>? RecordsOf(string file)
    {
        try
        {
            using var backup = File.OpenRead(file);
            return SetBackup.Begins(backup)
                ? [.. SetBackup.Open(backup).Parts.Select(part => part.Record)]
                : [Backup.RecordOf(backup)];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or InvalidDataException)
        {
            return null;
        }
    }
}
