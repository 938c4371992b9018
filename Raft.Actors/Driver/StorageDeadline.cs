namespace Raft.Actors.Driver;

/// <summary>
/// The time limit for a response of the storage. A process that was paused, as in the migration of a virtual machine,
/// finds its timer due before its storage could respond. So the second half of the limit begins only when the node has
/// seen the end of the first.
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
