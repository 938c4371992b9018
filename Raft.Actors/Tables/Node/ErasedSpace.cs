using Raft.Actors.Driver;

namespace Raft.Actors.Machines;

/// <summary>Notices the end of a large erasure, after which a node takes a snapshot to free its space.</summary>
internal sealed class ErasedSpace
{
    private long _bytes;

    /// <summary>The position at which the last one has ended, or 0.</summary>
    public long EndedAt { get; private set; }

    /// <summary>Looks at an applied result, and the state after it.</summary>
    public void Applied(TableResult result, TableState after)
    {
        if (result.Erased is not { } range)
            return;
        _bytes += range.Sum.Bytes;
        if (after.Jobs.Any(job => job.IsErasure))
            return;
        (EndedAt, _bytes) = (_bytes >= ShrinkPace.LeastBytes ? after.Position : EndedAt, 0);
    }
}
