using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Which members differ, by the hashes that they have reported. Two members differ in their states until these are
/// equal at a later index. Equal results later prove nothing, so a difference in results stays. Both end when one of
/// the two members starts again or gets a snapshot: then its hashes count from the beginning.
/// </summary>
internal sealed class Differences
{
    // A member that is further behind the others is not compared until it has caught up.
    private const int CheckpointsKept = 32;

    private readonly SortedList<NodeId, Reporter> _members = [];
    private readonly Dictionary<(NodeId One, NodeId Other, bool InState), (long First, long Last)> _pairs = [];
    private readonly SortedSet<NodeId> _outvoted = [];

    /// <summary>The members that differ from a majority of the voters, and stop serving then.</summary>
    public IEnumerable<NodeId> Stopped => _outvoted.Where(node => _members[node].Report.StopsServing);

    /// <summary>Compares a report with those of the other members.</summary>
    /// <returns>Whether it is the first one since the member has started or got a snapshot.</returns>
    public bool Add(HashReport report, ClusterConfiguration configuration)
    {
        var isNew = !_members.TryGetValue(report.Node, out var member) || member.Report.Life != report.Life;
        if (isNew)
        {
            Forget(report.Node);
            _members[report.Node] = member = new Reporter(report);
        }

        member!.Report = report;
        foreach (var checkpoint in report.Checkpoints)
        {
            if (member.Checkpoints.TryGetValue(checkpoint.Index, out var known) && known == checkpoint)
                continue;
            member.Checkpoints[checkpoint.Index] = checkpoint;
            Compare(checkpoint.Index, report.Level, inState: true, configuration);
            Compare(checkpoint.Index, report.Level, inState: false, configuration);
            if (member.Checkpoints.Count > CheckpointsKept)
                member.Checkpoints.RemoveAt(0);
        }

        return isNew;
    }

    /// <summary>Forgets the nodes that are no members any more.</summary>
    public void KeepOnly(ClusterConfiguration configuration)
    {
        for (var at = _members.Count - 1; at >= 0; at--)
        {
            if (!configuration.IsMember(_members.GetKeyAtIndex(at)))
                Forget(_members.GetKeyAtIndex(at));
        }
    }

    /// <summary>What a node reports, or null if no members differ.</summary>
    public Divergence? SeenBy(NodeId self)
    {
        if (_pairs.Count == 0)
            return null;
        var undecided = _pairs.Keys.Where(pair => !_outvoted.Contains(pair.One) && !_outvoted.Contains(pair.Other))
            .SelectMany(pair => new[] { pair.One, pair.Other }).ToList();
        return new Divergence(
            _pairs.Values.Min(pair => pair.First), [.. _outvoted.Union(undecided).Order()], undecided.Count == 0,
            Stopped.Contains(self));
    }

    /// <summary>Whether a majority of the voters has the same hash as a node, at an index or later.</summary>
    public bool HasMajorityFor(NodeId node, long from, ClusterConfiguration configuration) =>
        _members.TryGetValue(node, out var member) && member.Checkpoints.Values.Any(own =>
        {
            var hashes = HashesAt(own.Index, member.Report.Level, inState: own.State is not null);
            return own.Index >= from && (own.State ?? own.Results) is { } hash
                && Quorum.Count(configuration, voter => hashes.Contains((voter, hash))) == VoteResult.Won;
        });

    private void Compare(long index, int level, bool inState, ClusterConfiguration configuration)
    {
        var hashes = HashesAt(index, level, inState);
        if (_pairs.Count == 0 && hashes.TrueForAll(one => one.Hash == hashes[0].Hash))
            return;
        for (var i = 0; i < hashes.Count; i++)
        {
            for (var j = i + 1; j < hashes.Count; j++)
                Note((hashes[i].Node, hashes[j].Node, inState), index, hashes[i].Hash == hashes[j].Hash);
        }

        foreach (var equal in hashes.GroupBy(one => one.Hash, one => one.Node))
        {
            // Voters that have differed from each other are no majority. So a majority always keeps serving.
            var agreeing = equal.Where(node => !_outvoted.Contains(node) || !equal.Any(other => Differ(node, other)))
                .ToHashSet();
            var others = hashes.Where(one => one.Hash != equal.Key).Select(one => one.Node).ToList();
            if (others.Count == 0 || agreeing.Any(node => agreeing.Any(other => Differ(node, other)))
                || Quorum.Count(configuration, voter => agreeing.Contains(voter)) != VoteResult.Won)
                continue;
            _outvoted.ExceptWith(agreeing);
            _outvoted.UnionWith(others);
        }

        ReleaseAgreeing();
    }

    /// <summary>The hashes in the order of the members. Another version may have other results and hashes.</summary>
    private List<(NodeId Node, ulong Hash)> HashesAt(long index, int level, bool inState)
    {
        var hashes = new List<(NodeId Node, ulong Hash)>(_members.Count);
        foreach (var (node, member) in _members)
        {
            if (member.Report.Level == level && member.Checkpoints.TryGetValue(index, out var at)
                && (inState ? at.State : at.Results) is { } hash)
                hashes.Add((node, hash));
        }

        return hashes;
    }

    private void Note((NodeId, NodeId, bool InState) pair, long index, bool isEqual)
    {
        var isKnown = _pairs.TryGetValue(pair, out var known);
        if (!isEqual)
            _pairs[pair] = isKnown ? (Math.Min(known.First, index), Math.Max(known.Last, index)) : (index, index);
        else if (isKnown && pair.InState && index >= known.Last)
            _pairs.Remove(pair);
    }

    private bool Differ(NodeId one, NodeId other) => other < one
        ? Differ(other, one)
        : _pairs.ContainsKey((one, other, true)) || _pairs.ContainsKey((one, other, false));

    private void Forget(NodeId node)
    {
        _members.Remove(node);
        foreach (var pair in _pairs.Keys.Where(pair => pair.One == node || pair.Other == node).ToList())
            _pairs.Remove(pair);
        ReleaseAgreeing();
    }

    private void ReleaseAgreeing() =>
        _outvoted.RemoveWhere(node => !_pairs.Keys.Any(pair => pair.One == node || pair.Other == node));

    private sealed class Reporter(HashReport report)
    {
        public HashReport Report { get; set; } = report;

        public SortedList<long, Checkpoint> Checkpoints { get; } = [];
    }
}
