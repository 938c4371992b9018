namespace Raft.Actors.Consensus;

/// <summary>
/// The staleness of this node's data. A heartbeat alone does not make the data recent: the node must also commit up to
/// the commit index that the leader announced. The staleness does not include the time that the message took, and a
/// leader that lost its majority can announce an old commit index until it steps down.
/// </summary>
internal sealed class DataAge
{
    private (long Index, long Term, TimeSpan At)? _awaited;

    /// <summary>
    /// This node has every entry that its leader had committed before this time. Null if that was never true.
    /// </summary>
    public TimeSpan? CurrentAt { get; private set; }

    /// <summary>Records the commit index that a leader announced, after this node has processed the message.</summary>
    /// <param name="announced">The leader's commit index.</param>
    /// <param name="replica">This node.</param>
    /// <param name="now">The time at which the message arrived.</param>
    public void Announced(long announced, Replica replica, TimeSpan now)
    {
        if (_awaited is var (index, term, at) && replica.CommitIndex >= index)
            (CurrentAt, _awaited) = (IsComplete(index, term) ? at : CurrentAt, null);
        if (replica.CommitIndex < announced)
            _awaited ??= (announced, replica.Ledger.Term, now);
        else if (IsComplete(announced, replica.Ledger.Term))
            (CurrentAt, _awaited) = (now, null);

        // Before a leader has committed an entry of its own term, its commit index may be too low.
        bool IsComplete(long committed, long ofLeader) => replica.Ledger.Log.TermAt(committed) == ofLeader;
    }

    /// <summary>Records that this node leads, and has committed an entry of its term.</summary>
    public void Led(TimeSpan now) => CurrentAt ??= now;

    /// <summary>Whether the staleness is at most <paramref name="most"/>.</summary>
    public bool IsWithin(TimeSpan most, TimeSpan now) => CurrentAt is { } current && now - current <= most;
}
