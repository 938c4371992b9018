using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The votes for one candidate in one term. Each voter counts once, also if it answers several times.
/// </summary>
/// <param name="configuration">The voters.</param>
/// <param name="term">The term that the votes are for.</param>
internal sealed class VoteCount(ClusterConfiguration configuration, long term)
{
    private readonly Dictionary<NodeId, bool> _votes = [];

    /// <summary>The term that the votes are for.</summary>
    public long Term => term;

    /// <summary>The result so far.</summary>
    public VoteResult Result =>
        Quorum.Count(configuration, v => _votes.TryGetValue(v, out var granted) ? granted : null);

    /// <summary>Records a vote. Only the first answer of a voter counts.</summary>
    public void Note(NodeId voter, bool granted) => _votes.TryAdd(voter, granted);
}
