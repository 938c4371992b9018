using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The transfer of a snapshot to one follower (§7). The leader sends a window of chunks, and the follower answers with
/// the position of the first byte that it needs. The follower may have some bytes from an earlier leader or from before
/// a restart.
/// </summary>
/// <param name="snapshot">The snapshot. It stays the same if the leader takes newer ones.</param>
/// <param name="now">The time at which the transfer starts.</param>
internal sealed class SnapshotTransfer(SnapshotHeader snapshot, TimeSpan now)
{
    private TimeSpan _movedAt = now;
    private TimeSpan _sentAgainAt = TimeSpan.MinValue;

    /// <summary>The snapshot.</summary>
    public SnapshotHeader Snapshot => snapshot;

    /// <summary>The position of the first byte that the follower needs, according to its last answer.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>The position of the first byte that has not been sent.</summary>
    public long Next { get; private set; }

    /// <summary>The next chunk to send, or null if the window is full or everything is sent.</summary>
    public (long Offset, int Length)? NextChunk(ConsensusSettings settings)
    {
        var chunk = settings.SnapshotChunkBytes;
        var window = Math.Min(settings.WindowBytes, (long)chunk * settings.WindowMessages);
        if (Next >= snapshot.SizeBytes || (Next > Acknowledged && Next - Acknowledged + chunk > window))
            return null;
        var offset = Next;
        Next = Math.Min(Next + chunk, snapshot.SizeBytes);
        return (offset, (int)(Next - offset));
    }

    /// <summary>Records the follower's answer: it needs the bytes from <paramref name="offset"/> on.</summary>
    /// <remarks>
    /// An answer without progress means that a chunk was lost, or that the answer is late. So the leader sends the
    /// window again, but at most once per heartbeat interval.
    /// </remarks>
    public void Answered(long offset, TimeSpan now, ConsensusSettings settings)
    {
        if (offset > Acknowledged)
            Next = Math.Max(Next, offset);
        else if (_sentAgainAt == TimeSpan.MinValue || now - _sentAgainAt >= settings.HeartbeatInterval)
            (Next, _sentAgainAt) = (offset, now);
        else
            return;
        (Acknowledged, _movedAt) = (offset, now);
    }

    /// <summary>Whether the follower has not answered for so long that the leader must send the window again.</summary>
    public bool IsOverdue(TimeSpan now, ConsensusSettings settings)
    {
        if (now - _movedAt < settings.ElectionTimeoutMin)
            return false;
        (Next, _movedAt) = (Acknowledged, now);
        return true;
    }
}
