namespace Raft.Actors.Store;

/// <summary>Why the store refused a request. Nothing was changed. The numbers never change.</summary>
public enum StoreProblem
{
    /// <summary>The store no longer has this revision.</summary>
    Compacted = 1,

    /// <summary>The store has not reached this revision yet.</summary>
    FutureRevision = 2,

    /// <summary>There is no such lease.</summary>
    NoSuchLease = 3,

    /// <summary>There is already a lease with this id.</summary>
    LeaseExists = 4,

    /// <summary>A put asked to keep the key's value or lease, but the key does not exist.</summary>
    NoSuchKey = 5,

    /// <summary>
    /// A transaction has too many conditions or operations, or the data that it writes, replaces and deletes exceeds
    /// 128 MiB. Each key adds 128 bytes to that sum.
    /// </summary>
    TooManyOperations = 6,

    /// <summary>A transaction writes a key twice.</summary>
    DuplicateKey = 7,

    /// <summary>A key is empty, a number is negative, or a lease or a time to live is not possible.</summary>
    InvalidRequest = 8,

    /// <summary>The conditions and reads of a transaction visit more than 262,144 keys.</summary>
    TooManyKeys = 9,

    /// <summary>A transaction compares, reads, replaces and deletes more than 256 MiB.</summary>
    TooManyBytes = 10,

    /// <summary>
    /// The result of a write would have more than 32 MiB, or that of a read does not fit into the memory for it.
    /// </summary>
    ResultTooLarge = 11,

    /// <summary>The keys and values of a lease would have more than 128 MiB.</summary>
    LeaseTooLarge = 12,

    /// <summary>The store has 1,000,000 leases. Each key with a time to live has one.</summary>
    TooManyLeases = 13,

    /// <summary>The lease was created for the TTL of another key, and cannot be shared.</summary>
    LeaseOfAnotherKey = 14,

    /// <summary>A key of the lease was written after the caller had read its keys.</summary>
    LeaseChanged = 15,

    /// <summary>A new key is longer than 16 KiB, and its first 16 KiB equal those of another such key.</summary>
    CommonPrefixTooLong = 16,
}

/// <summary>The problems as sentences.</summary>
internal static class StoreProblemText
{
    /// <summary>What is wrong, with the limit, and what to do.</summary>
    /// <param name="problem">The problem.</param>
    /// <param name="revision">The revision of the refusal. It is 0 if the request was not sent to the store.</param>
    public static string Of(StoreProblem problem, long revision) => problem switch
    {
        StoreProblem.Compacted => $"The revision is compacted. The oldest one is {revision}.",
        StoreProblem.FutureRevision => $"The revision is in the future. The present one is {revision}.",
        StoreProblem.NoSuchLease => "The lease does not exist, or it has expired.",
        StoreProblem.LeaseExists => "A lease with this id exists already.",
        StoreProblem.NoSuchKey => "The key does not exist, so its value or its lease cannot be kept.",
        StoreProblem.TooManyOperations when revision == 0 =>
            $"A transaction may have {Transaction.MaxOperations} conditions, and as many operations in a branch.",
        StoreProblem.TooManyOperations =>
            $"A transaction may write, replace and delete {StoreLimits.MaxChangedBytes >> 20} MiB, with "
            + $"{ItemPages.ItemOverhead} bytes more for each key. Change fewer keys at a time.",
        StoreProblem.DuplicateKey => "A transaction may write each key only once.",
        StoreProblem.TooManyKeys =>
            $"The conditions and reads of a transaction may visit {StoreLimits.MaxVisitedKeys} keys. Use smaller "
            + "ranges, or read outside of a transaction.",
        StoreProblem.TooManyBytes =>
            $"A transaction may load {StoreLimits.MaxLoadedBytes >> 20} MiB of keys and values. Use smaller ranges, or "
            + "read outside of a transaction.",
        StoreProblem.ResultTooLarge =>
            $"The result is too large: that of a write may have {StoreLimits.MaxResultBytes >> 20} MiB, and that "
            + "of a read in the library a quarter of raft.memory. Request no previous values, read outside of the "
            + "write, or set a limit.",
        StoreProblem.LeaseTooLarge =>
            $"The keys and values of a lease may have {StoreLimits.MaxChangedBytes >> 20} MiB, with "
            + $"{ItemPages.ItemOverhead} bytes more for each key. Use another lease.",
        StoreProblem.TooManyLeases =>
            $"The store may have {StoreLimits.MaxLeases} leases, and each key with a TTL has one. Let keys share a "
            + "lease.",
        StoreProblem.LeaseOfAnotherKey => "The lease is the TTL of another key. Grant a lease that keys can share.",
        StoreProblem.LeaseChanged => "A key of the lease was written meanwhile. Try again.",
        StoreProblem.CommonPrefixTooLong =>
            $"Long keys must differ within their first {StoreLimits.MaxCommonPrefixBytes >> 10} KiB. Store large data "
            + "in values.",
        _ => "A key is empty, a number is negative, or a lease or a TTL is not possible.",
    };
}
