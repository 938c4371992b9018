using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Actors.Store.Disk;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>What a transaction loads from the disk stays within what its budget is charged.</summary>
[LargeData]
public sealed class DiskWorkSpecs : IDisposable
{
    // A row brings a value up to 1 KiB along, and the keys here are short.
    private const int RowBytes = 1024 + 16;

    private readonly string _folder = TempFolder.InMemory();
    private readonly VersionedStore _onDisk = new(default), _inMemory = new(default);
    private SqliteStore _disk = null!;
    private long _index = 10;

    public void Dispose()
    {
        _onDisk.Dispose();
        _inMemory.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Random_transactions_load_no_more_rows_and_bytes_than_they_are_charged(int seed)
    {
        var (random, large) = (new Random(seed), 0);
        var requests = new RandomRequests(random, () => _onDisk.Revision, isExtended: true);
        for (var step = 0; step < 600; step++)
        {
            for (var puts = step % 6 == 0 ? 30 : 0; puts > 0; puts--)
                Put(requests.Key(), random.Next(2) == 0 ? random.Next(2000) : 100_000);
            if (step % 6 == 0)
                Commit();
            var command = requests.Command();
            if (command is KeyValueCommand.Execute { Transaction: var transaction })
            {
                var (charged, rows, bytes) = Plan(transaction);
                // A large value is a second row. A scan looks one key ahead, and passes short runs of deleted keys.
                Assert.InRange(rows, 0, (2 * charged.Keys) + (KeyGaps.LeastKeys * PartsOf(transaction)));
                Assert.InRange(bytes, 0, charged.LoadedBytes + (rows * RowBytes));
                large += bytes >= 100_000 ? 1 : 0;
            }

            Apply(command);
        }

        Assert.True(large > 50, $"only {large} transactions loaded a large value");
    }

    [Theory]
    [InlineData("a", "b", 0)]
    [InlineData("m1a", "m1b", 0)]
    [InlineData("m1", "m3a", 2)]
    public void Empty_ranges_and_counts_load_no_value_beside_them(string start, string end, int mostRows)
    {
        foreach (var key in new[] { "m1", "m2", "m3" })
            Put(Encoding.UTF8.GetBytes(key), 1_500_000);
        Commit();
        var range = new RangeRead(KeyRange.Between(Encoding.UTF8.GetBytes(start), Encoding.UTF8.GetBytes(end)));
        var none = new Condition(KeyRange.Prefix("a"), ConditionTarget.Version, ConditionOrder.Equal, 0);
        var backwards = new RangeRead(KeyRange.Prefix("z")) { Descending = true };

        var (_, rows, bytes) = Plan(
            new([none], [new Operation.Read(range with { CountOnly = true }), new Operation.Read(backwards)], []));

        Assert.InRange(rows, 0, mostRows);
        Assert.Equal(rows * "m1".Length, bytes);
    }

    [Fact]
    public void A_count_of_many_small_keys_reads_at_most_twice_its_charge()
    {
        var random = new Random(1);
        for (var key = 0; key < 5000; key++)
            Put(KeyOf(key), 10);
        Commit();
        for (var round = 0; round < 40; round++)
        {
            var keys = KeyRange.Between(KeyOf(random.Next(2500)), KeyOf(random.Next(2500, 5000)));

            var (charged, rows, _) = Plan(Transaction.Of(new Operation.Read(new(keys) { CountOnly = true })));

            Assert.InRange(rows, 0, 2 * charged.Keys);
        }

        static byte[] KeyOf(int number) => Encoding.UTF8.GetBytes($"{number:D4}");
    }

    private static int PartsOf(Transaction transaction) => transaction.If.Count
        + transaction.Then.Concat(transaction.Else).Sum(one => one is Operation.Nested more ? PartsOf(more.Inner) : 1);

    private (Budget Charged, long Rows, long Bytes) Plan(Transaction transaction)
    {
        var before = _disk.Loaded;
        var (charged, inMemory) = (Charge(_onDisk), Charge(_inMemory));
        Assert.Equal((inMemory.Keys, inMemory.LoadedBytes), (charged.Keys, charged.LoadedBytes));
        return (charged, _disk.Loaded.Rows - before.Rows, _disk.Loaded.Bytes - before.Bytes);

        Budget Charge(VersionedStore store)
        {
            var (budget, at) = (Budget.OfTransaction(StoreLimits.Present), new Moment(_index + 1, 1, 0));
            new TransactionPlan(store, at, StoreLimits.Present, budget, store.Compacted).Plan(transaction);
            return budget;
        }
    }

    private void Put(byte[] key, int bytes) =>
        Apply(new KeyValueCommand.Execute(Transaction.Of(new Operation.Put(key, new byte[bytes]))));

    private void Apply(KeyValueCommand command)
    {
        var (at, bytes) = (new Moment(++_index, 1, 0), KeyValueCodec.Encode(command));
        Assert.True(new StoreCommands(_inMemory, at, StoreLimits.Present, null).Apply(bytes).Span
            .SequenceEqual(new StoreCommands(_onDisk, at, StoreLimits.Present, null).Apply(bytes).Span));
    }

    private void Commit()
    {
        Apply(new KeyValueCommand.Compact(_onDisk.Revision - 6));
        _onDisk.Commit(_onDisk.BeginCommit(
            _index, () => _disk = SqliteStore.Open(Path.Combine(_folder, "store.db"), 1 << 20)));
        _onDisk.EndCommit(_index);
    }
}
