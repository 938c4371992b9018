namespace Raft.Host.Store;

/// <summary>Logs the first refusal by each limit, then at most one a minute with the number of the others.</summary>
/// <param name="write">Writes a line of the node's log.</param>
/// <param name="time">The clock.</param>
internal sealed class LimitLog(Action<string> write, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Limit, (long At, long Unlogged)> _last = [];

    /// <summary>Records a refusal, if a limit has caused it.</summary>
    public void Refused(Limit? limit)
    {
        if (limit is null)
            return;
        lock (_last)
        {
            if (_last.TryGetValue(limit, out var last) && time.GetElapsedTime(last.At) < Interval)
            {
                _last[limit] = (last.At, last.Unlogged + 1);
                return;
            }

            _last[limit] = (time.GetTimestamp(), 0);
            var others = last.Unlogged == 0 ? "" : $" (and {last.Unlogged} more since the last such line)";
            write($"a request was refused{others}: {limit.Text}");
        }
    }
}
