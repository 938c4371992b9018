using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>One flipped bit in the header of a row can make all its columns empty, also that of its checksum.</summary>
public sealed class EmptyRecordSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.InMemory();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("UPDATE state SET head = x'', checksum = 0")]
    [InlineData("UPDATE history SET change = x'', checksum = 0")]
    public void An_empty_record_is_damage_so_the_node_can_repair_it(string damage)
    {
        using (var first = new KeyValueMachine())
        {
            first.Open(_folder, 0);
            first.Apply(new(1, 1), KeyValueCodec.Encode(new KeyValueCommand.EndLeases()));
            first.Apply(new(2, 1), KeyValueCodec.Encode(new KeyValueCommand.Put("a", new byte[1])));
            first.CaptureChanges(2)!.Commit();
        }

        using (var file = new Database(Directory.GetFiles(_folder, "*.db").Single(), 0, new DatabaseChecksums()))
            file.Run(damage);
        using var second = new KeyValueMachine();

        Assert.NotNull(DamagedFileException.In(Record.Exception(
            () => second.Resume(Stream.Null, second.Open(_folder, 0)))));
    }
}
