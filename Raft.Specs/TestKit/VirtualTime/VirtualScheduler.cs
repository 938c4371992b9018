using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Raft.Actors.Timing;

namespace Raft.Testing.VirtualTime;

/// <summary>Akka's scheduler with a <see cref="VirtualClock"/>. All its clocks are virtual.</summary>
internal sealed class VirtualScheduler : SchedulerBase, IVirtualScheduler
{
    private readonly VirtualClock _clock;

    /// <summary>Called by Akka while <see cref="VirtualWorld"/> creates an ActorSystem.</summary>
    public VirtualScheduler(Config scheduler, ILoggingAdapter log)
        : base(scheduler, log) =>
        (_clock, Timers) = (VirtualWorld.UnderConstruction.Clock, new VirtualTimers(VirtualWorld.UnderConstruction));

    /// <summary>The timers of .NET for the process of this system.</summary>
    public VirtualTimers Timers { get; }

    TimeProvider IVirtualScheduler.Time => Timers;

    /// <inheritdoc />
    public override TimeSpan MonotonicClock => _clock.Now;

    /// <inheritdoc />
    public override TimeSpan HighResMonotonicClock => _clock.Now;

    /// <inheritdoc />
    protected override DateTimeOffset TimeNow => Timers.GetUtcNow();

    /// <inheritdoc />
    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        _clock.Schedule(delay, () => receiver.Tell(message, sender), default, cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable? cancelable) =>
        _clock.Schedule(initialDelay, () => receiver.Tell(message, sender), interval, cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) =>
        _clock.Schedule(delay, action, default, cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) =>
        _clock.Schedule(delay, action.Run, default, cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        _clock.Schedule(initialDelay, action, interval, cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        _clock.Schedule(initialDelay, action.Run, interval, cancelable);
}
