using Raft.Actors.Machines;

namespace Raft.Actors.Storage.State;

/// <summary>
/// The rows of one node, from a restore to the next. The node's thread changes them in memory, another thread commits
/// those changes to the file, and further threads read.
/// </summary>
internal sealed class RowStore<THead> : IDisposable
    where THead : struct, IRowHead<THead>
{
    private readonly Stack<RowReader> _idle = [];       // as many as the node runs queries at a time
    private THead _head;
    private RowLayer _recent = new(THead.Layout);
    private RowLayer? _captured;
    private RowReader? _reader;
    private bool _isClosed;

    public RowStore()
    {
    }

    /// <param name="file">A file with a whole state. The store owns it.</param>
    public RowStore(RowFile<THead> file)
    {
        using (var view = file.OpenView())
            _head = view.View<THead>().Head;
        (File, _reader, HeadOnDisk) = (file, file.OpenReader(), _head);
        KeepView(true);
    }

    /// <summary>Hold it for a whole command, and while you use <see cref="View"/>.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The file, or null before the first commit.</summary>
    public RowFile<THead>? File { get; private set; }

    public ref THead Head => ref _head;

    /// <summary>The present state.</summary>
    public RowView<THead> View => new(_head, _recent, _captured, _reader);

    /// <summary>The head of the last commit. Hold <see cref="Gate"/> to read more than one field.</summary>
    public THead HeadOnDisk { get; private set; }

    /// <summary>What the next commit has to write or to erase.</summary>
    public long UncommittedBytes => _recent.Erased.Aggregate(_recent.Bytes, (all, range) => all + range.Sum.Bytes);

    /// <summary>The memory of all changes, also of those that are being committed.</summary>
    public long MemoryBytes => _recent.Bytes + (_captured?.Bytes ?? 0);

    /// <summary>Adds a row, in the place of the one that has its key now.</summary>
    public void Put(Row row, Row? old = null)
    {
        _head.Rows += row.Sum - (old?.Sum ?? default);
        _recent.Put(row, isNew: old is null);
    }

    /// <summary>Adds or deletes a row, and returns the one that was there. That takes a read.</summary>
    public Row? Replace(Row row)
    {
        var old = View.Find(row);
        if (row.Former.IsKnown && row.Former != FormerRow.Of(old))
            NoteWrongClaim(row.Former.SumAt(row) - (old?.Sum ?? default));
        if (!row.IsDeleted)
            Put(row.Over(default), old);
        else if (old is not null)
            Remove(old);
        return old;
    }

    /// <summary>
    /// Adds or deletes a row that knows its <see cref="Row.Former"/>, without a read. The next commit checks that.
    /// </summary>
    public void PutUnread(Row row)
    {
        if (_reader is null)
        {
            Replace(row);                       // all rows are in memory, and there may never be a commit
            return;
        }

        // A new row that is deleted leaves the commit nothing to check, so only then it takes a read.
        if (row.IsDeleted && (_recent.Find(row) ?? row) is { Former.IsAbsent: true } first)
        {
            var isStored = (_captured?.Find(row) ?? _reader.Find(row)) is { IsDeleted: false };
            if (!isStored && first == row)
                return;
            if (isStored && first != row)
                _recent.MarkAsHiding(first);
        }

        _head.Rows += (row.IsDeleted ? default : row.Sum) - row.Former.SumAt(row);
        PutInto(_recent, row, isNew: row is { IsDeleted: false, Former.IsAbsent: true });
    }

    public void Remove(Row row) => Remove([Row.Key(row.Table, row.Name, row.Number)], row.Sum);

    /// <summary>Removes rows without reading them.</summary>
    public void Remove(IEnumerable<Row> keys, RowSum sum)
    {
        _head.Rows -= sum;
        foreach (var key in keys)
            _recent.Put(key, isNew: false);
    }

    /// <summary>Deletes the rows of a range one by one. That takes a read of each.</summary>
    public void Erase(ErasedRange range)
    {
        var rows = View.Merged(Row.Key(range.Table, range.Low), Row.Forward).TakeWhile(range.Has)
            .Where(row => !row.IsDeleted).ToList();
        var sum = rows.Aggregate(default(RowSum), (all, row) => all + row.Sum);
        NoteWrongClaim(range.Sum - sum);
        Remove(rows.Select(row => row.CopyKey()), sum);
    }

    /// <summary>Deletes a range without a read. The next commit checks its sum.</summary>
    public void EraseUnread(ErasedRange range)
    {
        if (_reader is null)
        {
            Erase(range);                       // there may never be a commit
            return;
        }

        _head.Rows -= range.Sum;
        _recent.Erase(range);
    }

    /// <summary>
    /// Reads the present state on any thread. Commands and commits go on, and do not change the view.
    /// </summary>
    /// <exception cref="IOException">The store is closed.</exception>
    public T Read<T>(Func<RowView<THead>, T> read)
    {
        var view = Open();
        try
        {
            var result = read(view);
            view.Disk?.Database.Run("COMMIT");
            lock (Gate)
            {
                if (view.Disk is not null && !_isClosed)
                {
                    _idle.Push(view.Disk);
                    view = default;
                }
            }

            return result;
        }
        finally
        {
            view.Disk?.Dispose();
        }
    }

    /// <summary>Opens such a view. The caller owns its reader.</summary>
    public RowView<THead> Open()
    {
        // Within the lock no further changes are captured, so the disk cannot be ahead of the copy.
        lock (Gate)
        {
            if (_isClosed)
                throw new IOException("this node is replacing its state, or has stopped");
            var reader = _reader is null ? null : _idle.TryPop(out var idle) ? idle : File!.OpenReader();
            reader?.Database.BeginView();
            return new RowView<THead>(_head, _recent.Copy(), _captured, reader);
        }
    }

    /// <inheritdoc cref="IDurableStateMachine.CaptureChanges"/>
    public IStateChanges Capture(long index, StateFolder<RowFile<THead>> folder)
    {
        lock (Gate)
        {
            (_captured, _recent) = (_recent.Copy(), new RowLayer(THead.Layout));
            var changes = new RowImage<THead>(File?.Position ?? 0, _head, _captured.All) { Erased = _captured.Erased };
            return new Changes(this, changes, index, folder);
        }
    }

    /// <inheritdoc cref="StateFile.Shrink"/>
    public void Shrink() => WithoutView(() => File?.Shrink());

    /// <inheritdoc cref="StateFile.EmptyLog"/>
    public void EmptyLog() => WithoutView(() => File?.EmptyLog());

    public void Dispose()
    {
        lock (Gate)
        {
            _isClosed = true;
            while (_idle.TryPop(out var idle))
                idle.Dispose();
            _reader?.Dispose();
            File?.Dispose();
        }
    }

    private void Commit(RowImage<THead> changes, long index, StateFolder<RowFile<THead>> folder)
    {
        KeepView(false);
        var head = (File ??= folder.Create()).Commit(changes, index);
        var reader = _reader ?? File.OpenReader();
        lock (Gate)
        {
            (_reader, _captured, HeadOnDisk) = (reader, null, head);
            _head = _head.CorrectedBy(head.Rows - changes.Head.Rows);
        }

        KeepView(true);
    }

    /// <summary>The caller counts the real rows. The head must end as if a commit had found them.</summary>
    private void NoteWrongClaim(RowSum correction) => _head = _head.CorrectedBy(correction) with { Rows = _head.Rows };

    /// <summary>If the layer has the former row, no commit will meet that, so the sum is corrected here.</summary>
    private void PutInto(RowLayer layer, Row row, bool isNew)
    {
        var claimed = row.Former;
        if (layer.Put(row, isNew) is { } old && claimed.IsKnown && FormerRow.Of(old) is var found && found != claimed)
            _head = _head.CorrectedBy(claimed.SumAt(row) - found.SumAt(row));
    }

    private void WithoutView(Action write)
    {
        KeepView(false);
        write();
        KeepView(true);
    }

    private void KeepView(bool keeps)
    {
        lock (Gate)
            _reader?.KeepsView = keeps;
    }

    private void Discard()
    {
        lock (Gate)
        {
            var both = _captured!.Copy();
            foreach (var later in _recent.All)
                PutInto(both, later, later.IsNew);
            foreach (var range in _recent.Erased)
                both.Erase(range);
            (_recent, _captured) = (both, null);
        }
    }

    private sealed class Changes(
        RowStore<THead> store, RowImage<THead> image, long index, StateFolder<RowFile<THead>> folder)
        : IStateChanges
    {
        public long Since => image.Since;

        public void WriteTo(Stream target) => image.WriteTo(target);

        public void Commit() => store.Commit(image, index, folder);

        public void Discard() => store.Discard();
    }
}
