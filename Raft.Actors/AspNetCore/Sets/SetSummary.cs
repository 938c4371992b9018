using Raft.Actors.Driver;

namespace Raft.AspNetCore;

/// <summary>
/// Turns the results of many shards into one. The server uses it for the API and the page, and the raft command for
/// results that it has collected from several requests. It adds no verdict to those of the shards.
/// </summary>
internal static class SetSummary
{
    // The least number of voters that survives the failure of one.
    private const int SafeVoters = 3;

    /// <summary>The status of a set.</summary>
    public static SetStatusBody Of(SetBody set, IReadOnlyList<ShardBody> shards, PlacementBody? placement = null)
    {
        var hosts = from shard in shards
                    from member in shard.Members
                    group (Shard: shard, Member: member) by member.Node into places
                    select HostOf([.. places]);
        var empty = (placement?.Hosts ?? []).Select(host => new HostBody(host.Node, host.Address, 0, 0, 0, 0, 0));
        var problems = from shard in shards
                       from problem in shard.Problems
                       group (Shard: shard.Name, Problem: problem) by (problem.Code, problem.Member) into same
                       select SetProblems.Of(set, shards, [.. same], placement is not null);
        var led = shards.Count(one => one.Leader is not null);
        var troubled = shards.Count(one => one.Problems.Count > 0);
        // A set of one or two hosts has no spare voter by design.
        var byVoters = shards.Where(one => one.Members.Count > 0)
            .ToLookup(one => one.Members.Count(member => member.Role != "learner") >= SafeVoters, one => one.Name);
        return new SetStatusBody(
            set.Name, set.Shards,
            $"{set.Name}: {led} of {shards.Count} shards have a leader, and "
                + (troubled > 1 ? $"{troubled} have problems" : $"{(troubled == 0 ? "none" : "1")} has a problem")
                + (byVoters.Count > 1 && placement is null ? $". {TooFewVoters(byVoters[false])}" : ""),
            [.. hosts.UnionBy(empty, host => host.Node).OrderBy(host => host.Node, StringComparer.Ordinal)],
            [.. problems.OrderBy(problem => problem.Severity != "critical")], shards)
        {
            Placement = placement,
        };
    }

    /// <summary>The outcome of a membership change.</summary>
    /// <param name="set">The set's name.</param>
    /// <param name="node">The member to remove, or the one that the request names.</param>
    /// <param name="wanted">The member to add; null for a removal.</param>
    /// <param name="shards">The outcome in each shard.</param>
    public static SetChangeBody Of(
        string set, string node, SetMemberBody? wanted, IReadOnlyList<ShardChangeBody> shards)
    {
        var of = shards.ToLookup(shard => shard.Outcome);
        var done = $"{of[ShardChangeBody.Done].Count()} of {shards.Count} shards of {set}";
        List<string> sentences =
        [
            wanted is null ? $"{node} is removed from {done}"
            : wanted.Replaces is { } former && former != node ? $"{node} has the place of {former} in {done}"
            : $"{node} is added to {done}",
        ];
        Add(ShardChangeBody.Changed, names => $"In {names}, only its address or its priority has changed");
        // The leader removes a member with a new disk before it adds it, and may have failed in between.
        Add(ShardChangeBody.Skipped, names => $"{wanted?.Replaces ?? node} is no member of {names}"
            + (wanted?.Replaces == node
                ? ". If it belongs there, an interrupted replacement has removed it: add it without --replace" : ""));
        Add(ShardChangeBody.Failed, names => $"The change is not complete in {names}, so repeat it. "
            + $"{of[ShardChangeBody.Failed].First().Name}: {of[ShardChangeBody.Failed].First().Detail?.TrimEnd('.')}");
        var isRemoval = wanted is null || (wanted.Replaces is not null && wanted.Replaces != node);
        if (isRemoval && shards.Where(shard => shard.Voters < SafeVoters).ToList() is [_, ..] bare)
            sentences.Add(TooFewVoters(bare.Select(shard => shard.Name)));
        return new SetChangeBody(string.Join(". ", sentences), shards);

        void Add(string outcome, Func<string, string> sentence)
        {
            if (of.Contains(outcome))
                sentences.Add(sentence(ShardPlace.Names(of[outcome].Select(shard => shard.Name))));
        }
    }

    private static string TooFewVoters(IEnumerable<string> shards) =>
        $"With fewer than three voters, one failure stops {ShardPlace.Names(shards)}: add a host there";

    private static HostBody HostOf(List<(ShardBody Shard, ShardMemberBody Member)> places) => new(
        places[0].Member.Node, places[0].Member.Address,
        places.Count(one => one.Member.Role != "learner"), places.Count(one => one.Member.Role == "learner"),
        places.Count(one => one.Shard.Leader == one.Member.Node), places.Count(one => one.Member.AppliedIndex is null),
        places.Sum(one => Math.Max(0, one.Shard.CommitIndex - one.Member.AppliedIndex ?? 0)))
    {
        Bytes = places.Sum(one => one.Shard.Bytes ?? 0),
    };
}
