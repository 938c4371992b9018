using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Refuses the messages of peers below the <see cref="FeatureLevels.Floor"/>, and remembers those that still send some.
/// Such a peer counts for no majority, and cannot lead this node.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="observer">Gets a warning when such a peer appears.</param>
/// <param name="memory">Returns how long a message counts.</param>
internal sealed class OldPeers(INodeState node, TurnObserver observer, Func<TimeSpan> memory)
{
    private const string Reason = "runs a version of RaftAkka before 0.8.0";

    private readonly SortedDictionary<NodeId, TimeSpan> _heardAt = [];

    public IEnumerable<Symptom> Symptoms => _heardAt.Keys.Where(IsRunning).Select(peer => new Symptom(
        ProblemCode.MemberTooOld, peer, $"The node {Reason}, so {node.Settings.Node} refuses its messages.")
    {
        Advice = $"{FeatureLevels.UpgradeWays}.",
    });

    public bool IsRunning(NodeId peer) =>
        _heardAt.Count > 0 && _heardAt.TryGetValue(peer, out var at) && node.Now - at <= memory();

    public bool Refuses(Received received)
    {
        if (received.LibraryLevel >= node.Role.Replica.Levels.Floor.Library)
        {
            _heardAt.Remove(received.From);
            return false;
        }

        if (!IsRunning(received.From))
        {
            foreach (var silent in _heardAt.Keys.Where(peer => !IsRunning(peer)).ToList())
                _heardAt.Remove(silent);
            if (_heardAt.Count >= MemberRules.MaxMembers)
                return true;
            observer.Warns(
                $"Refuses the messages of {received.From}, which {Reason}. {FeatureLevels.UpgradeWays}", null);
        }

        _heardAt[received.From] = node.Now;
        return true;
    }
}
