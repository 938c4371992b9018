namespace Raft.Actors.Storage.State;

/// <summary>
/// Decides at a start which file has the state of the latest snapshot. A crash can have come before, during or after
/// the commit of that snapshot, so the file that is found may have its state already. Other files are deleted only
/// when the state is open.
/// </summary>
/// <param name="folder">The files. The last whole state is opened and verified at once.</param>
internal sealed class StateOpener<TFile>(StateFolder<TFile> folder) : IDisposable
    where TFile : class, IStateFile
{
    private TFile? _found = folder.Open();

    /// <summary>The position of the state that was found, or 0. It is 0 once the node has restored a state.</summary>
    public long Position => _found?.Position ?? 0;

    /// <summary>Opens the state of a snapshot that has only changes.</summary>
    /// <param name="index">The position of the snapshot.</param>
    /// <param name="commit">
    /// Reads the changes and commits them, unless the disk has them. It gets the file for the position to which they
    /// belong.
    /// </param>
    /// <param name="use">Gets the file with the state, and owns it unless it throws.</param>
    public void Resume(long index, Action<Func<long, TFile>> commit, Action<TFile> use)
    {
        var file = Take();
        try
        {
            if (file?.Position != index)
                commit(FileAt);
            use(file!);
        }
        catch
        {
            file?.Dispose();
            throw;
        }

        folder.DeleteOthers();

        TFile FileAt(long since)
        {
            if (since == 0)
            {
                file?.Dispose();
                file = folder.Create();
            }

            return file?.Position == since
                ? file
                : throw new InvalidDataException(
                    $"The changes belong to position {since}, but the disk has another state.");
        }
    }

    /// <summary>The file that has the state of a whole image already, or null if the image must be read.</summary>
    /// <param name="index">The position of the image.</param>
    /// <param name="isWanted">Whether the state shall stay on the disk.</param>
    public TFile? TakeAt(long index, Func<TFile, bool> isWanted)
    {
        if (_found?.Position != index || !isWanted(_found))
        {
            Dispose();
            return null;
        }

        folder.DeleteOthers();
        return Take();
    }

    public void Dispose() => Take()?.Dispose();

    private TFile? Take() => Interlocked.Exchange(ref _found, null);
}
