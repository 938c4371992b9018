namespace Raft.Actors.Storage.State;

/// <summary>
/// Rows for a rehearsal, which nobody keeps. They move to a folder of their own as they grow, or stay in memory if
/// there is no place for one.
/// </summary>
internal sealed class ScratchRows<THead> : IDisposable
    where THead : struct, IRowHead<THead>
{
    private const long MostInMemory = 16 << 20;

    private readonly DurableRows<THead> _rows = new();
    private readonly string? _parent;
    private long _commits;

    /// <param name="parent">The folder that gets theirs, or null.</param>
    public ScratchRows(string? parent)
    {
        if ((_parent = parent) is null)
            return;
        Delete(parent!);
        _rows.Open(FolderIn(parent!));
    }

    public RowView<THead> View => _rows.Rows.View;

    /// <summary>Deletes the rows that a crash has left in a folder.</summary>
    public static void Delete(string parent)
    {
        if (Directory.Exists(FolderIn(parent)))
            DurableFile.DeleteFolder(FolderIn(parent));
    }

    /// <summary>Adds a row whose key is new.</summary>
    public void Add(Row row) => _rows.Rows.Put(row);

    /// <summary>Adds, replaces or deletes a row.</summary>
    public void Put(Row row)
    {
        var old = View.Find(row);
        if (!row.IsDeleted)
            _rows.Rows.Put(row, old);
        else if (old is not null)
            _rows.Rows.Remove(old);
    }

    /// <summary>Frees the memory if there are enough changes.</summary>
    public void Spill()
    {
        if (_rows.UncommittedBytes > MostInMemory)
            _rows.CaptureChanges(++_commits)!.Commit();
    }

    public void Dispose()
    {
        _rows.Dispose();
        if (_parent is not null)
            Delete(_parent);
    }

    private static string FolderIn(string parent) => Path.Combine(parent, "dry-run");
}
