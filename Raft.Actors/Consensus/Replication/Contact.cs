namespace Raft.Actors.Consensus;

/// <summary>
/// What a leader knows of its link with a follower. On a slow link the answer to a heartbeat waits behind entries, so
/// their progress is a sign of life too. It only delays a step down: it confirms no read and no lease.
/// </summary>
internal sealed class Contact
{
    /// <summary>
    /// How long moving bytes replace messages. They may be of another group, while this one's node has stopped.
    /// </summary>
    public static readonly TimeSpan LongestMessage = TimeSpan.FromMinutes(1);

    /// <summary>How long a slow message may stand still: a full link drops packets, and TCP waits.</summary>
    public static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(3);

    private TimeSpan? _owedSince;

    /// <summary>Until when entries, a chunk, or their bytes count as moving; null if they never have.</summary>
    public TimeSpan? MovedAt { get; private set; }

    /// <summary>The time without a round trip after which a node is not ready.</summary>
    public static TimeSpan CutOffAfter(ConsensusSettings settings) => settings.ElectionTimeoutMax * 3;

    /// <summary>The leader sends a request.</summary>
    public void Asked(TimeSpan now) => _owedSince ??= now;

    /// <summary>An answer arrives.</summary>
    public void Answered() => _owedSince = null;

    /// <summary>The follower takes entries, a chunk, or bytes of them.</summary>
    public void Moved(TimeSpan now, TimeSpan stall = default)
    {
        if (now - (_owedSince ?? now) < LongestMessage)
            MovedAt = now + stall;
    }

    /// <summary>
    /// Whether the follower responds; null if an answer is late, but not yet for an election timeout.
    /// </summary>
    public bool? Responds(TimeSpan now, ConsensusSettings settings) =>
        now - (_owedSince ?? now) <= settings.HeartbeatInterval * 2 || MovedAt > now ? true
        : now - _owedSince > settings.ElectionTimeoutMax ? false : null;

    /// <summary>Whether the follower has owed an answer for some time, and has taken no bytes meanwhile.</summary>
    public bool IsSilentFor(TimeSpan time, TimeSpan now) => now - _owedSince > time && !(now - MovedAt < time);

    /// <summary>Whether the follower has owed an answer for so long that it can serve no client.</summary>
    public bool IsCutOff(TimeSpan now, ConsensusSettings settings) => now - _owedSince > CutOffAfter(settings);
}
