using System.Runtime.CompilerServices;
using Raft.Actors;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>A member's status, and the end of its log.</summary>
internal sealed record MemberState(NodeStatus Status, IReadOnlyList<LogTail.Line> Tail);

/// <summary>What only the leader knows about the work of its group.</summary>
/// <param name="Status">The leader's status.</param>
/// <param name="At">The timestamp at which the status has arrived.</param>
/// <param name="FailingEffects">The number of effects whose last attempt has failed, if the leader reports it.</param>
internal sealed record LeaderActivity(NodeStatus Status, long At, long? FailingEffects);

/// <summary>What the open pages of a group ask its members. They all share each answer.</summary>
internal sealed class GroupPolls
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly ConditionalWeakTable<RaftGroup, GroupPolls> Known = [];

    private readonly Dictionary<NodeId, SharedPoll<MemberState?>> _members = [];
    private readonly RaftGroup _group;

    private GroupPolls(RaftGroup group) => (_group, Leader) = (group, new(TimeProvider.System, AskLeader));

    /// <summary>The answer is null without a leader that responds.</summary>
    public SharedPoll<LeaderActivity?> Leader { get; }

    public static GroupPolls Of(RaftGroup group) => Known.GetValue(group, static one => new(one));

    /// <summary>The poll of another member. Its answer is null if the member does not respond.</summary>
    public SharedPoll<MemberState?> Member(NodeId node)
    {
        var members = MemberClients.Of(_group).Members.Members;
        lock (_members)
        {
            foreach (var gone in _members.Keys.Where(known => !members.ContainsKey(known)).ToList())
                _members.Remove(gone);
            if (_members.TryGetValue(node, out var poll))
                return poll;
            var tail = new LogTail(command => NodeFeed.Shorten(GroupSite.TextOf(_group, command)));
            return _members[node] = new(TimeProvider.System, () => AskMember(node, tail));
        }
    }

    private async Task<MemberState?> AskMember(NodeId node, LogTail tail)
    {
        if (MemberClients.Of(_group).Find(node) is not { } client
            || await new GroupNode(_group, client).Status(default) is not { } status)
            return null;
        try
        {
            if (tail.Missing(status) is { } read)
                tail.Add(await client.ReadLog(read.From, read.Count, Timeout));
        }
        catch (TimeoutException)
        {
            // The member has answered, and the next poll asks for the entries again.
        }

        return new MemberState(status, tail.Lines);
    }

    private async Task<LeaderActivity?> AskLeader()
    {
        if (_group.Link.Role.Now?.Leader is not { } leader || MemberClients.Of(_group).Find(leader) is not { } client
            || await new GroupNode(_group, client).Status(default) is not { Role: NodeRole.Leader } status)
            return null;
        var at = TimeProvider.System.GetTimestamp();
        return new LeaderActivity(status, at, (await EffectList.Failing(_group, 0, 0, Timeout, default))?.Total);
    }
}
