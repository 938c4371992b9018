using Raft.Actors.Store;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes and reads transactions and their results, as parts of the messages of <see cref="KeyValueCodec"/>.
/// </summary>
internal static class TransactionCodec
{
    // A nested transaction has fewer operations than its parent, so no valid one is nested deeper.
    private const int MaxDepth = Transaction.MaxOperations;

    private static readonly Reader<Operation> UsualOperations = OperationsAt(isExtended: false, MaxDepth);

    public enum Kind : byte
    {
        Read = 1,
        Put = 2,
        Delete = 3,
        Nested = 4,
    }

    /// <summary>Writes a transaction. In the extended format each read has its order and its filters.</summary>
    public static CompactWriter Write(this CompactWriter to, Transaction transaction, bool isExtended)
    {
        Action<Operation, CompactWriter> write = isExtended
            ? static (operation, to) => Write(operation, to, true)
            : static (operation, to) => Write(operation, to, false);
        return to.All(transaction.If, Write).All(transaction.Then, write).All(transaction.Else, write);
    }

    public static CompactWriter Write(this CompactWriter to, RangeRead read, bool isExtended)
    {
        to.Write(read.Keys).Number(read.Revision).Number(read.Limit).Flag(read.KeysOnly).Flag(read.CountOnly);
        return !isExtended ? to : to.Byte((byte)read.SortBy).Flag(read.Descending)
            .Signed(read.MinModified).Signed(read.MaxModified).Signed(read.MinCreated).Signed(read.MaxCreated);
    }

    public static CompactWriter Write(this CompactWriter to, RangeResult result) =>
        to.All(result.Items, Write).Number(result.Count).Flag(result.More);

    public static CompactWriter Write(this CompactWriter to, KeyValueQuery.Page page) =>
        to.Write(page.Read, isExtended: true).Flag(page.WithCount)
            .All<Condition>(page.Unless is { } unless ? [unless] : [], Write);

    public static CompactWriter Write(this CompactWriter to, PinRequest pin)
    {
        to.Signed(pin.Read).Number(pin.Revision).Flag(pin.Keys is not null);
        return pin.Keys is { } keys ? to.Write(keys) : to;
    }

    public static void Write(Condition condition, CompactWriter to) => to.Write(condition.Keys)
        .Byte((byte)condition.Target).Byte((byte)condition.Order).Fixed(condition.Number).Blob(condition.Value.Span);

    public static void Write(KeyVersion item, CompactWriter to) => to
        .Blob(item.Key.Span).Blob(item.Value.Span).Number(item.Modified).Number(item.Term).Number(item.Created)
        .Number(item.Version).Signed(item.Lease);

    /// <summary>Writes the number of some items, and then the items.</summary>
    public static CompactWriter All<T>(this CompactWriter to, IReadOnlyList<T> items, Action<T, CompactWriter> write)
    {
        var count = items.Count;
        to.Number(count);
        for (var i = 0; i < count; i++)
            write(items[i], to);
        return to;
    }

    public static Transaction ReadTransaction(ref CompactReader from, bool isExtended, int depth = MaxDepth)
    {
        var read = depth == MaxDepth && !isExtended ? UsualOperations : OperationsAt(isExtended, depth);
        return new Transaction(All(ref from, ReadCondition), All(ref from, read), All(ref from, read));
    }

    public static RangeRead ReadRange(ref CompactReader from, bool isExtended) => new(ReadKeys(ref from))
    {
        Revision = from.Number(),
        Limit = from.Number(),
        KeysOnly = from.Flag(),
        CountOnly = from.Flag(),
        SortBy = isExtended ? (RangeOrder)from.UpTo((byte)RangeOrder.Value) : RangeOrder.Key,
        Descending = isExtended && from.Flag(),
        MinModified = isExtended ? from.Signed() : 0,
        MaxModified = isExtended ? from.Signed() : 0,
        MinCreated = isExtended ? from.Signed() : 0,
        MaxCreated = isExtended ? from.Signed() : 0,
    };

    public static KeyValueQuery.Page ReadPage(ref CompactReader from) =>
        new(ReadRange(ref from, isExtended: true), from.Flag(), All(ref from, ReadCondition).FirstOrDefault());

    public static PinRequest ReadPin(ref CompactReader from) =>
        new(from.Signed(), from.Number(), from.Flag() ? ReadKeys(ref from) : null);

    public static Condition ReadCondition(ref CompactReader from) => new(
        ReadKeys(ref from), (ConditionTarget)from.UpTo((byte)ConditionTarget.Lease),
        (ConditionOrder)from.UpTo((byte)ConditionOrder.NotEqual), from.Fixed(), from.Blob());

    public static RangeResult ReadItems(ref CompactReader from) =>
        new(All(ref from, ReadVersion), from.Number(), from.Flag());

    public static TransactionResult ReadResult(ref CompactReader from) =>
        new(from.Flag(), All(ref from, ReadOperationResult), from.Number());

    /// <summary>Reads items. A damaged number of items cannot reserve memory.</summary>
    public static T[] All<T>(ref CompactReader from, Reader<T> read)
    {
        var (count, at) = (from.Number(), 0);
        var items = count == 0 ? [] : new T[Math.Min(count, Transaction.MaxOperations)];
        for (; at < count && !from.Broken; at++)
        {
            if (at == items.Length)
                Array.Resize(ref items, (int)Math.Min(count, 2L * at));
            items[at] = read(ref from);
        }

        return at == items.Length ? items : items[..at];
    }

    private static Reader<Operation> OperationsAt(bool isExtended, int depth) =>
        (ref CompactReader from) => ReadOperation(ref from, isExtended, depth);

    private static CompactWriter Write(this CompactWriter to, KeyRange keys) =>
        to.Blob(keys.Start.Span).Flag(keys.End is not null).Blob(keys.End.GetValueOrDefault().Span);

    private static void Write(Operation operation, CompactWriter to, bool isExtended)
    {
        switch (operation)
        {
            case Operation.Read read:
                to.Byte((byte)Kind.Read).Write(read.Range, isExtended);
                break;
            case Operation.Put put:
                to.Byte((byte)Kind.Put).Blob(put.Key.Span).Blob(put.Value.Span).Signed(put.Lease)
                    .Number(put.TimeToLiveMs).Flag(put.KeepValue).Flag(put.KeepLease).Flag(put.WithPrevious);
                break;
            case Operation.Delete delete:
                to.Byte((byte)Kind.Delete).Write(delete.Keys).Flag(delete.WithPrevious);
                break;
            case Operation.Nested nested:
                to.Byte((byte)Kind.Nested).Write(nested.Inner, isExtended);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(operation), operation, "no such operation");
        }
    }

    private static KeyRange ReadKeys(ref CompactReader from)
    {
        var (start, hasEnd, end) = (from.Blob(), from.Flag(), from.Blob());
        return hasEnd ? KeyRange.Between(start, end) : KeyRange.Of(start);
    }

    private static Operation ReadOperation(ref CompactReader from, bool extended, int depth) => (Kind)from.Byte() switch
    {
        Kind.Read => new Operation.Read(ReadRange(ref from, extended)),
        Kind.Put => new Operation.Put(from.Blob(), from.Blob())
        {
            Lease = from.Signed(),
            TimeToLiveMs = from.Number(),
            KeepValue = from.Flag(),
            KeepLease = from.Flag(),
            WithPrevious = from.Flag(),
        },
        Kind.Delete => new Operation.Delete(ReadKeys(ref from)) { WithPrevious = from.Flag() },
        Kind.Nested when depth > 0 => new Operation.Nested(ReadTransaction(ref from, extended, depth - 1)),
        _ => from.Fail<Operation>(new Operation.Delete(default)),
    };

    private static OperationResult ReadOperationResult(ref CompactReader from) => (Kind)from.Byte() switch
    {
        Kind.Read => new OperationResult.Read(ReadItems(ref from)),
        Kind.Put => new OperationResult.Put(All(ref from, ReadVersion) is [var previous] ? previous : null),
        Kind.Delete => new OperationResult.Delete(from.Number(), All(ref from, ReadVersion)),
        Kind.Nested => new OperationResult.Nested(from.Flag(), All(ref from, ReadOperationResult)),
        _ => from.Fail<OperationResult>(new OperationResult.Put(null)),
    };

    private static KeyVersion ReadVersion(ref CompactReader from)
    {
        var (key, value, modified, term) = (from.Blob(), from.Blob(), from.Number(), from.Number());
        return new KeyVersion(key, value, from.Number(), modified, term, from.Number(), from.Signed());
    }

    /// <summary>Reads an item.</summary>
    public delegate T Reader<out T>(ref CompactReader from);
}
