namespace Raft.Actors.Machines;

/// <summary>
/// Runs the handlers of a <see cref="RaftMachine{TState}"/>. An entry is a function from one immutable step to the
/// next. So the leader can compute the steps before the commit, and only adopts them afterwards.
/// </summary>
internal sealed class MachineCore(Handlers handlers, object initial, Type stateType)
    : HandlerHost(handlers), IRehearsal, ICommandRunner<MachineStep>
{
    private readonly RehearsedSteps _rehearsed = new();
    private readonly MachineStep _empty = new(initial, PendingWork.Empty);

    public Type StateType => stateType;

    public StepBudget Budget { get; set; } = StepBudget.Unlimited;

    /// <summary>Whether the applied log has the level <see cref="Protocol.FeatureLevel.Records"/>.</summary>
    public bool Records { get; set; }

    /// <summary>The step of the last applied entry.</summary>
    public MachineStep Last
    {
        get;
        private set => (field, Steps) = (value, Steps + 1);
    } = new(initial, PendingWork.Empty);

    public override EntryStep Applied => Last;

    public override IFeedStep Shown => Last;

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
            ? new Drafted<MachineStep>(default, Replay(Ahead, context, command, leader?.Records ?? Records))
            : RecordedEffects.Record(
                new EntryDraft<MachineStep>(this, this, Ahead, context, leader).Of(MachineEntry.Read(command)),
                context.Index, leader, Handlers);
        _rehearsed.Add(context, step, Budget.MostBytes());
        var bug = EntryRules.FaultIn(thrown);
        return new Rehearsed(isInLog ? command : entry.Write(), step.ReplyBytes, step.Failure, bug, step.IsDeferred);
    }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        Last = _rehearsed.Take(context) ?? Replay(Last, context, command, Records);
        return Last.Failure is { } reason
            ? throw new CommandFailedException(reason) { IsTemporary = Last.IsDeferred, Kind = Last.FailureDetails }
            : Last.ReplyBytes;
    }

    /// <summary>Answers a query from a step. It is thread-safe.</summary>
    public ReadOnlyMemory<byte> Query(MachineStep step, ReadOnlyMemory<byte> query)
    {
        if (EffectAttempts.IsQuery(query) || Handlers.OfQuery(query) is not { } handler)
            return AnswerWithoutHandler(query);
        using var scope = new StateScope(Handlers, step.State, step.PendingWork, null) { IsQuery = true };
        var read = Handlers.Bytes.Read(query, handler.Type);
        return read.Value is { } known
            ? Handlers.Bytes.WriteJson(handler.Run(known), handler.Reply, Purpose.Answer)
            : TypedBytes.Refusal(read.Problem);
    }

    public IMachineImage Capture() => new Image(Handlers, stateType, Last, Records);

    /// <summary>The image that a converted step will have after its activation.</summary>
    public IMachineImage ImageOf(MachineStep step) => new Image(Handlers, stateType, step, isInvariant: true);

    public void Restore(Stream image)
    {
        Begin();
        Last = _empty;                          // so that the old and the new state are not in memory together
        var read = StreamedState.Read(Handlers.Bytes, image, stateType);
        Last = new MachineStep(read.Value ?? throw read.UnreadableState(), PendingWork.ReadFrom(image));
    }

    /// <summary>Applies an entry of the log. From the level for records on, its record has all effects.</summary>
    private MachineStep Replay(MachineStep before, CommandContext context, ReadOnlyMemory<byte> payload, bool records)
    {
        var entry = MachineEntry.Read(payload);
        var step = this.Next(before, context, entry, isInLog: true, out _);
        return !entry.Effects.IsEmpty || (records && step.HasEmitted)
            ? RecordedEffects.Adopt(step, context.Index, entry.Effects, Handlers)
            : step;
    }

    public HandlerScope ToRead(MachineStep step) => new StateScope(Handlers, step.State, step.PendingWork, null);

    protected override HandlerScope ToLook() => ToRead(Last);

    MachineStep ICommandRunner<MachineStep>.WithoutCommand(MachineStep before, PendingWork work) =>
        new(before.State, work);

    MachineStep ICommandRunner<MachineStep>.Run(
        MachineStep before, PendingWork work, CommandContext context, MachineEntry entry, bool isInLog,
        ILeaderInputs? leader)
    {
        using var scope = new StateScope(Handlers, before.State, work, context)
        {
            Stamp = entry.Stamp,
            Leader = leader,
            IsReplay = isInLog,
        };
        var allocatedBefore = Budget.Allocated();
        var command = entry.Command;
        var (handler, read) = Handlers.ReadCommand(command);
        if (read.Value is not IAnyRaftCommand known)
            return !isInLog
                ? throw new CommandFailedException($"the leader cannot read the command: {read.Problem}")
                {
                    Kind = null,
                }
                : read.IsUnknown ? throw read.UnreadableCommand()
                : new MachineStep(before.State, work) { ReplyBytes = TypedBytes.Refusal(read.Problem) };
        // A client of an earlier version does not check this.
        if (!isInLog && entry.Cause == EntryCause.Client && Handlers.Bytes.FaultsOf(known, command) is [var fault, ..])
            throw new CommandFailedException(fault.Problem) { Kind = Protocol.FailureDetails.Invalid };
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
            ReplyBytes = Handlers.Bytes.WriteJson(reply, handler.Reply, Purpose.Answer),
        };
    }

    private sealed class Image(Handlers handlers, Type type, MachineStep step, bool isInvariant) : IMachineImage
    {
        public void WriteTo(Stream target)
        {
            // Only a replay of their entry by the right release can bring these back.
            if (step.PendingWork.Unknown > 0)
                throw new UnrestorableStateException(
                    "it would lack pending effects that this release cannot reproduce. Let them end on a node that "
                    + "knows them, or give them up");
            var state = new StreamedState(handlers.Bytes.Format!, step.State, type, isInvariant);
            if (state.DifferenceOnReading() is { } reason)
                throw new UnrestorableStateException(reason);
            state.WriteTo(target);
            step.PendingWork.WriteTo(target);
        }
    }
}
