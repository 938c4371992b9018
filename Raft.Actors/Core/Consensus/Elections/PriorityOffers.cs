using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Limits how often this node, as leader, transfers leadership to a better voter, such as one with a higher priority.
/// Each try costs an election, which the voter loses if only this node can reach it. So each pause is twice as long as
/// the one before, until that voter is the leader. This state survives changes of term and role.
/// </summary>
/// <param name="settings">Has the election timeout. Each pause is a multiple of it.</param>
internal sealed class PriorityOffers(ConsensusSettings settings)
{
    private const int MaxDoublings = 7;

    private NodeId? _to;
    private int _failures;
    private TimeSpan _nextAt;

    /// <summary>The voter of the last try, unless it has become the leader.</summary>
    public NodeId? Unsuccessful => _to;

    /// <summary>Whether the pause after the last try is over.</summary>
    public bool MayOffer(TimeSpan now) => now >= _nextAt;

    /// <summary>Records a try.</summary>
    public void Offered(NodeId to, TimeSpan now)
    {
        _nextAt = now + settings.ElectionTimeoutMax * (4 << _failures);
        (_to, _failures) = (to, Math.Min(_failures + 1, MaxDoublings));
    }

    /// <summary>Records that a node is the leader.</summary>
    public void LeaderElected(NodeId leader)
    {
        if (leader == _to)
            (_to, _failures) = (null, 0);
    }
}
