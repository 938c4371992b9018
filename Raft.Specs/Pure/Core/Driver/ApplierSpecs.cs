using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Stores.KeyValue;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The state machine and its applied index, with entries and images.</summary>
public sealed class ApplierSpecs
{
    [Fact]
    public void The_hash_after_a_restore_does_not_read_a_state_that_a_stop_has_closed()
    {
        Applier? applier = null;
        IStateMachine machine = new KeyValueMachine { Advanced = (_, _) => applier!.Disk.Dispose() };
        applier = new Applier(machine, machine.Abilities, hashesState: true);
        using var image = new MemoryStream(DurableStore.BytesOf(new Applier(new KeyValueMachine()).Capture()));

        Assert.Throws<OperationCanceledException>(() => applier.Restore(image, ClusterConfiguration.Empty));

        Assert.Equal(0, applier.Hashes.Restores);
    }

    [Fact]
    public void The_applied_index_changes_only_after_the_machine_has_installed_an_image()
    {
        var other = new Applier(new KeyValueMachine());
        for (var index = 1; index <= 3; index++)
            other.Apply(new LogEntry { Index = index, Term = 1, Kind = EntryKind.NoOp });
        using var bytes = new MemoryStream();
        other.Capture().WriteTo(bytes);
        bytes.Position = 0;

        var machine = new Watched();
        var applier = new Applier(machine);
        machine.OnRestore = () => Assert.Equal(0, applier.AppliedIndex);
        applier.Restore(bytes, ClusterConfiguration.Empty);

        Assert.Equal((3, 3, other.Hashes.At(3)), (machine.RestoredAt, applier.AppliedIndex, applier.Hashes.At(3)));
    }

    private sealed class Watched : IStateMachine
    {
        public Action OnRestore { get; set; } = () => { };

        public long RestoredAt { get; private set; }

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public IMachineImage Capture() => throw new NotSupportedException();

        public void Restore(Stream image) => throw new NotSupportedException();

        public void Restore(Stream image, long index)
        {
            OnRestore();
            RestoredAt = index;
        }
    }
}
