using System.Text;
using Google.Protobuf;
using Raft.Host.Etcd.Protocol;
using Filter = Raft.Host.Etcd.Protocol.WatchCreateRequest.Types.FilterType;
using Order = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortOrder;
using SortTarget = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortTarget;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>
/// Random requests of etcd's API, also invalid ones. A revision in them is its number in the order of all revisions of
/// the run: see <see cref="ComparedServer"/>. They avoid only what "What differs" in etcd.md lists.
/// </summary>
/// <param name="random">The source of all choices.</param>
/// <param name="now">Returns the number of the present revision.</param>
internal sealed class RandomCalls(Random random, Func<long> now)
{
    // As a double, the two ids of etcd's kind are the same number.
    public static readonly long[] LeaseIds = [1, -5, 0x694DA2BB1CDCB000, 0x694DA2BB1CDCB0A8, long.MaxValue];
    public static readonly ByteString Zero = Bytes("\0");

    private readonly ByteString[] _keys =
    [
        .. ((string[])["a", "a\0", "a/", "a/b", "a\u00ff", "\0", "\u00ff", "\u00ff\u00ff", "\u00c3"]).Select(Bytes),
        .. Enumerable.Range(0, 3 << random.Next(5)).Select(n => Bytes($"k{new string('x', n % 7 == 6 ? 2000 : 0)}{n}")),
    ];

    /// <summary>The number of the revision of the last compaction.</summary>
    public long Compacted { get; set; }

    public long LeaseId() => Pick(LeaseIds);

    /// <summary>Mostly a recent revision. Some are near the compaction, or in the future.</summary>
    public long Revision() => random.Next(10) switch
    {
        0 => now() + 1,
        1 => Compacted - 1 + random.Next(3),
        _ => Math.Max(1, now() - random.Next(20)),
    };

    public RangeRequest Range()
    {
        var (key, end) = Keys(isWide: true);
        var (order, target) = OneIn(3) ? ((Order)random.Next(3), (SortTarget)random.Next(5)) : default;
        return new RangeRequest
        {
            Key = key,
            RangeEnd = end,
            SortOrder = order,
            SortTarget = target,
            Limit = OneIn(3) && (order != Order.None || target == SortTarget.Key) ? random.Next(-1, 6) : 0,
            Revision = OneIn(3) ? Revision() : 0,
            KeysOnly = OneIn(5),
            CountOnly = OneIn(10),
            MinModRevision = OneIn(9) ? Revision() : 0,
            MaxModRevision = OneIn(9) ? Revision() : 0,
            MinCreateRevision = OneIn(9) ? Revision() : 0,
            MaxCreateRevision = OneIn(9) ? Revision() : 0,
        };
    }

    public PutRequest Put()
    {
        var (keepsValue, keepsLease) = (OneIn(15), OneIn(15));
        return new PutRequest
        {
            Key = OneIn(100) ? ByteString.Empty : Pick(_keys),
            Value = !keepsValue || OneIn(10) ? Value() : ByteString.Empty,
            Lease = OneIn(4) && !keepsValue && (!keepsLease || OneIn(4)) ? LeaseId() : 0,
            PrevKv = OneIn(3),
            IgnoreValue = keepsValue,
            IgnoreLease = keepsLease,
        };
    }

    public DeleteRangeRequest Delete()
    {
        var (key, end) = Keys(isWide: false);
        return new DeleteRangeRequest { Key = key, RangeEnd = end, PrevKv = OneIn(2) };
    }

    public TxnRequest Transaction(int depth = 0) => new()
    {
        Compare = { Enumerable.Range(0, random.Next(3)).Select(_ => Condition()) },
        Success = { Branch(depth) },
        Failure = { Branch(depth) },
    };

    /// <summary>A watch that gets at least the puts or the deletes of its first key.</summary>
    public WatchCreateRequest Watch()
    {
        var (key, end) = Keys(isWide: true);
        var start = OneIn(4) ? 0 : Math.Min(Revision(), now());
        return new WatchCreateRequest
        {
            Key = key,
            RangeEnd = end.IsEmpty || IsAfter(end, key) ? end : Zero,
            // At the revision of a compaction etcd has no previous values, and 3.4 has no deletes.
            StartRevision = start == Compacted ? 0 : start,
            PrevKv = OneIn(2),
            Filters = { OneIn(3) ? [(Filter)random.Next(2)] : Array.Empty<Filter>() },
        };
    }

    private static ByteString Bytes(string text) => ByteString.CopyFrom(text, Encoding.Latin1);

    private static bool IsAfter(ByteString end, ByteString key) => end.Span.SequenceCompareTo(key.Span) > 0;

    private IEnumerable<RequestOp> Branch(int depth)
    {
        var mayNest = depth < 2;
        for (var left = random.Next(5 - depth); left > 0; left--)
        {
            var kind = random.Next(mayNest ? 10 : 8);
            mayNest &= kind < 8;
            yield return kind switch
            {
                < 4 => new RequestOp { RequestPut = Put() },
                < 6 => new RequestOp { RequestDeleteRange = WithEnd(Delete()) },
                < 8 => new RequestOp { RequestRange = Range() },
                _ => new RequestOp { RequestTxn = Transaction(depth + 1) },
            };
        }

        static DeleteRangeRequest WithEnd(DeleteRangeRequest delete)
        {
            delete.RangeEnd = IsAfter(delete.RangeEnd, delete.Key) ? delete.RangeEnd : ByteString.Empty;
            return delete;
        }
    }

    private Compare Condition()
    {
        var (key, end) = Keys(isWide: false);
        var revision = OneIn(2) ? Revision() : 0;
        var target = (Compare.Types.CompareTarget)random.Next(5);
        var condition = target switch
        {
            Compare.Types.CompareTarget.Version => new Compare { Version = random.Next(4) },
            Compare.Types.CompareTarget.Create => new Compare { CreateRevision = revision },
            Compare.Types.CompareTarget.Mod => new Compare { ModRevision = revision },
            Compare.Types.CompareTarget.Value => new Compare { Value = Value() },
            _ => new Compare { Lease = OneIn(2) ? LeaseId() : 0 },
        };
        (condition.Key, condition.RangeEnd, condition.Target) = (key, end, target);
        condition.Result = (Compare.Types.CompareResult)random.Next(4);
        return condition;
    }

    /// <summary>One key, a prefix, two keys in any order, or all keys from one on.</summary>
    private (ByteString Key, ByteString End) Keys(bool isWide)
    {
        var key = Pick(_keys);
        return random.Next(isWide ? 6 : 20) switch
        {
            0 => (key, ByteString.CopyFrom([.. key, 0xFF])),
            1 => (key, Pick(_keys)),
            2 => (key, Zero),
            3 when isWide => (Zero, Zero),
            _ => (key, ByteString.Empty),
        };
    }

    private ByteString Value() =>
        Bytes(OneIn(10) ? "" : new string("ab\0\u00ff"[random.Next(4)], OneIn(50) ? 30_000 : random.Next(1, 4)));

    private T Pick<T>(T[] all) => all[random.Next(all.Length)];

    private bool OneIn(int count) => random.Next(count) == 0;
}
