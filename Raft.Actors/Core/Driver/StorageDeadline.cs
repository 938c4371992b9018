namespace Raft.Actors.Driver;

/// <summary>
/// A timeout for the storage that tolerates a paused process. After a pause, as in a VM migration, a plain timer would
/// fire before the storage had any chance to respond. So the limit runs in two halves, and the second begins only when
/// the node has noticed the end of the first.
/// </summary>
/// <param name="limit">The whole limit.</param>
/// <param name="start">The time of the request.</param>
internal struct StorageDeadline(TimeSpan limit, TimeSpan start)
{
    private bool _isSecondHalf;

    /// <summary>When to call <see cref="HasPassed"/>.</summary>
    public TimeSpan DueAt { get; private set; } = start + (limit / 2);

    public bool HasPassed(TimeSpan now)
    {
        if (now >= DueAt && !_isSecondHalf)
            (_isSecondHalf, DueAt) = (true, now + (limit / 2));
        return now >= DueAt;
    }
}
