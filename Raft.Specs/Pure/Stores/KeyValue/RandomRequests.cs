using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>Random requests on a few keys.</summary>
/// <param name="random">The source of all choices.</param>
/// <param name="revision">The present revision of the store.</param>
/// <param name="isExtended">Whether they use the orders, filters and negative leases of feature level 4.</param>
internal sealed class RandomRequests(Random random, Func<long> revision, bool isExtended)
{
    // Bytes at the ends of the range, and those that texts and bytes order differently.
    private static readonly byte[] Letters = [0, (byte)'a', (byte)'b', 0xEE, 0xF0, 0xFF];

    /// <summary>Another lease that puts may use, or null.</summary>
    public Func<long>? OtherLease { get; init; }

    public KeyValueCommand Command() => random.Next(20) switch
    {
        0 => new KeyValueCommand.Put("a", Value()),
        1 => new KeyValueCommand.Delete("b"),
        2 => new KeyValueCommand.Compact(Math.Max(0, revision() - random.Next(-1, 8))),
        3 or 4 => new KeyValueCommand.Grant(Lease(), random.Next(900, 3000)),
        5 => new KeyValueCommand.Renew([Lease(), Lease()]),
        6 => new KeyValueCommand.Revoke(Lease()),
        7 => new KeyValueCommand.EndLeases(),
        _ => new KeyValueCommand.Execute(Transaction(2)),
    };

    public RangeRead Read(long at)
    {
        var read = new RangeRead(Keys())
        {
            Revision = Math.Max(0, at),
            Limit = Chance(2) ? 0 : random.Next(1, 4),
            KeysOnly = Chance(5),
            CountOnly = Chance(5),
        };
        return !isExtended || Chance(3) ? read : read with
        {
            SortBy = Chance(2) ? RangeOrder.Key : (RangeOrder)random.Next(5),
            Descending = Chance(2),
            MinModified = Bound(),
            MaxModified = Bound(),
            MinCreated = Bound(),
            MaxCreated = Bound(),
        };
    }

    public Condition Condition() => new(
        Keys(), (ConditionTarget)random.Next(5), (ConditionOrder)random.Next(4),
        Chance(2) ? 0 : revision() - random.Next(4), Value());

    public byte[] Key() =>
        [.. Enumerable.Range(0, random.Next(1, 3)).Select(_ => Letters[random.Next(Letters.Length)])];

    private Transaction Transaction(int depth) => new(
        [.. Enumerable.Range(0, random.Next(3)).Select(_ => Condition())], Operations(depth), Operations(depth));

    private Operation[] Operations(int depth) =>
        [.. Enumerable.Range(0, random.Next(4)).Select(_ => Operation(depth))];

    private Operation Operation(int depth) => random.Next(10) switch
    {
        < 5 => Put(),
        < 7 => new Operation.Delete(Keys()) { WithPrevious = Chance(2) },
        7 when depth > 0 => new Operation.Nested(Transaction(depth - 1)),
        _ => new Operation.Read(Read(Chance(3) ? revision() - random.Next(-1, 6) : 0)),
    };

    private Operation.Put Put()
    {
        var put = new Operation.Put(Key(), Value()) { WithPrevious = Chance(2) };
        return random.Next(12) switch
        {
            0 => put with { Lease = Lease() },
            1 => put with { TimeToLiveMs = random.Next(1000, 3000) },
            2 => put with { KeepLease = true },
            3 => put with { KeepValue = true, Value = default },
            5 or 6 when isExtended => put with { KeepValue = true, Value = default },
            4 when OtherLease is not null => put with { Lease = OtherLease() },
            _ => put,
        };
    }

    private KeyRange Keys() => random.Next(5) switch
    {
        0 => KeyRange.All,
        1 => KeyRange.Prefix(Key()),
        2 => KeyRange.From(Key()),
        3 => KeyRange.Between(Key(), Key()),
        _ => KeyRange.Of(Key()),
    };

    private long Lease() => random.Next(1, 4) is var id && id == 3 && isExtended ? -3 : id;

    private long Bound() => Chance(6) ? revision() - random.Next(20) : 0;

    private byte[] Value() => Encoding.ASCII.GetBytes($"{random.Next(3)}");

    private bool Chance(int of) => random.Next(of) == 0;
}
