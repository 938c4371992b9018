using System.Runtime.CompilerServices;
using Raft.Actors;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// Asks the other members for their status, because some problems are known only to the leader or to the node that has
/// them. All pages and commands that ask within a short time share one round of requests.
/// </summary>
internal static class MemberProblems
{
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(700);

    private static readonly ConditionalWeakTable<RaftGroup, SharedPoll<NodeStatus?[]>> Known = [];

    /// <summary>The problems of the whole group.</summary>
    /// <param name="group">The group in this process.</param>
    /// <param name="known">The status of one node, which takes the place of its answer in the round.</param>
    public static async Task<IReadOnlyList<GroupProblem>> Of(RaftGroup group, NodeStatus known)
    {
        var others = await Answers(group);
        return group.Judge.Of([.. others.Prepend(group.KnownStatus()).Prepend(known).DistinctBy(one => one.Node)]);
    }

    /// <summary>The status of each other member that answers.</summary>
    public static async Task<List<NodeStatus>> Answers(RaftGroup group) =>
    [
        .. (await Known.GetValue(group, static one => new(one.Time, () => Round(one))).Latest(default))
            .OfType<NodeStatus>(),
    ];

    private static async Task<NodeStatus?> Ask(MemberClients clients, NodeId member)
    {
        try
        {
            // Another node may have taken the member's address.
            return clients.Find(member) is { } client && await client.Status(Limit) is var status
                && status.Node == member ? status : null;
        }
        catch (Exception silent) when (silent is TimeoutException or InvalidOperationException)
        {
            return null;
        }
    }

    private static Task<NodeStatus?[]> Round(RaftGroup group)
    {
        var clients = MemberClients.Of(group);
        return Task.WhenAll(clients.Members.Members.Keys.Where(member => member != group.Settings.Node)
            .Select(member => Ask(clients, member)));
    }
}
