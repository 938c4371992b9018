using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Raft.Actors.Timing;

/// <summary>
/// The time of an actor system, and the tasks that depend on it. In virtual time no work may go to the thread pool: the
/// test could not know when it is done.
/// </summary>
internal static class SystemTime
{
    /// <summary>The clock and the timers for the code of an actor system.</summary>
    public static TimeProvider Of(ActorSystem system) => system.Scheduler switch
    {
        HashedWheelTimerScheduler => MachineClock.Instance,
        IVirtualScheduler scheduler => scheduler.Time,
        var other => new SchedulerClock(other),
    };

    /// <summary>Creates the source of a task that an actor completes. Await <see cref="Resume"/> after it.</summary>
    public static TaskCompletionSource<T> NewSource<T>(this TimeProvider time) =>
        new(time is ManualTime ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Leaves the actor that has completed a task of <see cref="NewSource{T}"/>.</summary>
    public static Resumption Resume(this TimeProvider time) => new(time as ManualTime);

    /// <summary>Cancels a token. In real time its callbacks run on another thread.</summary>
    public static void CancelSoon(this TimeProvider time, CancellationTokenSource source)
    {
        if (time is ManualTime)
            source.Cancel();
        else
            _ = source.CancelAsync();
    }

    /// <summary>Continues at once in real time, and as the next work of the test in virtual time.</summary>
    internal readonly struct Resumption(ManualTime? time) : INotifyCompletion
    {
        public bool IsCompleted => time is null;

        public Resumption GetAwaiter() => this;

        public void OnCompleted(Action continuation) => time!.Post(continuation);

        [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1822", Justification = "await needs it")]
        public void GetResult()
        {
        }
    }

    /// <summary>The clock of another scheduler. Akka's TestScheduler advances only its time of day.</summary>
    private sealed class SchedulerClock(IScheduler scheduler) : TimeProvider
    {
        private readonly bool _isAdvanced = scheduler.GetType().FullName == "Akka.TestKit.TestScheduler";

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _isAdvanced ? scheduler.Now.UtcTicks : scheduler.MonotonicClock.Ticks;

        public override DateTimeOffset GetUtcNow() => scheduler.Now;
    }
}

/// <summary>A time that a test advances. The test also runs all work, on one thread.</summary>
internal abstract class ManualTime : TimeProvider
{
    /// <summary>Runs work before the time advances.</summary>
    public abstract void Post(Action work);
}

/// <summary>The scheduler of an actor system in virtual time.</summary>
internal interface IVirtualScheduler
{
    /// <summary>Its time.</summary>
    TimeProvider Time { get; }
}
