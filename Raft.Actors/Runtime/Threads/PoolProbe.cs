using System.Diagnostics;

namespace Raft.Actors.Threads;

/// <summary>Measures whether .NET's thread pool runs new work, with one trivial task at a time.</summary>
internal static class PoolProbe
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly Lock Gate = new();

    private static long _queuedAt;
    private static bool _isWaiting;

    /// <summary>How long the present task has waited. Without one, this starts the next.</summary>
    public static TimeSpan Delay()
    {
        lock (Gate)
        {
            var waited = Stopwatch.GetElapsedTime(_queuedAt);
            if (_isWaiting || waited < Interval)
                return _isWaiting ? waited : TimeSpan.Zero;
            (_queuedAt, _isWaiting) = (Stopwatch.GetTimestamp(), true);
        }

        ThreadPool.UnsafeQueueUserWorkItem(
            static _ =>
            {
                lock (Gate)
                    _isWaiting = false;
            },
            null);
        return TimeSpan.Zero;
    }
}
