using System.Collections.Immutable;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Autopilot;

/// <summary>
/// A simulated Raft group with autopilot. Its members change by the rules of <see cref="Reconfiguration"/>, one step
/// at a time, while a majority runs.
/// </summary>
internal sealed class AutopilotGroup(ClusterConfiguration first)
{
    private readonly Dictionary<NodeId, TimeSpan> _answeredAt = [];
    private readonly Dictionary<NodeId, TimeSpan> _inStepSince = [];
    private long _term = 1;
    private long _index = 1;
    private NodeId? _leader;

    public ClusterConfiguration Members { get; private set; } = first;

    public void Begin(ChangeMembership order)
    {
        if (_leader is null || !Reconfiguration.MayBegin(Members, committed: true))
            return;
        Members = Reconfiguration.Begin(Members, order);
        _index++;
    }

    /// <summary>Runs one step: an election, replication, and the next step of a change of members.</summary>
    public void Advance(IEnumerable<AutopilotProcess> all, TimeSpan now, Random random)
    {
        foreach (var former in _answeredAt.Keys.Where(node => !Members.IsMember(node)).ToList())
        {
            _answeredAt.Remove(former);
            _inStepSince.Remove(former);
        }

        var living = all.ToDictionary(p => p.Name);
        if (!Elect(living, random))
            return;
        foreach (var member in Members.Members.Keys)
        {
            if (!living.TryGetValue(member, out var process))
                _inStepSince.Remove(member);
            else if (random.Next(30) > 0)
            {
                process.HasGroup = true;
                _answeredAt[member] = now;
                if (random.Next(4) == 0)
                    _inStepSince.TryAdd(member, now);
            }
        }

        var next = Reconfiguration.Next(
            Members, committed: true, m => _inStepSince.ContainsKey(m) && living.ContainsKey(m));
        if (next is not null)
            (Members, _index) = (next, _index + 1);
    }

    /// <summary>How long the log of a member has been equal to that of the leader.</summary>
    public TimeSpan InStepFor(NodeId member, TimeSpan now) =>
        _inStepSince.TryGetValue(member, out var since) ? now - since : TimeSpan.Zero;

    /// <summary>Whether there is a leader. An election needs a majority of each configuration, and some time.</summary>
    private bool Elect(Dictionary<NodeId, AutopilotProcess> living, Random random)
    {
        if (!HasMajority(Members.Voters, living) || (Members.IsJoint && !HasMajority(Members.Outgoing, living)))
            _leader = null;
        else if (_leader is not { } leader || !living.ContainsKey(leader) || !Members.IsVoter(leader))
        {
            var able = Members.Members.Keys
                .Where(m => Members.IsVoter(m) && living.GetValueOrDefault(m) is { HasGroup: true }).ToList();
            _leader = random.Next(3) == 0 && able.Count > 0 ? able[random.Next(able.Count)] : null;
            _term++;
            _answeredAt.Clear();
        }

        return _leader is not null;
    }

    public NodeStatus StatusOf(AutopilotProcess process, TimeSpan now) =>
        WithoutGroup(process) with
        {
            Role = process.Name == _leader ? NodeRole.Leader : NodeRole.Follower,
            Leader = _leader,
            Term = _term,
            LastIndex = _index,
            CommitIndex = _index,
            Configuration = Members,
            Peers = process.Name != _leader
                ? []
                : [.. Members.Members.Values.Where(m => m.Node != process.Name).Select(m => PeerOf(m, now))],
        };

    /// <summary>The status of a leader that hears its members, or not.</summary>
    /// <param name="members">The members. The first one leads.</param>
    /// <param name="voters">How many of them vote; the others are learners.</param>
    /// <param name="silentMs">For how long a member has not answered.</param>
    public static NodeStatus Leading(
        IReadOnlyList<AutopilotProcess> members, int voters, Func<AutopilotProcess, long> silentMs) =>
        WithoutGroup(members[0]) with
        {
            Role = NodeRole.Leader,
            Leader = members[0].Name,
            Term = 1,
            Configuration = ClusterConfiguration.Create(
                members.Select(one => new Member(one.Name, one.Address)), members.Take(voters).Select(one => one.Name)),
            Peers = [.. members.Skip(1).Select(one => new PeerStatus(one.Name, one.Address, "", 0, silentMs(one)))],
        };

    /// <summary>The status of a node that is in no group.</summary>
    public static NodeStatus WithoutGroup(AutopilotProcess process) => new()
    {
        Node = process.Name,
        Role = NodeRole.Follower,
        Term = 0,
        Leader = null,
        VotedFor = null,
        CommitIndex = 0,
        AppliedIndex = 0,
        LastIndex = 0,
        SnapshotIndex = 0,
        Configuration = ClusterConfiguration.Empty,
        Peers = [],
    };

    private PeerStatus PeerOf(Member member, TimeSpan now) => new(
        member.Node, member.Address, "", _inStepSince.ContainsKey(member.Node) ? _index : 0,
        _answeredAt.TryGetValue(member.Node, out var answered) ? (long)(now - answered).TotalMilliseconds : null);

    private static bool HasMajority(ImmutableSortedSet<NodeId> voters, Dictionary<NodeId, AutopilotProcess> living) =>
        voters.Count(living.ContainsKey) * 2 > voters.Count;
}
