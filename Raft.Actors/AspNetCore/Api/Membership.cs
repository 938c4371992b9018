using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>Members in the format of the API, and the changes that follow from a request.</summary>
internal static class Membership
{
    private const string Voter = "voter";
    private const string Learner = "learner";
    private const string Leaving = "leaving";

    /// <summary>The members of a configuration.</summary>
    public static IReadOnlyList<MemberBody> Of(ClusterConfiguration configuration) =>
        [.. configuration.Members.Values.Select(member => Of(member, RoleIn(configuration, member.Node)))];

    /// <summary>The members after a change.</summary>
    public static IReadOnlyList<MemberBody> Of(ChangeMembership order) =>
        [.. order.Members.Select(member => Of(member, order.Voters.Contains(member.Node) ? Voter : Learner))];

    /// <summary>What is wrong with a requested member, or null.</summary>
    public static string? Problem(MemberBody? wanted) => wanted switch
    {
        null => "a member is null",
        { Role: not (null or Voter or Learner) } => $"the role of {wanted.Node} must be voter or learner",
        _ when MemberRules.FindProblem([ToMember(ClusterConfiguration.Empty, wanted)]) is { } problem => problem,
        // Verbs print the address and use it in file names.
        _ when !MemberRules.IsHostAndPort(wanted.Address) =>
            $"the address of {wanted.Node} must be host:port, without a protocol",
        _ => null,
    };

    /// <summary>What is wrong with a whole list, or null.</summary>
    public static string? Problem(IReadOnlyList<MemberBody> wanted)
    {
        if (wanted.Select(Problem).FirstOrDefault(problem => problem is not null) is { } wrong)
            return wrong;
        if (wanted.GroupBy(member => member.Node).FirstOrDefault(same => same.Count() > 1) is { } twice)
            return $"{twice.Key} is named twice";
        var places = wanted.GroupBy(member => HostNames.PlaceOf(member.Address));
        if (places.FirstOrDefault(same => same.Count() > 1) is { } shared)
            return $"{string.Join(" and ", shared.Select(member => member.Node))} have the same address, {shared.Key}";
        return wanted.All(member => member.Role == Learner) ? "a cluster needs at least one voter" : null;
    }

    /// <summary>The order that adds a member, or gives a member another role, address or priority.</summary>
    public static ChangeMembership With(ClusterConfiguration now, MemberBody wanted) =>
        Reconfiguration.With(now, ToMember(now, wanted), votes: wanted.Role != Learner);

    /// <summary>The order that makes these the members.</summary>
    public static ChangeMembership Whole(ClusterConfiguration now, IReadOnlyList<MemberBody> wanted) => new(
        [.. wanted.Select(member => ToMember(now, member))],
        [.. wanted.Where(member => member.Role != Learner).Select(member => new NodeId(member.Node))]);

    private static Member ToMember(ClusterConfiguration now, MemberBody wanted)
    {
        var node = new NodeId(wanted.Node);
        var priority = wanted.Priority ?? now.Members.GetValueOrDefault(node)?.Priority ?? Member.DefaultPriority;
        return new Member(node, wanted.Address, priority);
    }

    private static MemberBody Of(Member member, string role) => new(
        member.Node.Value, member.Address, role, member.Priority == Member.DefaultPriority ? null : member.Priority);

    private static string RoleIn(ClusterConfiguration configuration, NodeId node) => node switch
    {
        _ when configuration.Voters.Contains(node) => Voter,
        _ when configuration.Outgoing.Contains(node) => Leaving,
        _ => Learner,
    };
}
