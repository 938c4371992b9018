using Raft.Actors.Storage.State;
using Raft.Actors.Store;
using Raft.Actors.Store.Disk;

namespace Raft.Actors.Machines;

// The key-value store on the disk. It leaves the disk only when it restores a whole image, because snapshots with
// changes need the file.
public sealed partial class KeyValueMachine
{
    private StoreFolder? _folder;
    private long _memoryBytes = long.MaxValue;
    private StateOpener<IStoreDisk>? _opener;
    private bool _fittedAtStart;
    private bool _isReplacing;

    int IStateMachine.Level => StoreLimits.KnownLevel;

    long IDurableStateMachine.UncommittedBytes => IsLeavingDisk ? 0 : _store.UncommittedBytes;

    /// <summary>
    /// Whether a store on the disk has room in memory, and had it at its start. Its snapshots have the whole state
    /// then, so the next start reads it into memory.
    /// </summary>
    private bool IsLeavingDisk =>
        _fittedAtStart && _store.Bytes <= _memoryBytes && _store.UncommittedBytes <= _memoryBytes;

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">A file of the state is damaged.</exception>
    public long Open(string folder, long memoryBytes)
    {
        (_folder, _memoryBytes) = (new StoreFolder(folder, memoryBytes), memoryBytes);
        _opener = new StateOpener<IStoreDisk>(_folder);
        return _opener.Position;
    }

    /// <inheritdoc/>
    public IStateChanges? CaptureChanges(long index)
    {
        lock (_gate)
        {
            return _folder is null || IsLeavingDisk || (!_store.IsOnDisk && _store.Bytes <= _memoryBytes)
                ? null
                : new Changes(this, _store, _store.BeginCommit(index, _folder.Create));
        }
    }

    /// <inheritdoc/>
    public IMachineView OpenView() => new KeyValueImage(_store.OpenView());

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The changes or a file of the state are damaged.</exception>
    public void Resume(Stream changes, long index)
    {
        _opener!.Resume(
            index,
            fileAt => KeyValueImage.Read(changes, reader =>
            {
                var read = StoreChanges.Read(reader);
                fileAt(read.Since).Commit(read);
                return true;
            }),
            disk => Replace(VersionedStore.Open(_local, disk)));
        _fittedAtStart = _store.Bytes <= _memoryBytes;
        ReportRestore(index);
    }

    private byte[]? Scrub(byte[] from, long maxBytes)
    {
        IStoreView? view;
        lock (_gate)
            view = _isReplacing ? null : _store.OpenItems();
        using (view)
        {
            foreach (var item in view?.From(from) ?? [])
            {
                if ((maxBytes -= item.DataBytes + ItemPages.ItemOverhead) <= 0)
                    return [.. item.Key, 0];
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _opener?.Dispose();
        _store.Dispose();
    }

    /// <summary>Reads a whole image. After a restart the disk may already have its state.</summary>
    private VersionedStore Load(Stream image, long index, long revision)
    {
        if (_opener?.TakeAt(index, disk => disk.Head!.Counts.MemoryBytes > _memoryBytes) is { } found)
            return VersionedStore.Open(_local, found);
        using var loader = new ItemLoader(_memoryBytes, ReplaceFile);
        var store = KeyValueImage.Read(image, bytes => new KeyValueImageReader(bytes, loader).Read(_local, revision));
        if (store.IsOnDisk)
            Commit(store, store.BeginCommit(index, ReplaceFile));
        else
            _folder?.Clear();
        return store;
    }

    /// <summary>The image is durable, so the old file is not needed. The new one gets its room on the disk.</summary>
    private IStoreDisk ReplaceFile()
    {
        lock (_gate)
        {
            _isReplacing = _store.IsOnDisk;
            _store.Dispose();
        }

        return _folder!.Create();
    }

    private void Commit(VersionedStore store, StoreChanges changes)
    {
        store.Commit(changes);
        lock (_gate)
            store.EndCommit(changes.Head.Position);
    }

    private void Replace(VersionedStore store)
    {
        VersionedStore old;
        lock (_gate)
            (old, _store, _fittedAtStart, _isReplacing) = (_store, store, false, false);
        old.Dispose();
    }

    private sealed class Changes(KeyValueMachine machine, VersionedStore store, StoreChanges changes) : IStateChanges
    {
        public long Since => changes.Since;

        public void WriteTo(Stream target)
        {
            using var writer = new BinaryWriter(target, System.Text.Encoding.UTF8, leaveOpen: true);
            changes.WriteTo(writer);
        }

        public void Commit() => machine.Commit(store, changes);

        public void Discard()
        {
            // The store still has them, below its later changes.
        }
    }
}
