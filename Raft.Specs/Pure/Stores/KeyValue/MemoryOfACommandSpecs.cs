using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>No command needs more memory than a node has: every node applies it, also after each restart.</summary>
[LargeData]
public sealed class MemoryOfACommandSpecs : IDisposable
{
    private const int Large = 1 << 20, Keys = 200;
    private const long Most = 160 << 20;        // the limit of deletes, and some room

    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly KeyValueMachine _machine = new();
    private long _index;

    public MemoryOfACommandSpecs() => _machine.Open(_folder, Large);

    public void Dispose()
    {
        _machine.Dispose();
        _folder.Dispose();
    }

    /// <summary>With 16 such keys, or with nested transactions, the answer is larger than any array.</summary>
    [Fact]
    public void The_reads_of_a_transaction_have_one_limit_together()
    {
        Run(Put(0));
        var read = new Operation.Read(new RangeRead(KeyRange.All));

        var answer = Run([.. Enumerable.Repeat(read, Transaction.MaxOperations)]);

        Assert.InRange(answer.Length, 0, 17 * Large);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_end_of_a_lease_does_not_read_all_its_values()
    {
        Fill();

        Assert.InRange(MemoryOf(() => Apply(new KeyValueCommand.Revoke(7))), 0, Most);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Deletes_of_single_keys_count_for_the_limit_of_a_transaction()
    {
        Fill();
        Operation[] nested =
        [
            .. Enumerable.Range(0, Keys).Select(Operation (key) => new Operation.Delete(KeyRange.Of($"{key}")))
                .Chunk(50).Select(deletes => new Operation.Nested(Transaction.Of(deletes))),
        ];

        Assert.InRange(MemoryOf(() => Run(nested)), 0, Most);
    }

    private static Operation.Put Put(int key) => new(Encoding.UTF8.GetBytes($"{key}"), new byte[Large]);

    private static long MemoryOf(Action command)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        command();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private void Fill()
    {
        Apply(new KeyValueCommand.Grant(7, 60_000));
        for (var key = 0; key < Keys; key++)
            Run(Put(key) with { Lease = 7 });
        _machine.CaptureChanges(_index)!.Commit();
    }

    private ReadOnlyMemory<byte> Run(params Operation[] operations) =>
        Apply(new KeyValueCommand.Execute(Transaction.Of(operations)));

    private ReadOnlyMemory<byte> Apply(KeyValueCommand command) => _machine.Apply(
        new CommandContext(++_index, 1) { Level = StoreLimits.SinceLevel }, KeyValueCodec.Encode(command));
}
