using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Storage;
using Raft.Specs.Pure.Stores.KeyValue;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>A node stops while it writes a large image to its disk, and starts again in the same process.</summary>
public sealed class StopDuringARestoreSpecs : IAsyncLifetime, IDisposable
{
    private const string Small = "state-memory = 100KiB";

    private readonly SemaphoreSlim _waits = new(0), _goesOn = new(0), _ended = new(0);
    private readonly DiskNode _node;
    private bool _isSlow;

    public StopDuringARestoreSpecs() =>
        _node = new DiskNode { OtherMachine = () => _isSlow ? new SlowMachine(this) : new KeyValueMachine() };

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    public void Dispose()
    {
        foreach (var signal in new[] { _waits, _goesOn, _ended })
            signal.Dispose();
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_next_node_waits_for_the_restore_of_the_stopped_one()
    {
        _node.Start();
        await _node.Set("large", new string('a', 300_000));
        await _node.Snapshot();
        await _node.Stop();
        _isSlow = true;
        _node.Start(Small);
        await _waits.WaitAsync(DiskNode.MaxWait);
        await _node.Stop();                     // waits five seconds for the restore

        _isSlow = false;
        _node.Start(Small);
        var write = _node.Set("x", "1");
        var folder = Path.Combine(_node.Snapshots + "-state", DiskNode.PersistenceId);
        Assert.Throws<OperationCanceledException>(() => FolderLock.Take(folder, new CancellationToken(canceled: true)));
        _goesOn.Release();
        await write;
        Assert.Equal(1, _ended.CurrentCount);
        await _node.Snapshot();
        await _node.Stop();

        _node.Start(Small);
        Assert.Equal("1", await _node.Get("x"));
    }

    [Fact]
    public void A_stop_ends_the_restore_at_its_next_read_and_closes_the_state()
    {
        var folder = TempFolder.InMemory();
        using var disk = new StateOnDisk(new KeyValueMachine(), new());
        disk.Open(folder, 1000, stopped => FolderLock.Take(folder, stopped));
        using var image = new StoppingImage(disk, DurableStore.BytesOf(new KeyValueMachine().Capture()));

        Assert.Throws<OperationCanceledException>(() => disk.Restore(image, null, 1));

        FolderLock.Take(folder, new CancellationToken(canceled: true)).Dispose();
        Directory.Delete(folder);
    }

    private sealed class StoppingImage(IDisposable disk, byte[] bytes) : MemoryStream(bytes)
    {
        public override int Read(Span<byte> buffer)
        {
            disk.Dispose();
            return base.Read(buffer);
        }
    }

    /// <summary>The key-value store, with a disk that is slow at the end of the image.</summary>
    private sealed class SlowMachine(StopDuringARestoreSpecs specs) : IDurableStateMachine
    {
        private readonly KeyValueMachine _keys = new();

        public int Level => ((IStateMachine)_keys).Level;

        public void Restore(Stream image, long index)
        {
            using var slow = new MemoryStream();
            image.CopyTo(slow);
            slow.Position = 0;
            specs._waits.Release();
            specs._goesOn.Wait();
            try
            {
                _keys.Restore(slow, index);
            }
            finally
            {
                specs._ended.Release();
            }
        }

        public void Restore(Stream image) => throw new NotSupportedException();

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
            _keys.Apply(context, command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _keys.Query(query);

        public IMachineImage Capture() => _keys.Capture();

        public long Open(string folder, long memoryBytes) => _keys.Open(folder, memoryBytes);

        public IStateChanges? CaptureChanges(long index) => _keys.CaptureChanges(index);

        public IMachineView OpenView() => _keys.OpenView();

        public void Resume(Stream changes, long index) => _keys.Resume(changes, index);

        public void Dispose() => _keys.Dispose();
    }
}
