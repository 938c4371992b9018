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
/// Runs the effects during one term of a leader. It only proposes their results, and the state machine ignores one that
/// comes twice. So two of these actors on different nodes do no harm. While the group is on hold, it only counts
/// the pending ones.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and attempts outlive the actor")]
internal sealed class EffectRunner(
    string group, NodeId node, RaftClient client, Handlers handlers, EffectAttempts attempts)
    : UntypedActor, IWithTimers
{
    private static readonly TimeSpan CommitLimit = TimeSpan.FromSeconds(10);

    private readonly PlainLog _log = new(Context.GetLogger());
    private readonly LogThrottle _throttle = new(MachineClock.Of(Context.System));
    private readonly EffectAttempts _attempts = attempts;
    private readonly EffectQueue _effects = new(kind => handlers.OfEffect(kind)?.Concurrency ?? 1, attempts);
    private readonly PendingWorkMetrics _metrics = new(group, node);
    private readonly CancellationTokenSource _deposed = new();
    private readonly HashSet<EffectId> _givenUp = [];       // during an attempt that has not ended yet
    private readonly long _begun = client.Time.GetTimestamp();
    private PendingWork _pendingWork = PendingWork.Empty;
    private long _wakeMs = long.MaxValue;

    public ITimerScheduler Timers { get; set; } = null!;

    private long NowMs => (long)client.Time.GetElapsedTime(_begun).TotalMilliseconds;

    private Symptom? Problem => _effects.Problem is { } one
        ? new(ProblemCode.EffectsFailing, null, $"{Effects(_effects.Failing)} failing.") { Detail = one }
        : null;

    public static Props Props(
        string group, NodeId node, RaftClient client, Handlers handlers, EffectAttempts attempts) =>
        Akka.Actor.Props.Create(() => new EffectRunner(group, node, client, handlers, attempts));

    protected override void PreStart() => _attempts.NowMs = () => NowMs;

    protected override void PostStop()
    {
        client.Link!.Health.Effects = null;
        _metrics.End();
        client.Time.CancelSoon(_deposed);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case PendingWorkChanged now: _pendingWork = now.PendingWork; break;
            case Attempted attempted: End(attempted); break;
            case EndPause order: Obey(order.Effect); break;
            case Wake: _wakeMs = long.MaxValue; break;
            default: Unhandled(message); break;
        }

        Advance(NowMs);
    }

    private void Advance(long nowMs)
    {
        foreach (var attempt in _effects.Take(_attempts.IsHeld ? PendingWork.Empty : _pendingWork, nowMs))
            _ = Run(attempt, Self);
        _metrics.Show(_pendingWork.TimerCount, _pendingWork.Effects.Count, _effects.Failing);
        client.Link!.Health.Effects = Problem;
        if (_effects.DueMs >= _wakeMs)
            return;
        _wakeMs = _effects.DueMs;
        Timers.StartSingleTimer(nameof(Wake), new Wake(), TimeSpan.FromMilliseconds(_wakeMs - nowMs));
    }

    private void Obey(EffectId ordered)
    {
        _effects.EndPause(ordered);
        if (!_pendingWork.Has(ordered) && _attempts.IsRunning(ordered))
            _givenUp.Add(ordered);
    }

    private void End(Attempted done)
    {
        var effect = done.Attempt.Effect;
        // A result that has found no room leaves its effect in the pending work. An operator can give one up during its
        // run.
        var hasEnded = done.Outcome is CommandAnswer.Committed
            || (done.Outcome is CommandAnswer.Failed or null && !_pendingWork.Has(effect.Id));
        var problem = hasEnded ? null
            : $"Attempt {done.Attempt.Number} of the effect {NameOf(effect)} has failed: "
                + (done.Cause is { } cause ? TextOf(cause) : $"its result is not applied: {done.Outcome}");
        _effects.Ended(done.Attempt, problem, NowMs);
        if (problem is not null && _throttle.Allows(effect.Kind))
            _log.Warning(done.Cause, "{0}. It is tried again until it succeeds", problem.TrimEnd('.'));
        if (_givenUp.Remove(effect.Id) && done.Cause is null)
            _log.Warning(
                "The effect '{0}' {1} has done its work although it was given up, and its result is ignored. Check "
                + "whether the state has to be corrected", effect.Kind, IdOf(effect));
        if (hasEnded && done.Outcome is CommandAnswer.Failed failed)
            _log.Warning(
                "The command of the effect '{0}' {1} in group {2} has failed at entry {3}, and is not tried again: {4}",
                effect.Kind, IdOf(effect), group, failed.Index, failed.Reason);
    }

    private static string Effects(int count) => count == 1 ? "1 effect is" : $"{count} effects are";

    // EF Core and HttpClient wrap the real cause.
    private static string TextOf(Exception failure) => failure.GetBaseException() is var cause && cause != failure
        ? $"{failure.Message} ({cause.GetType().Name}: {cause.Message})"
        : failure.Message;

    private string IdOf(PendingEffect effect) => effect.Id.In(group);

    private string NameOf(PendingEffect effect) => effect.IsUnknown ? IdOf(effect) : $"'{effect.Kind}' {IdOf(effect)}";

    private async Task Run(EffectAttempt attempt, IActorRef self)
    {
        Attempted done;
        try
        {
            var result = attempt.Result.IsEmpty ? await ResultOf(attempt).ConfigureAwait(false) : attempt.Result;
            var outcome = await client.Submit(new ClientCommand(result), CommitLimit, default).ConfigureAwait(false);
            done = new(attempt with { Result = outcome is CommandAnswer.Refused ? default : result }, outcome);
        }
        catch (Exception broken)
        {
            done = new Attempted(attempt, Cause: broken);
        }

        self.Tell(done, ActorRefs.NoSender);
    }

    private async Task<ReadOnlyMemory<byte>> ResultOf(EffectAttempt attempt)
    {
        await client.Time.Resume();
        if (attempt.Effect.IsUnknown)
            throw new InvalidOperationException(
                "this node does not know it, because its handler emits other effects than the command's leader did. "
                + "Transfer the leadership to a node that has not diverged, or start that leader's release again");
        var handler = handlers.OfEffect(attempt.Effect.Kind)
            ?? throw new InvalidOperationException("the state machine has no handler for it");
        var read = handlers.Read(MessageKind.Effect, attempt.Effect.Effect, handler.Type);
        var effect = read.Value ?? throw (handlers.Stored is null
            ? read.UnreadableCommand()
            : new InvalidDataException(read.Problem));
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

    private sealed record Attempted(EffectAttempt Attempt, CommandAnswer? Outcome = null, Exception? Cause = null)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
