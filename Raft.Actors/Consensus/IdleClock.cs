namespace Raft.Actors.Consensus;

/// <summary>
/// The cluster's time after the last entry. An idle leader appends nothing, so its heartbeats carry its clock, and
/// votes pass it on to a candidate that has restarted. The next leader continues from there.
/// </summary>
/// <remarks>
/// A time counts only while the last entry is of the same term. The clock of another leader can be ahead of the one
/// that has granted a lease, which would then expire early.
/// </remarks>
internal sealed class IdleClock(Ledger ledger)
{
    private const long LeastMs = 1000;

    private (long Term, long Ms) _latest;

    /// <summary>Records a time of the leader of a term.</summary>
    public void Heard(long term, long clockMs)
    {
        if (clockMs > 0 && (term, clockMs).CompareTo(_latest) > 0)
            _latest = (term, clockMs);
    }

    /// <summary>The latest time of the leader of a term; 0 if it is not known, or if the log has about it.</summary>
    public long MsOf(long term) => term == _latest.Term && _latest.Ms - ledger.ClockMs >= LeastMs ? _latest.Ms : 0;
}
