using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The numbered rounds of heartbeats. Followers return the number of the round in their answers. The last round that a
/// majority answered shows three things: whether the leader keeps its leadership (CheckQuorum), which reads are
/// confirmed (ReadIndex), and when its lease ends. It is computed like the commit index.
/// </summary>
/// <param name="self">The leader. It counts as having answered each round.</param>
/// <param name="electedAt">The time of its election, which counts as its first round.</param>
internal sealed class Rounds(NodeId self, TimeSpan electedAt)
{
    private const int MaxOpen = 4096;

    private readonly Dictionary<NodeId, long> _answered = [];
    private readonly HashSet<NodeId> _fastest = [];
    private readonly Queue<(long Round, TimeSpan SentAt)> _open = new();
    private TimeSpan _majorityAt = electedAt;
    private Func<NodeId, long>? _answeredBy;    // created once, because every answer needs it

    /// <summary>The latest round.</summary>
    public long Latest { get; private set; }

    /// <summary>The latest round that a majority has answered.</summary>
    public long Confirmed { get; private set; }

    /// <summary>
    /// The time at which the latest round that a majority answered was <em>sent</em>. No other node was elected before
    /// that time.
    /// </summary>
    public TimeSpan MajorityAt => _majorityAt;

    /// <summary>The time of the first round that no majority has answered, or null if there is none.</summary>
    public TimeSpan? UnansweredSince => _open.TryPeek(out var open) ? open.SentAt : null;

    /// <summary>The voters that answered the last confirmed round first. With the leader they are a majority.</summary>
    public IReadOnlySet<NodeId> Fastest => _fastest;

    /// <summary>Starts a round. All later messages have its number.</summary>
    public long Begin(TimeSpan now, ClusterConfiguration configuration)
    {
        Latest++;
        if (_open.Count >= MaxOpen)
            _open.Dequeue();                    // so old that its exact time does not matter
        _open.Enqueue((Latest, now));
        Count(configuration);
        return Latest;
    }

    /// <summary>Records a follower's answer to a round.</summary>
    public void Answered(NodeId from, long round, ClusterConfiguration configuration)
    {
        if (round > Latest || (_answered.TryGetValue(from, out var before) && before >= round))
            return;
        _answered[from] = round;
        Count(configuration);
    }

    /// <summary>Removes a node that is not a member any more.</summary>
    public void Remove(NodeId node) => _answered.Remove(node);

    private void Count(ClusterConfiguration configuration)
    {
        var confirmed = Quorum.Reached(configuration, _answeredBy ??= AnsweredBy);
        if (confirmed > Confirmed)
            Confirm(confirmed, configuration);
        while (_open.TryPeek(out var open) && open.Round <= Confirmed)
            _majorityAt = _open.Dequeue().SentAt;
    }

    private void Confirm(long round, ClusterConfiguration configuration)
    {
        Confirmed = round;
        _fastest.Clear();
        foreach (var (node, answered) in _answered)
        {
            if (answered >= round && configuration.IsVoter(node))
                _fastest.Add(node);
        }
    }

    private long AnsweredBy(NodeId voter) => voter == self ? Latest : _answered.GetValueOrDefault(voter);
}
