using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The cluster's clock during the term of one leader, which stamps each entry with it. It continues from the time of
/// the last entry, or from the later time that <see cref="IdleClock"/> knows, so it never runs backwards.
/// </summary>
/// <param name="ledger">The leader's ledger at its election.</param>
/// <param name="idle">The time that the previous leader's clock reached after its last entry.</param>
/// <param name="electedAt">The time of the election.</param>
internal sealed class ClusterClock(Ledger ledger, IdleClock idle, TimeSpan electedAt)
{
    private readonly long _atElectionMs = Math.Max(ledger.ClockMs, idle.MsOf(ledger.Log.LastTerm));

    /// <summary>The cluster's time in milliseconds.</summary>
    public long Ms(TimeSpan now) => _atElectionMs + (long)(now - electedAt).TotalMilliseconds;

    /// <summary>Creates the leader's next entry without a payload, such as a no-op or a configuration.</summary>
    public LogEntry NewEntry(EntryKind kind, TimeSpan now, ClusterConfiguration? configuration = null) => new()
    {
        Index = ledger.Log.LastIndex + 1,
        Term = ledger.Term,
        Kind = kind,
        ClockMs = Ms(now),
        Configuration = configuration,
    };
}
