using Raft.Host.Nodes;

namespace Raft.Specs.InProcess.Host.Nodes;

/// <summary>When a node starts a garbage collection.</summary>
public sealed class GarbageCollectionTimerSpecs
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(24, 0, false)]              // a small node needs none
    [InlineData(25, 0, true)]
    [InlineData(250, 200, false)]           // a quarter
    [InlineData(251, 200, true)]
    [InlineData(929, 800, true)]
    [InlineData(2100, 2000, false)]         // with a large state, garbage of an eighth is allowed
    [InlineData(2249, 2000, false)]
    [InlineData(2251, 2000, true)]
    public void A_collection_is_due_when_the_heap_has_grown_enough(long used, long live, bool isDue) =>
        Assert.Equal(isDue, GarbageCollectionTimer.IsDue(used * MiB, live * MiB));
}
