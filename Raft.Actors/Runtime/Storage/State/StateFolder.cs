using System.Globalization;

namespace Raft.Actors.Storage.State;

/// <summary>
/// The files of a state machine. A new whole state gets a new file. No file is deleted before the caller knows that the
/// latest snapshot does not need it.
/// </summary>
/// <param name="folder">The folder. It may not exist.</param>
/// <param name="prefix">The beginning of the names.</param>
/// <param name="open">Opens a path.</param>
internal class StateFolder<TFile>(string folder, string prefix, Func<string, TFile> open)
    where TFile : class, IStateFile
{
    private const string Ending = ".db";

    private int _highest;                       // a deleted file can still be open, so its number is not used again
    private int _opened;

    /// <summary>Opens and verifies the last whole state, or returns null if there is none.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public TFile? Open()
    {
        foreach (var number in Numbers(Ending).OrderDescending())
        {
            _highest = Math.Max(_highest, number);
            var found = open(PathOf(number));
            try
            {
                if (found.Position == 0)
                    continue;
                found.VerifyAtStart();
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
    /// Creates an empty file in the place of all others: the latest snapshot must have the whole state. Other users of
    /// the machine cannot read it.
    /// </summary>
    public TFile Create()
    {
        Clear();
        DurableFile.MakeFolder(folder);
        Delete(_opened = ++_highest);
        DurableFile.Create(PathOf(_opened));    // SQLite gives its other files the same mode
        return open(PathOf(_opened));
    }

    /// <summary>Deletes all files but the one that was opened or created last.</summary>
    public void DeleteOthers() => Numbers().FindAll(number => number != _opened).ForEach(Delete);

    /// <summary>Deletes all files.</summary>
    public void Clear() => Numbers().ForEach(Delete);

    /// <summary>Includes the states of which only a companion is left: 0.6.0 deletes no saved checksums.</summary>
    private List<int> Numbers(string ending = Ending + "*") => !Directory.Exists(folder) ? [] :
    [
        .. Directory.GetFiles(folder, $"{prefix}*{ending}")
            .Select(path => Path.GetFileNameWithoutExtension(path)[prefix.Length..]).Distinct()
            .Where(name => int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            .Select(name => int.Parse(name, CultureInfo.InvariantCulture)),
    ];

    private string PathOf(int number) =>
        Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{prefix}{number}{Ending}"));

    private void Delete(int number)
    {
        try
        {
            DurableFile.Delete(SavedChecksums.PathOf(PathOf(number)));
            SqliteFile.Delete(PathOf(number));
        }
        catch (IOException)
        {
            // Windows does not delete a file that a view still reads. The next start deletes it.
        }
    }
}
