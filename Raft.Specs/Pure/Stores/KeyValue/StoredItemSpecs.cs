using System.Runtime.InteropServices;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>The log and the store share the memory of a value, and no item keeps a much larger array.</summary>
public sealed class StoredItemSpecs
{
    private static readonly ReadOnlyMemory<byte> Command =
        KeyValueCodec.Encode(new KeyValueCommand.Put("key", new byte[2000]));

    [Fact]
    public void An_item_uses_the_memory_of_its_command() =>
        Assert.Same(ArrayOf(Command), ArrayOf(Stored(Command)));

    [Theory]
    [InlineData(60)]
    [InlineData(128)]
    [InlineData(20_000)]
    public void A_put_in_a_transaction_does_so_on_the_leader_and_on_a_follower(int bytes)
    {
        var command = KeyValueCodec.Encode(new KeyValueCommand.Execute(Transaction.Of(TestStore.Put("key", bytes))));
        var entry = new LogEntry { Index = 1, Term = 1, Kind = EntryKind.Command, Payload = command };
        var read = (EntriesAppended)RaftCodec.Decode("EA", RaftCodec.Encode(new EntriesAppended(0, [entry, entry])));

        Assert.All([command, read.Entries[0].Payload], one => Assert.Same(ArrayOf(one), ArrayOf(Stored(one))));
    }

    [Fact]
    public void An_item_copies_a_command_that_is_a_small_part_of_an_array()
    {
        var many = new byte[10 * Command.Length];
        Command.CopyTo(many);

        Assert.InRange(ArrayOf(Stored(many.AsMemory(0, Command.Length))).Length, 2000, 2010);
    }

    [Fact]
    public void A_large_command_from_the_journal_or_a_leader_has_its_own_array()
    {
        var entry = new LogEntry { Index = 1, Term = 1, Kind = EntryKind.Command, Payload = Command };
        var bytes = RaftCodec.Encode(new EntriesAppended(0, [.. Enumerable.Repeat(entry, 20)]));

        var read = (EntriesAppended)RaftCodec.Decode("EA", bytes);

        Assert.All(read.Entries, e => Assert.Equal(Command.Length, ArrayOf(e.Payload).Length));
        Assert.Same(ArrayOf(read.Entries[0].Payload), ArrayOf(Stored(read.Entries[0].Payload)));
    }

    [Fact]
    public void Lengths_in_a_longer_form_do_not_change_the_image()
    {
        var (usual, longer) = (new KeyValueMachine(), new KeyValueMachine());

        usual.Apply(new(1, 1), new byte[] { 1, 1, 1, (byte)'a', 1, 7 });
        longer.Apply(new(1, 1), new byte[] { 1, 1, 0x81, 0, (byte)'a', 0x81, 0, 7 });

        Assert.Equal(Image(usual), Image(longer));
    }

    [Theory]
    [InlineData(int.MaxValue, int.MaxValue - 1, 0)]
    [InlineData(1L << 31, 1, 0)]
    [InlineData(1, int.MaxValue, 0)]
    [InlineData(1L << 32, 1L << 32, 0)]
    [InlineData(1, 1, -7)]
    public void An_item_keeps_numbers_of_any_size(long term, long version, long lease)
    {
        var before = StoredItem.Copy("k"u8, "v"u8, index: 5, term, created: 3, version, lease);
        var after = StoredItem.After(before, default, value: null, index: 6, term, lease);

        Assert.All(
            [after, after.WithoutValue(), after.AsKept(), after.AsKept().Over(before)],
            item => Assert.Equal(
                (6, term, 3, version + 1, lease), (item.Index, item.Term, item.Created, item.Version, item.Lease)));
    }

    private static ReadOnlyMemory<byte> Stored(ReadOnlyMemory<byte> command)
    {
        var machine = new KeyValueMachine();
        machine.Apply(new(1, 1), command);
        return Assert.Single(machine.Capture()).Value;
    }

    private static byte[] ArrayOf(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out var array) ? array.Array! : [];

    private static byte[] Image(KeyValueMachine machine)
    {
        using var bytes = new MemoryStream();
        machine.Capture().WriteTo(bytes);
        return bytes.ToArray();
    }
}
