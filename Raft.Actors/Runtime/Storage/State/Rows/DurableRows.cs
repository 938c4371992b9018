using Raft.Actors.Machines;
using Raft.Actors.Memory;

namespace Raft.Actors.Storage.State;

/// <summary>
/// The files, snapshots and restores of a state that consists of rows: see <see cref="IDurableStateMachine"/>, whose
/// methods it has. Without a folder, all rows stay in memory.
/// </summary>
internal sealed class DurableRows<THead> : IDisposable
    where THead : struct, IRowHead<THead>
{
    private const long LoadStepBytes = 32 << 20;

    private StateFolder<RowFile<THead>>? _folder;
    private StateOpener<RowFile<THead>>? _opener;

    /// <summary>The present rows. A restore replaces this object.</summary>
    public RowStore<THead> Rows { get; private set; } = new();

    public long UncommittedBytes => _folder is null ? 0 : Rows.UncommittedBytes;

    public MachineMemory Memory => _folder is null ? new(Rows.MemoryBytes) : new(0, Changes: Rows.MemoryBytes);

    public long Open(string folder) => (_opener = new(_folder = RowFile<THead>.FolderAt(folder))).Position;

    public IStateChanges? CaptureChanges(long index) => _folder is null ? null : Rows.Capture(index, _folder);

    public IMachineImage Capture()
    {
        var view = Rows.Open();
        return new WholeImage(view.Disk, () => view);
    }

    public IMachineView OpenView()
    {
        var reader = Rows.File!.OpenView();
        return new WholeImage(reader, reader.View<THead>);
    }

    public void Resume(Stream changes, long index) => _opener!.Resume(
        index,
        fileAt => RowImage<THead>.Read(changes, read => fileAt(read.Since).Commit(read, index)),
        file => Rows = new RowStore<THead>(file));

    public void Restore(Stream image, long index)
    {
        Rows.Dispose();                        // the image is durable, and its file needs the room
        if (_opener?.TakeAt(index, _ => true) is { } found)
            Own(found, () => { });
        else
            RowImage<THead>.Read(image, read => Load(read, index));
    }

    public byte[]? Scrub(byte[] from, long maxBytes)
    {
        using var reader = Rows.File?.OpenView();
        var place = new CompactReader(from);    // without bytes it gives the first key
        var start = Row.Key(THead.Layout.Tables[place.Byte()], place.Blob(), place.Number());
        var rows = THead.Layout.Tables.Skip(start.Table.Number + 1).Select(table => Row.Key(table)).Prepend(start)
            .SelectMany(key => reader?.From(key, Row.Forward) ?? []);
        return rows.FirstOrDefault(row => (maxBytes -= row.Sum.Bytes) <= 0) is { } last
            ? new CompactWriter().Byte(last.Table.Number).Blob(last.Name.Span).Number(last.Number + 1).Written.ToArray()
            : null;
    }

    public void Dispose()
    {
        _opener?.Dispose();
        Rows.Dispose();
    }

    private void Load(RowImage<THead> image, long index)
    {
        if (image.Since != 0)
            throw new InvalidDataException("The image has only the changes of a state.");
        if (_folder is null || index == 0)
        {
            var memory = new RowStore<THead>();
            foreach (var row in image.Rows)
                memory.Put(row);
            (memory.Head, Rows) = (image.Head, memory);
            return;
        }

        using var rows = image.Rows.GetEnumerator();
        var (file, hasMore) = (_folder.Create(), true);
        Own(file, () =>
        {
            while (hasMore)
                file.Load(NextStep());
            file.Commit(image with { Rows = [] }, index);
        });

        IEnumerable<Row> NextStep()
        {
            for (var bytes = 0L; bytes < LoadStepBytes && (hasMore = rows.MoveNext()); bytes += rows.Current.Sum.Bytes)
                yield return rows.Current;
        }
    }

    /// <summary>Makes a file the state, or closes it.</summary>
    private void Own(RowFile<THead> file, Action fill)
    {
        try
        {
            fill();
            Rows = new RowStore<THead>(file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private sealed class WholeImage(RowReader? reader, Func<RowView<THead>> open) : IMachineView
    {
        public void WriteTo(Stream target)
        {
            var view = open();
            new RowImage<THead>(0, view.Head, view.All()).WriteTo(target);
        }

        public void Dispose() => reader?.Dispose();
    }
}
