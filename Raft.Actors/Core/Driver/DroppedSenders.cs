using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Remembers whose messages a node has dropped for their secret or their cluster id. Such a member runs, but looks like
/// one that is down. These messages prove nothing, so they only explain a problem and never change a decision.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="memory">Returns how long a message counts.</param>
internal sealed class DroppedSenders(INodeState node, Func<TimeSpan> memory)
{
    private readonly SortedDictionary<NodeId, Dropped> _members = [];
    private Dropped? _latest;
    private TimeSpan? _acceptedAt;

    /// <summary>A message had no valid tag.</summary>
    /// <param name="member">The member at the sender's address, or null.</param>
    public void WrongSecret(NodeId? member) => Add(member, ProblemCode.WrongSecret, "their raft.secret differs");

    /// <summary>A message was not for this node. That counts if it has another cluster id.</summary>
    /// <param name="member">The member at the sender's address, or null. Another cluster can have its name.</param>
    /// <param name="clusterId">The sender's cluster id.</param>
    public void WrongAddress(NodeId? member, string clusterId)
    {
        if (clusterId == node.Settings.ClusterId)
            return;
        var other = NodeId.IsValid(clusterId) ? clusterId : "another one";      // it can be any text
        Add(member, ProblemCode.WrongCluster, $"their raft.cluster-id is {other} and not {node.Settings.ClusterId}");
    }

    /// <summary>A peer's message had the right secret and cluster id.</summary>
    public void Accepted(NodeId from)
    {
        _acceptedAt = node.Now;
        _latest = null;
        _members.Remove(from);
    }

    /// <summary>A node that has no leader and agrees with nobody suspects itself, and any other the senders.</summary>
    public IEnumerable<Symptom> Symptoms()
    {
        var self = node.Settings.Node;
        if (node.Serving.Has(Blockers.NoLeader) && !IsRecent(_acceptedAt))
            return _latest is { } last && IsRecent(last.At)
                ? [new(last.Code, self, $"The node drops the messages of other nodes, because {last.Reason}.")]
                : [];
        return _members.Where(one => IsRecent(one.Value.At) && IsMember(one.Key)).Select(one => new Symptom(
            one.Value.Code, one.Key, $"The node runs, but {self} drops its messages, because {one.Value.Reason}."));
    }

    private void Add(NodeId? sender, ProblemCode code, string reason)
    {
        var dropped = new Dropped(code, reason, node.Now);
        if (sender is { } member && IsMember(member))
        {
            if (_members.Count >= MemberRules.MaxMembers)
                _members.Clear();               // some of them are former members
            _latest = _members[member] = dropped;
        }
        else if (node.Serving.Has(Blockers.AwaitsAdding) || node.Ledger.Configuration.Members.IsEmpty)
            _latest = dropped;                  // it does not know the leader that adds it
    }

    private bool IsMember(NodeId sender) => sender != node.Settings.Node && node.Ledger.Configuration.IsMember(sender);

    private bool IsRecent(TimeSpan? at) => node.Now - at <= memory();

    private sealed record Dropped(ProblemCode Code, string Reason, TimeSpan At);
}
