using Raft.Actors.Store;

namespace Raft.Actors.Client;

// The replies of an ITransactionStore.
public abstract partial record KeyValueReply
{
    /// <summary>The transaction ran.</summary>
    /// <param name="Result">The result of the transaction.</param>
    /// <param name="Index">
    /// The position of its entry in the log. A transaction without writes has no entry: this is the revision then.
    /// </param>
    /// <param name="Term">The term of its entry, or of the last transaction or lease before it.</param>
    public sealed record Executed(TransactionResult Result, long Index, long Term) : KeyValueReply;

    /// <summary>The items of a range.</summary>
    /// <param name="Result">The items.</param>
    /// <param name="Revision">The revision of the store when the request was answered.</param>
    public sealed record Ranged(RangeResult Result, long Revision) : KeyValueReply;

    /// <summary>The command is done.</summary>
    /// <param name="Revision">The revision of the store afterwards.</param>
    /// <param name="Term">The term of its entry.</param>
    /// <param name="Lease">The id of a new lease, or 0.</param>
    public sealed record Done(long Revision, long Term, long Lease = 0) : KeyValueReply;

    /// <summary>A lease.</summary>
    /// <param name="Lease">The state of the lease.</param>
    public sealed record Leased(LeaseState Lease) : KeyValueReply
    {
        /// <summary>The revision at which the lease was granted or its keys were read, or 0.</summary>
        internal long Revision { get; init; }
    }

    /// <summary>All leases.</summary>
    /// <param name="Ids">The ids of the leases, in order.</param>
    public sealed record Leases(IReadOnlyList<long> Ids) : KeyValueReply;

    /// <summary>The store cannot carry out the request. Nothing was changed.</summary>
    /// <param name="Problem">The reason.</param>
    /// <param name="Revision">
    /// The first revision that can be read, for <see cref="StoreProblem.Compacted"/>; otherwise the present one.
    /// </param>
    public sealed record Rejected(StoreProblem Problem, long Revision) : KeyValueReply
    {
        /// <summary>The problem as sentences, with the limit and what to do.</summary>
        public string Reason => StoreProblemText.Of(Problem, Revision);
    }
}
