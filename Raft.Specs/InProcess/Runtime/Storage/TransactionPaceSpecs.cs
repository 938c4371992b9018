using Raft.Actors.Consensus;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Only a fast journal of many groups that are already waiting pauses between its transactions.</summary>
public sealed class TransactionPaceSpecs
{
    [Theory]
    [InlineData(32, 16, 2, 1, 3)]
    [InlineData(32, 5000, 2, 0, 5)]
    [InlineData(32, 16, 2, 6, 0)]               // a slow disk
    [InlineData(32, 16, 1, 0, 0)]               // a single writer
    [InlineData(32, 1, 2, 0, 0)]                // no load
    [InlineData(LoadScaling.Many - 1, 5000, 2, 0, 0)]
    public void The_pause_is_what_a_commit_leaves_of_a_quarter_of_the_lag(
        int groups, int lagMs, int writes, int commitMs, int pauseMs)
    {
        var now = TimeSpan.FromHours(1);
        var pace = new TransactionPace(() => now);

        pace.Begins(writes, new LoadScaling(groups, TimeSpan.FromMilliseconds(lagMs)));
        now += TimeSpan.FromMilliseconds(commitMs);

        Assert.Equal(pauseMs, pace.TakePause());
        Assert.Equal(0, pace.TakePause());
    }
}
