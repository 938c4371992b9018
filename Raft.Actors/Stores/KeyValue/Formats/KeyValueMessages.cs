using System.Text;
using Raft.Actors.Store;

namespace Raft.Actors.Machines;

/// <summary>A key with its value and its last write.</summary>
/// <param name="Key">The key. Keys have ordinal order.</param>
/// <param name="Value">The value.</param>
/// <param name="Index">The position of the last write in the log.</param>
/// <param name="Term">The term of that write.</param>
public sealed record KeyValueItem(string Key, ReadOnlyMemory<byte> Value, long Index, long Term)
{
    /// <summary>Converts an item of the store. The value uses the same memory.</summary>
    internal static KeyValueItem Of(StoredItem item) =>
        new(Encoding.UTF8.GetString(item.Key), item.Value, item.Index, item.Term);

    /// <summary>Converts a result of a read.</summary>
    internal static KeyValueItem Of(KeyVersion item) =>
        new(Encoding.UTF8.GetString(item.Key.Span), item.Value, item.Modified, item.Term);
}

/// <summary>A write to the key-value store.</summary>
internal abstract record KeyValueCommand
{
    private KeyValueCommand()
    {
    }

    /// <summary>Whether it has something that only the format of feature level 4 can hold.</summary>
    internal bool IsExtended => this switch
    {
        Execute run => run.Transaction.IsExtended,
        Grant grant => grant.Lease < 0,
        Renew renew => renew.Leases.Any(lease => lease < 0),
        Revoke revoke => revoke.Lease < 0 || revoke.IfUnchangedSince != 0,
        _ => false,
    };

    /// <summary>The command as text, for logs.</summary>
    public string Text() => this switch
    {
        Put put => $"put {put.Key}",
        CompareAndPut put => $"put {put.Key} if {put.IfIndex}",
        Delete delete => $"delete {delete.Key}",
        Execute run => run.Transaction.Text(),
        Compact compact => $"compact the history before {compact.Revision}",
        Grant { Lease: 0 } => "create a lease",
        Grant grant => $"create lease {grant.Lease}",
        Renew renew => $"renew leases {string.Join(", ", renew.Leases)}",
        Revoke revoke => $"revoke lease {revoke.Lease}",
        _ => "expire leases",
    };

    /// <summary>Stores a value, also if the key exists. The answer is <see cref="KeyValueAnswer.Written"/>.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Value">The value.</param>
    public sealed record Put(string Key, ReadOnlyMemory<byte> Value) : KeyValueCommand;

    /// <summary>Deletes a key. The answer is <see cref="KeyValueAnswer.Deleted"/>.</summary>
    /// <param name="Key">The key.</param>
    public sealed record Delete(string Key) : KeyValueCommand;

    /// <summary>
    /// Stores a value only if the last write of the key is at a given position. The answer is
    /// <see cref="KeyValueAnswer.Written"/> or <see cref="KeyValueAnswer.Mismatch"/>.
    /// </summary>
    /// <param name="Key">The key.</param>
    /// <param name="Value">The value.</param>
    /// <param name="IfIndex">
    /// The required position of the key's last write. 0 means that the key must not exist.
    /// </param>
    public sealed record CompareAndPut(string Key, ReadOnlyMemory<byte> Value, long IfIndex) : KeyValueCommand;

    /// <summary>
    /// Runs a transaction. The answer is <see cref="KeyValueAnswer.Executed"/> or
    /// <see cref="KeyValueAnswer.Rejected"/>, as that of all commands below.
    /// </summary>
    /// <param name="Transaction">The transaction.</param>
    public sealed record Execute(Transaction Transaction) : KeyValueCommand;

    /// <summary>Drops the changes before a revision. The answer is <see cref="KeyValueAnswer.Done"/>.</summary>
    /// <param name="Revision">The first revision that can be read afterwards.</param>
    public sealed record Compact(long Revision) : KeyValueCommand
    {
        /// <summary>Whether the leader frees memory, and no client has asked for it.</summary>
        internal bool IsOwn { get; init; }
    }

    /// <summary>Creates a lease. The answer is <see cref="KeyValueAnswer.Done"/> with its id.</summary>
    /// <param name="Lease">Its id, or 0 for a new one.</param>
    /// <param name="TimeToLiveMs">How long it lives after each renewal.</param>
    public sealed record Grant(long Lease, long TimeToLiveMs) : KeyValueCommand;

    /// <summary>Renews leases. The answer is <see cref="KeyValueAnswer.Renewed"/>.</summary>
    /// <param name="Leases">Their ids.</param>
    public sealed record Renew(IReadOnlyList<long> Leases) : KeyValueCommand;

    /// <summary>Ends a lease and deletes its keys. The answer is <see cref="KeyValueAnswer.Done"/>.</summary>
    /// <param name="Lease">Its id.</param>
    /// <param name="IfUnchangedSince">0, or a revision after which none of its keys may have been written.</param>
    public sealed record Revoke(long Lease, long IfUnchangedSince = 0) : KeyValueCommand;

    /// <summary>
    /// Ends all leases whose time is over by the cluster's clock. The answer is <see cref="KeyValueAnswer.Done"/>.
    /// </summary>
    public sealed record EndLeases : KeyValueCommand;
}

/// <summary>A query to the key-value store.</summary>
public abstract record KeyValueQuery
{
    private KeyValueQuery()
    {
    }

    /// <summary>
    /// Reads a key. The answer is <see cref="KeyValueAnswer.Found"/> or <see cref="KeyValueAnswer.Missing"/>.
    /// </summary>
    /// <param name="Key">The key.</param>
    public sealed record Get(string Key) : KeyValueQuery;

    /// <summary>
    /// Reads the items with a prefix, in order. The answer is <see cref="KeyValueAnswer.Listed"/>. If the values are
    /// large, it has fewer items than the limit: see <see cref="KeyValueMachine.MaxListBytes"/>.
    /// </summary>
    /// <param name="Prefix">The prefix of the keys; empty for all keys.</param>
    /// <param name="Limit">The most items, at least 1.</param>
    /// <param name="After">The last key of the page before; empty for the first page.</param>
    public sealed record List(string Prefix, int Limit, string After) : KeyValueQuery;

    /// <summary>
    /// Reads a range at a revision. The answer is <see cref="KeyValueAnswer.Ranged"/> or
    /// <see cref="KeyValueAnswer.Rejected"/>. If the values are large, it has fewer items than the limit.
    /// </summary>
    /// <param name="Read">What to read.</param>
    internal sealed record Range(RangeRead Read) : KeyValueQuery;

    /// <summary>
    /// Reads the beginning of a range, as much as <see cref="Budget.OfPage"/> allows. The answer is
    /// <see cref="KeyValueAnswer.Paged"/> or <see cref="KeyValueAnswer.Rejected"/>.
    /// </summary>
    /// <param name="Read">What to read. The order, the filters and the limit apply to the keys of the page.</param>
    /// <param name="WithCount">Whether to count the whole range, and not only the keys of the page.</param>
    /// <param name="Unless">A condition: the page has only the first key that violates it. Or null.</param>
    internal sealed record Page(RangeRead Read, bool WithCount, Condition? Unless = null) : KeyValueQuery;

    /// <summary>Reads a page, and keeps its revision for the next one.</summary>
    /// <param name="Wanted">The page.</param>
    /// <param name="Pin">What the later pages need.</param>
    /// <param name="Bytes">The most bytes of its items, unless one has more.</param>
    internal sealed record PinnedPage(Page Wanted, PinRequest Pin, long Bytes) : KeyValueQuery;

    /// <summary>Ends a read before its pin expires. The answer is <see cref="KeyValueAnswer.Done"/>.</summary>
    /// <param name="Read">The id of the read.</param>
    internal sealed record Unpin(long Read) : KeyValueQuery;

    /// <summary>
    /// Reads a transaction without writes if it fits into <see cref="Budget.OfPage"/>. The answer is
    /// <see cref="KeyValueAnswer.Transacted"/> or <see cref="KeyValueAnswer.Rejected"/>.
    /// </summary>
    /// <param name="Transaction">The transaction.</param>
    internal sealed record Transact(Transaction Transaction) : KeyValueQuery;

    /// <summary>Reads a lease and the cluster's time. The answer is <see cref="KeyValueAnswer.LeaseTime"/>.</summary>
    /// <param name="Id">Its id.</param>
    /// <param name="WithKeys">Whether to read its keys.</param>
    internal sealed record LeaseTime(long Id, bool WithKeys) : KeyValueQuery;

    /// <summary>Reads the ids of all leases. The answer is <see cref="KeyValueAnswer.Leases"/>.</summary>
    internal sealed record Leases : KeyValueQuery;
}

/// <summary>An answer of the key-value store.</summary>
internal abstract record KeyValueAnswer
{
    private KeyValueAnswer()
    {
    }

    /// <summary>The value is stored.</summary>
    public sealed record Written : KeyValueAnswer
    {
        /// <summary>The single instance.</summary>
        public static readonly Written Instance = new();
    }

    /// <summary>The key does not exist any more.</summary>
    /// <param name="Existed">Whether the key existed before.</param>
    public sealed record Deleted(bool Existed) : KeyValueAnswer;

    /// <summary>Nothing was stored, because the last write of the key is at another position.</summary>
    /// <param name="CurrentIndex">The position of the key's last write, or 0 if there is no such key.</param>
    public sealed record Mismatch(long CurrentIndex) : KeyValueAnswer;

    /// <summary>
    /// Nothing was stored, because the keys with a prefix would exceed their quota. <see cref="KeyValueMachine"/> has
    /// no quotas, but a state machine that contains it can have them.
    /// </summary>
    /// <param name="Prefix">The prefix of the keys.</param>
    /// <param name="Bytes">The quota, in bytes of keys and values.</param>
    public sealed record OverQuota(string Prefix, long Bytes) : KeyValueAnswer;

    /// <summary>The key's item.</summary>
    /// <param name="Item">The key with its value and its last write.</param>
    public sealed record Found(KeyValueItem Item) : KeyValueAnswer;

    /// <summary>There is no such key.</summary>
    public sealed record Missing : KeyValueAnswer
    {
        /// <summary>The single instance.</summary>
        public static readonly Missing Instance = new();
    }

    /// <summary>A page of items.</summary>
    /// <param name="Items">The items in the order of their keys.</param>
    /// <param name="More">Whether more items follow. To read them, use the last key as <c>After</c>.</param>
    public sealed record Listed(IReadOnlyList<KeyValueItem> Items, bool More) : KeyValueAnswer;

    /// <summary>The transaction ran.</summary>
    /// <param name="Result">Its result.</param>
    public sealed record Executed(TransactionResult Result) : KeyValueAnswer;

    /// <summary>The command is done.</summary>
    /// <param name="Revision">The revision of the store afterwards.</param>
    /// <param name="Lease">The id of a new lease, or 0.</param>
    public sealed record Done(long Revision, long Lease = 0) : KeyValueAnswer;

    /// <summary>The request is impossible. Nothing was changed.</summary>
    /// <param name="Problem">The reason.</param>
    /// <param name="Revision">
    /// The first revision that can be read, for <see cref="StoreProblem.Compacted"/>; otherwise the present one.
    /// </param>
    public sealed record Rejected(StoreProblem Problem, long Revision) : KeyValueAnswer;

    /// <summary>The items of a range.</summary>
    /// <param name="Result">The items.</param>
    /// <param name="Revision">The present revision of the store.</param>
    public sealed record Ranged(RangeResult Result, long Revision) : KeyValueAnswer;

    /// <summary>A page of a range.</summary>
    /// <param name="Result">The items. It has more if the limit has left out an item of this page.</param>
    /// <param name="Last">The last key that the page has visited; empty if no page needs to follow.</param>
    /// <param name="Keys">The keys that the page has cost.</param>
    /// <param name="LoadedBytes">The bytes that it has cost.</param>
    /// <param name="Revision">The present revision of the store.</param>
    /// <param name="Term">The term of the last command.</param>
    public sealed record Paged(
        RangeResult Result, ReadOnlyMemory<byte> Last, long Keys, long LoadedBytes, long Revision, long Term)
        : KeyValueAnswer
    {
        /// <summary>About its size, so that its buffer need not grow.</summary>
        internal int SizeBytes => Last.Length
            + (int)(Result.Items is [var only] ? RangeCollector.SizeOf(only) : Result.Items.Sum(RangeCollector.SizeOf));
    }

    /// <summary>A transaction without writes was read.</summary>
    /// <param name="Result">The bytes of its <see cref="Executed"/>.</param>
    /// <param name="Term">The term of the last command.</param>
    public sealed record Transacted(ReadOnlyMemory<byte> Result, long Term) : KeyValueAnswer;

    /// <summary>A lease at the last command.</summary>
    /// <param name="Lease">The lease.</param>
    /// <param name="ClockMs">The cluster's time of that command.</param>
    /// <param name="Term">Its term.</param>
    /// <param name="Revision">The present revision of the store.</param>
    public sealed record LeaseTime(Leased Lease, long ClockMs, long Term, long Revision) : KeyValueAnswer;

    /// <summary>The leases after a renewal.</summary>
    /// <param name="TimesToLiveMs">For each one its time to live, or 0 if it does not exist.</param>
    public sealed record Renewed(IReadOnlyList<long> TimesToLiveMs) : KeyValueAnswer;

    /// <summary>A lease.</summary>
    /// <param name="Id">Its id.</param>
    /// <param name="TimeToLiveMs">Its time to live, or 0 if it does not exist.</param>
    /// <param name="LeftMs">The time that was left at the last command.</param>
    /// <param name="Keys">Its keys.</param>
    public sealed record Leased(long Id, long TimeToLiveMs, long LeftMs, IReadOnlyList<ReadOnlyMemory<byte>> Keys)
        : KeyValueAnswer;

    /// <summary>All leases.</summary>
    /// <param name="Ids">Their ids, in order.</param>
    public sealed record Leases(IReadOnlyList<long> Ids) : KeyValueAnswer;

    /// <summary>The state machine could not read the command or the query. Nothing was changed.</summary>
    /// <param name="Problem">The problem, as a sentence.</param>
    public sealed record Unreadable(string Problem) : KeyValueAnswer;
}
