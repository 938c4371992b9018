using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Works out which members have diverged, from the hashes that they report. A member is <em>outvoted</em> if a majority
/// of the voters agree with each other and differ from it.
/// <para>
/// A difference between two members' states ends when their states are equal at a later index. A difference in command
/// results stays, because equal results later do not show that the cause is gone. Both kinds are forgotten when either
/// member restarts or installs a snapshot. Being outvoted and stopped outlasts that: the member stores it, and reports
/// it in its <see cref="StateTrust"/>.
/// </para>
/// </summary>
internal sealed class Differences
{
    // How many checkpoints are kept for each member. One that lags further cannot be compared until it catches up.
    private const int CheckpointsKept = 32;

    private readonly SortedList<NodeId, Reporter> _members = [];
    private readonly Dictionary<(NodeId One, NodeId Other, bool InState), (long First, long Last)> _pairs = [];
    private readonly Dictionary<NodeId, long> _outvoted = [];       // by the hashes that are known here

    /// <summary>The members that differ from a majority of the voters, and stop serving then.</summary>
    public IEnumerable<NodeId> Stopped => Outvoted.Where(node => _members[node].Report.StopsServing);

    /// <summary>The latest report of each member.</summary>
    public IEnumerable<HashReport> Reports => _members.Values.Select(member => member.Report);

    private IEnumerable<NodeId> Outvoted => _members.Keys.Where(node => OutvotedAt(node) > 0);

    /// <summary>The recent checkpoints of a member that has reported, in the order of their indexes.</summary>
    public IReadOnlyDictionary<long, Checkpoint> CheckpointsOf(NodeId node) => _members[node].Checkpoints;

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

        var (before, trust) = (StateTrust.Of(member!.Report), StateTrust.Of(report));
        member.Report = report;
        if (before.OutvotedAt > 0 && trust.OutvotedAt == 0)
            _outvoted.Remove(report.Node);
        foreach (var reported in report.Checkpoints)
        {
            var countsNow = trust.IsWitness && !before.IsWitness && reported == report.Checkpoints[^1];
            var isKnown = member.Checkpoints.TryGetValue(reported.Index, out var known);
            var checkpoint = reported with { State = reported.State ?? known.State };
            if (isKnown && known == checkpoint && !countsNow)
                continue;
            member.Checkpoints[checkpoint.Index] = checkpoint;
            Compare(checkpoint.Index, report, inState: true, configuration);
            Compare(checkpoint.Index, report, inState: false, configuration);
            if (member.Checkpoints.Count > CheckpointsKept)
                member.ForgetOldest();
        }

        return isNew;
    }

    /// <summary>Forgets the other nodes that are no members any more.</summary>
    public void KeepOnly(ClusterConfiguration configuration, NodeId self)
    {
        for (var at = _members.Count - 1; at >= 0; at--)
        {
            if (_members.GetKeyAtIndex(at) is var node && node != self && !configuration.IsMember(node))
                Forget(node);
        }
    }

    /// <summary>What a node reports, or null if no members differ.</summary>
    public Divergence? SeenBy(NodeId self)
    {
        if (_pairs.Count == 0 && !Outvoted.Any())
            return null;
        var undecided = _pairs.Keys.Where(pair => OutvotedAt(pair.One) == 0 && OutvotedAt(pair.Other) == 0)
            .SelectMany(pair => new[] { pair.One, pair.Other }).ToList();
        return new Divergence(
            _pairs.Values.Select(pair => pair.First).Concat(Outvoted.Select(OutvotedAt)).Min(),
            [.. Outvoted.Union(undecided).Order()], undecided.Count == 0, Stopped.Contains(self));
    }

    /// <summary>
    /// Computes a member's new standing from the one that it has reported and from all known hashes. It may become
    /// outvoted, or be trusted again.
    /// </summary>
    /// <param name="node">The member.</param>
    /// <param name="configuration">The members.</param>
    /// <param name="byStates">
    /// Whether only some of its checkpoints have a hash of the state. If so, only those can make it trusted again, and
    /// equal results alone cannot.
    /// </param>
    public StateTrust Judge(NodeId node, ClusterConfiguration configuration, bool byStates = false)
    {
        var trust = TrustOf(node);
        if (trust.OutvotedAt > 0)
            return IsAcquitted(node, configuration, byStates) ? default : trust;
        if (Stopped.Contains(node))
            return trust with { OutvotedAt = OutvotedAt(node) };
        return trust.IsCopy && IsConfirmed(node, configuration, byStates) ? default : trust;
    }

    private StateTrust TrustOf(NodeId node) => StateTrust.Of(_members[node].Report);

    private long OutvotedAt(NodeId node) =>
        TrustOf(node).OutvotedAt is > 0 and var stored ? stored : _outvoted.GetValueOrDefault(node);

    /// <summary>
    /// Whether an outvoted member can be trusted again, because it now forms a majority with trusted voters that have
    /// the same hash. At least one such voter is needed, so it can never clear itself.
    /// </summary>
    private bool IsAcquitted(NodeId node, ClusterConfiguration configuration, bool byStates) =>
        Agreements(node, byStates).Any(equal =>
            equal.Exists(other => configuration.IsVoter(other) && TrustOf(other).IsWitness)
            && IsMajority(
                equal.FindAll(one => one == node ? !TrustOf(one).IsCopy : TrustOf(one).IsWitness),
                configuration));

    /// <summary>
    /// Whether a state that was copied from another node can be trusted now: a majority of trusted voters has the same
    /// hash, or all voters have it and none is outvoted.
    /// </summary>
    private bool IsConfirmed(NodeId node, ClusterConfiguration configuration, bool byStates) =>
        Agreements(node, byStates).Any(equal =>
            IsMajority(equal.FindAll(one => TrustOf(one).IsWitness), configuration)
            || configuration.Voters.Union(configuration.Outgoing)
                .All(one => equal.Contains(one) && OutvotedAt(one) == 0));

    private static bool IsMajority(List<NodeId> nodes, ClusterConfiguration configuration) =>
        Quorum.Count(configuration, voter => nodes.Contains(voter)) == VoteResult.Won;

    /// <summary>
    /// For each checkpoint of a member since it was outvoted (or all, if it was not), lists the members that have the
    /// same hash there.
    /// </summary>
    private IEnumerable<List<NodeId>> Agreements(NodeId node, bool byStates) => _members[node].Checkpoints.Values
        .Where(own => own.Index >= OutvotedAt(node) && (own.State is not null || !byStates))
        .Select(own => HashesAt(own.Index, _members[node].Report, inState: own.State is not null)
            .Where(other => other.Hash == (own.State ?? own.Results) && !Differ(node, other.Node))
            .Select(other => other.Node).ToList());

    private void Compare(long index, HashReport like, bool inState, ClusterConfiguration configuration)
    {
        var hashes = HashesAt(index, like, inState);
        if (_pairs.Count == 0 && hashes.TrueForAll(one => one.Hash == hashes[0].Hash))
            return;
        for (var i = 0; i < hashes.Count; i++)
        {
            for (var j = i + 1; j < hashes.Count; j++)
                Note((hashes[i].Node, hashes[j].Node, inState), index, hashes[i].Hash == hashes[j].Hash);
        }

        foreach (var equal in hashes.GroupBy(one => one.Hash, one => one.Node))
        {
            // Voters that are known to differ from each other cannot outvote a third one together. This guarantees that
            // the comparison never stops a majority.
            var agreeing = equal.Where(node => TrustOf(node).IsWitness
                && (!_outvoted.ContainsKey(node) || !equal.Any(other => Differ(node, other)))).ToList();
            var others = hashes.Where(one => one.Hash != equal.Key).Select(one => one.Node).ToList();
            if (others.Count == 0 || agreeing.Any(node => agreeing.Any(other => Differ(node, other)))
                || !IsMajority(agreeing, configuration))
                continue;
            agreeing.ForEach(node => _outvoted.Remove(node));
            others.ForEach(node => _outvoted.TryAdd(node, index));
        }

        ReleaseAgreeing();
    }

    /// <summary>
    /// The members' hashes at an index, sorted by name. Only members with the level and the generation of a report are
    /// included, because one release must not outvote another: see <see cref="ReleaseComparison"/>.
    /// </summary>
    private List<(NodeId Node, ulong Hash)> HashesAt(long index, HashReport like, bool inState)
    {
        var hashes = new List<(NodeId Node, ulong Hash)>(_members.Count);
        foreach (var (node, member) in _members)
        {
            if (member.Report.Level == like.Level && member.Report.ReplayGeneration == like.ReplayGeneration
                && member.Checkpoints.TryGetValue(index, out var at)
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

    private void ReleaseAgreeing()
    {
        foreach (var node in _outvoted.Keys)
        {
            if (!_pairs.Keys.Any(pair => pair.One == node || pair.Other == node))
                _outvoted.Remove(node);
        }
    }

    private sealed class Reporter(HashReport report)
    {
        public HashReport Report { get; set; } = report;

        public SortedList<long, Checkpoint> Checkpoints { get; } = [];

        /// <summary>
        /// Drops the oldest checkpoint, but never the only one with a state hash. For a large state such hashes are
        /// rare and arrive late.
        /// </summary>
        public void ForgetOldest() => Checkpoints.RemoveAt(Checkpoints.Values[0].State is not null
            && Checkpoints.Values.Skip(1).All(one => one.State is null) ? 1 : 0);
    }
}
