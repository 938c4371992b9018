using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>
/// The health of the group's members, as its leader knows it. A new leader starts without data, so after a leader
/// change a removal is later and never earlier.
/// </summary>
/// <param name="answersWithin">A member that answered the leader within this time is alive.</param>
/// <param name="interval">The usual time between two updates.</param>
internal sealed class MemberHealth(TimeSpan answersWithin, TimeSpan interval = default)
{
    private Dictionary<NodeId, MemberState> _states = [];
    private NodeId _self;
    private long _term;
    private long _lastIndex;
    private TimeSpan? _watchesSince;
    private TimeSpan? _updatedAt;

    /// <summary>
    /// The time within which a member that is alive answers its leader. An idle leader sends fewer heartbeats.
    /// </summary>
    public static TimeSpan LimitOf(ConsensusSettings consensus) =>
        (consensus.ElectionTimeoutMax * 2) + consensus.IdlePause;

    /// <summary>Updates the data from the leader's status.</summary>
    public void Update(NodeStatus leader, TimeSpan now)
    {
        if (leader.Term != _term)
            (_states, _term, _lastIndex) = ([], leader.Term, leader.LastIndex);
        _self = leader.Node;
        _states = leader.Peers.ToDictionary(peer => peer.Node, peer => StateOf(peer, now));
        _lastIndex = leader.LastIndex;
        if (now - _updatedAt > interval + answersWithin
            || Quorum.Count(leader.Configuration.Voters, node => IsAlive(node)) != VoteResult.Won)
            _watchesSince = now;
        _updatedAt = now;
    }

    /// <summary>Whether a member is alive.</summary>
    public bool IsAlive(NodeId node) => node == _self || _states.GetValueOrDefault(node) is { IsAnswering: true };

    /// <summary>
    /// The time since a member's last answer to this leader, or zero if the member is alive. It counts again from zero
    /// when this process stood still, or when no majority answered it: then the fault may be here.
    /// </summary>
    public TimeSpan SilentFor(NodeId node)
    {
        if (_states.GetValueOrDefault(node) is not { IsAnswering: false } silent)
            return TimeSpan.Zero;
        return _updatedAt - _watchesSince is { } watched && watched < silent.Silence ? watched : silent.Silence;
    }

    /// <summary>
    /// The time for which a member has kept up with the log: at each check it had all entries that the leader had at
    /// the check before. Null if it does not keep up.
    /// </summary>
    public TimeSpan? KeepsUpFor(NodeId node, TimeSpan now) =>
        now - _states.GetValueOrDefault(node)?.KeepsUpSince;

    private MemberState StateOf(PeerStatus peer, TimeSpan now)
    {
        var before = _states.GetValueOrDefault(peer.Node);
        var firstSeen = before?.FirstSeen ?? now;
        var silence = peer.LastHeardMs is { } ms ? TimeSpan.FromMilliseconds(ms) : now - firstSeen;
        var isAnswering = peer.LastHeardMs is not null && silence <= answersWithin;
        var keepsUp = isAnswering && peer.MatchIndex >= _lastIndex;
        return new MemberState(firstSeen, isAnswering, silence, keepsUp ? before?.KeepsUpSince ?? now : null);
    }

    private sealed record MemberState(TimeSpan FirstSeen, bool IsAnswering, TimeSpan Silence, TimeSpan? KeepsUpSince);
}
