using Raft.Actors.Timing;

namespace Raft.Persistence;

/// <summary>
/// Limits the size of the work in progress. The size of a write is known only when it is serialized, so callers do
/// that one at a time, in their order, and only while there is room. One that waits has no bytes yet.
/// </summary>
internal sealed class ByteThrottle(long limit, TimeProvider time)
{
    private readonly Queue<TaskCompletionSource<bool>> _waiting = [];
    private long _used;
    private bool _isPreparing;

    /// <summary>The size of the work in progress.</summary>
    public long Used => Interlocked.Read(ref _used);

    public async Task<TResult> Use<T, TResult>(Func<(T Work, long Size)> prepare, Func<T, Task<TResult>> run)
    {
        if (Enter() is { } turn)
        {
            await turn.ConfigureAwait(false);
            await time.Resume();
        }

        (T Work, long Size) prepared = default;
        try
        {
            prepared = prepare();
        }
        finally
        {
            Change(prepared.Size, hasPrepared: true);
        }

        try
        {
            return await run(prepared.Work).ConfigureAwait(false);
        }
        finally
        {
            Change(-prepared.Size, hasPrepared: false);
        }
    }

    private Task<bool>? Enter()
    {
        lock (_waiting)
        {
            if (!_isPreparing && _used < limit)
            {
                _isPreparing = true;
                return null;
            }

            var turn = time.NewSource<bool>();
            _waiting.Enqueue(turn);
            return turn.Task;
        }
    }

    private void Change(long size, bool hasPrepared)
    {
        TaskCompletionSource<bool>? next = null;
        lock (_waiting)
        {
            _used += size;
            if (hasPrepared || !_isPreparing)
                _isPreparing = _used < limit && _waiting.TryDequeue(out next);
        }

        next?.SetResult(true);
    }
}
