namespace Raft.Actors.Hosting;

/// <summary>
/// Decides when a service has recovered. It reports no success, so the only evidence is a run that clearly outlives
/// those that have failed.
/// </summary>
internal sealed class FailedRuns
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(30);

    // Rare failures are no reason for weeks of alarm. The second limit covers a daily job.
    private static readonly TimeSpan MostAfterOne = TimeSpan.FromMinutes(10), MostAfterTwo = TimeSpan.FromHours(25);
    private static readonly TimeSpan MostAfterMore = TimeSpan.FromDays(15);

    private TimeSpan? _longest;
    private long _count;

    /// <summary>How long the next run must last.</summary>
    public TimeSpan Proof { get; private set; } = Margin;

    /// <summary>A run has failed after this time.</summary>
    public void Add(TimeSpan lasted)
    {
        // A run that has outlived the earlier failures begins a new series, and so does one that failed far sooner.
        if (_longest is { } before && (lasted > Beyond(before) || (before > MostAfterOne && before > Beyond(lasted))))
            (_longest, _count) = (null, 0);
        var most = ++_count switch { 1 => MostAfterOne, 2 => MostAfterTwo, _ => MostAfterMore };
        var longest = _longest > lasted ? _longest.Value : lasted;
        (_longest, Proof) = (longest, Beyond(longest) < most ? Beyond(longest) : most);
    }

    private static TimeSpan Beyond(TimeSpan run) => (2 * run) + Margin;
}
