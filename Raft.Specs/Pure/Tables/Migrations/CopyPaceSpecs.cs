using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>All times are milliseconds.</summary>
public sealed class CopyPaceSpecs
{
    [Theory]
    [InlineData(20)]
    [InlineData(45)]
    [InlineData(60)]
    public void Slower_commands_do_not_slow_the_copy(int latency) => Assert.Equal(60, latency + Pause(3, latency));

    [Fact]
    public void A_stall_of_the_group_is_no_reason_for_a_pause() => Assert.Equal(0, Pause(work: 3, latency: 2000));

    [Fact]
    public void A_slow_function_gets_a_quarter_of_the_time() => Assert.Equal(150, Pause(work: 45, latency: 50));

    [Fact]
    public void No_pause_is_longer_than_half_a_second() => Assert.Equal(500, Pause(work: 900, latency: 1000));

    private static double Pause(int work, int latency) =>
        CopyPace.PauseAfter(TimeSpan.FromMilliseconds(work), TimeSpan.FromMilliseconds(latency)).TotalMilliseconds;
}
