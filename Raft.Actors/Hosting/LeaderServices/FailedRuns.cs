namespace Raft.Actors.Hosting;

/// <summary>
/// Decides when a service has recovered. It reports no success, so the only evidence is a run that clearly outlives
/// those that have failed.
/// </summary>
internal sealed class FailedRuns
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(30);

    // One failure after a month of work is no reason for two months of alarm.
    private static readonly TimeSpan MostAfterOne = TimeSpan.FromMinutes(10), MostAfterMore = TimeSpan.FromDays(15);

    private TimeSpan? _longest;

    /// <summary>How long the next run must last.</summary>
    public TimeSpan Proof { get; private set; } = Margin;

    /// <summary>A run has failed after this time.</summary>
    public void Add(TimeSpan lasted)
    {
        var most = _longest is null ? MostAfterOne : MostAfterMore;
        // A run that has outlived the earlier failures begins a new series, and so does one that failed far sooner.
        if (_longest is { } before && (lasted > Beyond(before) || (before > MostAfterOne && before > Beyond(lasted))))
            (_longest, most) = (null, MostAfterOne);
        var longest = _longest > lasted ? _longest.Value : lasted;
        (_longest, Proof) = (longest, Beyond(longest) < most ? Beyond(longest) : most);
    }

    private static TimeSpan Beyond(TimeSpan run) => (2 * run) + Margin;
}
