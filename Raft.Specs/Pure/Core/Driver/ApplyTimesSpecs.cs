using Raft.Actors.Metrics;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The times of the state machine, for the metric and for the warning before an election.</summary>
public sealed class ApplyTimesSpecs
{
    [Fact]
    public void The_time_of_a_turn_is_that_of_all_its_entries_and_the_slowest_one_is_known()
    {
        var now = TimeSpan.FromSeconds(9);
        var times = new ApplyTimes(() => now);
        Assert.Null(times.End());

        foreach (var (index, ms) in new[] { (7, 10), (8, 400), (9, 20) })
        {
            times.Applies();
            now += TimeSpan.FromMilliseconds(ms);
            times.Applied(new LogEntry { Index = index, Term = 1, Kind = EntryKind.Command });
        }

        Assert.Equal((TimeSpan.FromMilliseconds(430), 8, TimeSpan.FromMilliseconds(400)), times.End());
        Assert.Null(times.End());
    }
}
