using Raft.Actors.Driver;

namespace Raft.AspNetCore;

/// <summary>The pace of a membership change in a set, for the server and for the raft command.</summary>
internal static class SetChanges
{
    /// <summary>So many shards change their members at once. Each may send its whole state to the new one.</summary>
    public const int AtOnce = 8;

    /// <summary>
    /// Changes some shards at a time. One shard that fails does not hold up the others. If a whole step fails, the
    /// cause is probably the host, and the remaining shards would only wait for their time limits too.
    /// </summary>
    /// <param name="shards">The shards, in their order.</param>
    /// <param name="change">Changes some of them.</param>
    /// <param name="mayGiveUp">Whether the failure of these shards says anything about the others.</param>
    public static async Task<List<ShardChangeBody>> InSteps(
        IEnumerable<ShardPlace> shards, Func<ShardPlace[], Task<ShardChangeBody[]>> change,
        Func<ShardPlace[], bool> mayGiveUp)
    {
        var (all, hasGivenUp) = (new List<ShardChangeBody>(), false);
        foreach (var some in shards.Chunk(AtOnce))
        {
            var outcomes = hasGivenUp
                ? [.. some.Select(one => new ShardChangeBody(one.Group, ShardChangeBody.Failed, "It was not tried."))]
                : await change(some);
            hasGivenUp |= outcomes.All(one => one.Outcome == ShardChangeBody.Failed) && mayGiveUp(some);
            all.AddRange(outcomes);
        }

        return all;
    }
}
