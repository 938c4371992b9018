namespace Raft.Actors.Replicated;

/// <summary>
/// What a client knows of the cluster's clock. The state machine's clock stops without commands, so the client decides
/// with this whether an entry may have expired since the last one.
/// </summary>
/// <param name="Ms">The cluster's time in the answer to a command, in milliseconds.</param>
/// <param name="AskedAt">The client's time before it sent this command.</param>
/// <param name="MaxDrift">The largest difference between the speeds of two clocks, as a fraction.</param>
internal sealed record ClusterTime(long Ms, TimeSpan AskedAt, double MaxDrift)
{
    /// <summary>Whether a time of the cluster is certainly in the future.</summary>
    public bool IsBefore(long untilMs, TimeSpan now) =>
        Ms + ((now - AskedAt).TotalMilliseconds * (1 + MaxDrift)) < untilMs;
}
