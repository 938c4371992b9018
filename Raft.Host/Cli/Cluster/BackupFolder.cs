using System.Globalization;
using Raft.Actors.Client;

namespace Raft.Host.Cli;

/// <summary>
/// A folder of backups. Each is named by its time, but a clock may be wrong, and a node may be behind: the index in a
/// file says which backup has more.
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
    /// Keeps the new backup and the best of the others, and deletes the rest. A backup with a higher index than the new
    /// one always stays, and so does a file that is not a readable backup.
    /// </summary>
    /// <param name="newest">The file that was just written.</param>
    public void Trim(string newest)
    {
        var upTo = IndexOf(newest);
        var others = Directory.EnumerateFiles(path, Pattern)
            .Where(file => Path.GetFileName(file) != Path.GetFileName(newest))
            .Select(file => (File: file, Index: IndexOf(file)))
            .Where(backup => backup.Index is not null)
            .OrderByDescending(backup => backup.Index)
            .ThenByDescending(backup => backup.File, StringComparer.Ordinal);
        foreach (var (file, index) in others.Skip(keep - 1).ToList())
        {
            if (index <= upTo)
                File.Delete(file);
        }
    }

    private static long? IndexOf(string file)
    {
        try
        {
            using var backup = File.OpenRead(file);
            return Backup.IndexOf(backup);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or InvalidDataException)
        {
            return null;
        }
    }
}
