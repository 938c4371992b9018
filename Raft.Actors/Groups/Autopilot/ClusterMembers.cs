using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>
/// The members of Akka.Cluster with the group's role, with the status of their Raft nodes, and the removed members. It
/// does not matter here whether Akka.Cluster can reach a member.
/// </summary>
internal sealed class ClusterMembers
{
    private readonly List<ClusterNode> _nodes = [];
    private readonly Dictionary<string, TimeSpan> _removed = new(StringComparer.Ordinal);

    /// <summary>The present members, in the order in which they joined.</summary>
    public IReadOnlyList<ClusterNode> Nodes => _nodes;

    /// <summary>Returns the member at an address, or null.</summary>
    public ClusterNode? At(string address) => _nodes.Find(n => n.Address == address);

    /// <summary>Adds a member or updates its state.</summary>
    public void Update(string address, string zone, bool isUp)
    {
        _removed.Remove(address);
        var place = _nodes.FindIndex(n => n.Address == address);
        if (place < 0)
            _nodes.Add(new ClusterNode(address, zone, isUp));
        else
            _nodes[place] = _nodes[place] with { Zone = zone, IsUp = isUp };
    }

    /// <summary>Records that Akka.Cluster removed a member: it left, or it was downed.</summary>
    public void Remove(string address, TimeSpan now)
    {
        if (_nodes.RemoveAll(n => n.Address == address) > 0)
            _removed[address] = now;
    }

    /// <summary>Records that all members were sent a request for the status of their Raft node.</summary>
    public void RequestSent()
    {
        for (var i = 0; i < _nodes.Count; i++)
            _nodes[i] = _nodes[i] with { Unanswered = _nodes[i].Unanswered + 1 };
    }

    /// <summary>Records the status of the Raft node at an address.</summary>
    public void RecordAnswer(string address, NodeStatus answer)
    {
        var place = _nodes.FindIndex(n => n.Address == address);
        if (place >= 0)
            _nodes[place] = _nodes[place] with { Answer = answer, Unanswered = 0 };
    }

    /// <summary>The time since the member at an address was removed, or null if it was not removed.</summary>
    public TimeSpan? TimeSinceRemoval(string address, TimeSpan now) =>
        _removed.TryGetValue(address, out var since) ? now - since : null;

    /// <summary>Deletes the data of removed members that are not in the group.</summary>
    public void RemoveUnused(ClusterConfiguration members)
    {
        foreach (var address in _removed.Keys.Except(members.Members.Values.Select(m => m.Place)).ToList())
            _removed.Remove(address);
    }
}
