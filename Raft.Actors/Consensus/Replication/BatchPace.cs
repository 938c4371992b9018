namespace Raft.Actors.Consensus;

/// <summary>
/// The time at which the next batch of requests begins. Many clients send their next request as soon as they have an
/// answer. The batch waits for these requests for a short time, so all clients share each batch. Without the wait, two
/// groups of clients would take turns, with half as many requests in a batch.
/// </summary>
internal sealed class BatchPace
{
    private const int MostFailures = 8;

    /// <summary>The longest wait. The answers and the next requests pass the network and the clients.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(5);

    private int _expected;
    private TimeSpan _until;
    private bool _hasWaited;
    private int _failures;
    private int _skips;

    /// <summary>Requests are answered, and no other batch is in progress.</summary>
    /// <param name="answered">The number of these requests.</param>
    /// <param name="waiting">The number of requests that wait for the next batch.</param>
    /// <param name="now">The time.</param>
    public void Answered(int answered, int waiting, TimeSpan now)
    {
        // If all clients shared the batch, no requests came during it. Others send at any time, so a wait is no use.
        if (_hasWaited)
            Judge(isUseful: waiting <= answered / 4);
        _hasWaited = false;
        _expected = _skips > 0 ? 0 : answered + waiting;
        _skips = Math.Max(0, _skips - 1);
        _until = now + MaxWait;
    }

    /// <summary>The time at which a batch of the waiting requests begins. Zero means at once.</summary>
    public TimeSpan BeginAt(int waiting) => waiting >= _expected ? TimeSpan.Zero : _until;

    /// <summary>A batch begins.</summary>
    /// <param name="requests">The number of requests that waited for it.</param>
    public void Began(int requests)
    {
        _hasWaited = _expected > 1 && requests > _expected / 2;
        if (_expected > 1 && !_hasWaited)
            Judge(isUseful: false);
        _expected = 0;
    }

    /// <summary>
    /// After a wait without use the next batches do not wait: 4 of them, then 16, and at most 256. Each useful wait
    /// halves the number.
    /// </summary>
    private void Judge(bool isUseful)
    {
        _failures = Math.Clamp(_failures + (isUseful ? -1 : 2), 0, MostFailures);
        _skips = isUseful ? 0 : 1 << _failures;
    }
}
