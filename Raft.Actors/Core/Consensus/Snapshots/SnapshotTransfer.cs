using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The transfer of a snapshot to one follower (§7). The leader sends a window of chunks, and the follower answers with
/// the position of the first byte that it needs. The follower may have some bytes from an earlier leader or from before
/// a restart.
/// </summary>
/// <remarks>
/// Neither silence nor an answer without progress proves a loss: the link may be slow, and a duplicate gets such an
/// answer too. So the leader first sends a probe, an empty chunk after all others. It sends chunks again only if the
/// probe's answer shows no progress.
/// </remarks>
/// <param name="snapshot">The snapshot. It stays the same if the leader takes newer ones.</param>
/// <param name="now">The time at which the transfer starts.</param>
internal sealed class SnapshotTransfer(SnapshotHeader snapshot, TimeSpan now)
{
    private TimeSpan _movedAt = now;
    private long? _probedIn;                    // the round of the first probe since the last progress or resend
    private bool _isInDoubt;
    private bool _isResending;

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
        // After a loss, send a single chunk until it is acknowledged. The follower may be installing another snapshot,
        // and would then refuse a whole window.
        var window = _isResending ? chunk : Math.Min(settings.WindowBytes, (long)chunk * settings.WindowMessages);
        if (Next >= snapshot.SizeBytes || (Next > Acknowledged && Next - Acknowledged + chunk > window))
            return null;
        var offset = Next;
        Next = Math.Min(Next + chunk, snapshot.SizeBytes);
        return (offset, (int)(Next - offset));
    }

    /// <summary>Records the follower's answer: it needs the bytes from <paramref name="offset"/> on.</summary>
    /// <param name="offset">The position.</param>
    /// <param name="round">The round of the chunk that the follower answers.</param>
    /// <param name="now">The time.</param>
    public void Answered(long offset, long round, TimeSpan now)
    {
        var hasMoved = offset > Acknowledged;
        if (!hasMoved && (_probedIn is not { } probed || round < probed))
        {
            _isInDoubt = true;
            return;
        }

        Next = hasMoved ? Math.Max(Next, offset) : offset;
        (Acknowledged, _movedAt, _probedIn, _isInDoubt, _isResending) = (offset, now, null, false, !hasMoved);
    }

    /// <summary>Whether it is time for a probe: soon after an answer without progress, or after a silence.</summary>
    public bool IsOverdue(TimeSpan now, ConsensusSettings settings)
    {
        if (now - _movedAt < (_isInDoubt ? settings.HeartbeatInterval : settings.ElectionTimeoutMin))
            return false;
        (_movedAt, _isInDoubt) = (now, false);
        return true;
    }

    /// <summary>Records a probe, which is the first chunk of its round. Returns its position.</summary>
    public long Probe(long round)
    {
        _probedIn ??= round;
        return Next;
    }
}
