namespace Raft.Actors.Consensus;

/// <summary>
/// Tracks how stale this node's data is, for reads with a maximum staleness. The data counts as current as of a
/// leader's message once this node has committed up to the commit index in that message.
/// <para>
/// The result can be too optimistic in two ways. It leaves out the time that the message was in transit, and a leader
/// that has lost its majority announces an outdated commit index until it steps down.
/// </para>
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
