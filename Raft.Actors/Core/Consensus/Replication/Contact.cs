namespace Raft.Actors.Consensus;

/// <summary>
/// A leader's view of whether one follower is alive. On a slow link, heartbeats and their replies queue behind large
/// messages, so progress in transferring those counts as a sign of life too. Such progress only keeps the leader from
/// stepping down; it never confirms a read or a lease.
/// </summary>
internal sealed class Contact
{
    /// <summary>
    /// The longest time for which traffic on the link can stand in for a message. All groups share the link, so the
    /// traffic may be another group's while this group's node has stopped.
    /// </summary>
    public static readonly TimeSpan LongestMessage = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a slow transfer may pause and still count as progress. A saturated link drops packets, and TCP waits
    /// before it retransmits.
    /// </summary>
    public static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(3);

    private TimeSpan? _owedSince;

    /// <summary>
    /// The time of the last progress in sending entries or a snapshot, or null. It lies in the future if it includes
    /// the allowance for a stall.
    /// </summary>
    public TimeSpan? MovedAt { get; private set; }

    /// <summary>The time without a round trip after which a node is not ready.</summary>
    public static TimeSpan CutOffAfter(ConsensusSettings settings) => settings.ElectionTimeoutMax * 3;

    /// <summary>The leader sends a request.</summary>
    public void Asked(TimeSpan now) => _owedSince ??= now;

    /// <summary>An answer arrives.</summary>
    public void Answered() => _owedSince = null;

    /// <summary>Records that the follower has received entries, a snapshot chunk, or some bytes of either.</summary>
    public void Moved(TimeSpan now, TimeSpan stall = default)
    {
        if (now - (_owedSince ?? now) < LongestMessage)
            MovedAt = now + stall;
    }

    /// <summary>
    /// Whether the follower responds. Null means that it is too early to say: a reply is overdue by more than two
    /// heartbeat intervals, but by less than an election timeout.
    /// </summary>
    public bool? Responds(TimeSpan now, ConsensusSettings settings) =>
        now - (_owedSince ?? now) <= settings.HeartbeatInterval * 2 || MovedAt > now ? true
        : now - _owedSince > settings.ElectionTimeoutMax ? false : null;

    /// <summary>Whether the follower has owed an answer for some time, and has taken no bytes meanwhile.</summary>
    public bool IsSilentFor(TimeSpan time, TimeSpan now) => now - _owedSince > time && !(now - MovedAt < time);

    /// <summary>Whether the follower has owed an answer for so long that it can serve no client.</summary>
    public bool IsCutOff(TimeSpan now, ConsensusSettings settings) => now - _owedSince > CutOffAfter(settings);
}
