using System.Diagnostics;

namespace Raft.Testing.VirtualTime;

/// <summary>
/// The work that the code of a world has given to the thread pool, such as the code after an <c>Ask</c>. Virtual time
/// must not advance before it is done. It is recognized by its execution context.
/// </summary>
internal sealed class PoolWork
{
    /// <summary>Work that needs longer blocks its thread, and may wait for virtual time itself.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(2);

    private static readonly AsyncLocal<PoolWork?> Owner = new(Moved);

    private readonly List<Func<bool>> _open = [];
    private int _running;
    private int _blocked;
    private int _isExpected;

    /// <summary>Something may have given work to the pool.</summary>
    public void Expect() => Volatile.Write(ref _isExpected, 1);

    /// <summary>Work can go to the pool at any time while a condition holds.</summary>
    public void ExpectWhile(Func<bool> isOpen)
    {
        lock (_open)
            _open.Add(isOpen);
    }

    /// <summary>Runs code of the world on this thread. Its tasks belong to the world.</summary>
    public void Run(Action code)
    {
        var outer = Owner.Value;
        Owner.Value = this;
        Interlocked.Decrement(ref _running);    // this thread does not wait for itself
        try
        {
            code();
        }
        finally
        {
            Interlocked.Increment(ref _running);
            Owner.Value = outer;
        }
    }

    /// <summary>Waits until the pool has done the work of the world.</summary>
    public void Wait()
    {
        var isExpected = Interlocked.Exchange(ref _isExpected, 0) == 1;
        lock (_open)
            isExpected |= _open.RemoveAll(isOpen => !isOpen()) > 0 || _open.Count > 0;
        while (isExpected || Volatile.Read(ref _running) > _blocked)
        {
            isExpected = false;
            PassQueue();
            if (Volatile.Read(ref _running) <= _blocked)
                break;
            var begun = Stopwatch.GetTimestamp();
            for (var spin = default(SpinWait); Volatile.Read(ref _running) > _blocked; spin.SpinOnce())
            {
                if (Stopwatch.GetElapsedTime(begun) > LongestWait)
                    _blocked = Volatile.Read(ref _running);
            }

            isExpected = true;                  // that work may have queued more
        }

        _blocked = Math.Min(_blocked, Math.Max(0, Volatile.Read(ref _running)));
    }

    /// <summary>Waits until the pool has begun all work that is in its queues now.</summary>
    private static void PassQueue()
    {
        var passed = new CountdownEvent(2);
        foreach (var isLocal in (bool[])[true, false])
            ThreadPool.UnsafeQueueUserWorkItem(static one => one.Signal(), passed, isLocal);
        passed.Wait(LongestWait);
    }

    private static void Moved(AsyncLocalValueChangedArgs<PoolWork?> change)
    {
        if (change.CurrentValue is { } entered)
            Interlocked.Increment(ref entered._running);
        if (change.PreviousValue is { } left)
            Interlocked.Decrement(ref left._running);
    }
}
