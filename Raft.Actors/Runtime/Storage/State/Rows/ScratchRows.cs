namespace Raft.Actors.Storage.State;

/// <summary>
/// Rows that nobody keeps, as in the plan of an undo. They move to a folder of their own as they grow, or stay in
/// memory if there is no place for one.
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

    public ref THead Head => ref _rows.Rows.Head;

    /// <summary>Deletes the rows that a crash has left in a folder.</summary>
    public static void Delete(string parent)
    {
        if (Directory.Exists(FolderIn(parent)))
            DurableFile.DeleteFolder(FolderIn(parent));
    }

    /// <summary>Adds a row whose key is new.</summary>
    public void Add(Row row) => _rows.Rows.Put(row);

    /// <summary>Replaces all rows by those of a whole image.</summary>
    public void Restore(Stream image) => _rows.Restore(image, ++_commits);

    public Machines.IMachineImage Capture() => _rows.Capture();

    /// <inheritdoc cref="RowStore{THead}.Replace"/>
    public Row? Put(Row row) => _rows.Rows.Replace(row);

    /// <inheritdoc cref="RowStore{THead}.Erase"/>
    public void Erase(ErasedRange range)
    {
        _rows.Rows.Erase(range);
        Spill();
    }

    /// <summary>Frees the memory if there are enough changes.</summary>
    public void Spill()
    {
        if (_rows.UncommittedBytes > MostInMemory)
            Save();
    }

    /// <summary>Frees the memory now.</summary>
    public void Save() => _rows.CaptureChanges(++_commits)?.Commit();

    public void Dispose()
    {
        _rows.Dispose();
        if (_parent is not null)
            Delete(_parent);
    }

    private static string FolderIn(string parent) => Path.Combine(parent, "dry-run");
}
