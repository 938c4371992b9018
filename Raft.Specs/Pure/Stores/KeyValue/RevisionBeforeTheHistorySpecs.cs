using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>The image of a store without a history has no revision. A restore must not change it.</summary>
public sealed class RevisionBeforeTheHistorySpecs : IDisposable
{
    private const long NextEpoch = 1L << 40;

    private readonly TempFolder _folder = TempFolder.InMemory();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void After_a_restore_the_beginning_of_the_history_is_no_compaction_of_a_client()
    {
        using TestStore first = new(), restored = new();
        first.Run(TestStore.Put("a"));

        restored.Machine.Restore(new MemoryStream(DurableStore.BytesOf(first.Machine.Capture())), first.Index);

        Assert.InRange(restored.Machine.OrderedCompaction, 0, first.Index - 1);
        restored.Apply(new KeyValueCommand.Compact(first.Index));
        Assert.Equal(first.Index, restored.Machine.OrderedCompaction);
    }

    [Theory]
    [InlineData(9, 5, 5)]
    [InlineData(9, 0, 9)]                       // a snapshot of 0.1.0
    [InlineData(NextEpoch + 9, 5, NextEpoch + 9)]
    public void A_restored_store_has_the_last_change_of_its_snapshot(long index, long lastChange, long revision)
    {
        using var source = Changed(new KeyValueMachine());
        using var restored = new KeyValueMachine();

        ((IStateMachine)restored).Abilities.BeforeRestore!(lastChange);
        restored.Restore(new MemoryStream(DurableStore.BytesOf(source.Capture())), index);

        Assert.Equal(revision, restored.Revision);
        Assert.Equal(0, restored.ReadChanges(revision, 1).Compacted);
    }

    [Fact]
    public void A_store_on_the_disk_has_its_last_change_after_a_restart()
    {
        byte[] changes;
        using (var first = new KeyValueMachine())
        {
            first.Open(_folder, 0);
            changes = DurableStore.BytesOf(Changed(first).CaptureChanges(9)!);
        }

        using var second = new KeyValueMachine();
        second.Open(_folder, 0);
        second.Resume(new MemoryStream(changes), 9);

        Assert.Equal(5, second.Revision);
    }

    private static KeyValueMachine Changed(KeyValueMachine machine)
    {
        machine.Apply(new(3, 1), KeyValueCodec.Encode(new KeyValueCommand.Put("a", new byte[1])));
        machine.Apply(new(4, 1), KeyValueCodec.Encode(new KeyValueCommand.Put("b", new byte[1])));
        machine.Apply(new(5, 1), KeyValueCodec.Encode(new KeyValueCommand.Delete("b")));
        return machine;
    }
}
