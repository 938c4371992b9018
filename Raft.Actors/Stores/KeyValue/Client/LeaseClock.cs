using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Actors.Client;

/// <summary>
/// Estimates the cluster's clock from the times of commands. Within a term that clock runs as this process's does, and
/// the estimate is never ahead of it.
/// </summary>
internal sealed class LeaseClock
{
    // Two clocks differ by much less than a second after this time.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    // The next leader continues the clock from the last entry. So a quiet cluster writes an entry after a tenth of the
    // time that the first lease has left, within these bounds.
    private const long MinQuietMs = LeaseTable.GraceMs, MaxQuietMs = 60_000;

    private long _term;
    private long _aheadMs;
    private TimeSpan? _exactAt;

    /// <summary>Whether the leases need an entry.</summary>
    /// <param name="next">When the next lease ends.</param>
    /// <param name="term">The present term.</param>
    /// <param name="now">The time since the start of this estimate.</param>
    public bool IsEntryDue(KeyValueAnswer.NextEnd next, long term, TimeSpan now)
    {
        if (next.EndMs == 0)
            return false;
        if (next.Term != term)
            return true;
        var quietMs = Math.Clamp((next.EndMs - next.ClockMs) / 10, MinQuietMs, MaxQuietMs);
        return Math.Min(next.EndMs, next.ClockMs + quietMs) <= Estimate(next.ClockMs, term, now);
    }

    /// <summary>The time that a lease has left; null if the estimate needs a new entry first.</summary>
    /// <param name="time">The lease at the last command.</param>
    /// <param name="now">The time since the start of this estimate.</param>
    /// <param name="isJustWritten">Whether that command is from a moment ago.</param>
    public long? LeftMs(KeyValueAnswer.LeaseTime time, TimeSpan now, bool isJustWritten)
    {
        if (isJustWritten)
            _term = 0;
        var passedMs = Estimate(time.ClockMs, time.Term, now) - time.ClockMs;
        _exactAt = isJustWritten ? now : _exactAt;
        return now - _exactAt < MaxAge ? time.Lease.LeftMs - passedMs : null;
    }

    private long Estimate(long clockMs, long term, TimeSpan now)
    {
        // The last command is older than this moment. So the clock is at least this far ahead of that time.
        var aheadMs = clockMs - (long)now.TotalMilliseconds;
        _aheadMs = _term == term ? Math.Max(_aheadMs, aheadMs) : aheadMs;
        (_exactAt, _term) = (_term == term ? _exactAt : null, term);
        return (long)now.TotalMilliseconds + _aheadMs;
    }
}
