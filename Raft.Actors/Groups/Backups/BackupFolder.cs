using System.Globalization;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Backups;

/// <summary>A folder of backups, for a schedule and for <c>raft backup --keep</c>.</summary>
/// <param name="path">The folder.</param>
/// <param name="keep">How many are kept.</param>
/// <param name="group">The embedded group, whose name ends that of each file; null for the store.</param>
internal sealed class BackupFolder(string path, int keep, string? group = null)
{
    private const string Start = "raft-????????T?????????Z", Extension = StoredBackup.Extension;
    private const string TimeFormat = "'raft-'yyyyMMdd'T'HHmmssfff'Z'";

    private readonly string _label = group is null ? "" : $"-{group}";

    /// <summary>See <see cref="BackupRotation.Obsolete"/>.</summary>
    public TimeSpan Every { get; init; }

    /// <summary>The name of the schedule that writes to it.</summary>
    public string Schedule { get; init; } = ScheduleMark.OfNodes;

    public ScheduleMark Mark => new(path, _label, Schedule);

    /// <summary>The path of a new backup or log file. This creates the folder.</summary>
    public string Next(DateTimeOffset now, string extension = Extension)
    {
        var end = _label + extension;
        DurableFile.MakeFolder(path, isPrivate: false);
        DurableFile.DeleteAbandoned(Path.Combine(path, Start + end));
        return Path.Combine(path, StartOfName(now) + end);
    }

    /// <summary>Deletes the backups that a new one replaces, and then their log files. Any other file stays.</summary>
    /// <param name="newest">The file that was just verified and stored.</param>
    /// <returns>The number of backups of other histories.</returns>
    /// <exception cref="IOException">The folder has a <see cref="ScheduleMark.Conflict"/>.</exception>
    public int Trim(string newest)
    {
        if (Mark.Conflict is { } conflict)
            throw new IOException(conflict);
        if (Read(newest) is not { } latest)
            return 0;
        var all = Backups().ToList();
        var obsolete = BackupRotation.Obsolete(latest, all, keep, Every).ToList();
        obsolete.ForEach(backup => File.Delete(Path.Combine(path, backup.Name)));
        var remaining = all.Except(obsolete).ToList();
        foreach (var log in BackupRotation.ObsoleteLogs(latest, remaining, keep, Names().Logs, ReadLog))
            File.Delete(Path.Combine(path, log));
        return all.Count(other => !BackupRotation.HaveOneHistory(latest, other)
            && other.Name.EndsWith(_label + Extension, StringComparison.Ordinal));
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

    /// <summary>The names of its full backups and of its log files, each in their order. It lists it once.</summary>
    public (List<string> Backups, List<string> Logs) Names()
    {
        var all = Directory.Exists(path) ? Directory.GetFiles(path, $"{Start}{_label}{Extension}*") : [];
        return (Ending(Extension), Ending(LogFile.Extension));

        List<string> Ending(string extension) =>
        [
            .. all.Where(file => file.EndsWith(_label + extension, StringComparison.Ordinal))
                .Select(Path.GetFileName).OfType<string>().Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>How far the log backup in this folder has come.</summary>
    public LogEnds EndsOfLog(List<string> logs, DateTimeOffset now, int shards) =>
        LogEnds.From(logs, ReadLog, Directory.Exists(path) ? Backups() : [], StartOfName(now), shards);

    private static string StartOfName(DateTimeOffset time) =>
        time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    private LogFile? ReadLog(string name) => Read(Path.Combine(path, name), stream => LogFile.Read(stream, name));

    // The backups of a group that version 0.4.0 has written lack its name.
    private IEnumerable<BackupFile> Backups() => Directory.EnumerateFiles(path, Start + _label + Extension)
        .Union(Directory.EnumerateFiles(path, Start + Extension)).Select(Read).OfType<BackupFile>();

    private static DateTimeOffset? TimeOf(BackupFile backup) => DateTimeOffset.TryParseExact(
        backup.Name.AsSpan(0, Math.Min(Start.Length, backup.Name.Length)), TimeFormat, CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    private static BackupFile? Read(string file) => Read(file, stream => new BackupFile(
        Path.GetFileName(file), [.. StoredBackup.AllIn(stream, file).Select(part => part.Record)],
        File.GetLastWriteTimeUtc(file)));

    /// <summary>Returns null for a file that is damaged, or of another kind.</summary>
    private static T? Read<T>(string file, Func<Stream, T> read)
        where T : class
    {
        try
        {
            using var stream = File.OpenRead(file);
            return read(stream);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or InvalidDataException)
        {
            return null;
        }
    }
}
