using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>Keeps a minority down, so that the others have to make progress without it.</summary>
internal sealed partial class FaultInjector
{
    /// <summary>Crashes as many nodes as the cluster must tolerate. Returns them.</summary>
    public List<SimulatedNode> CrashMinority()
    {
        var random = new Random(unchecked((_plan.Seed * 53) + 1));
        List<SimulatedNode> down = [];
        foreach (var node in _cluster.All.OrderBy(_ => random.Next()).ToList())
        {
            if (node.IsUp && MustWorkWithout([.. down, node]))
                down.Add(node);
        }

        _cluster.Say($"these nodes stay down: {string.Join(' ', down.Select(node => node.Id))}");
        down.ForEach(node => node.Crash());
        return down;
    }

    /// <summary>
    /// Whether the other nodes are a majority of each configuration that may be in force, and one of them may lead. A
    /// node that has lost data does not count.
    /// </summary>
    public bool MustWorkWithout(IReadOnlyList<SimulatedNode> down)
    {
        var running = _cluster.All.Where(node => node.Role is not null).Except(down).ToList();
        var whole = running.Where(node => node != _unreliable && !node.Replica.LacksEntries)
            .Where(node => node != _nodeWithNewDisk || HasRejoined(node)).Select(node => node.Id).ToHashSet();
        var pending = running.Select(node => node.Replica)
            .Where(replica => replica.Ledger.ConfigurationIndex > replica.CommitIndex || replica.Leader == replica.Self)
            .Select(replica => replica.Ledger.Configuration);
        return pending.Append(_cluster.Agreement.Configuration ?? _cluster.First).All(members =>
            IsMajority(members.Voters) && (!members.IsJoint || IsMajority(members.Outgoing))
            && members.Voters.Any(voter => whole.Contains(voter) && members.Members[voter].Priority > 0));

        bool IsMajority(IReadOnlyCollection<NodeId> voters) => voters.Count(whole.Contains) * 2 > voters.Count;
    }
}
