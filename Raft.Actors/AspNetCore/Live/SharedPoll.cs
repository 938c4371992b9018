namespace Raft.AspNetCore;

/// <summary>
/// A question that all open pages ask again and again. They share its answer for a short time, so the work does not
/// grow with their number. Without a page, nothing is asked.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="ask">Asks the question, with a time limit of its own. It is not called while it still runs.</param>
internal sealed class SharedPoll<T>(TimeProvider time, Func<Task<T>> ask)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(350);

    private readonly Lock _gate = new();
    private Task<T>? _latest;
    private long _askedAt;

    /// <summary>Returns a recent answer. A page that leaves does not cancel the question for the others.</summary>
    public Task<T> Latest(CancellationToken cancel)
    {
        lock (_gate)
        {
            if (_latest is null || (_latest.IsCompleted && time.GetElapsedTime(_askedAt) >= MaxAge))
                (_askedAt, _latest) = (time.GetTimestamp(), ask());
            return _latest.WaitAsync(cancel);
        }
    }
}
