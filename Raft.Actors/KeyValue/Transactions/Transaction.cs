using System.Text;

namespace Raft.Actors.Store;

/// <summary>
/// Operations that take effect together, with one revision. If all conditions hold, the cluster runs
/// <paramref name="Then"/>, otherwise <paramref name="Else"/>. The operations run in order, and a read sees the writes
/// before it. If one of them is impossible, or if they cost too much together (see <see cref="StoreProblem"/>), none
/// takes effect.
/// </summary>
/// <param name="If">The conditions.</param>
/// <param name="Then">The operations if all conditions hold.</param>
/// <param name="Else">The operations if a condition does not hold.</param>
public sealed record Transaction(
    IReadOnlyList<Condition> If, IReadOnlyList<Operation> Then, IReadOnlyList<Operation> Else)
{
    /// <summary>
    /// The most conditions, and the most operations of a branch. A nested transaction has what its parent leaves.
    /// </summary>
    public const int MaxOperations = 128;

    /// <summary>Whether a branch stores a value.</summary>
    internal bool HasPut => Then.Concat(Else).Any(
        operation => operation is Operation.Put or Operation.Nested { Inner.HasPut: true });

    /// <summary>Whether a branch stores or deletes. Otherwise the transaction is a read.</summary>
    internal bool HasWrites => Then.Concat(Else).Any(
        operation => operation is Operation.Put or Operation.Delete or Operation.Nested { Inner.HasWrites: true });

    /// <summary>Whether a branch sorts or filters, or has a negative lease. That needs feature level 4.</summary>
    internal bool IsExtended => Extends(Then) || Extends(Else);

    /// <summary>The approximate size of its keys and values.</summary>
    internal int SizeBytes => Then.Concat(Else).Sum(operation => operation switch
    {
        Operation.Put put => put.Key.Length + put.Value.Length,
        Operation.Nested nested => nested.Inner.SizeBytes,
        _ => 0,
    });

    /// <summary>The transaction as text, for logs.</summary>
    internal string Text() =>
        $"{(If.Count == 0 ? "" : "if … ")}{Text(Then)}{(Else.Count == 0 ? "" : $", else {Text(Else)}")}";

    // Each node asks this for each transaction, so it has a loop and no query.
    private static bool Extends(IReadOnlyList<Operation> operations)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            if (operations[i] is Operation.Read { Range.IsPlain: false } or Operation.Put { Lease: < 0 }
                or Operation.Nested { Inner.IsExtended: true })
                return true;
        }

        return false;
    }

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
