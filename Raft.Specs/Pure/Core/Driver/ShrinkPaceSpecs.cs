using Raft.Actors.Driver;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>When deletes are worth a snapshot.</summary>
public sealed class ShrinkPaceSpecs
{
    private const long Large = 10 * ShrinkPace.LeastBytes;

    [Fact]
    public void Each_halving_of_the_state_counts_once() =>
        Assert.Equal([false, true, false, true], Shrunk(Large, Large / 2, Large / 2, Large / 4));

    [Theory]
    [InlineData(Large, (Large / 2) + 1)]
    [InlineData(ShrinkPace.LeastBytes, 1)]
    [InlineData(0, Large)]
    public void A_small_decrease_does_not_count(long before, long after) =>
        Assert.Equal([false, false], Shrunk(before, after));

    private static List<bool> Shrunk(params long[] sizes) => [.. sizes.Select(new ShrinkPace().HasShrunk)];
}
