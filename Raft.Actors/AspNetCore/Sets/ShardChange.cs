using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// The membership change of a set, in one of its shards. What it asks for follows from the shard's present members, so
/// repeating it continues an interrupted change.
/// </summary>
/// <param name="node">The member to add or to remove.</param>
/// <param name="wanted">How to add it; null to remove it.</param>
/// <param name="spreadsLeaders">Whether the priorities then follow the turns of the voters.</param>
internal sealed class ShardChange(NodeId node, SetMemberBody? wanted, bool spreadsLeaders = false)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    // The leader removes a member with a new disk before it adds it, so a later try may not find it.
    private (int Priority, bool Votes)? _place;
    private bool _removalFollows;
    private bool _hasData;

    /// <summary>The request for the present members, or null if the shard is not concerned.</summary>
    public ChangeMembership? Next(ClusterConfiguration now)
    {
        if (wanted is null)
            return Reconfiguration.Without(now, node);
        var former = wanted.Replaces is { } name ? new NodeId(name) : node;
        if (now.Members.TryGetValue(former, out var known))
            _place = (known.Priority, now.IsVoter(former) || now.Target?.Contains(former) == true);
        if (_place is null && wanted.Replaces is not null)
            return null;
        var member = new Member(node, wanted.Address, wanted.Priority ?? _place?.Priority ?? Member.DefaultPriority);
        var votes = wanted.Role is { } role ? role != "learner" : wanted.Replaces is null || _place!.Value.Votes;
        var replaces = former != node && now.IsMember(former);
        var change = replaces
            ? Reconfiguration.Replace(now, former, member, votes, _hasData)
            : Reconfiguration.With(now, member, votes);
        _removalFollows = replaces && change.ChangedNode == node;
        return change;
    }

    /// <summary>Carries out the change, through any member of the shard.</summary>
    public async Task<ShardChangeBody> Run(RaftGroup shard, TimeSpan timeout, CancellationToken cancel)
    {
        var begun = shard.Time.GetTimestamp();
        // By the list of an empty replica, the change might seem not to concern the shard.
        if (shard is { Own.State: not ReplicaState.Member, Link.LastTerm: 0 }
            && await shard.Client.AnyMember.Barrier(timeout / 2, cancel) is not ReadAnswer.Value)
            return new(shard.Name, ShardChangeBody.Failed, "This process has no data of it, and reaches no leader.");
        for (; ; await Task.Delay(Pause, shard.Time, cancel))
        {
            var (answer, members) = await shard.Client.AnyMember.Members.Change(
                now => Next(MemberClients.Of(shard).Heard = now), timeout - shard.Time.GetElapsedTime(begun),
                cancel: cancel);
            // A node passes a barrier only if it has applied all that is committed.
            _hasData = _removalFollows && answer is CommandAnswer.Committed
                && timeout - shard.Time.GetElapsedTime(begun) - (2 * Pause) is var left && left > TimeSpan.Zero
                && MemberClients.Of(shard).Find(node) is { } next
                && await next.Barrier(left, cancel) is ReadAnswer.Value;
            var isOnlyListed = answer is CommandAnswer.Committed done
                && MemberEvidence.In(done) is MemberEvidence.Moved or MemberEvidence.Changed;
            // A host that has just started has not answered in every shard yet. A replacement needs its data.
            if ((answer is CommandAnswer.NotCommitted || (isOnlyListed && wanted?.Replaces is not null)
                    || (answer is CommandAnswer.Committed && _removalFollows))
                && shard.Time.GetElapsedTime(begun) + (2 * Pause) < timeout)
                continue;
            if (spreadsLeaders && answer is CommandAnswer.Committed)
                await Spread(shard, timeout - shard.Time.GetElapsedTime(begun) - (2 * Pause), cancel);
            return answer switch
            {
                CommandAnswer.Committed when _removalFollows => new(
                    shard.Name, ShardChangeBody.Failed, $"{wanted!.Replaces} stays until {node} has caught up."),
                CommandAnswer.Committed when isOnlyListed => new(shard.Name, ShardChangeBody.Changed),
                CommandAnswer.Committed => new(shard.Name, ShardChangeBody.Done) { Voters = members?.Voters.Count },
                CommandAnswer.Refused when members is null => new(shard.Name, ShardChangeBody.Skipped),
                _ => new(shard.Name, ShardChangeBody.Failed, Problems.BodyOf(answer).Detail),
            };
        }
    }

    /// <summary>The change has succeeded, so a priority that cannot be set now only costs balance.</summary>
    private async Task Spread(RaftGroup shard, TimeSpan timeout, CancellationToken cancel)
    {
        if (!shard.Settings.HasAutopilot && shard.Link.Shard is { Index: var index } && timeout > TimeSpan.Zero)
            await shard.Client.AnyMember.Members.Change(
                now => now.Target is null && PreferredLeader.FollowsTurns(now, index, node)
                    ? PreferredLeader.Change(now, PreferredLeader.ByTurn(now.Voters, index))
                    : null,
                timeout, cancel: cancel);
    }
}
