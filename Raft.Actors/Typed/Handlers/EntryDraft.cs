namespace Raft.Actors.Machines;

/// <summary>What the log gets for a proposal, what that entry does, and the exception of its handler, if any.</summary>
internal readonly record struct Drafted<TStep>(MachineEntry Entry, TStep Step, Exception? Thrown = null);

/// <summary>
/// Turns a proposal into an entry on the leader. All that only a leader may decide goes into it: which timer fires,
/// whether the command succeeds, its time, and what follows from a failure.
/// </summary>
/// <param name="machine">The state machine.</param>
/// <param name="runner">Runs its commands.</param>
/// <param name="before">The step that the entry follows.</param>
/// <param name="context">The context that it will have.</param>
/// <param name="leader">What only the leader knows, or null.</param>
internal readonly struct EntryDraft<TStep>(
    HandlerHost machine, ICommandRunner<TStep> runner, TStep before, CommandContext context, ILeaderInputs? leader)
    where TStep : EntryStep
{
    /// <summary>The beginning of the reason if a timer or an effect stays although its command has failed.</summary>
    private const string NotNow = "it cannot be applied now: ";

    private bool Records => leader is { Records: true };

    public Drafted<TStep> Of(MachineEntry proposed)
    {
        var entry = Decide(proposed with { Stamp = null, Effects = default, Unhandled = null });
        var first = Try(entry);
        return entry.Cause != EntryCause.Client && first.Entry.Cause == entry.Cause
            && FailureHandlers.In(
                before.PendingWork, entry, first.Step.Failure, context.Index, machine.Group) is { } ended
            ? Handle(entry, first, ended.Failure, ended.Subject)
            : first;
    }

    private static bool IsTemporary(Exception? thrown) =>
        thrown?.GetBaseException() is OutOfMemoryException or CommandFailedException { IsTemporary: true };

    /// <summary>The second result of an effect becomes an entry that does nothing.</summary>
    private MachineEntry Decide(MachineEntry proposed) => proposed switch
    {
        { Cause: EntryCause.Client } => proposed,
        { Operator: not null } => EffectRequest.Judge(proposed, before.PendingWork, machine.Attempts),
        { Cause: EntryCause.Effect } when before.PendingWork.Has(proposed.Effect) => proposed,
        { Cause: EntryCause.ResetTime or EntryCause.Dismiss } => AdminRequests.Judge(proposed, leader),
        { Cause: EntryCause.Tick } => FireTimer(before.PendingWork, context.ClockMs),
        _ => new MachineEntry(EntryCause.Tick),
    };

    /// <summary>
    /// Only the leader compares times, and the log names the timer. So a version with other delays replays the same
    /// commands.
    /// </summary>
    private MachineEntry FireTimer(PendingWork work, long clockMs)
    {
        var utcMs = work.UtcTimers.IsEmpty ? null : leader?.UtcMs();
        if (work.FirstDue(clockMs, utcMs) is not { } first)
            return new MachineEntry(EntryCause.Tick);
        var stamp = first.IsUtc ? new Stamp(work.UtcMsAt(utcMs!.Value), default) : null;
        return new MachineEntry(EntryCause.Timer, Timer: first.Name) { Stamp = stamp };
    }

    /// <summary>Runs the command of an entry, and writes its outcome into the entry.</summary>
    private Drafted<TStep> Try(MachineEntry entry)
    {
        var step = runner.Next(before, context, entry, isInLog: false, out var thrown, leader);
        if (entry.Cause != EntryCause.Client && IsTemporary(thrown))
        {
            var yields = thrown!.GetBaseException() is CommandFailedException { LacksRoomForTimers: true };
            return Postpone(entry, step.Failure!, yields) with { Thrown = thrown };
        }

        if (step.Failure is { } reason)
        {
            entry = entry with { Command = EntryRules.FailureFor(leader, reason, step.FailureDetails) };
            return thrown is CommandFailedException { LacksTime: true } && Records
                ? WithoutCommand(entry with { Cause = EntryCause.Deferred })
                : new(entry, step, thrown);
        }

        var command = entry.Cause == EntryCause.Client && runner.LogsCommands
            ? TypedBytes.Succeeded(entry.Command)
            : entry.Command;
        return new(entry with { Command = command, Stamp = step.Stamp ?? entry.Stamp }, step);
    }

    /// <summary>Keeps the timer or the effect of an entry, because no caller would send its command again.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="reason">Why its command must wait.</param>
    /// <param name="yields">Whether later timers may fire first, because this one would wait for them for ever.</param>
    public Drafted<TStep> Postpone(MachineEntry entry, string reason, bool yields = false) => WithoutCommand(new(
        entry.Cause == EntryCause.Timer ? EntryCause.Postponed : EntryCause.Client,
        TypedBytes.Failure(NotNow + reason), entry.Timer)
    {
        Stamp = entry.Stamp,
        KeepsOrder = entry.Cause == EntryCause.Timer && !yields,
    });

    /// <summary>Puts the command of the failure's handler into the entry, or else the failure itself.</summary>
    private Drafted<TStep> Handle(
        MachineEntry entry, Drafted<TStep> first, UnhandledFailure failure, ReadOnlyMemory<byte> subject)
    {
        ReadOnlyMemory<byte> command;
        try
        {
            using var scope = runner.ToRead(before);
            if (machine.Handlers.Failures.For(failure, subject) is not { } handler)
                return Unhandled(first, failure);
            if (handler() is not { } next)
                return first;
            command = machine.Handlers.WriteCommand(next);
        }
        catch (Exception broken)
        {
            var problem = $"its handler threw {broken.GetType().Name}: {broken.Message}";
            return Unhandled(first with { Thrown = broken }, failure, EntryRules.Short(problem));
        }

        var name = TypedBytes.NameIn(command);
        if (command.Length > leader?.MaxCommandBytes)
            return Unhandled(first, failure, $"the command '{name}' was larger than raft.max-command-size");
        if (leader?.MayUse(TypedBytes.LevelIn(command)) == false)
            return Postpone(entry, $"the command '{name}' for its failure needs an upgrade of all members");
        var second = Try(entry with { Command = command });
        return second.Entry.Cause == entry.Cause && second.Step.Failure is { } reason
            ? Unhandled(first with { Thrown = second.Thrown }, failure, $"the command '{name}' failed too: {reason}")
            : second with { Thrown = second.Thrown ?? first.Thrown };
    }

    private Drafted<TStep> Unhandled(Drafted<TStep> first, UnhandledFailure failure, string? then = null)
    {
        var listed = then is null ? failure : failure with { Reason = $"{failure.Reason}. Then {then}" };
        return Records ? WithoutCommand(first.Entry with { Unhandled = listed }) with { Thrown = first.Thrown } : first;
    }

    /// <summary>For an entry that runs no handler.</summary>
    private Drafted<TStep> WithoutCommand(MachineEntry entry) =>
        new(entry, runner.Next(before, context, entry, isInLog: false, out _));
}
