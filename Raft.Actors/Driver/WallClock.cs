using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Driver;

/// <summary>
/// The time of day that a leader gives to commands. That time never goes back, so one clock that is a year ahead would
/// spoil it for a year. Followers therefore put their time into their replies, and the leader trusts its own only while
/// a majority agrees. No rule of the consensus depends on it.
/// </summary>
internal sealed class WallClock(INodeState node, INodeEffects effects, TurnObserver observer)
{
    /// <summary>The largest difference between two clocks that agree. It includes the delay of a reply.</summary>
    public const long ToleranceMs = 5000;

    /// <summary>A reply that has waited looks like a clock that went back, but later replies refute it.</summary>
    private const long DoubtMs = 1000;

    // A peer's time of day minus this node's monotonic time. So a jump of this node's time of day shows at once.
    private readonly SortedDictionary<NodeId, (long OffsetMs, long? BehindSinceMs)> _peers = [];
    private readonly LogThrottle _warnings = new(() => node.Now);
    private long? _doubtedAtMs;

    private long NowMs => (long)node.Now.TotalMilliseconds;

    /// <summary>The time that a message tells its receiver, or 0.</summary>
    public long ReadingFor(PeerMessage message) =>
        message is AppendReply or VoteReply && node.Abilities.Rehearsal is not null
            ? effects.UtcNow.ToUnixTimeMilliseconds()
            : 0;

    /// <summary>Records the time that a peer's message tells.</summary>
    public void Heard(Received received)
    {
        if (received.UtcMs == 0)
            return;
        if (!_peers.TryGetValue(received.From, out var known) && _peers.Count >= MemberRules.MaxMembers)
            _peers.Clear();
        var now = NowMs;
        var (offset, since) = (received.UtcMs - now, known.BehindSinceMs ?? now);
        var mayBeLate = known.OffsetMs != 0 && offset < known.OffsetMs - ToleranceMs && now - since < DoubtMs;
        _peers[received.From] = mayBeLate ? (known.OffsetMs, since) : (offset, null);
    }

    /// <summary>This node's time in Unix milliseconds; or null and a warning, if no majority agrees.</summary>
    /// <param name="isForCommand">If not, a short doubt harms nobody and gets no warning.</param>
    public long? Agreed(bool isForCommand)
    {
        var (own, now) = (effects.UtcNow.ToUnixTimeMilliseconds(), NowMs);
        if (own > 0 && Quorum.Reached(node.Ledger.Configuration, voter => Agrees(voter, own - now) ? 1 : 0) == 1)
        {
            _doubtedAtMs = null;
            return own;
        }

        _doubtedAtMs ??= now;
        if ((isForCommand || now - _doubtedAtMs > ToleranceMs) && _warnings.Allows(this))
            observer.Warns(Warning(own - now), null);
        return null;
    }

    private bool Agrees(NodeId voter, long ownOffsetMs) => voter == node.Settings.Node
        || (_peers.TryGetValue(voter, out var peer) && Math.Abs(peer.OffsetMs - ownOffsetMs) <= ToleranceMs);

    private string Warning(long ownOffsetMs)
    {
        var others = _peers.Where(peer => node.Ledger.Configuration.IsVoter(peer.Key))
            .Select(peer => $"{peer.Key} differs by {(peer.Value.OffsetMs - ownOffsetMs) / 1000} s");
        return $"No majority confirms the clock of {node.Settings.Node} within {ToleranceMs / 1000} s "
            + $"({string.Join(", ", others.DefaultIfEmpty("no voter has told its time"))}), so Context.UtcNow stands "
            + "still and timers for a UTC time wait. Correct the clocks, or transfer the leadership";
    }
}
