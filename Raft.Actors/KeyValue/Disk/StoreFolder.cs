using System.Globalization;
using Raft.Actors.Security;

namespace Raft.Actors.Store.Disk;

/// <summary>
/// The files of a store. A new whole state gets a new file. No file is deleted before the caller knows that the latest
/// snapshot does not need it.
/// </summary>
/// <param name="folder">The folder. It may not exist.</param>
/// <param name="memoryBytes">The memory for the state. A part of it is for pages of the file.</param>
internal sealed class StoreFolder(string folder, long memoryBytes)
{
    private const string Prefix = "store-", Ending = ".db";
    private const int CacheShare = 4;

    private int _highest;                       // a deleted file can still be open, so its number is not used again
    private int _opened;

    /// <summary>Opens and verifies the last whole state, or returns null if there is none.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public IStoreDisk? Open()
    {
        foreach (var number in Numbers().OrderDescending())
        {
            _highest = Math.Max(_highest, number);
            var found = SqliteStore.Open(PathOf(number), memoryBytes / CacheShare);
            try
            {
                if (found.Head is null)
                    continue;
                found.Verify();
                _opened = number;
                return found;
            }
            finally
            {
                if (_opened != number)
                    found.Dispose();
            }
        }

        return null;
    }

    /// <summary>
    /// Creates an empty store in the place of all others: the latest snapshot must have the whole state. Other users of
    /// the machine cannot read it.
    /// </summary>
    public IStoreDisk Create()
    {
        Clear();
        OwnFile.MakeFolder(folder);
        Delete(_opened = ++_highest);
        OwnFile.Open(PathOf(_opened), FileMode.CreateNew).Dispose();    // SQLite gives its other files the same mode
        return SqliteStore.Open(PathOf(_opened), memoryBytes / CacheShare, isNew: true);
    }

    /// <summary>Deletes all files but the one that was opened or created last.</summary>
    public void DeleteOthers() => Numbers().FindAll(number => number != _opened).ForEach(Delete);

    /// <summary>Deletes all files.</summary>
    public void Clear() => Numbers().ForEach(Delete);

    private List<int> Numbers() => !Directory.Exists(folder) ? [] :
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
