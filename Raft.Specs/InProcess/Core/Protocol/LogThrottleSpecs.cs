using Raft.Actors.Timing;

namespace Raft.Specs.InProcess.Core.Protocol;

/// <summary>The throttle that the library and the program use for repeated log lines.</summary>
public sealed class LogThrottleSpecs
{
    private TimeSpan _now;

    [Fact]
    public void The_next_line_about_a_subject_comes_after_the_interval_and_counts_the_skipped_ones()
    {
        var throttle = new LogThrottle(() => _now, TimeSpan.FromSeconds(10));
        Assert.True(throttle.Allows("disk"));
        _now = TimeSpan.FromSeconds(9);
        Assert.False(throttle.Allows("disk"));
        Assert.False(throttle.Allows("disk"));
        Assert.True(throttle.Allows("network"));

        _now = TimeSpan.FromSeconds(10);
        Assert.Equal((true, 2L), (throttle.Allows("disk", out var skipped), skipped));
        _now = TimeSpan.FromSeconds(20);
        Assert.Equal((true, 0L), (throttle.Allows("disk", out skipped), skipped));
    }

    [Fact]
    public void A_flood_of_subjects_is_cut_off_until_their_interval_has_passed()
    {
        var throttle = new LogThrottle(() => _now);

        Assert.Equal(LogThrottle.MaxSubjects, Enumerable.Range(0, 1000).Count(subject => throttle.Allows(subject)));

        _now = TimeSpan.FromMinutes(1);
        Assert.True(throttle.Allows("disk"));
    }
}
