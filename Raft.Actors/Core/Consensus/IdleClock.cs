namespace Raft.Actors.Consensus;

/// <summary>
/// Remembers how far the cluster's clock has advanced since the last entry. An idle leader appends nothing, so that
/// time would be lost at each election. Instead, heartbeats carry the leader's clock, and vote replies pass it to a
/// candidate that has restarted. The next leader continues from there.
/// </summary>
/// <remarks>
/// A remembered time is used only if the last entry is from the same leader's term. Another leader's clock can be ahead
/// of the one that stamped that entry, so a TTL or a lock would expire early.
/// </remarks>
internal sealed class IdleClock(Ledger ledger)
{
    private const long LeastMs = 1000;

    private (long Term, long Ms) _latest;

    /// <summary>Records a clock reading from the leader of a term.</summary>
    public void Heard(long term, long clockMs)
    {
        if (clockMs > 0 && (term, clockMs).CompareTo(_latest) > 0)
            _latest = (term, clockMs);
    }

    /// <summary>
    /// The latest clock reading from the leader of a term. Returns 0 if there is none, or if it is less than a second
    /// after the last entry, which makes it not worth sending.
    /// </summary>
    public long MsOf(long term) => term == _latest.Term && _latest.Ms - ledger.ClockMs >= LeastMs ? _latest.Ms : 0;
}
