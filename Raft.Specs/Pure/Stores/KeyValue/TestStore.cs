using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>A store that gets commands one after the other, in memory or on the disk.</summary>
internal sealed class TestStore : IDisposable
{
    public const int MiB = 1 << 20;

    private readonly TempFolder? _folder;

    /// <param name="isOnDisk">Whether <see cref="Commit"/> moves it to the disk.</param>
    public TestStore(bool isOnDisk = false)
    {
        if (isOnDisk)
            Machine.Open(_folder = TempFolder.InMemory(), 0);
    }

    public KeyValueMachine Machine { get; } = new();

    public long Index { get; private set; } = 10;

    public long ClockMs { get; set; }

    public int Level { get; set; } = StoreLimits.SinceLevel;

    public static Operation.Put Put(string key, int bytes = 0) => new(Encoding.UTF8.GetBytes(key), new byte[bytes]);

    public static Operation.Read Read(string prefix) => new(new RangeRead(KeyRange.Prefix(prefix)));

    /// <summary>Up to 4,096 operations in one transaction.</summary>
    public static Transaction Many(IEnumerable<Operation> operations) => Transaction.Of(
        [.. operations.Chunk(64).Select(Operation (some) => new Operation.Nested(Transaction.Of(some)))]);

    public ReadOnlyMemory<byte> ApplyBytes(KeyValueCommand command) =>
        Machine.Apply(new CommandContext(++Index, 1, ClockMs) { Level = Level }, KeyValueCodec.Encode(command));

    public KeyValueAnswer Apply(KeyValueCommand command) => KeyValueCodec.DecodeAnswer(ApplyBytes(command));

    public KeyValueAnswer Run(Transaction transaction) => Apply(new KeyValueCommand.Execute(transaction));

    public KeyValueAnswer Run(params Operation[] operations) => Run(Transaction.Of(operations));

    /// <summary>Stores the keys prefix000000, prefix000001 and so on.</summary>
    public void Fill(string prefix, int keys, int bytes = 0, long lease = 0)
    {
        var puts = Enumerable.Range(0, keys).Select(key => Put($"{prefix}{key:D6}", bytes) with { Lease = lease });
        foreach (var some in puts.Chunk(Math.Clamp(MiB / (bytes + 1), 1, 4096)))
            Assert.IsType<KeyValueAnswer.Executed>(Run(Many(some)));
    }

    public void Commit() => Machine.CaptureChanges(Index)?.Commit();

    public void Dispose()
    {
        Machine.Dispose();
        if (_folder is not null)
            _folder.Dispose();
    }
}
