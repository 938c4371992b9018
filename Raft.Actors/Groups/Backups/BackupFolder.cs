using System.Globalization;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Backups;

/// <summary>A folder of backups, for a schedule and for <c>raft backup --keep</c>.</summary>
/// <param name="path">The folder.</param>
/// <param name="keep">How many are kept.</param>
/// <param name="group">The embedded group, whose name ends that of each file; null for the store.</param>
internal sealed class BackupFolder(string path, int keep, string? group = null)
{
    private const string Start = "raft-????????T?????????Z", Extension = ".raft";
    private const string TimeFormat = "'raft-'yyyyMMdd'T'HHmmssfff'Z'";

    private readonly string _end = group is null ? Extension : $"-{group}{Extension}";

    /// <summary>The path of a new backup. This creates the folder.</summary>
    public string Next(DateTimeOffset now)
    {
        DurableFile.MakeFolder(path, isPrivate: false);
        DurableFile.DeleteAbandoned(Path.Combine(path, Start + _end));
        return Path.Combine(path, now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + _end);
    }

    /// <summary>Deletes the backups that a new one replaces. A file that is no backup stays.</summary>
    /// <param name="newest">The file that was just verified and stored.</param>
    /// <returns>The number of backups of other histories.</returns>
    public int Trim(string newest)
    {
        if (Read(newest) is not { } latest)
            return 0;
        var all = Backups().ToList();
        foreach (var backup in BackupRotation.Obsolete(latest, all, keep))
            File.Delete(Path.Combine(path, backup.Name));
        return all.Count(other => !BackupRotation.HaveOneHistory(latest, other)
            && other.Name.EndsWith(_end, StringComparison.Ordinal));
    }

    /// <summary>Deletes the backups above the number to keep, without a new one.</summary>
    /// <param name="counts">Selects the backups of one history by their first record.</param>
    /// <param name="verify">Gets the latest one, and throws if that cannot replace the others.</param>
    public void TrimSurplus(Predicate<LedgerSnapshot> counts, Action<Stream> verify)
    {
        var all = BackupRotation.LatestFirst(Backups().Where(backup => counts(backup.Records[0])));
        if (all.Count <= keep)
            return;
        using var latest = File.OpenRead(Path.Combine(path, all[0].Name));
        verify(latest);
        Trim(latest.Name);
    }

    /// <summary>The latest time in the name of a backup, or null.</summary>
    /// <param name="now">The present time. A later one is from a wrong clock, and does not count.</param>
    /// <param name="counts">Selects the backups by their first record.</param>
    public DateTimeOffset? LastTime(DateTimeOffset now, Predicate<LedgerSnapshot> counts) =>
        Backups().Where(backup => counts(backup.Records[0])).Select(TimeOf).Where(time => time <= now).Max();

    // The backups of a group that version 0.4.0 has written lack its name.
    private IEnumerable<BackupFile> Backups() => Directory.EnumerateFiles(path, Start + _end)
        .Union(Directory.EnumerateFiles(path, Start + Extension)).Select(Read).OfType<BackupFile>();

    private static DateTimeOffset? TimeOf(BackupFile backup) => DateTimeOffset.TryParseExact(
        backup.Name.AsSpan(0, Math.Min(Start.Length, backup.Name.Length)), TimeFormat, CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    private static BackupFile? Read(string file) =>
        RecordsOf(file) is { } records ? new(Path.GetFileName(file), records, File.GetLastWriteTimeUtc(file)) : null;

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
