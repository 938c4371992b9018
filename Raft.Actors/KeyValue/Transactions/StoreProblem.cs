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

    /// <summary>The value or the lease of a missing key cannot be kept.</summary>
    NoSuchKey = 5,

    /// <summary>
    /// A transaction has too many conditions or operations, or deletes more than 128 MiB by ranges. Each key counts
    /// with 128 bytes more. The second limit begins with feature level 3 of the log.
    /// </summary>
    TooManyOperations = 6,

    /// <summary>A transaction writes a key twice.</summary>
    DuplicateKey = 7,

    /// <summary>A key is empty, or a lease or a time to live is not possible.</summary>
    InvalidRequest = 8,
}
