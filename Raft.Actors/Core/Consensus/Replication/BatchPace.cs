namespace Raft.Actors.Consensus;

/// <summary>
/// Decides how long the next batch waits for more requests. Many clients send their next request as soon as they get an
/// answer, and a short wait lets all of them share one batch. Without it, they would split into two groups that take
/// turns, and each batch would be half as large.
/// </summary>
internal sealed class BatchPace
{
    private const int MostFailures = 8;

    /// <summary>
    /// The longest wait: enough for the answers to reach the clients, and for their next requests to come back.
    /// </summary>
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
        // The wait was useful if few requests arrived while the batch ran, because then all clients shared it. Many
        // arrivals mean that clients send independently of their answers, and waiting only delays them.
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
    /// Backs off after a wait that gathered too few requests: the next 4 batches do not wait, then 16, and at most 256.
    /// Each useful wait halves that penalty.
    /// </summary>
    private void Judge(bool isUseful)
    {
        _failures = Math.Clamp(_failures + (isUseful ? -1 : 2), 0, MostFailures);
        _skips = isUseful ? 0 : 1 << _failures;
    }
}
