using Google.Protobuf;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;
using EventType = Raft.Host.Etcd.Protocol.Event.Types.EventType;
using SortOrder = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortOrder;
using SortTarget = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortTarget;
using Target = Raft.Host.Etcd.Protocol.Compare.Types.CompareTarget;
using Verdict = Raft.Host.Etcd.Protocol.Compare.Types.CompareResult;

namespace Raft.Host.Etcd;

/// <summary>Translates requests of etcd's API into those of the store, and results back.</summary>
internal static class StoreMapping
{
    /// <summary>
    /// The keys of a request. Without an end it is one key; an end of one zero byte means all later keys.
    /// </summary>
    public static KeyRange Keys(ByteString key, ByteString end)
    {
        if (key.IsEmpty)
            throw EtcdError.NoKey;
        if (end.IsEmpty)
            return KeyRange.Of(key.Memory);
        return end is [0] ? KeyRange.From(key.Memory) : KeyRange.Between(key.Memory, end.Memory);
    }

    /// <summary>As in etcd, a revision below 1 is the present one, and a limit below 1 is none.</summary>
    public static RangeRead Read(RangeRequest request) => new(Keys(request.Key, request.RangeEnd))
    {
        Revision = Math.Max(0, request.Revision),
        Limit = Math.Max(0, request.Limit),
        KeysOnly = request.KeysOnly,
        CountOnly = request.CountOnly,
        SortBy = request.SortTarget switch
        {
            SortTarget.Key => RangeOrder.Key,
            SortTarget.Version => RangeOrder.Version,
            SortTarget.Create => RangeOrder.Created,
            SortTarget.Mod => RangeOrder.Modified,
            SortTarget.Value => RangeOrder.Value,
            _ => throw EtcdError.InvalidSort,
        },
        Descending = request.SortOrder is >= SortOrder.None and <= SortOrder.Descend
            ? request.SortOrder == SortOrder.Descend
            : throw EtcdError.InvalidSort,
        // No key is at or below a negative revision.
        MinModified = request.MaxModRevision < 0 ? long.MaxValue : Math.Max(0, request.MinModRevision),
        MaxModified = Math.Max(0, request.MaxModRevision),
        MinCreated = request.MaxCreateRevision < 0 ? long.MaxValue : Math.Max(0, request.MinCreateRevision),
        MaxCreated = Math.Max(0, request.MaxCreateRevision),
    };

    /// <summary>Whether a transaction has only reads that a node may serve alone, and at least one.</summary>
    public static bool IsSerializable(TxnRequest request) => request.Success.Count + request.Failure.Count > 0
        && request.Success.Concat(request.Failure).All(operation => operation.RequestRange?.Serializable == true);

    public static Transaction Transaction(TxnRequest request) =>
        Transaction(request, Raft.Actors.Store.Transaction.MaxOperations);

    private static Transaction Transaction(TxnRequest request, int most)
    {
        var left = most - Math.Max(request.Compare.Count, Math.Max(request.Success.Count, request.Failure.Count));
        if (left < 0)
            throw EtcdError.TooManyOperations;
        return new Transaction(
            [.. request.Compare.Select(Condition)],
            [.. request.Success.Select(operation => Operation(operation, left))],
            [.. request.Failure.Select(operation => Operation(operation, left))]);
    }

    private static Condition Condition(Compare compare)
    {
        var keys = Keys(compare.Key, compare.RangeEnd);
        var order = compare.Result switch
        {
            Verdict.Equal => ConditionOrder.Equal,
            Verdict.Greater => ConditionOrder.Greater,
            Verdict.Less => ConditionOrder.Less,
            Verdict.NotEqual => ConditionOrder.NotEqual,
            _ => throw EtcdError.Malformed($"{compare.Result} is no result of a comparison."),
        };
        return compare.Target switch
        {
            Target.Version => new Condition(keys, ConditionTarget.Version, order, compare.Version, default),
            Target.Create => new Condition(keys, ConditionTarget.Created, order, compare.CreateRevision, default),
            Target.Mod => new Condition(keys, ConditionTarget.Modified, order, compare.ModRevision, default),
            Target.Lease => new Condition(keys, ConditionTarget.Lease, order, compare.Lease, default),
            Target.Value => new Condition(keys, ConditionTarget.Value, order, 0, compare.Value.Memory),
            _ => throw EtcdError.Malformed($"{compare.Target} is no target of a comparison."),
        };
    }

    private static Operation Operation(RequestOp request, int left) => request.RequestCase switch
    {
        RequestOp.RequestOneofCase.RequestRange => new Operation.Read(Read(request.RequestRange)),
        RequestOp.RequestOneofCase.RequestPut => Put(request.RequestPut),
        RequestOp.RequestOneofCase.RequestDeleteRange => Delete(request.RequestDeleteRange),
        RequestOp.RequestOneofCase.RequestTxn => new Operation.Nested(Transaction(request.RequestTxn, left)),
        _ => throw EtcdError.NoKey,
    };

    public static Operation Put(PutRequest put)
    {
        if (put.Key.IsEmpty)
            throw EtcdError.NoKey;
        if (put.IgnoreValue && !put.Value.IsEmpty)
            throw EtcdError.ValueProvided;
        if (put.IgnoreLease && put.Lease != 0)
            throw EtcdError.LeaseProvided;
        return new Operation.Put(put.Key.Memory, put.Value.Memory)
        {
            Lease = put.Lease,
            KeepValue = put.IgnoreValue,
            KeepLease = put.IgnoreLease,
            WithPrevious = put.PrevKv,
        };
    }

    public static Operation Delete(DeleteRangeRequest delete) =>
        new Operation.Delete(Keys(delete.Key, delete.RangeEnd)) { WithPrevious = delete.PrevKv };

    /// <summary>The answers to the operations of the branch that was taken.</summary>
    public static TxnResponse Response(bool succeeded, IReadOnlyList<OperationResult> results, ResponseHeader header)
    {
        // The answers within a transaction have a header with the revision only. Before its first change that is the
        // position before the transaction: a watch after it gets the changes that those reads have not seen.
        var after = new ResponseHeader { Revision = header.Revision };
        var inner = results.Any(Changes) ? new ResponseHeader { Revision = Math.Max(1, header.Revision - 1) } : after;
        return Branch(succeeded, results, header);

        TxnResponse Branch(bool holds, IReadOnlyList<OperationResult> all, ResponseHeader own) =>
            new() { Header = own, Succeeded = holds, Responses = { all.Select(One) } };

        ResponseOp One(OperationResult one)
        {
            inner = one is not OperationResult.Nested && Changes(one) ? after : inner;
            return one switch
            {
                OperationResult.Read read => new ResponseOp { ResponseRange = Range(read.Range, inner) },
                OperationResult.Put put => new ResponseOp { ResponsePut = Put(put, inner) },
                OperationResult.Delete delete => new ResponseOp { ResponseDeleteRange = Delete(delete, inner) },
                OperationResult.Nested nested =>
                    new ResponseOp { ResponseTxn = Branch(nested.Succeeded, nested.Results, after) },
                _ => throw new InvalidOperationException($"unexpected result: {one.GetType().Name}"),
            };
        }
    }

    private static bool Changes(OperationResult result) =>
        result is OperationResult.Put or OperationResult.Delete { Count: > 0 }
        || (result is OperationResult.Nested nested && nested.Results.Any(Changes));

    public static RangeResponse Range(RangeResult result, ResponseHeader header)
    {
        if (ResultSize.IsLong(result.Items))
            return new() { Header = header, Count = result.Count, More = result.More, Items = result.Items };
        var response = new RangeResponse { Header = header, Count = result.Count, More = result.More };
        response.Kvs.Capacity = result.Items.Count;
        for (var i = 0; i < result.Items.Count; i++)
            response.Kvs.Add(Pair(result.Items[i]));
        return response;
    }

    public static PutResponse Put(OperationResult.Put put, ResponseHeader header) =>
        new() { Header = header, PrevKv = put.Previous is { } previous ? Pair(previous) : null };

    public static DeleteRangeResponse Delete(OperationResult.Delete delete, ResponseHeader header)
    {
        if (ResultSize.IsLong(delete.Previous))
            return new() { Header = header, Deleted = delete.Count, Items = delete.Previous };
        var response = new DeleteRangeResponse { Header = header, Deleted = delete.Count };
        response.PrevKvs.Add(delete.Previous.Select(Pair));
        return response;
    }

    public static KeyValue Pair(KeyVersion item) => new()
    {
        Key = Bytes(item.Key),
        Value = Bytes(item.Value),
        CreateRevision = item.Created,
        ModRevision = item.Modified,
        Version = item.Version,
        Lease = item.Lease,
    };

    public static Event Event(ItemChange change, bool withPrevious) => new()
    {
        Type = change.After is null ? EventType.Delete : EventType.Put,
        Kv = change.After is { } stored
            ? Pair(stored.ToVersion())
            : new KeyValue { Key = ByteString.CopyFrom(change.Either.Key), ModRevision = change.At.Index },
        PrevKv = withPrevious && change.Before is { } before ? Pair(before.ToVersion()) : null,
    };

    // The store never changes these bytes.
    public static ByteString Bytes(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);
}
