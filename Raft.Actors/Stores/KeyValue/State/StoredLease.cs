namespace Raft.Actors.Store;

/// <summary>A lease: a time to live that several keys can share. When the lease ends, its keys are deleted.</summary>
/// <param name="Id">The id of the lease, never 0.</param>
/// <param name="TimeToLive">How long the lease lives after each renewal.</param>
/// <param name="Left">The time that is left if nobody renews it.</param>
/// <param name="Keys">The keys of the lease, in order; empty if they were not requested.</param>
public sealed record LeaseState(
    long Id, TimeSpan TimeToLive, TimeSpan Left, IReadOnlyList<ReadOnlyMemory<byte>> Keys);

/// <summary>A lease in the replicated state.</summary>
internal sealed class StoredLease(long id, long timeToLiveMs, long renewedMs, bool isOwn)
{
    public long Id => id;

    public long TimeToLiveMs => timeToLiveMs;

    /// <summary>The cluster's time of the last renewal.</summary>
    public long RenewedMs { get; set; } = renewedMs;

    /// <summary>Whether it belongs to one key and ends with it.</summary>
    public bool IsOwn => isOwn;

    /// <summary>The lease's share in the hash of the store.</summary>
    public ulong Hash => Protocol.FieldHash.Empty.And(id).And(timeToLiveMs).And(RenewedMs).And(isOwn).Value;

    /// <summary>The memory of its items, or null until the store has needed it. Images do not have it.</summary>
    public long? MemoryBytes { get; set; }
}
