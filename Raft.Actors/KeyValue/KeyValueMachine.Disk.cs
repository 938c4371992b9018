using Raft.Actors.Store;
using Raft.Actors.Store.Disk;

namespace Raft.Actors.Machines;

/// <summary>The key-value store on the disk.</summary>
public sealed partial class KeyValueMachine
{
    private StoreFolder? _folder;
    private long _memoryBytes = long.MaxValue;
    private IStoreDisk? _found;                 // what is on the disk, until the node restores the state

    int IStateMachine.Level => StoreLimits.SinceLevel;

    long IDurableStateMachine.UncommittedBytes => _store.UncommittedBytes;

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">A file of the state is damaged.</exception>
    public long Open(string folder, long memoryBytes)
    {
        (_folder, _memoryBytes) = (new StoreFolder(folder, memoryBytes), memoryBytes);
        _found = _folder.Open();
        return _found?.Head!.Position ?? 0;
    }

    /// <inheritdoc/>
    public IStateChanges? CaptureChanges(long index)
    {
        lock (_gate)
        {
            return _folder is null || (!_store.IsOnDisk && _store.Bytes <= _memoryBytes)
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
        var disk = TakeFound();
        try
        {
            if (disk?.Head!.Position != index)
                KeyValueImage.Read(changes, reader =>
                {
                    var read = StoreChanges.Read(reader);
                    if (read.Since == 0)
                    {
                        disk?.Dispose();
                        disk = _folder!.Create();
                    }
                    else if (disk?.Head!.Position != read.Since)
                    {
                        throw new InvalidDataException(
                            $"The changes belong to position {read.Since}, but the disk has another state.");
                    }

                    disk.Commit(read);
                    return true;
                });
            Replace(VersionedStore.Open(_local, disk!, _memoryBytes));
        }
        catch
        {
            disk?.Dispose();
            throw;
        }

        _folder!.DeleteOld(isLastUsed: true);
        ReportRestore(index);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        TakeFound()?.Dispose();
        _store.Dispose();
    }

    /// <summary>Reads a whole image. After a restart the disk may already have its state.</summary>
    private VersionedStore Load(Stream image, long index)
    {
        var found = TakeFound();
        if (found?.Head!.Position == index)
            return VersionedStore.Open(_local, found, _memoryBytes);
        found?.Dispose();
        using var loader = new ItemLoader(_memoryBytes, () => _folder!.Create());
        var store = KeyValueImage.Read(image, reader => new KeyValueImageReader(reader, loader).Read(_local, index));
        if (store.IsOnDisk)
            Commit(store, store.BeginCommit(index, _folder!.Create));
        else
            _folder?.DeleteOld(isLastUsed: false);
        return store;
    }

    private void Commit(VersionedStore store, StoreChanges changes)
    {
        store.Commit(changes);
        lock (_gate)
            store.EndCommit(changes.Head.Position);
        if (changes.Since == 0)
            _folder!.DeleteOld(isLastUsed: true);
    }

    private void Replace(VersionedStore store)
    {
        VersionedStore old;
        lock (_gate)
            (old, _store) = (_store, store);
        old.Dispose();
    }

    private IStoreDisk? TakeFound()
    {
        var found = _found;
        _found = null;
        return found;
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
