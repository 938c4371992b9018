using Raft.Actors.Consensus;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>
/// The state of one follower at the leader, and the number of messages that the leader may send ahead.
/// </summary>
public sealed class ProgressSpecs
{
    private static readonly ConsensusSettings Narrow = new() { WindowMessages = 3, WindowBytes = 100 };

    private static Progress InStep(long match)
    {
        var progress = new Progress(match + 1);
        progress.Sent(match, 0);
        progress.Matches(match);
        return progress;
    }

    [Fact]
    public void A_probe_is_one_message_and_the_next_waits_for_its_answer()
    {
        var progress = new Progress(next: 8);
        Assert.True(progress.IsOpen(Narrow));

        progress.Sent(9, 10);

        Assert.False(progress.IsOpen(Narrow));
        Assert.Equal((ProgressState.Probe, 8), (progress.State, progress.Next));
    }

    [Fact]
    public void A_follower_with_a_matching_log_gets_messages_up_to_the_window()
    {
        var progress = InStep(match: 7);
        for (var last = 8; last <= 10; last++)
        {
            Assert.True(progress.IsOpen(Narrow));
            progress.Sent(last, 1);
        }

        Assert.Equal((false, 3, 11), (progress.IsOpen(Narrow), progress.InFlight, progress.Next));
        progress.Matches(9);
        Assert.Equal((true, 1, 11), (progress.IsOpen(Narrow), progress.InFlight, progress.Next));
    }

    [Fact]
    public void Unacknowledged_bytes_also_close_the_window()
    {
        var progress = InStep(match: 7);
        progress.Sent(8, 100);
        Assert.False(progress.IsOpen(Narrow));

        progress.Matches(8);

        Assert.True(progress.IsOpen(Narrow));
    }

    [Fact]
    public void A_refusal_lowers_nextIndex_and_late_refusals_are_ignored()
    {
        var progress = InStep(match: 2);
        var first = progress.Sent(5, 1);
        var second = progress.Sent(8, 1);

        Assert.True(progress.Refused(second, at: 5, next: 4));
        Assert.Equal((ProgressState.Probe, 4, 0), (progress.State, progress.Next, progress.InFlight));
        Assert.False(progress.Refused(first, at: 4, next: 3));
        Assert.Equal(4, progress.Next);
    }

    [Fact]
    public void In_any_order_of_answers_matchIndex_stays_below_nextIndex()
    {
        var random = new Random(1);
        var progress = new Progress(next: 50);
        var last = 50L;
        for (var i = 0; i < 20_000; i++)
        {
            var match = progress.Match;
            switch (random.Next(4))
            {
                case 0 when progress.IsOpen(Narrow): progress.Sent(last += random.Next(3), random.Next(60)); break;
                case 1: progress.Sent(progress.Next - 1, 0); break;
                case 2: progress.Matches(random.NextInt64(progress.Next)); break;
                default: progress.Refused(random.NextInt64(progress.Request + 1), Somewhere(), Somewhere()); break;
            }

            Assert.InRange(progress.Match, match, progress.Next - 1);
            Assert.InRange(progress.InFlight, 0, Narrow.WindowMessages);
        }

        long Somewhere() => random.NextInt64(last);
    }
}
