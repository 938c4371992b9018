using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>Adds and removes members. Loses disks and replaces them; then an operator adds the node again.</summary>
internal sealed partial class FaultInjector
{
    private const int MostNodes = 9;

    private SimulatedNode? _nodeWithNewDisk;
    private SimulatedNode? _damaged;
    private long _damagedLife;
    private (SimulatedNode Node, long Life, long Call)? _change;

    private void ChangeMembers(Random random)
    {
        var names = Enumerable.Range(1, Math.Min(_plan.Nodes + 2, MostNodes)).OrderBy(_ => random.Next())
            .Take(1 + random.Next(5)).Select(i => new NodeId($"n{i}")).ToList();
        var voters = names.Take(1 + random.Next(names.Count)).ToList();
        var senior = random.Next(4) == 0 ? names[random.Next(names.Count)] : (NodeId?)null;
        var lowest = random.Next(4) == 0 ? names[random.Next(names.Count)] : (NodeId?)null;
        foreach (var name in names.Where(n => !_cluster.Nodes.ContainsKey(n)))
            _cluster.Add(name.Value);
        _cluster.Count(FaultKinds.Members);
        var members = names.Select(n => new Member(n, "host:1", n == lowest ? 0 : n == senior ? 2 : 1)).ToList();
        if (IsWhole())
            Change(members, voters);
    }

    /// <summary>
    /// Whether no lost disk needs a membership change. Until then the operator changes nothing else, because the
    /// remaining nodes may be just a majority.
    /// </summary>
    private bool IsWhole() => _unreliable is null && (_nodeWithNewDisk is not { } wiped || HasRejoined(wiped))
        && (_damaged is not { } damaged || (damaged is { IsUp: true, Replica.LacksEntries: false }
            && damaged.Crashes > _damagedLife));

    private void Change(IReadOnlyList<Member> members, IReadOnlyList<NodeId> voters)
    {
        if (_cluster.Leader is { } leader)
            _change = (leader, leader.Crashes, _cluster.Ask(leader, new ChangeMembership(members, voters)));
    }

    /// <summary>Whether a node has not answered the last membership change yet.</summary>
    private bool IsChanging() => _change is { } change && change.Node.Crashes == change.Life && change.Node.IsUp
        && !_cluster.Answers.ContainsKey(change.Call);

    /// <summary>
    /// Replaces one disk at a time, only if the others have a majority, and only after all nodes know the incarnation
    /// of the member's disk. Before that they could not distinguish the new disk from the old one.
    /// </summary>
    private void LoseDisk(Random random)
    {
        if (!IsWhole())
        {
            AddAgain();
            return;
        }

        var node = Pick(random);
        if (!MayLoseDisk(node))
            return;
        _nodeWithNewDisk = node;
        _cluster.Count(FaultKinds.NewDisk);
        _cluster.Say($"the disk of {node.Id} is lost");
        node.Crash();
        node.ReplaceDisk();
        RestartLater(node, random);
    }

    /// <summary>
    /// A journal loses its last events, for example because of a damaged bit. The node notices this if the high-water
    /// mark has these events. The others must have a majority until they have sent the lost entries again. Or a node
    /// gives up its state, and so all its entries.
    /// </summary>
    private void LoseTail(Random random, int tries)
    {
        if (!_active || tries == 0)
            return;
        var node = Pick(random);
        if (!IsWhole() || !MayLoseDisk(node) || !node.Disk.IsMarked)
        {
            _cluster.After(TimeSpan.FromMilliseconds(3), () => LoseTail(random, tries - 1));
            return;
        }

        (_damaged, _damagedLife) = (node, node.Crashes);
        if (!_cluster.MixesVersions && random.Next(2) == 0)
        {
            _cluster.Count(FaultKinds.LostEvents);
            _cluster.Say($"{node.Id} finds damage in its state");
            node.Do(driver => driver.DiscardState("a file is damaged"));
            return;
        }

        var events = 1 + random.Next(random.Next(2) == 0 ? 3 : 100);
        _cluster.Count(FaultKinds.LostEvents);
        _cluster.Say($"the journal of {node.Id} loses its last {events} events");
        node.Crash();
        node.Disk.LoseLast(events);
        RestartLater(node, random);
    }

    private bool MayLoseDisk(SimulatedNode node)
    {
        if (_cluster.Agreement.Configuration is not { } agreed || _plan.Nodes == 1 || !agreed.IsVoter(node.Id)
            || IsChanging())
            return false;
        return _cluster.All.All(n => n.IsUp && KnowsDiskOf(n, node))
            && HasMajorityWithout(agreed.Voters, node.Id) && HasMajorityWithout(agreed.Outgoing, node.Id);
    }

    private static bool KnowsDiskOf(SimulatedNode knower, SimulatedNode node)
    {
        var ledger = knower.Replica.Ledger;
        return (!ledger.Configuration.Members.TryGetValue(node.Id, out var member) || member.Incarnation != 0)
            && ledger.ConfigurationIndex <= knower.Replica.CommitIndex
            && ledger.Configuration is { IsJoint: false, Target: null }
            && (!ledger.Configuration.IsVoter(node.Id) || HasMajorityWithout(ledger.Configuration.Voters, node.Id));
    }

    private static bool HasMajorityWithout(ImmutableSortedSet<NodeId> voters, NodeId node) =>
        !voters.Contains(node) || voters.Count >= 3;

    /// <summary>Whether the node with the new disk was removed, and perhaps added again.</summary>
    private bool HasRejoined(SimulatedNode node)
    {
        if (_cluster.Agreement.Configuration is not { } agreed || !agreed.Members.TryGetValue(node.Id, out var member))
            return true;
        return node.IsUp && member.Incarnation == node.Replica.Ledger.Bootstrap!.Incarnation;
    }

    /// <summary>The operator removes the node, and adds it again the next time.</summary>
    public void AddAgain()
    {
        if (_nodeWithNewDisk is not { } node || HasRejoined(node) || _cluster.Agreement.Configuration is not { } agreed)
            return;
        var others = agreed.Members.Values.Where(m => m.Node != node.Id).ToList();
        _cluster.Say($"an operator removes {node.Id}, because it has a new disk");
        Change(others, [.. agreed.Voters.Where(v => v != node.Id)]);
    }
}
