using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// The members with which a restored or recovered node begins. It must not serve before a majority of the expected
/// members has joined it: then the same command on each node by mistake cannot give several groups.
/// </summary>
/// <param name="Members">The members.</param>
/// <param name="AwaitedVoters">See <see cref="ClusterConfiguration.AwaitedVoters"/>.</param>
internal sealed record NewMembers(IReadOnlyList<Member> Members, int AwaitedVoters = 0)
{
    /// <summary>The address of a node that has none in its settings. Autopilot corrects it.</summary>
    public const string NoAddress = "localhost:1";

    /// <summary>Whether the operator has said <c>--alone</c>. The settings can expect a single member too.</summary>
    public bool IsAlone { get; private init; }

    /// <summary>The members that a node's own settings expect.</summary>
    /// <param name="node">The node's settings.</param>
    /// <param name="autopilot">What autopilot expects, or null if it is off.</param>
    /// <param name="before">The members of the backup or of the journal.</param>
    /// <param name="alone">Whether the operator wants a group of one.</param>
    /// <exception cref="InvalidDataException">The settings do not say how many members there are.</exception>
    public static NewMembers Of(NodeSettings node, ExpectedVoters? autopilot, ClusterConfiguration before, bool alone)
    {
        var listed = node.ListedMembers.Members;
        var self = listed.GetValueOrDefault(node.Node) ?? new Member(node.Node, NoAddress);
        if (alone)
            return new([self]) { IsAlone = true };
        if (autopilot is not null)
        {
            var expected = Math.Min(autopilot.Most, Math.Max(autopilot.Least, before.Voters.Count));
            return expected > 1 || self.Address == NoAddress ? Awaiting([self], expected) : Named([self], autopilot);
        }

        // A node that was added later may list only itself.
        return listed.Count > 1 || !node.InitialConfiguration.Members.IsEmpty
            ? new([.. listed.Values])
            : throw new InvalidDataException(
                $"raft.members names no other node, so {node.Node} would be a cluster of its own. List all members "
                + "there, with --environment or with --set. If the application's code turns autopilot on, add --set "
                + "raft:autopilot:enabled=on. For a drill, tell the command that it runs alone");
    }

    /// <summary>
    /// The members that an operator has named for a restore. With autopilot each node may be named alone, so only the
    /// founder serves at once, just as only it may bootstrap the group.
    /// </summary>
    /// <exception cref="InvalidDataException">The node would be a group of its own.</exception>
    public static NewMembers Named(IReadOnlyList<Member> members, ExpectedVoters? autopilot) =>
        (members, autopilot) switch
        {
            ([_, _, ..], { IsPlaced: true }) => throw new InvalidDataException(
                "a placed shard begins again on one host, and placement adds the others. Name no members"),
            ([_], { Founder: null }) => Awaiting(members, autopilot.Least),
            ([var alone], { Founder: var founder }) when alone.Place != founder => throw new InvalidDataException(
                $"{alone.Node} would be a cluster of its own. With autopilot, only raft.autopilot.founder ({founder}) "
                + "can be the only member. Restore that node, and start the others empty"),
            _ => new(members),
        };

    /// <summary>
    /// The same members for a group. If it is a shard, they prefer the leader that its founding would prefer. Otherwise
    /// the restored node would keep the lead of all shards.
    /// </summary>
    /// <param name="shard">The place that its name gives it, with the stored number of shards or 0; or null.</param>
    /// <param name="before">The members of its data. In an older backup, only their priorities show a shard.</param>
    public NewMembers Spread(ShardPlace? shard, ClusterConfiguration before) =>
        shard is not null && (shard.Count > 0 || HasPreferredLeader(before))
        && MemberRules.FindProblem(Members) is null && Members.DistinctBy(one => one.Node).Count() == Members.Count
            ? this with { Members = [.. ClusterConfiguration.Of(Members).PreferLeader(shard.Index).Members.Values] }
            : this;

    /// <summary>The same members for a recovery, in which all but the survivor begin as learners.</summary>
    public NewMembers AsLearners() => IsAlone ? this : Awaiting(Members, Math.Max(AwaitedVoters, Members.Count));

    private static bool HasPreferredLeader(ClusterConfiguration members) =>
        members.Members.Values.Where(one => one.Priority != Member.DefaultPriority).ToList()
            is [{ Priority: Member.DefaultPriority + 1 }];

    private static NewMembers Awaiting(IReadOnlyList<Member> members, int expected) =>
        new(members, expected > 1 ? expected : 0);
}
