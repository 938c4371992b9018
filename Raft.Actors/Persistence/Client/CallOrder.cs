using Raft.Actors.Timing;

namespace Raft.Persistence;

/// <summary>
/// Runs the calls for a persistence id one after the other, because the group's client may reorder commands. So an
/// actor that restarts sees the write of its last life. An id is in memory only while it has a call.
/// </summary>
internal sealed class CallOrder(TimeProvider time)
{
    private readonly Dictionary<string, Task> _last = new(StringComparer.Ordinal);

    /// <param name="id">The persistence id.</param>
    /// <param name="call">Gets the timestamp at which its wait began.</param>
    public async Task<T> Run<T>(string id, Func<long, Task<T>> call)
    {
        var (ended, since) = (time.NewSource<bool>(), time.GetTimestamp());
        Task? earlier;
        lock (_last)
            (earlier, _last[id]) = (_last.GetValueOrDefault(id), ended.Task);
        try
        {
            if (earlier is not null)
            {
                await earlier.ConfigureAwait(false);
                await time.Resume();
            }

            return await call(since).ConfigureAwait(false);
        }
        finally
        {
            lock (_last)
            {
                if (_last[id] == ended.Task)
                    _last.Remove(id);
            }

            ended.SetResult(true);
        }
    }
}
