using System.Globalization;
using Raft.Actors.Security;

namespace Raft.Actors.Store.Disk;

/// <summary>
/// The files of a store. A new whole state gets a new file, and the old one is deleted when the new one is complete.
/// </summary>
/// <param name="folder">The folder. It may not exist.</param>
/// <param name="memoryBytes">The memory for the state. A part of it is for pages of the file.</param>
internal sealed class StoreFolder(string folder, long memoryBytes)
{
    private const string Prefix = "store-", Ending = ".db";
    private const int CacheShare = 4;

    private int _last;

    /// <summary>Opens the last whole state, or returns null if there is none.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public IStoreDisk? Open()
    {
        if (!Directory.Exists(folder))
            return null;
        SqliteStore? found = null;
        foreach (var number in Numbers().OrderDescending())
        {
            if (found is null)
            {
                _last = Math.Max(_last, number);
                found = SqliteStore.Open(PathOf(number), memoryBytes / CacheShare);
                if (found.Head is not null)
                    continue;
                found.Dispose();
                found = null;
            }

            Delete(number);
        }

        return found;
    }

    /// <summary>Creates an empty store. Other users of the machine cannot read it.</summary>
    public IStoreDisk Create()
    {
        OwnFile.MakeFolder(folder);
        Delete(++_last);
        OwnFile.Open(PathOf(_last), FileMode.CreateNew).Dispose();      // SQLite gives its other files the same mode
        return SqliteStore.Open(PathOf(_last), memoryBytes / CacheShare, isNew: true);
    }

    /// <summary>Deletes all files but the last one.</summary>
    /// <param name="isLastUsed">Whether the last one stays.</param>
    public void DeleteOld(bool isLastUsed)
    {
        foreach (var number in Directory.Exists(folder) ? Numbers() : [])
        {
            if (number != _last || !isLastUsed)
                Delete(number);
        }
    }

    private List<int> Numbers() =>
    [
        .. Directory.GetFiles(folder, $"{Prefix}*{Ending}")
            .Select(path => Path.GetFileName(path)[Prefix.Length..^Ending.Length])
            .Where(name => int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            .Select(name => int.Parse(name, CultureInfo.InvariantCulture)),
    ];

    private string PathOf(int number) =>
        Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number}{Ending}"));

    private void Delete(int number)
    {
        try
        {
            foreach (var part in new[] { "-wal", "-shm", "" })
                File.Delete(PathOf(number) + part);
        }
        catch (IOException)
        {
            // Windows does not delete a file that a view still reads. The next start deletes it.
        }
    }
}
