using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The cluster's clock in the term of one leader. It gives each entry its time. It starts at the time of the last entry
/// before the election, or at a later time of that entry's leader, so it never runs backwards.
/// </summary>
/// <param name="ledger">The leader's ledger at its election.</param>
/// <param name="idle">The time after the last entry.</param>
/// <param name="electedAt">The time of the election.</param>
internal sealed class ClusterClock(Ledger ledger, IdleClock idle, TimeSpan electedAt)
{
    private readonly long _atElectionMs = Math.Max(ledger.ClockMs, idle.MsOf(ledger.Log.LastTerm));

    /// <summary>The cluster's time in milliseconds.</summary>
    public long Ms(TimeSpan now) => _atElectionMs + (long)(now - electedAt).TotalMilliseconds;

    /// <summary>Creates the leader's next entry. It is not for commands.</summary>
    public LogEntry NewEntry(EntryKind kind, TimeSpan now, ClusterConfiguration? configuration = null) => new()
    {
        Index = ledger.Log.LastIndex + 1,
        Term = ledger.Term,
        Kind = kind,
        ClockMs = Ms(now),
        Configuration = configuration,
    };
}
