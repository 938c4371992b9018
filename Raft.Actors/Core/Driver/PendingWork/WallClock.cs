using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Driver;

/// <summary>
/// Provides the time of day that a leader gives to commands as <c>Context.UtcNow</c>. That time never goes back by
/// itself, so one leader whose clock is a year ahead would freeze it for a year. Followers therefore report their time
/// in their replies, and the leader uses its own only while a majority agrees with it. Raft's safety does not depend on
/// this.
/// </summary>
internal sealed class WallClock(INodeState node, INodeEffects effects, TurnObserver observer)
{
    /// <summary>The largest difference between two clocks that agree. It includes the delay of a reply.</summary>
    public const long ToleranceMs = 5000;

    /// <summary>
    /// How long a peer's time must stay behind before it is believed. A delayed reply looks like a clock that went
    /// back, but the next replies correct that.
    /// </summary>
    private const long DoubtMs = 1000;

    private const long ReportEveryMs = 500, ReportedForMs = 60_000;

    // Each peer's time of day, as an offset from this node's monotonic clock. The offsets are unaffected if this node's
    // own time of day jumps, so such a jump shows as a disagreement at once.
    private readonly SortedDictionary<NodeId, (long OffsetMs, long? BehindSinceMs, long HeardAtMs)> _peers = [];
    private readonly LogThrottle _warnings = new(() => node.Now);
    private long? _doubtedAtMs;
    private long _reportAtMs;

    /// <summary>The clocks as of half a second ago at most; null unless this node leads a <c>RaftMachine</c>.</summary>
    public ClockReport? Report
    {
        get
        {
            if (node.Abilities.PendingWork is not { } work || node.Role is not Leader || !node.HasState)
                return field = null;
            if (NowMs is var now && (field is null || now >= _reportAtMs))
                (field, _reportAtMs) = (Measure(work.UtcMs, now), now + ReportEveryMs);
            return field;
        }
    }

    private long NowMs => (long)node.Now.TotalMilliseconds;

    private long OwnOffsetMs => effects.UtcNow.ToUnixTimeMilliseconds() - NowMs;

    private ClusterConfiguration Members => node.Ledger.Configuration;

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
        _peers[received.From] = mayBeLate ? (known.OffsetMs, since, now) : (offset, null, now);
    }

    /// <summary>This node's time in Unix milliseconds if a majority agrees; otherwise null.</summary>
    public long? Confirmed() => effects.UtcNow.ToUnixTimeMilliseconds() is > 0 and var own
        && own - NowMs is var offset && IsConfirmed(offset, offset) ? own : null;

    /// <summary>The same, with a warning if no majority agrees.</summary>
    /// <param name="isForCommand">
    /// Whether a command needs the time. If not, the warning comes only when the disagreement has lasted for some
    /// seconds.
    /// </param>
    public long? Agreed(bool isForCommand)
    {
        if (Confirmed() is { } own)
        {
            _doubtedAtMs = null;
            return own;
        }

        var now = NowMs;
        _doubtedAtMs ??= now;
        if ((isForCommand || now - _doubtedAtMs > ToleranceMs) && _warnings.Allows(this))
            observer.Warns(
                $"{Mismatch()}, so commands that read Context.UtcNow and timers for a UTC time wait. "
                + "Correct the clocks",
                null);
        return null;
    }

    /// <summary>Whether a peer has told a time since a moment, and a majority confirms it.</summary>
    public bool IsConfirmedSince(NodeId peer, TimeSpan since) => _peers.TryGetValue(peer, out var clock)
        && clock.BehindSinceMs is null && clock.HeardAtMs >= since.TotalMilliseconds
        && IsConfirmed(clock.OffsetMs, OwnOffsetMs);

    /// <summary>Whether a majority confirms this node's clock, but not the time that a peer has told last.</summary>
    public bool IsWrong(NodeId peer) => _peers.TryGetValue(peer, out var clock) && OwnOffsetMs is var own
        && IsConfirmed(own, own) && (clock.BehindSinceMs is not null || !IsConfirmed(clock.OffsetMs, own));

    /// <summary>Says that this node's clock is not confirmed, and how the voters differ from it.</summary>
    public string Mismatch()
    {
        var own = OwnOffsetMs;
        var others = _peers.Where(peer => Members.IsVoter(peer.Key))
            .Select(peer => $"{peer.Key} differs by {(peer.Value.OffsetMs - own) / 1000} s");
        return $"No majority confirms the clock of {node.Settings.Node} within {ToleranceMs / 1000} s "
            + $"({string.Join(", ", others.DefaultIfEmpty("no voter has told its time"))})";
    }

    private bool IsConfirmed(long offsetMs, long ownOffsetMs) =>
        Quorum.Reached(Members, voter => Agrees(OffsetOf(voter, ownOffsetMs), offsetMs) ? 1 : 0) == 1;

    private static bool Agrees(long? oneMs, long otherMs) => oneMs - otherMs is >= -ToleranceMs and <= ToleranceMs;

    private long? OffsetOf(NodeId member, long ownOffsetMs) => member == node.Settings.Node ? ownOffsetMs
        : _peers.TryGetValue(member, out var peer) ? peer.OffsetMs : null;

    private ClockReport Measure(long storedMs, long now)
    {
        var own = OwnOffsetMs;
        var (isConfirmed, aheadMs) = (IsConfirmed(own, own), storedMs - own - now);
        var isKnown = isConfirmed || Quorum.Reached(Members, voter => OffsetOf(voter, own) is null ? 0 : 1) == 1;
        var peers = _peers.Where(peer => Members.IsMember(peer.Key) && now - peer.Value.HeardAtMs < ReportedForMs)
            .Select(peer => new PeerClock(
                peer.Key, peer.Value.OffsetMs - own, isConfirmed && !IsConfirmed(peer.Value.OffsetMs, own)));
        // Report only more than twice the tolerance: two successive leaders can differ by that much, although a
        // majority confirmed each.
        return new(isKnown ? isConfirmed : null, isConfirmed && aheadMs > 2 * ToleranceMs ? aheadMs : 0, [.. peers]);
    }
}
