namespace Raft.Actors.Machines;

/// <summary>
/// Decides when a leader proposes the next step of its jobs, and how long that may take. A step builds on the results
/// that are not applied yet, so it waits only until the one before is computed, and not for its commit. While others
/// call, steps are short and leave them most of the time.
/// </summary>
internal sealed class ChorePace
{
    /// <summary>Enough for a round trip of 150 ms.</summary>
    public const int MostInFlight = 16;

    /// <summary>
    /// While others call, a step begins after this multiple of the time in which the leader has computed the last one.
    /// Sending, applying and saving its rows costs the group several times as much as that.
    /// </summary>
    private const int TimesTheWork = 4;

    private static readonly TimeSpan LongStep = TimeSpan.FromMilliseconds(8), ShortStep = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseForTheDisk = TimeSpan.FromMilliseconds(100);

    private TimeSpan _retryAt = TimeSpan.MinValue, _resumeAt = TimeSpan.MinValue;
    private bool _isQueued, _yields, _awaitsDisk;

    /// <summary>The steps that are proposed and not answered.</summary>
    public int InFlight { get; private set; }

    /// <summary>The time after which a step takes no further row.</summary>
    public TimeSpan StepTime => _yields ? ShortStep : LongStep;

    /// <summary>Somebody else needs the node, so the next step is short, and a pause follows it.</summary>
    public void Yield() => _yields = true;

    /// <summary>When the next step may be proposed, or <see cref="TimeSpan.MaxValue"/> if no time will do.</summary>
    /// <param name="isOfJob">Whether it has a job. Expired receipts must go as fast as commands add them.</param>
    public TimeSpan NextAt(bool isOfJob) => _isQueued || InFlight >= (isOfJob ? MostInFlight : 1) ? TimeSpan.MaxValue
        : isOfJob && _resumeAt > _retryAt ? _resumeAt
        : _retryAt;

    /// <param name="awaitsDisk">
    /// Whether the node would refuse all commands if its snapshots fell much further behind. The job does not stop
    /// altogether, because the next snapshot may need another entry to begin.
    /// </param>
    public void Proposed(bool awaitsDisk = false) =>
        (InFlight, _isQueued, _awaitsDisk, _yields) = (InFlight + 1, true, awaitsDisk, _yields || awaitsDisk);

    /// <summary>The leader has computed a step between two times.</summary>
    public void Computed(TimeSpan began, TimeSpan ended)
    {
        var pause = _yields ? Math.Min((ended - began).Ticks * (TimesTheWork - 1), LongestPause.Ticks) : 0;
        pause = Math.Max(pause, _awaitsDisk ? PauseForTheDisk.Ticks : 0);
        (_resumeAt, _isQueued, _yields) = (ended + TimeSpan.FromTicks(pause), false, false);
    }

    /// <summary>A step has its answer. One that is refused may never have been computed.</summary>
    public void Answered(TimeSpan now, bool isCommitted)
    {
        _isQueued &= --InFlight > 0;
        if (!isCommitted)
            _retryAt = now + LongestPause;
    }
}
