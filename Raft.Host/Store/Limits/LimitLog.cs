using Raft.Actors.Timing;

namespace Raft.Host.Store;

/// <summary>Logs the first refusal by each limit, then at most one a minute with the number of the others.</summary>
/// <param name="write">Writes a line of the node's log.</param>
/// <param name="time">The clock.</param>
internal sealed class LimitLog(Action<string> write, TimeProvider time)
{
    private readonly LogThrottle _throttle = new(() => time.GetElapsedTime(0));

    /// <summary>Records a refusal, if a limit has caused it.</summary>
    public void Refused(Limit? limit)
    {
        if (limit is null)
            return;
        lock (_throttle)
        {
            if (!_throttle.Allows(limit, out var skipped))
                return;
            var others = skipped == 0 ? "" : $" (and {skipped} more since the last such line)";
            write($"a request was refused{others}: {limit.Text}");
        }
    }
}
