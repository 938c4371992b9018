using Akka.Actor;
using Akka.Event;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Node;

/// <summary>The timers and effects that a leader has applied.</summary>
internal sealed record PendingWorkChanged(
    PendingWork PendingWork) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>An operator has retried an effect or given it up, so its pause ends.</summary>
internal sealed record EndPause(EffectId Effect) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>
/// Passes on what a <see cref="RaftMachine"/> has applied: its steps to the feeds, and its effects to an actor
/// that lives as long as the node leads.
/// </summary>
internal sealed class MachinePublisher(
    INodeState node, AppliedPendingWork applied, NodeLink link, IActorContext actor, NodeSetup setup)
{
    private readonly PlainLog _log = new(actor.GetLogger());
    private readonly LogThrottle _throttle = new(setup.Clock);
    private int? _restores;                     // null while the feed has no state
    private (IActorRef Actor, Role Leader, bool IsOnHold)? _runner;
    private PendingWork _told = PendingWork.Empty;
    private HandlerHost? _class;                // the one that the feeds and the runner know
    private Func<Type, Func<object, object>?>? _viewFor;
    private Exception? _conversionFailure;

    private HandlerHost Machine => applied.Active;

    private MachineVersions? Versions => node.Abilities.Succession as MachineVersions;

    /// <summary>The machine has got an entry that has not failed.</summary>
    public void Applied(CommandAnswer.Committed done)
    {
        FollowVersion();
        if (Machine.Applied.Ordered is { } effect)
        {
            UpdateRunner();
            _runner?.Actor.Tell(new EndPause(effect));
        }

        if (Machine.Applied is MachineStep { Disagreement: { } how } && _throttle.Allows("effects differ"))
            _log.Warning(
                "At entry {0} of group {1}, {2}. Either the handler is nondeterministic, or a release has changed it: "
                + "give a changed command a new Version", done.Index, setup.Group, how);
        if (node.Abilities.WritesResults)
            link.Changes.Missed();              // the log has no commands for subscribers
        if (!Machine.Shown.HasChange)
            return;
        if (link.Changes.Reader is not null && Machine.Applied is MachineStep step)
            link.Changes.Applied(step.CommandBytes, done with { Result = step.ReplyBytes });
        link.States.Publish(done.Index, Machine.Shown, follows: _restores == node.Applier.Hashes.Restores, _viewFor);
        _restores = node.Applier.Hashes.Restores;
    }

    /// <summary>An entry has failed, and its caller has no answer yet.</summary>
    public void Failed(LogEntry entry, CommandAnswer.Failed failed)
    {
        if (node.ActingLeader is null)
            return;
        UpdateRunner();                         // so that it knows whether the effect of this result has ended
        var (cause, _, timer, _) = MachineEntry.Read(ResultFrame.CauseOf(entry.Payload));
        if (cause == EntryCause.Timer || (cause == EntryCause.Postponed && _throttle.Allows(cause)))
            _log.Warning(
                "The command of the timer '{0}' in group {1} has failed at entry {2}, and is {3}: {4}",
                timer, setup.Group, failed.Index,
                cause == EntryCause.Timer ? "not tried again" : "tried again later", failed.Reason);
    }

    /// <summary>A turn has ended.</summary>
    public void Update()
    {
        if (link.States.HasExceededBudget)
            WarnOfSkippedChanges();
        var hasState = node.HasState;
        if (hasState)
            FollowVersion();
        int? restores = hasState ? node.Applier.Hashes.Restores : null;
        if (restores != _restores || hasState != link.States.HasState)
            link.States.Publish(
                hasState ? node.Applier.Position : 0, hasState ? Machine.Shown : null, follows: false, _viewFor);
        _restores = restores;
        if ((Versions is { } versions && _class != versions.All[^1].Core) || _conversionFailure is not null)
            ReportConversion();
        if (Machine.Applied.PendingWork.TimerCount > 0)
            link.ClockMs = node.ActingLeader?.ClockMs(node.Now)
                ?? Math.Max(node.Applier.ClockMs, node.Role.Replica.IdleClock.MsOf(node.Ledger.Log.LastTerm));
        UpdateRunner();
    }

    /// <summary>The node stops or is suspended.</summary>
    public void End()
    {
        StopRunner();
        link.Health.Report(link.States, []);
    }

    private void StopRunner()
    {
        if (_runner is { } old)
            actor.Stop(old.Actor);
        (_runner, _told, Machine.Attempts) = (null, PendingWork.Empty, null);
    }

    /// <summary>After an activation the feeds begin again, and effects get the new handlers.</summary>
    private void FollowVersion()
    {
        if (Machine != _class)
            Follow(Machine);
    }

    private void Follow(HandlerHost active)
    {
        if (_class is not null)
        {
            _log.Info("Group {0} now runs version {1} of its state machine", setup.Group, Versions!.Active);
            StopRunner();
            link.Changes.Replaced();
        }

        (_class, _restores, active.Group) = (active, null, setup.Group);
        LimitSteps(active as MachineCore);
        _viewFor = Versions is { All.Count: > 1, Current: var owner } versions
            ? reader => versions.ViewOf(owner, reader)
            : null;
    }

    private void ReportConversion()
    {
        var failure = link.States.ConversionFailure;
        if (failure == _conversionFailure)
            return;
        _conversionFailure = failure;
        var symptom = new Symptom(
            ProblemCode.ConversionFails, null,
            "The successor cannot convert the present state, so its change feeds skip it.");
        link.Health.Report(link.States, failure is null ? [] : [symptom with { Detail = failure.Message }]);
        if (failure is not null && _throttle.Allows(ProblemCode.ConversionFails))
            _log.Warning(
                failure, "The successor in group {0} cannot convert the present state, so its change feeds skip it "
                + "({1}). The active class goes on. Correct the conversion, and give the successor a new version",
                setup.Group, ProblemCode.ConversionFails.Name());
    }

    private void UpdateRunner()
    {
        var (leader, isOnHold) = (node.WorkingLeader, node.Ledger.Configuration.IsOnHold);
        if (leader is not null)
            FollowVersion();
        if (_runner is { } running && (running.Leader != leader || running.IsOnHold != isOnHold))
            StopRunner();
        if (leader is null || Machine.Applied.PendingWork.HasWorkOf(_told))
            return;
        _runner ??= (
            actor.ActorOf(setup.Services!.Runner(Machine.Handlers, Machine.Attempts = new() { IsHeld = isOnHold })),
            leader, isOnHold);
        _runner.Value.Actor.Tell(new PendingWorkChanged(_told = Machine.Applied.PendingWork));
    }

    private void LimitSteps(MachineCore? core)
    {
        if (SystemTime.Of(actor.System) is ManualTime)
            return;
        // The feed outlives the node, so this function must not refer to the node or its state machine.
        var account = node.Memory.Account;
        link.States.Budget = new(GC.GetAllocatedBytesForCurrentThread, () => account.StepBytes);
        core?.Budget = link.States.Budget;
    }

    private void WarnOfSkippedChanges()
    {
        link.States.HasExceededBudget = false;
        if (_throttle.Allows(nameof(StepBudget)))
            _log.Warning(
                "A change feed of group {0} skips to the present state, because the commands that its reader has not "
                + "seen have allocated over {1} MiB. Read faster, let the handlers allocate less, or raise raft.memory",
                setup.Group, link.States.Budget.MostBytes() >> 20);
    }
}
