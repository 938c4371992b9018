using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>
/// A store on the disk has room in memory after a restart. Its latest snapshot still has only changes, and needs the
/// file.
/// </summary>
public sealed class BackInMemorySpecs : IDisposable
{
    private const long MemoryBytes = 1 << 20;

    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly byte[] _changes;
    private readonly long _snapshot;
    private KeyValueMachine _machine = new();
    private long _index;

    public BackInMemorySpecs()
    {
        _machine.Open(_folder, MemoryBytes);
        Apply(new KeyValueCommand.Put("kept", new byte[1]));
        Apply(new KeyValueCommand.Put("large", new byte[MemoryBytes]));
        _machine.CaptureChanges(_index)!.Commit();
        Apply(new KeyValueCommand.Delete("large"));
        var changes = _machine.CaptureChanges(_index)!;
        (_changes, _snapshot) = (DurableStore.BytesOf(changes), _index);
        changes.Commit();
        Restart();
    }

    public void Dispose()
    {
        _machine.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void A_follower_gets_the_whole_state_of_that_snapshot()
    {
        using var view = _machine.OpenView();

        using var follower = new KeyValueMachine();
        follower.Restore(new MemoryStream(DurableStore.BytesOf(view)), _snapshot);
        Assert.Equal(1, follower.Count);
    }

    [Fact]
    public void The_file_stays_after_a_crash_during_the_next_snapshot()
    {
        Apply(new KeyValueCommand.Put("large", new byte[MemoryBytes]));
        Assert.NotNull(_machine.CaptureChanges(_index));        // this snapshot is never saved

        Restart();
        Restart();

        Assert.Equal(1, _machine.Count);
    }

    [Fact]
    public void A_later_file_without_a_state_does_not_take_the_place_of_the_one_in_use()
    {
        File.Create(Path.Combine(_folder, "store-2.db")).Dispose();

        Restart();
        Restart();

        Assert.Equal("store-1.db", Path.GetFileName(Assert.Single(Directory.GetFiles(_folder, "*.db"))));
    }

    [Fact]
    public void The_next_snapshot_is_whole_and_a_start_from_it_needs_no_file()
    {
        Apply(new KeyValueCommand.Put("new", new byte[1]));
        Assert.Null(_machine.CaptureChanges(_index));
        using var whole = _machine.Capture();
        var image = DurableStore.BytesOf(whole);
        _machine.Dispose();

        _machine = new KeyValueMachine();
        _machine.Open(_folder, MemoryBytes);
        _machine.Restore(new MemoryStream(image), _index);

        Assert.Equal(2, _machine.Count);
        Assert.Empty(Directory.GetFiles(_folder, "*.db"));
    }

    [Fact]
    public void Deleted_keys_do_not_fill_the_memory_while_the_snapshots_are_whole()
    {
        for (var key = 0; key < 2000; key++)
        {
            Apply(new KeyValueCommand.Put($"{key:D1000}", new byte[1]));
            Apply(new KeyValueCommand.Delete($"{key:D1000}"));
        }

        Assert.Equal(_snapshot, _machine.CaptureChanges(_index)?.Since);
    }

    private void Restart()
    {
        _machine.Dispose();
        _machine = new KeyValueMachine();
        Assert.Equal(_snapshot, _machine.Open(_folder, MemoryBytes));
        _machine.Resume(new MemoryStream(_changes), _snapshot);
    }

    private void Apply(KeyValueCommand command) =>
        _machine.Apply(new CommandContext(++_index, 1), KeyValueCodec.Encode(command));
}
