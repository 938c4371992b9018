namespace Raft.Actors.Memory;

/// <summary>The memory of a process as its settings divide it.</summary>
/// <param name="Bytes">The bytes of <c>raft.memory</c>.</param>
/// <param name="StateBytes">The bytes of <c>raft.state-share</c>, or null for the usual fraction.</param>
internal readonly record struct MemoryAmount(long Bytes, long? StateBytes = null)
{
    /// <summary>The garbage collector needs free room in proportion to the live objects: a quarter of them.</summary>
    private const int LiveBytesPerFreeByte = 4;

    private const long LeastRestBytes = 256 << 20;

    /// <summary>The largest share for the state that leaves the collector and the other shares their room.</summary>
    public long MostStateBytes =>
        (Bytes - Math.Min(Bytes / 4, LeastRestBytes)) / (LiveBytesPerFreeByte + 1) * LiveBytesPerFreeByte;

    /// <summary>
    /// The bytes of a share. If the state has a fixed one, its parts keep their proportions, and the other shares get
    /// their usual fractions of what is left.
    /// </summary>
    public long LimitOf(MemoryShare share)
    {
        if (StateBytes is not { } state)
            return share.Of(Bytes);
        return share is MemoryShare.Log or MemoryShare.Pending or MemoryShare.Clients
            ? share.Of(Bytes - state - (state / LiveBytesPerFreeByte))
            : state * share.Sixteenths() / MemoryShare.State.Sixteenths();
    }
}
