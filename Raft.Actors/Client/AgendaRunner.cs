using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Machines;
using Raft.Actors.Metrics;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>
/// Fires the timers and runs the effects during one term of a leader. It only proposes entries, and the state machine
/// ignores one that comes early or twice. So two of these actors on different nodes do no harm.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and attempts outlive the actor")]
internal sealed class AgendaRunner(string group, NodeId node, RaftClient client, Handlers handlers)
    : UntypedActor, IWithTimers
{
    private const int MaxTicks = 256;
    private const long RetryMs = 500;

    /// <summary>If all nodes stop, the clock continues from the last entry. So a long timer needs a few.</summary>
    private const long KeepClockMs = 600_000;

    private static readonly TimeSpan CommitLimit = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LogThrottle _throttle = new(MachineClock.Of(Context.System));
    private readonly EffectQueue _effects = new(kind => handlers.OfEffect(kind)?.Concurrency ?? 1);
    private readonly AgendaMetrics _metrics = new(group, node);
    private readonly CancellationTokenSource _deposed = new();
    private AgendaChanged _known = new(Agenda.Empty, 0);
    private long _knownAt;
    private long _entryMs;                      // the time of the last entry that this actor knows of
    private long _tickFromMs;                   // long.MaxValue while ticks are on their way
    private long _wakeMs = long.MaxValue;

    public ITimerScheduler Timers { get; set; } = null!;

    private long NowMs => _known.ClockMs + (long)client.Time.GetElapsedTime(_knownAt).TotalMilliseconds;

    private long TickMs => Math.Max(_tickFromMs, Math.Min(
        _known.Agenda.Timers.Min is { } first ? Math.Min(first.DueMs, _entryMs + KeepClockMs) : long.MaxValue,
        _known.Agenda.UtcTimers.Min is { } utc ? DueMs(utc) : long.MaxValue));

    public static Props Props(string group, NodeId node, RaftClient client, Handlers handlers) =>
        Akka.Actor.Props.Create(() => new AgendaRunner(group, node, client, handlers));

    protected override void PostStop()
    {
        client.Link!.EffectProblem = null;
        _metrics.End();
        client.Time.CancelSoon(_deposed);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AgendaChanged now: Learn(now); break;
            case Ticked ticked: End(ticked); break;
            case Attempted attempted: End(attempted); break;
            case Wake: _wakeMs = long.MaxValue; break;
            default: Unhandled(message); break;
        }

        Advance(NowMs);
    }

    private static bool IsInLog(CommandAnswer outcome) => outcome is CommandAnswer.Committed or CommandAnswer.Failed;

    private static bool IsPostponed(CommandAnswer outcome) => outcome is CommandAnswer.Failed failed
        && failed.Reason.StartsWith(MachineCore.NoRoom, StringComparison.Ordinal);

    private void Learn(AgendaChanged now)
    {
        _entryMs = now.Agenda.HasWorkOf(_known.Agenda) ? _entryMs : now.ClockMs;
        (_known, _knownAt) = (now, client.Time.GetTimestamp());
    }

    /// <summary>The cluster's time at which a timer is due.</summary>
    private long DueMs(PendingTimer timer) => !timer.IsUtc ? timer.DueMs
        : timer.DueMs <= _known.Agenda.UtcMs ? 0
        : timer.DueMs - _known.UtcAheadMs ?? long.MaxValue;

    private void Advance(long nowMs)
    {
        var (agenda, self) = (_known.Agenda, Self);
        if (TickMs <= nowMs)
        {
            _tickFromMs = long.MaxValue;
            _ = Tick(Math.Max(1, Due(agenda.Timers).Concat(Due(agenda.UtcTimers)).Take(MaxTicks).Count()), self);
        }

        foreach (var attempt in _effects.Take(agenda, nowMs))
            _ = Run(attempt, self);
        _metrics.Show(agenda.TimerCount, agenda.Effects.Count, _effects.Failing);
        client.Link!.EffectProblem = _effects.Problem is { } one ? $"failing effects: {_effects.Failing}. {one}" : null;
        var nextMs = Math.Min(TickMs, _effects.DueMs);
        if (nextMs >= _wakeMs)
            return;
        _wakeMs = Math.Min(nextMs, nowMs + KeepClockMs);        // the scheduler cannot wait for centuries
        Timers.StartSingleTimer(nameof(Wake), new Wake(), TimeSpan.FromMilliseconds(_wakeMs - nowMs));

        IEnumerable<PendingTimer> Due(IEnumerable<PendingTimer> timers) => timers.TakeWhile(one => DueMs(one) <= nowMs);
    }

    private void End(Ticked ticked)
    {
        // The outcomes can come before the agenda without these timers.
        (_entryMs, _tickFromMs) = (NowMs, NowMs + (Array.TrueForAll(ticked.Outcomes, IsInLog) ? 1 : RetryMs));
        foreach (var failed in ticked.Outcomes.OfType<CommandAnswer.Failed>())
            Report("a timer", failed);
    }

    private void End(Attempted done)
    {
        var effect = done.Attempt.Effect;
        var problem = done.Problem is null
            ? null
            : $"Attempt {done.Attempt.Number} of the effect '{effect.Kind}' {IdOf(effect)} has failed: {done.Problem}";
        _effects.Ended(done.Attempt, problem, NowMs);
        if (problem is not null && _throttle.Allows(effect.Kind))
            _log.Warning(done.Cause, "{0}. It is tried again until it succeeds", problem.TrimEnd('.'));
        if (done.Outcome is CommandAnswer.Failed failed)
            Report($"the effect '{effect.Kind}' {IdOf(effect)}", failed);
    }

    private void Report(string source, CommandAnswer.Failed failed)
    {
        if (!IsPostponed(failed) || _throttle.Allows(MachineCore.NoRoom))
            _log.Warning(
                "The command of {0} in group {1} has failed at entry {2}, and is {3}: {4}", source, group,
                failed.Index, IsPostponed(failed) ? "tried again later" : "not tried again", failed.Reason);
    }

    private string IdOf(PendingEffect effect) => $"{group}-{effect.Id.Index}-{effect.Id.Number}";

    private Task<CommandAnswer> Propose(ReadOnlyMemory<byte> entry) =>
        client.Submit(new ClientCommand(entry), CommitLimit, default);

    private async Task Tick(int count, IActorRef self)
    {
        var ticks = Enumerable.Repeat(new MachineEntry(EntryCause.Tick).Write(), count).Select(Propose);
        self.Tell(new Ticked(await Task.WhenAll(ticks).ConfigureAwait(false)), ActorRefs.NoSender);
    }

    private async Task Run(EffectAttempt attempt, IActorRef self)
    {
        Attempted done;
        try
        {
            var result = attempt.Result.IsEmpty ? await ResultOf(attempt).ConfigureAwait(false) : attempt.Result;
            var outcome = await Propose(result).ConfigureAwait(false);
            done = new Attempted(
                attempt with { Result = outcome is CommandAnswer.Refused ? default : result },
                IsInLog(outcome) && !IsPostponed(outcome) ? null : $"its result is not applied: {outcome}", outcome);
        }
        catch (Exception broken)
        {
            done = new Attempted(attempt, broken.Message, Cause: broken);
        }

        self.Tell(done, ActorRefs.NoSender);
    }

    private async Task<ReadOnlyMemory<byte>> ResultOf(EffectAttempt attempt)
    {
        await client.Time.Resume();
        var handler = handlers.OfEffect(attempt.Effect.Kind)
            ?? throw new InvalidOperationException("the state machine has no handler for it");
        var read = handlers.Bytes.ReadStored(attempt.Effect.Effect, handler.Type);
        var effect = read.Value ?? throw read.UnreadableCommand();
        using var late = new CancellationTokenSource(handler.Timeout, client.Time);
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(late.Token, _deposed.Token);
        var run = new RaftEffectRun(IdOf(attempt.Effect), attempt.Number, cancel.Token);
        try
        {
            // A handler can block before its first await.
            var work = client.Time is ManualTime ? handler.Run(effect, run) : Task.Run(() => handler.Run(effect, run));
            var command = await work.WaitAsync(late.Token).ConfigureAwait(false);
            var written = command is null ? default : handlers.WriteCommand(command);
            return new MachineEntry(EntryCause.Effect, written, Effect: attempt.Effect.Id).Write();
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            cancel.Cancel();                    // this code can run before the link between the two sources does
            throw new TimeoutException($"it has not ended within {handler.Timeout.TotalSeconds} s");
        }
    }

    private sealed record Wake : INoSerializationVerificationNeeded;

    private sealed record Ticked(CommandAnswer[] Outcomes) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Attempted(
        EffectAttempt Attempt, string? Problem, CommandAnswer? Outcome = null, Exception? Cause = null)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
