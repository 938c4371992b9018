using Raft.Actors.Driver;

namespace Raft.Specs.Pure.Driver;

/// <summary>The snapshots after deletes. One entry is applied each second.</summary>
public sealed class ShrinkPaceSpecs
{
    private const long Large = 10 * ShrinkPace.LeastBytes;

    [Fact]
    public void A_state_of_half_the_size_gets_two_snapshots() => Assert.Equal([1, 2], Due(Large, Large / 2));

    [Theory]
    [InlineData(Large, (Large / 2) + 1)]
    [InlineData(ShrinkPace.LeastBytes, 1)]
    [InlineData(0, Large)]
    public void A_small_decrease_gets_none(long before, long after) => Assert.Empty(Due(before, after));

    [Fact]
    public void A_snapshot_that_fails_is_tried_again_after_a_pause() =>
        Assert.Equal([1, 11, 21, 22], Due(Large, 0, failures: 2));

    private static List<int> Due(long before, long after, int failures = 0)
    {
        var (pace, due, saved) = (new ShrinkPace(), new List<int>(), 0);
        pace.Start(before);
        for (var index = 1; index < 100; index++)
        {
            if (!pace.IsDueAfter(index, index * 1000, after, saved))
                continue;
            due.Add(index);
            saved = due.Count > failures ? index : saved;
        }

        return due;
    }
}
