using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>The result of a vote.</summary>
internal enum VoteResult
{
    /// <summary>There is no result yet.</summary>
    Pending,

    /// <summary>A majority granted its vote.</summary>
    Won,

    /// <summary>So many voters refused that no majority is possible.</summary>
    Lost,
}

/// <summary>
/// Counts majorities. A joint configuration needs two of them, one of the old and one of the new voters (§6), and never
/// a majority of all. Commits, elections, reads and leases all use this class.
/// </summary>
internal static class Quorum
{
    /// <summary>The highest number that a majority has reached, or 0 if there are no voters.</summary>
    /// <param name="configuration">The voters.</param>
    /// <param name="reached">
    /// The number that a voter has reached: its matchIndex, or the last round that it answered.
    /// </param>
    public static long Reached(ClusterConfiguration configuration, Func<NodeId, long> reached)
    {
        var incoming = Reached(configuration.Voters, reached);
        return configuration.IsJoint ? Math.Min(incoming, Reached(configuration.Outgoing, reached)) : incoming;
    }

    /// <summary>The result of the known votes.</summary>
    /// <param name="configuration">The voters.</param>
    /// <param name="vote">A voter's vote, or null if it is not known yet.</param>
    public static VoteResult Count(ClusterConfiguration configuration, Func<NodeId, bool?> vote)
    {
        var incoming = Count(configuration.Voters, vote);
        if (!configuration.IsJoint)
            return incoming;
        var outgoing = Count(configuration.Outgoing, vote);
        if (incoming == VoteResult.Lost || outgoing == VoteResult.Lost)
            return VoteResult.Lost;
        return incoming == VoteResult.Won && outgoing == VoteResult.Won ? VoteResult.Won : VoteResult.Pending;
    }

    /// <summary>The size of a majority: more than half, for example 3 of 4.</summary>
    public static int Majority(int voters) => voters / 2 + 1;

    private static long Reached(ImmutableSortedSet<NodeId> voters, Func<NodeId, long> reached)
    {
        if (voters.IsEmpty)
            return 0;
        Span<long> values = voters.Count <= 16 ? stackalloc long[voters.Count] : new long[voters.Count];
        for (var i = 0; i < values.Length; i++)
            values[i] = reached(voters[i]);
        values.Sort();
        return values[^Majority(values.Length)];
    }

    /// <summary>The result of the known votes of one set of voters.</summary>
    public static VoteResult Count(ImmutableSortedSet<NodeId> voters, Func<NodeId, bool?> vote)
    {
        if (voters.IsEmpty)
            return VoteResult.Lost;
        var yes = voters.Count(v => vote(v) == true);
        var no = voters.Count(v => vote(v) == false);
        if (yes >= Majority(voters.Count))
            return VoteResult.Won;
        return voters.Count - no < Majority(voters.Count) ? VoteResult.Lost : VoteResult.Pending;
    }
}
