using System.Globalization;
using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Host.Cli;

/// <summary>
/// A folder of backups. Each is named by its time, but a clock may be wrong, and a node may be behind: the term and the
/// index in a file say which backup is later.
/// </summary>
/// <param name="path">The folder.</param>
/// <param name="keep">How many are kept.</param>
internal sealed class BackupFolder(string path, int keep)
{
    private const string Pattern = "raft-????????T?????????Z.raft";

    /// <summary>The name of a backup that is made now.</summary>
    public string Next()
    {
        Directory.CreateDirectory(path);
        var now = DateTime.UtcNow.ToString("yyyyMMdd'T'HHmmssfff'Z'", CultureInfo.InvariantCulture);
        return Path.Combine(path, $"raft-{now}.raft");
    }

    /// <summary>
    /// Keeps the new backup and the latest of those before it, and deletes the earlier ones. Other files stay and do
    /// not count: a backup that is ahead of the new one, and a file that is not a readable backup.
    /// </summary>
    /// <param name="newest">The file that was just written.</param>
    public void Trim(string newest)
    {
        if (HeaderOf(newest) is not { } latest)
            return;
        var earlier = Directory.EnumerateFiles(path, Pattern)
            .Where(file => Path.GetFileName(file) != Path.GetFileName(newest))
            .Select(file => (File: file, Header: HeaderOf(file)))
            .Where(backup => backup.Header is { } header && Follows(latest, header))
            .OrderByDescending(backup => (backup.Header!.Term, backup.Header.Index))
            .ThenByDescending(backup => backup.File, StringComparer.Ordinal);
        foreach (var (file, _) in earlier.Skip(keep - 1).ToList())
            File.Delete(file);
    }

    /// <summary>
    /// A restore sets the index back, but takes its term from the time. So the term also orders two restores of one
    /// backup, which have the same epoch. Without a restore or a recovery, a lower index in a later term is that of
    /// nodes that started empty by mistake. Their backups must not replace those with the data.
    /// </summary>
    private static bool Follows(SnapshotHeader next, SnapshotHeader before)
    {
        var epoch = next.Configuration.Epoch;
        return next.Index >= before.Index
            ? next.Term >= before.Term
            : next.Term > before.Term && epoch != ClusterConfiguration.FirstEpoch(epoch);
    }

    private static SnapshotHeader? HeaderOf(string file)
    {
        try
        {
            using var backup = File.OpenRead(file);
            return Backup.HeaderOf(backup);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or InvalidDataException)
        {
            return null;
        }
    }
}
