using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>Asks all members of a shard for their status, also if this process is none of them.</summary>
internal static class ShardStatus
{
    private static readonly TimeSpan SearchLimit = TimeSpan.FromSeconds(2);

    /// <summary>The status of a shard.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="group">This process's node of it, or null.</param>
    /// <param name="isAdmin">Whether the client may see text that quotes the state.</param>
    /// <param name="cancel">Cancels the requests.</param>
    public static async Task<ShardBody> Of(string name, RaftGroup? group, bool isAdmin, CancellationToken cancel)
    {
        if (group is null)
            return Unreached(name);
        if (group.Own is { Location: null, State: not ReplicaState.Member })
            await FindMembers(group, cancel);
        var answers = await MemberProblems.Answers(group);
        // The node of a guest only holds the shard's place, and knows nothing about it.
        if (group.Own.State != ReplicaState.Elsewhere)
            answers.Add(await new GroupNode(group, group.Client).Status(cancel) ?? group.KnownStatus());
        // A placed host answers for every shard, also for one whose data it has lost, or no longer has.
        if (group.Own.Location is not null)
            answers.RemoveAll(one => one.Referral is not null && !one.Configuration.IsMember(one.Node));
        var heard = GroupProblemBody.Of(group.Placed is null ? [] : group.ProblemsElsewhere(), isAdmin);
        if (answers.Count == 0)
            return heard.Count == 0 ? Unreached(name) : Unreached(name) with { Problems = heard };
        // A restored node that nobody follows has a later term than any leader, so the terms alone would mislead.
        var best = answers.MaxBy(one => (one.Leader is not null, one.Term, one.Leader == one.Node, one.LastIndex))!;
        if (best.LastIndex > 0)
            answers.RemoveAll(one => one.LastIndex == 0 && !best.Configuration.IsMember(one.Node));
        var running = answers.FindAll(one => one.Symptoms.All(symptom => symptom.Code != ProblemCode.NodeStopped));
        var members = best.Configuration.Members.IsEmpty ? MemberClients.Of(group).Members : best.Configuration;
        var problems = group.Judge.Of(answers).ToList();
        if (group.Placed?.Latest?.View is { } set && set.Shards[group.Link.Shard!.Index] is var shard)
            problems.RemoveAll(one => ExplainedProblems.Includes(set, shard, members, one.Symptom));
        return new ShardBody(
            name, best.Leader?.Value, best.Term, best.CommitIndex,
            [
                .. Membership.Of(members).Select(member => new ShardMemberBody(
                    member.Node, member.Address, member.Role!, member.Priority,
                    running.Find(one => one.Node.Value == member.Node)?.AppliedIndex)),
            ],
            [.. GroupProblemBody.Of(problems, isAdmin).UnionBy(heard, one => (one.Code, one.Member))])
        {
            Bytes = best.StateBytes ?? group.PlacedShard?.Lead?.MemoryBytes,
            MemoryNeeded = group.PlacedShard?.Lead?.MemoryBytes,
            DiskNeeded = group.PlacedShard?.Lead?.DiskBytes,
            Hint = answers.Select(one => one.Founding?.Hint()).OfType<string>().FirstOrDefault(),
        };
    }

    /// <summary>
    /// Chooses between the status from a process that knows no leader of a shard, and that from another process. The
    /// first may have only an empty or an outdated replica of a shard that serves elsewhere.
    /// </summary>
    public static ShardBody Better(ShardBody unled, ShardBody other)
    {
        if (other.Leader is null)
            return other.CommitIndex > unled.CommitIndex || unled.Members.Count == 0 ? other : unled;
        var hosts = unled.Members.Select(member => member.Node).ToList();
        if (hosts.Count == 0 || other.Members.Any(member => hosts.Contains(member.Node)))
            return other;
        var astray = new GroupProblemBody(
            ProblemCode.CutOff.Name(), "critical", null,
            $"The shard serves, but a host looks for it on {string.Join(", ", hosts)}. Its clients may get no answer.",
            "Do not restore or recover the shard. Restart those hosts with join = on and all hosts in members.");
        return other with { Problems = [.. other.Problems, astray] };
    }

    private static ShardBody Unreached(string name) => new(name, null, 0, 0, [],
    [
        new GroupProblemBody(
            ProblemCode.NoLeader.Name(), "critical", null, "This process is no member of the shard, and reaches none.",
            $"Start the hosts that have it, and ask one of them. If none has it: raft restore FILE --group {name}."),
    ]);

    private static async Task FindMembers(RaftGroup guest, CancellationToken cancel)
    {
        var client = guest.Client.AnyMember;
        try
        {
            if (await client.Barrier(SearchLimit, cancel) is ReadAnswer.Value)
                MemberClients.Of(guest).Heard =
                    (await client.Submit(RemoteNodes.AnyStatus, SearchLimit, cancel)).Configuration;
        }
        catch (TimeoutException)
        {
            // The members that the process has known before may still answer.
        }
    }
}
