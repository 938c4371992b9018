using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>The part of an entry that depends on where a state machine keeps its data.</summary>
internal interface ICommandRunner<TStep>
    where TStep : EntryStep
{
    /// <summary>Whether the log gets the command itself, and not only its result.</summary>
    bool LogsCommands => true;

    /// <summary>Runs the command of an entry. It throws if the command fails, and then has changed nothing.</summary>
    /// <param name="before">The step that the entry follows.</param>
    /// <param name="work">Its pending work, less the timer or the effect that the entry ends.</param>
    /// <param name="context">The entry's context.</param>
    /// <param name="entry">The entry, with its command.</param>
    /// <param name="isInLog">Whether a leader has appended it already.</param>
    /// <param name="leader">What only the leader knows, or null.</param>
    TStep Run(
        TStep before, PendingWork work, CommandContext context, MachineEntry entry, bool isInLog,
        ILeaderInputs? leader);

    /// <summary>The step of an entry that changes only the pending work.</summary>
    TStep WithoutCommand(TStep before, PendingWork work);

    /// <summary>Begins a handler that can only read.</summary>
    HandlerScope ToRead(TStep step);
}

/// <summary>What an entry does to the timers, effects and failures, in both kinds of state machine.</summary>
internal static class EntryRules
{
    private const int MaxReasonLength = 1000;
    private const long PostponeMs = 10_000;

    public static string Short(string reason) =>
        reason.Length > MaxReasonLength ? $"{reason[..MaxReasonLength]}…" : reason;

    /// <summary>What the log gets for a failure. Older nodes could not read its kind.</summary>
    public static ReadOnlyMemory<byte> FailureFor(ILeaderInputs? leader, string reason, FailureDetails? kind) =>
        TypedBytes.Failure(reason, leader is { HasSafeDefaults: true } ? kind : null);

    /// <summary>The exception of a handler if the node must log it, or null for a rejection.</summary>
    public static Exception? FaultIn(Exception? thrown) =>
        thrown is CommandFailedException { IsFault: false } ? null : thrown;

    /// <summary>A timer and an effect end with their entry, also if its command fails.</summary>
    public static TStep Next<TStep>(
        this ICommandRunner<TStep> runner, TStep before, CommandContext context, MachineEntry entry, bool isInLog,
        out Exception? thrown, ILeaderInputs? leader = null)
        where TStep : EntryStep
    {
        thrown = null;
        if (entry.Cause is EntryCause.ResetTime or EntryCause.Dismiss)
        {
            var (after, reply) = AdminRequests.Apply(before.PendingWork, entry);
            return runner.WithoutCommand(before, after) with { ReplyBytes = reply };
        }

        var (work, command) = entry.Cause switch
        {
            EntryCause.Client or EntryCause.Deferred => (before.PendingWork, entry.Command),
            EntryCause.Timer when before.PendingWork.TimerOf(entry.Timer) is { } timer =>
                (before.PendingWork.WithoutTimer(timer.Name), entry.Command.IsEmpty ? timer.Command : entry.Command),
            EntryCause.Postponed when !entry.KeepsOrder && before.PendingWork.TimerOf(entry.Timer) is { } timer =>
                (before.PendingWork.With(
                    timer with { DueMs = context.ClockMs + PostponeMs, IsUtc = false }), entry.Command),
            EntryCause.Postponed when entry.KeepsOrder => (before.PendingWork, entry.Command),
            EntryCause.Timer => throw new InvalidDataException(
                $"the timer '{entry.Timer}' has fired, but this node has not started it. "
                + IStateMachine.WhyNotRepeatable),
            EntryCause.Effect => (before.PendingWork.WithoutEffect(entry.Effect), entry.Command),
            _ => (before.PendingWork, default),
        };
        work = work.At(entry.Stamp?.UtcMs ?? 0);
        if (entry.Unhandled is { } unhandled)
            work = work with { Failures = work.Failures.With(unhandled) };
        var (failure, kind) = TypedBytes.FailureIn(command);
        try
        {
            if (failure is null && (entry.Cause == EntryCause.Client || !command.IsEmpty))
                return runner.Run(before, work, context, entry with { Command = command }, isInLog, leader);
        }
        catch (CommandFailedException rejected) when (!isInLog)
        {
            (thrown, failure, kind) = (rejected, Short(rejected.Message), rejected.Kind);
        }
        catch (CommandFailedException rejected)
        {
            // The log of a TypedMachine also has the commands that it has rejected.
            var isUndecided = entry.Cause == EntryCause.Client && !TypedBytes.HasSucceeded(command);
            failure = isUndecided ? rejected.Message : throw TypedBytes.LostWrite(command, rejected);
            kind = rejected.Kind;
        }
        catch (Exception broken) when (!isInLog)
        {
            // Also a lack of memory: one absurd size in a command would otherwise stop one leader after the other.
            thrown = broken;
            kind = broken is InvalidPageTokenException ? FailureDetails.Invalid : FailureDetails.Bug;
            failure = Short(
                $"the handler of '{TypedBytes.NameIn(command)}' threw {broken.GetType().Name}: {broken.Message}");
        }

        return runner.WithoutCommand(before, work) with
        {
            Failure = failure,
            FailureDetails = kind,
            Ordered = entry.Operator is null ? null : entry.Effect,
            IsDeferred = entry.Cause == EntryCause.Deferred,
        };
    }
}
