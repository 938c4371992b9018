using Akka.Dispatch;
using Raft.Actors.Timing;

namespace Raft.Testing.VirtualTime;

/// <summary>The clock and the timers of .NET in one process of a world.</summary>
internal sealed class VirtualTimers(VirtualWorld world) : ManualTime
{
    private volatile bool _hasEnded;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <summary>How far the time of day of this process is ahead.</summary>
    public TimeSpan Offset { get; set; }

    /// <summary>The process has crashed, so its timers do not fire any more.</summary>
    public void End() => _hasEnded = true;

    public override long GetTimestamp() => world.Now.Ticks;

    public override DateTimeOffset GetUtcNow() => world.Clock.Epoch + world.Now + Offset;

    public override void Post(Action work) => world.Queue.Post(new ActionRunnable(work));

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, world, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer(VirtualTimers process, VirtualWorld world, Action fire) : ITimer
    {
        private int _changes;
        private volatile bool _isArmed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var change = Interlocked.Increment(ref _changes);
            _isArmed = dueTime != Timeout.InfiniteTimeSpan;
            if (_isArmed)
                world.Clock.Schedule(dueTime, () => Fire(change, period));
            return true;
        }

        public void Dispose()
        {
            Interlocked.Increment(ref _changes);
            if (_isArmed)
                world.Queue.Pool?.Expect();     // the code after a cancelled Task.Delay runs on the thread pool
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }

        private void Fire(int change, TimeSpan period)
        {
            if (change != Volatile.Read(ref _changes) || process._hasEnded)
                return;
            _isArmed = period > TimeSpan.Zero;
            if (_isArmed)
                world.Clock.Schedule(period, () => Fire(change, period));
            fire();
        }
    }
}
