using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>A backup in a folder.</summary>
/// <param name="Name">The name of its file.</param>
/// <param name="Records">Its record, or one for each shard of a set.</param>
/// <param name="WrittenAt">Its time in the file system.</param>
internal sealed record BackupFile(string Name, IReadOnlyList<LedgerSnapshot> Records, DateTime WrittenAt)
{
    /// <summary>Whether a release may have changed its past.</summary>
    public bool IsSuspect => Records.Any(record => record.IsSuspect);
}

/// <summary>
/// Chooses the backups that a new one replaces. Each is named by its time, but a clock may be wrong, and a node may be
/// behind: the term and the index in a file say which backup is later. The backup of a set is earlier only if that
/// holds for every shard.
/// </summary>
internal static class BackupRotation
{
    /// <summary>Orders backups of the same state. Otherwise two writers would delete each other's files.</summary>
    private static readonly Comparer<BackupFile> ByFile = Comparer<BackupFile>.Create((one, other) =>
        one.WrittenAt == other.WrittenAt
            ? string.CompareOrdinal(one.Name, other.Name)
            : one.WrittenAt.CompareTo(other.WrittenAt));

    /// <summary>
    /// The backups to delete. One that is ahead of the new one, or of another history, stays and does not count.
    /// While the new ones are suspect, the latest sound one stays too.
    /// </summary>
    /// <param name="newest">The backup that has just been verified and stored.</param>
    /// <param name="all">The backups in its folder.</param>
    /// <param name="keep">How many stay, including the new one.</param>
    /// <param name="every">
    /// The schedule's interval if it has a log backup. Each gap in that causes an extra backup, which then replaces the
    /// one that had a successor soonest. Otherwise a runaway job would rotate away all that is from before it.
    /// </param>
    public static IEnumerable<BackupFile> Obsolete(
        BackupFile newest, IEnumerable<BackupFile> all, int keep, TimeSpan every = default)
    {
        var earlier = LatestFirst(all.Where(
            backup => backup.Name != newest.Name && HaveOneHistory(newest, backup) && IsLater(newest, backup)));
        var sound = newest.IsSuspect ? earlier.Find(backup => !backup.IsSuspect) : null;
        var isExtra = earlier.ElementAtOrDefault(keep - 1)?.Records[0].TakenMs is > 0 and var oldestMs
            && newest.Records[0].TakenMs - oldestMs is > 0 and var ageMs
            && ageMs < (keep - 0.5) * every.TotalMilliseconds;
        var replaced = !isExtra ? earlier.Skip(keep - 1).Take(1) : earlier.Take(keep).Zip(earlier.Prepend(newest))
            .OrderBy(two => two.Second.Records[0].TakenMs - two.First.Records[0].TakenMs).Select(two => two.First)
            .Take(1);
        return replaced.Concat(earlier.Skip(keep)).Where(backup => backup != sound);
    }

    /// <summary>
    /// The log files to delete: those of the newest backup's history that end before all its remaining backups. A
    /// later file without entries stays too, because it proves a time. After the restore of one shard, the others still
    /// need their log since the earlier backups, until there are as many new ones as are kept.
    /// </summary>
    /// <param name="newest">The backup that has just been verified and stored.</param>
    /// <param name="remaining">The backups that stay in its folder.</param>
    /// <param name="keep">How many backups of one history stay.</param>
    /// <param name="names">The names of the log files in that folder.</param>
    /// <param name="read">Reads one of them, or returns null. On a file server each call takes its time.</param>
    public static IEnumerable<string> ObsoleteLogs(
        BackupFile newest, List<BackupFile> remaining, int keep, IEnumerable<string> names,
        Func<string, LogFile?> read)
    {
        var kept = remaining.Where(backup => HaveOneHistory(newest, backup)).Append(newest)
            .DistinctBy(backup => backup.Name).ToList();
        var earlier = remaining.Where(_ => kept.Count < keep).SelectMany(backup => backup.Records).ToList();
        var oldestName = kept.Select(backup => backup.Name).Min(StringComparer.Ordinal);
        var oldest = newest.Records.Select((record, shard) => StoredBackup.CursorOf(record) with
        {
            Index = kept.Select(backup => backup.Records[shard])
                .Concat(earlier.Where(other => HaveOneHistory(record, other))).Min(one => one.Snapshot.Index),
        }).ToList();

        // A file that is named between the backups that stay is needed, or else a later rotation finds it.
        return from name in names
               let isEarlier = string.CompareOrdinal(name, oldestName) < 0
               where isEarlier || string.CompareOrdinal(name, newest.Name) > 0
               let log = read(name)
               where log is not null && log.Sections.All(section =>
                   oldest.ElementAtOrDefault(section.Shard) is var first && section.History == first.History
                   && section.Last <= first.Index)
               // A name has the time of a clock that may have been wrong, so it decides only if no entry does.
               where isEarlier || log.Sections.Any(section => section.Last < oldest[section.Shard].Index)
               select name;
    }

    /// <summary>Sorts the backups of one history.</summary>
    public static List<BackupFile> LatestFirst(IEnumerable<BackupFile> backups) =>
    [
        .. backups.OrderByDescending(backup => Sum(backup.Records, header => header.Term))
            .ThenByDescending(backup => Sum(backup.Records, header => header.Index))
            .ThenByDescending(backup => backup, ByFile),
    ];

    public static bool HaveOneHistory(BackupFile next, BackupFile before) =>
        next.Records.Count == before.Records.Count && InEachShard(next, before, HaveOneHistory);

    private static bool IsLater(BackupFile one, BackupFile other) => InEachShard(one, other, IsNotBehind)
        && (!InEachShard(other, one, IsNotBehind) || ByFile.Compare(one, other) > 0);

    private static bool InEachShard(
        BackupFile first, BackupFile second, Func<LedgerSnapshot, LedgerSnapshot, bool> holds) =>
        first.Records.Zip(second.Records).All(pair => holds(pair.First, pair.Second));

    private static bool IsNotBehind(LedgerSnapshot next, LedgerSnapshot before) =>
        before.Snapshot.Index <= next.Snapshot.Index && before.Snapshot.Term <= next.Snapshot.Term;

    // After a restore, the indexes of a thousand shards can add up to more than a long.
    private static decimal Sum(IEnumerable<LedgerSnapshot> records, Func<SnapshotHeader, long> part) =>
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
}
