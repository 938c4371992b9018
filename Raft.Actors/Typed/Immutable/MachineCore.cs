namespace Raft.Actors.Machines;

/// <summary>All that a <see cref="RaftMachine{TState}"/> is after an entry, and what the entry has done.</summary>
internal sealed record MachineStep(object State, PendingWork PendingWork)
{
    /// <summary>The command that has succeeded, or null.</summary>
    public IAnyRaftCommand? Command { get; init; }

    public ReadOnlyMemory<byte> CommandBytes { get; init; }

    public object? Reply { get; init; }

    public ReadOnlyMemory<byte> ReplyBytes { get; init; }

    /// <summary>For tables: the rows that the entry has changed, or null. A feed gets them as the reply.</summary>
    public IChangedRows? Rows { get; init; }

    /// <summary>What its command has allocated on this node: see <see cref="StepBudget"/>.</summary>
    public long AllocatedBytes { get; init; }

    /// <summary>The reason if the command has failed, or null.</summary>
    public string? Failure { get; init; }

    /// <summary>The time of day and the seed that the command has used, or null.</summary>
    public Stamp? Stamp { get; init; }

    /// <summary>The effect that an operator has retried or given up, or null.</summary>
    public EffectId? Ordered { get; init; }

    /// <summary>Whether the command's handler has emitted an effect on this node.</summary>
    public bool HasEmitted { get; init; }

    /// <summary>How these effects differ from those that the entry has recorded, or null.</summary>
    public string? Disagreement { get; init; }

    /// <summary>Whether the failure is no outcome of the command, which its client can send again.</summary>
    public bool IsDeferred { get; init; }
}

/// <summary>
/// Runs the handlers of a <see cref="RaftMachine{TState}"/>. An entry is a function from one immutable step to the
/// next. So the leader can compute the steps before the commit, and only adopts them afterwards.
/// </summary>
internal sealed class MachineCore(Handlers handlers, object initial) : IRehearsal
{
    private const int MaxReasonLength = 1000;
    private const long PostponeMs = 10_000;

    private readonly RehearsedSteps _rehearsed = new();
    private readonly MachineStep _empty = new(initial, PendingWork.Empty);

    public Handlers Handlers => handlers;

    public StepBudget Budget { get; set; } = StepBudget.Unlimited;

    /// <summary>Logs the first exception of <see cref="Look"/>.</summary>
    public Action<string>? Warn { get; set; }

    /// <summary>The attempts of the effects while this node runs them, or null.</summary>
    public EffectAttempts? Attempts { get; set; }

    /// <summary>The name of the group, for the ids of effects.</summary>
    public string Group { get; set; } = "";

    /// <summary>Whether the applied log has the level <see cref="Protocol.FeatureLevel.Records"/>.</summary>
    public bool Records { get; set; }

    /// <summary>The step of the last applied entry.</summary>
    public MachineStep Last
    {
        get;
        private set => (field, Steps) = (value, Steps + 1);
    } = new(initial, PendingWork.Empty);

    /// <summary>How often <see cref="Last"/> has changed.</summary>
    public long Steps { get; private set; }

    /// <summary>The step before the first entry.</summary>
    public MachineStep Initial => _empty;

    /// <summary>The step that the next rehearsed entry follows.</summary>
    public MachineStep Ahead => _rehearsed.Latest ?? Last;

    /// <summary>Continues from a step that none of its entries has made, such as a converted one.</summary>
    public void Adopt(MachineStep step)
    {
        Begin();
        Last = step;
    }

    public void Begin() => _rehearsed.Clear();

    public Rehearsed Rehearse(
        CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader = null)
    {
        var (entry, step, thrown) = isInLog
            ? new Drafted(default, Replay(Ahead, context, command, leader?.Records ?? Records))
            : new EntryDraft(this, Ahead, context, leader).Of(MachineEntry.Read(command));
        _rehearsed.Add(context, step, Budget.MostBytes());
        var bug = thrown is CommandFailedException ? null : thrown;
        return new Rehearsed(isInLog ? command : entry.Write(), step.ReplyBytes, step.Failure, bug, step.IsDeferred);
    }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        Last = _rehearsed.Take(context) ?? Replay(Last, context, command, Records);
        return Last.Failure is { } reason
            ? throw new CommandFailedException(reason) { IsTemporary = Last.IsDeferred }
            : Last.ReplyBytes;
    }

    /// <summary>Answers a query from a step. It is thread-safe.</summary>
    public ReadOnlyMemory<byte> Query(MachineStep step, ReadOnlyMemory<byte> query)
    {
        if (EffectAttempts.IsQuery(query))
            return Attempts?.Answer(query) ?? TypedBytes.Refusal("this node runs no effects");
        if (handlers.OfQuery(query) is not { } handler)
            return TypedBytes.Refusal($"the state machine has no handler for the query '{TypedBytes.NameIn(query)}'");
        using var scope = new HandlerScope(this, step.State, step.PendingWork, null) { IsQuery = true };
        var read = handlers.Bytes.Read(query, handler.Type);
        return read.Value is { } known
            ? handlers.Bytes.WriteJson(handler.Run(known), handler.Reply, Purpose.Answer)
            : TypedBytes.Refusal(read.Problem);
    }

    /// <summary>Calls a member of the user that reads the state. Its exception would stop all nodes.</summary>
    public TResult Look<T, TResult>(string member, T argument, Func<T, TResult> look, TResult otherwise)
    {
        using var scope = new HandlerScope(this, Last.State, Last.PendingWork, null);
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

    public IMachineImage Capture() => new Image(handlers, Last, Records);

    /// <summary>The image that a converted step will have after its activation.</summary>
    public IMachineImage ImageOf(MachineStep step) => new Image(handlers, step, isInvariant: true);

    public void Restore(Stream image)
    {
        Begin();
        Last = _empty;                          // so that the old and the new state are not in memory together
        var read = StreamedState.Read(handlers.Bytes, image, handlers.State);
        Last = new MachineStep(read.Value ?? throw read.UnreadableState(), PendingWork.ReadFrom(image));
    }

    public static string Short(string reason) =>
        reason.Length > MaxReasonLength ? $"{reason[..MaxReasonLength]}…" : reason;

    /// <summary>A timer and an effect end with their entry, also if its command fails.</summary>
    public MachineStep Next(
        MachineStep before, CommandContext context, MachineEntry entry, bool isInLog, out Exception? thrown,
        ILeaderInputs? leader = null)
    {
        thrown = null;
        if (entry.Cause is EntryCause.ResetTime or EntryCause.Dismiss)
            return AdminRequests.Apply(before, entry);
        var (work, command) = entry.Cause switch
        {
            EntryCause.Client or EntryCause.Deferred => (before.PendingWork, entry.Command),
            EntryCause.Timer when before.PendingWork.TimerOf(entry.Timer) is { } timer =>
                (before.PendingWork.WithoutTimer(timer.Name), entry.Command.IsEmpty ? timer.Command : entry.Command),
            EntryCause.Postponed when before.PendingWork.TimerOf(entry.Timer) is { } timer =>
                (before.PendingWork.With(
                    timer with { DueMs = context.ClockMs + PostponeMs, IsUtc = false }), entry.Command),
            EntryCause.Timer => throw new InvalidDataException(
                $"the timer '{entry.Timer}' has fired, but this node has not started it. "
                + IStateMachine.WhyNotRepeatable),
            EntryCause.Effect => (before.PendingWork.WithoutEffect(entry.Effect), entry.Command),
            _ => (before.PendingWork, default),
        };
        work = work.At(entry.Stamp?.UtcMs ?? 0);
        if (entry.Unhandled is { } unhandled)
            work = work with { Failures = work.Failures.With(unhandled) };
        var failure = TypedBytes.ReasonIn(command);
        try
        {
            if (failure is null && (entry.Cause == EntryCause.Client || !command.IsEmpty))
                return Run(before.State, work, context, entry with { Command = command }, isInLog, leader);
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

        return new MachineStep(before.State, work)
        {
            Failure = failure,
            Ordered = entry.Operator is null ? null : entry.Effect,
            IsDeferred = entry.Cause == EntryCause.Deferred,
        };
    }

    /// <summary>Applies an entry of the log. From the level for records on, its record has all effects.</summary>
    private MachineStep Replay(MachineStep before, CommandContext context, ReadOnlyMemory<byte> payload, bool records)
    {
        var entry = MachineEntry.Read(payload);
        var step = Next(before, context, entry, isInLog: true, out _);
        return !entry.Effects.IsEmpty || (records && step.HasEmitted)
            ? RecordedEffects.Adopt(step, context.Index, entry.Effects, handlers)
            : step;
    }

    private MachineStep Run(
        object state, PendingWork work, CommandContext context, MachineEntry entry, bool isInLog, ILeaderInputs? leader)
    {
        using var scope = new HandlerScope(this, state, work, context) { Stamp = entry.Stamp, Leader = leader };
        if (handlers.Host is { } tables)
            return tables.Run(scope, entry);
        var allocatedBefore = Budget.Allocated();
        var command = entry.Command;
        var (handler, read) = handlers.ReadCommand(command);
        if (read.Value is not IAnyRaftCommand known)
            return !isInLog ? throw new CommandFailedException($"the leader cannot read the command: {read.Problem}")
                : read.IsUnknown ? throw read.UnreadableCommand()
                : new MachineStep(state, work) { ReplyBytes = TypedBytes.Refusal(read.Problem) };
        var reply = handler!.Run(known);
        if (scope.Missing is { } caught)
            throw caught;
        return new MachineStep(scope.State, scope.PendingWork.At(scope.Stamp?.UtcMs ?? 0))
        {
            AllocatedBytes = Budget.Allocated() - allocatedBefore,
            Stamp = scope.Stamp,
            HasEmitted = scope.PendingWork.Effects != work.Effects,
            Ordered = entry.Operator is null ? null : entry.Effect,
            Command = known,
            CommandBytes = command,
            Reply = reply,
            ReplyBytes = handlers.Bytes.WriteJson(reply, handler.Reply, Purpose.Answer),
        };
    }

    private sealed class Image(Handlers handlers, MachineStep step, bool isInvariant) : IMachineImage
    {
        public void WriteTo(Stream target)
        {
            // Only a replay of their entry by the right release can bring these back.
            if (step.PendingWork.Unknown > 0)
                throw new UnrestorableStateException(
                    "it would lack pending effects that this release cannot reproduce. Let them end on a node that "
                    + "knows them, or give them up");
            var state = new StreamedState(handlers.Bytes.Format!, step.State, handlers.State, isInvariant);
            if (handlers.Checks.Refusal(state.DifferenceOnReading()) is { } reason)
                throw new UnrestorableStateException(reason);
            state.WriteTo(target);
            step.PendingWork.WriteTo(target);
        }
    }
}
