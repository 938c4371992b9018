using Raft.Actors.Machines;

namespace Raft.Actors.Client;

/// <summary>
/// Estimates the cluster's clock from the times of commands. Within a term that clock runs as this process's does, and
/// the estimate is never ahead of it.
/// </summary>
internal sealed class LeaseClock
{
    // Two clocks differ by much less than a second after this time.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private long _term;
    private long _aheadMs;
    private TimeSpan? _exactAt;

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
