using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Node;

/// <summary>When a leader proposes the steps of its jobs. All times are milliseconds.</summary>
public sealed class ChorePaceSpecs
{
    private readonly ChorePace _pace = new();

    private bool Waits => _pace.NextAt(isOfJob: true) == TimeSpan.MaxValue;

    private double NextAt => _pace.NextAt(isOfJob: true).TotalMilliseconds;

    [Fact]
    public void A_step_waits_until_the_one_before_is_computed_and_not_for_its_commit()
    {
        _pace.Proposed();
        Assert.True(Waits);

        _pace.Computed(Ms(100), Ms(108));
        Assert.Equal(108, NextAt);
    }

    [Fact]
    public void The_steps_in_flight_are_limited()
    {
        for (var step = 0; step < ChorePace.MostInFlight; step++)
            Step(step, step + 1);
        Assert.True(Waits);

        _pace.Answered(Ms(20), isCommitted: true);
        Assert.Equal(ChorePace.MostInFlight, NextAt);
    }

    [Theory]
    [InlineData(2, 8)]
    [InlineData(900, 1400)]
    public void After_another_call_one_step_is_short_and_is_followed_by_a_pause(int work, int next)
    {
        _pace.Yield();
        Assert.Equal(Ms(2), _pace.StepTime);
        Step(0, work);
        Assert.Equal((next, Ms(8)), (NextAt, _pace.StepTime));

        Step(next, next + 8);
        Assert.Equal(next + 8, NextAt);
    }

    [Fact]
    public void A_job_almost_stops_while_the_snapshots_are_far_behind()
    {
        _pace.Proposed(awaitsDisk: true);
        Assert.Equal(Ms(2), _pace.StepTime);
        _pace.Computed(Ms(0), Ms(2));

        Assert.Equal(102, NextAt);
    }

    [Fact]
    public void Receipts_are_removed_without_a_pause_and_by_one_step_at_a_time()
    {
        _pace.Yield();
        Step(0, 2);
        Assert.Equal(TimeSpan.MaxValue, _pace.NextAt(isOfJob: false));

        _pace.Answered(Ms(3), isCommitted: true);
        Assert.True(_pace.NextAt(isOfJob: false) <= Ms(3));
    }

    [Fact]
    public void A_step_that_is_refused_before_it_is_computed_is_proposed_again_later()
    {
        _pace.Proposed();
        _pace.Answered(Ms(10), isCommitted: false);

        Assert.Equal(510, NextAt);
    }

    private static TimeSpan Ms(int time) => TimeSpan.FromMilliseconds(time);

    private void Step(int began, int ended)
    {
        _pace.Proposed();
        _pace.Computed(Ms(began), Ms(ended));
    }
}
