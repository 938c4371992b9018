namespace Raft.Actors.Machines;

/// <summary>All that a <see cref="RaftMachine{TState}"/> is after an entry, and what the entry has done.</summary>
internal sealed record MachineStep(object State, Agenda Agenda)
{
    /// <summary>The command that has succeeded, or null.</summary>
    public IAnyRaftCommand? Command { get; init; }

    public ReadOnlyMemory<byte> CommandBytes { get; init; }

    public object? Reply { get; init; }

    public ReadOnlyMemory<byte> ReplyBytes { get; init; }

    /// <summary>The reason if the command has failed, or null.</summary>
    public string? Failure { get; init; }

    /// <summary>The time of day and the seed that the command has used, or null.</summary>
    public Stamp? Stamp { get; init; }

    /// <summary>The effect that an operator has retried or given up, or null.</summary>
    public EffectId? Ordered { get; init; }
}

/// <summary>
/// Runs the handlers of a <see cref="RaftMachine{TState}"/>. An entry is a function from one immutable step to the
/// next. So the leader can compute the steps before the commit, and only adopts them afterwards.
/// </summary>
internal sealed class MachineCore(Handlers handlers, object initial) : IRehearsal
{
    /// <summary>The beginning of the reason if a timer or an effect stays although its command has failed.</summary>
    private const string NoRoom = "there is no room now: ";

    private const int MaxReasonLength = 1000;
    private const long PostponeMs = 10_000;

    private readonly Queue<(CommandContext Context, MachineStep Step)> _rehearsed = new();
    private readonly MachineStep _empty = new(initial, Agenda.Empty);
    private MachineStep? _ahead;                // the last rehearsed step

    public Handlers Handlers => handlers;

    /// <summary>Logs the first exception of <see cref="Look"/>.</summary>
    public Action<string>? Warn { get; set; }

    /// <summary>The attempts of the effects while this node runs them, or null.</summary>
    public EffectAttempts? Attempts { get; set; }

    /// <summary>The step of the last applied entry.</summary>
    public MachineStep Last
    {
        get;
        private set => (field, Steps) = (value, Steps + 1);
    } = new(initial, Agenda.Empty);

    /// <summary>How often <see cref="Last"/> has changed.</summary>
    public long Steps { get; private set; }

    /// <summary>The step before the first entry.</summary>
    public MachineStep Initial => _empty;

    /// <summary>The step that the next rehearsed entry follows.</summary>
    public MachineStep Ahead => _ahead ?? Last;

    /// <summary>Continues from a step that none of its entries has made, such as a converted one.</summary>
    public void Adopt(MachineStep step)
    {
        Begin();
        Last = step;
    }

    public void Begin()
    {
        _rehearsed.Clear();
        _ahead = null;
    }

    public Rehearsed Rehearse(
        CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader = null)
    {
        var (before, entry) = (_ahead ?? Last, MachineEntry.Read(command));
        if (!isInLog)
            entry = Decide(entry with { Stamp = null }, before.Agenda, context.ClockMs, leader);
        var step = Next(before, context, entry, isInLog, out var thrown, isInLog ? null : leader);
        if (entry.Cause != EntryCause.Client && IsTemporary(thrown))
        {
            // No caller would send this command again.
            var cause = entry.Cause == EntryCause.Timer ? EntryCause.Postponed : EntryCause.Client;
            entry = new MachineEntry(cause, TypedBytes.Failure(NoRoom + step.Failure), entry.Timer)
            {
                Stamp = entry.Stamp,
            };
            step = Next(before, context, entry, isInLog, out _);
        }
        else if (!isInLog && step.Failure is { } reason)
            entry = entry with { Command = TypedBytes.Failure(reason) };
        else if (!isInLog && entry.Cause == EntryCause.Client)
            entry = entry with { Command = TypedBytes.Succeeded(entry.Command) };
        entry = entry with { Stamp = step.Stamp ?? entry.Stamp };
        _rehearsed.Enqueue((context, _ahead = step));
        var bug = thrown is CommandFailedException ? null : thrown;
        return new Rehearsed(entry.Write(), step.ReplyBytes, step.Failure, bug);
    }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        // The same index and term mean the same log up to here (§5.3).
        if (_rehearsed.TryDequeue(out var known) && known.Context == context)
            Last = known.Step;
        else
        {
            Begin();
            Last = Next(Last, context, MachineEntry.Read(command), isInLog: true, out _);
        }

        return Last.Failure is { } reason ? throw new CommandFailedException(reason) : Last.ReplyBytes;
    }

    /// <summary>Answers a query from a step. It is thread-safe.</summary>
    public ReadOnlyMemory<byte> Query(MachineStep step, ReadOnlyMemory<byte> query)
    {
        if (EffectAttempts.IsQuery(query))
            return Attempts?.Answer(query) ?? TypedBytes.Refusal("this node runs no effects");
        if (handlers.OfQuery(query) is not { } handler)
            return TypedBytes.Refusal($"the state machine has no handler for the query '{TypedBytes.NameIn(query)}'");
        using var scope = new HandlerScope(this, step.State, step.Agenda, null);
        var read = handlers.Bytes.Read(query, handler.Type);
        return read.Value is { } known
            ? handlers.Bytes.WriteJson(handler.Run(known), handler.Reply, Purpose.Answer)
            : TypedBytes.Refusal(read.Problem);
    }

    /// <summary>Calls a member of the user that reads the state. Its exception would stop all nodes.</summary>
    public TResult Look<T, TResult>(string member, T argument, Func<T, TResult> look, TResult otherwise)
    {
        using var scope = new HandlerScope(this, Last.State, Last.Agenda, null);
        try
        {
            return look(argument);
        }
        catch (Exception broken)
        {
            Warn?.Invoke($"{member} throws, so the node uses {otherwise} instead. Correct it: {broken}");
            Warn = null;
            return otherwise;
        }
    }

    public IMachineImage Capture() => new Image(handlers, Last);

    public void Restore(Stream image)
    {
        Begin();
        Last = _empty;                          // so that the old and the new state are not in memory together
        var read = StreamedState.Read(handlers.Bytes, image, handlers.State);
        Last = new MachineStep(read.Value ?? throw read.UnreadableState(), Agenda.ReadFrom(image));
    }

    /// <summary>
    /// Only the leader compares times, and the log names the timer. So a version with other delays replays the same
    /// commands. The second result of an effect becomes an entry that does nothing.
    /// </summary>
    private MachineEntry Decide(MachineEntry proposed, Agenda agenda, long clockMs, ILeaderInputs? leader)
    {
        if (proposed.Operator is not null)
            return EffectOrder.Judge(proposed, agenda, Attempts);
        if (proposed.Cause == EntryCause.Client || (proposed.Cause == EntryCause.Effect && agenda.Has(proposed.Effect)))
            return proposed;
        var utcMs = agenda.UtcTimers.IsEmpty ? 0 : agenda.UtcMsOf(leader);
        return proposed.Cause == EntryCause.Tick && agenda.FirstDue(clockMs, utcMs) is { } first
            ? new MachineEntry(EntryCause.Timer, Timer: first.Name) { Stamp = first.IsUtc ? new(utcMs, default) : null }
            : new MachineEntry(EntryCause.Tick);
    }

    private static bool IsTemporary(Exception? thrown) =>
        thrown?.GetBaseException() is OutOfMemoryException or CommandFailedException { IsTemporary: true };

    private static string Short(string reason) =>
        reason.Length > MaxReasonLength ? $"{reason[..MaxReasonLength]}…" : reason;

    /// <summary>A timer and an effect end with their entry, also if its command fails.</summary>
    private MachineStep Next(
        MachineStep before, CommandContext context, MachineEntry entry, bool isInLog, out Exception? thrown,
        ILeaderInputs? leader = null)
    {
        thrown = null;
        var (agenda, command) = entry.Cause switch
        {
            EntryCause.Client => (before.Agenda, entry.Command),
            EntryCause.Timer when before.Agenda.TimerOf(entry.Timer) is { } timer =>
                (before.Agenda.WithoutTimer(timer.Name), entry.Command.IsEmpty ? timer.Command : entry.Command),
            EntryCause.Postponed when before.Agenda.TimerOf(entry.Timer) is { } timer =>
                (before.Agenda.With(timer with { DueMs = context.ClockMs + PostponeMs, IsUtc = false }), entry.Command),
            EntryCause.Timer => throw new InvalidDataException(
                $"the timer '{entry.Timer}' has fired, but this node has not started it. "
                + IStateMachine.WhyNotRepeatable),
            EntryCause.Effect => (before.Agenda.WithoutEffect(entry.Effect), entry.Command),
            _ => (before.Agenda, default),
        };
        agenda = agenda.At(entry.Stamp?.UtcMs ?? 0);
        var failure = TypedBytes.ReasonIn(command);
        try
        {
            if (failure is null && (entry.Cause == EntryCause.Client || !command.IsEmpty))
                return Run(before.State, agenda, context, entry with { Command = command }, isInLog, leader);
        }
        catch (CommandFailedException rejected) when (!isInLog)
        {
            (thrown, failure) = (rejected, Short(rejected.Message));
        }
        catch (CommandFailedException rejected)
        {
            // The log of a TypedMachine also has the commands that it has rejected.
            var isUndecided = entry.Cause == EntryCause.Client && !TypedBytes.HasSucceeded(command);
            failure = isUndecided ? rejected.Message : throw TypedBytes.LostWrite(command, rejected);
        }
        catch (Exception broken) when (!isInLog)
        {
            // Also a lack of memory: one absurd size in a command would otherwise stop one leader after the other.
            thrown = broken;
            failure = Short(
                $"the handler of '{TypedBytes.NameIn(command)}' threw {broken.GetType().Name}: {broken.Message}");
        }

        return new MachineStep(before.State, agenda)
        {
            Failure = failure,
            Ordered = entry.Operator is null ? null : entry.Effect,
        };
    }

    private MachineStep Run(
        object state, Agenda agenda, CommandContext context, MachineEntry entry, bool isInLog, ILeaderInputs? leader)
    {
        using var scope = new HandlerScope(this, state, agenda, context) { Stamp = entry.Stamp, Leader = leader };
        var command = entry.Command;
        var (handler, read) = handlers.ReadCommand(command);
        if (read.Value is not IAnyRaftCommand known)
            return !isInLog ? throw new CommandFailedException($"the leader cannot read the command: {read.Problem}")
                : read.IsUnknown ? throw read.UnreadableCommand()
                : new MachineStep(state, agenda) { ReplyBytes = TypedBytes.Refusal(read.Problem) };
        var reply = handler!.Run(known);
        if (scope.Missing is { } caught)
            throw caught;
        return new MachineStep(scope.State, scope.Agenda.At(scope.Stamp?.UtcMs ?? 0))
        {
            Stamp = scope.Stamp,
            Command = known,
            CommandBytes = command,
            Reply = reply,
            ReplyBytes = handlers.Bytes.WriteJson(reply, handler.Reply, Purpose.Answer),
        };
    }

    private sealed class Image(Handlers handlers, MachineStep step) : IMachineImage
    {
        public void WriteTo(Stream target)
        {
            var state = new StreamedState(handlers.Bytes.Format!, step.State, handlers.State);
            if (handlers.Checks.Refusal(state.DifferenceOnReading()) is { } reason)
                throw new UnrestorableStateException(reason);
            state.WriteTo(target);
            step.Agenda.WriteTo(target);
        }
    }
}
