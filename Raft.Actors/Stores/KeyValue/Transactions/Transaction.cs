using System.Text;

namespace Raft.Actors.Store;

/// <summary>
/// Operations that take effect together, with one revision. If all conditions hold, the cluster runs
/// <paramref name="Then"/>, otherwise <paramref name="Else"/>. The operations run in order, and a read sees the writes
/// before it. If one of them fails, or if together they exceed a limit (see <see cref="StoreProblem"/>), none takes
/// effect.
/// </summary>
/// <param name="If">The conditions.</param>
/// <param name="Then">The operations if all conditions hold.</param>
/// <param name="Else">The operations if a condition does not hold.</param>
public sealed record Transaction(
    IReadOnlyList<Condition> If, IReadOnlyList<Operation> Then, IReadOnlyList<Operation> Else)
{
    /// <summary>
    /// The most conditions, and the most operations of a branch. A nested transaction counts towards the limit of its
    /// parent.
    /// </summary>
    public const int MaxOperations = 128;

    /// <summary>Whether a branch stores a value.</summary>
    internal bool HasPut => Has(
        static operation => operation is Operation.Put or Operation.Nested { Inner.HasPut: true });

    /// <summary>Whether a branch stores or deletes. Otherwise the transaction is a read.</summary>
    internal bool HasWrites => Has(static operation =>
        operation is Operation.Put or Operation.Delete or Operation.Nested { Inner.HasWrites: true });

    /// <summary>Whether a branch sorts or filters, or has a negative lease. That needs feature level 4.</summary>
    internal bool IsExtended => Has(static operation => operation is Operation.Read { Range.IsPlain: false }
        or Operation.Put { Lease: < 0 } or Operation.Nested { Inner.IsExtended: true });

    /// <summary>The size of its bytes, or a little more. It can be less if the numbers are large.</summary>
    internal int SizeBytes
    {
        get
        {
            const int counts = 3, ofCondition = 20;
            var bytes = counts + SizeOf(Then) + SizeOf(Else);
            for (var i = 0; i < If.Count; i++)
                bytes += ofCondition + SizeOf(If[i].Keys) + If[i].Value.Length;
            return bytes;
        }
    }

    /// <summary>The transaction as text, for logs.</summary>
    internal string Text() =>
        $"{(If.Count == 0 ? "" : "if … ")}{Text(Then)}{(Else.Count == 0 ? "" : $", else {Text(Else)}")}";

    /// <summary>Whether a branch has such an operation. It does not look into nested ones.</summary>
    internal bool Has(Func<Operation, bool> wanted) => Has(Then, wanted) || Has(Else, wanted);

    // Each node asks this for each transaction, so it has a loop and no query.
    private static bool Has(IReadOnlyList<Operation> operations, Func<Operation, bool> wanted)
    {
        for (var i = operations.Count - 1; i >= 0; i--)
        {
            if (wanted(operations[i]))
                return true;
        }

        return false;
    }

    private static int SizeOf(IReadOnlyList<Operation> operations)
    {
        const int ofPut = 20, ofOthers = 32;
        var bytes = 0;
        for (var i = operations.Count - 1; i >= 0; i--)
        {
            bytes += operations[i] switch
            {
                Operation.Put put => ofPut + put.Key.Length + put.Value.Length,
                Operation.Delete delete => ofOthers + SizeOf(delete.Keys),
                Operation.Read read => ofOthers + SizeOf(read.Range.Keys),
                Operation.Nested nested => 1 + nested.Inner.SizeBytes,
                _ => 0,
            };
        }

        return bytes;
    }

    private static int SizeOf(KeyRange keys) => keys.Start.Length + (keys.End?.Length ?? 0);

    private static string Text(IReadOnlyList<Operation> operations) =>
        operations.Count == 0 ? "nothing" : string.Join(", ", operations.Select(operation => operation.Text()));

    /// <summary>A transaction without conditions.</summary>
    public static Transaction Of(params IReadOnlyList<Operation> operations) => new([], operations, []);
}

/// <summary>An operation of a transaction.</summary>
public abstract record Operation
{
    private Operation()
    {
    }

    /// <summary>The operation as text, for logs.</summary>
    internal string Text() => this switch
    {
        Put put => $"put {Encoding.UTF8.GetString(put.Key.Span)}",
        Delete delete => $"delete {delete.Keys}",
        Read read => $"read {read.Range.Keys}",
        Nested nested => $"({nested.Inner.Text()})",
        _ => "",
    };

    /// <summary>Reads keys.</summary>
    /// <param name="Range">What to read.</param>
    public sealed record Read(RangeRead Range) : Operation;

    /// <summary>Stores a value. A transaction may write a key only once.</summary>
    /// <param name="Key">The key: any bytes, at least one.</param>
    /// <param name="Value">The value.</param>
    public sealed record Put(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value) : Operation
    {
        /// <summary>The lease with which the key ends, or 0. It must exist.</summary>
        public long Lease { get; init; }

        /// <summary>
        /// The time to live of the key in milliseconds, or 0. The key gets its own lease, which ends with it.
        /// </summary>
        public long TimeToLiveMs { get; init; }

        /// <summary>Keeps the value of the key, which must exist.</summary>
        public bool KeepValue { get; init; }

        /// <summary>Keeps the lease of the key, which must exist.</summary>
        public bool KeepLease { get; init; }

        /// <summary>Returns the key as it was before.</summary>
        public bool WithPrevious { get; init; }
    }

    /// <summary>Deletes keys.</summary>
    /// <param name="Keys">The keys.</param>
    public sealed record Delete(KeyRange Keys) : Operation
    {
        /// <summary>Returns the deleted items.</summary>
        public bool WithPrevious { get; init; }
    }

    /// <summary>Runs another transaction. Its conditions see the store before all operations.</summary>
    /// <param name="Inner">The transaction.</param>
    public sealed record Nested(Transaction Inner) : Operation;
}

/// <summary>The result of an operation.</summary>
public abstract record OperationResult
{
    private OperationResult()
    {
    }

    /// <summary>The result of <see cref="Operation.Read"/>.</summary>
    /// <param name="Range">The items.</param>
    public sealed record Read(RangeResult Range) : OperationResult;

    /// <summary>The result of <see cref="Operation.Put"/>.</summary>
    /// <param name="Previous">The key before the write, if it existed and was requested.</param>
    public sealed record Put(KeyVersion? Previous) : OperationResult;

    /// <summary>The result of <see cref="Operation.Delete"/>.</summary>
    /// <param name="Count">The number of deleted keys.</param>
    /// <param name="Previous">The deleted items, if they were requested.</param>
    public sealed record Delete(long Count, IReadOnlyList<KeyVersion> Previous) : OperationResult;

    /// <summary>The result of <see cref="Operation.Nested"/>.</summary>
    /// <param name="Succeeded">Whether its conditions held.</param>
    /// <param name="Results">The results of the operations that ran.</param>
    public sealed record Nested(bool Succeeded, IReadOnlyList<OperationResult> Results) : OperationResult;
}

/// <summary>The result of a transaction.</summary>
/// <param name="Succeeded">Whether the conditions held.</param>
/// <param name="Results">The results of the operations that ran, in order.</param>
/// <param name="Revision">
/// The revision of the store afterwards. It is the transaction's own position if it changed a key.
/// </param>
public sealed record TransactionResult(bool Succeeded, IReadOnlyList<OperationResult> Results, long Revision);
