using System.Runtime.CompilerServices;

namespace Raft.Actors.Threads;

/// <summary>
/// Timers on a thread of their own. Those of .NET and of Akka's scheduler fire on the thread pool, so they stand still
/// while an application blocks it. A timer here fires once, and its callback must neither wait nor throw.
/// </summary>
internal sealed class TimerThread : TimeProvider
{
    private readonly SortedSet<Alarm> _set = new(Comparer<Alarm>.Create(static (a, b) => a.Key.CompareTo(b.Key)));
    private Thread? _thread;
    private long _changes;
    private TimeSpan _wakesAt;

    /// <summary>The timers of this process.</summary>
    public static TimerThread Shared { get; } = new();

    private TimeSpan Now => GetElapsedTime(0);

    /// <summary>Extends a delay to the next multiple of a step, so that many timers wake the thread once.</summary>
    public TimeSpan InStep(TimeSpan delay, TimeSpan step) =>
        delay + step - TimeSpan.FromTicks((Now + delay).Ticks % step.Ticks);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var alarm = new Alarm(this, callback, state);
        alarm.Change(dueTime, period);
        return alarm;
    }

    private void Set(Alarm alarm, TimeSpan delay)
    {
        lock (_set)
        {
            _set.Remove(alarm);
            if (delay == Timeout.InfiniteTimeSpan)
                return;
            alarm.Key = (Now + delay, ++_changes);
            _set.Add(alarm);
            if (_thread is null)
                (_thread = new Thread(Work) { IsBackground = true, Name = "raft-timers" }).UnsafeStart();
            else if (alarm.Key.At < _wakesAt)
                Monitor.Pulse(_set);
        }
    }

    private void Work()
    {
        while (true)
            FireNext();
    }

    // Not inlined: the waiting thread must not keep the last callback in memory.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void FireNext()
    {
        Alarm due;
        lock (_set)
        {
            while ((_wakesAt = _set.Min?.Key.At ?? TimeSpan.MaxValue) - Now is { Ticks: > 0 } left)
                Monitor.Wait(_set, (int)Math.Min(Math.Ceiling(left.TotalMilliseconds), int.MaxValue));
            _set.Remove(due = _set.Min!);
        }

        due.Fire();
    }

    private sealed class Alarm(TimerThread timers, TimerCallback callback, object? state) : ITimer
    {
        public (TimeSpan At, long Change) Key { get; set; }

        public void Fire() => callback(state);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(period, Timeout.InfiniteTimeSpan);
            timers.Set(this, dueTime);
            return true;
        }

        public void Dispose() => timers.Set(this, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
