namespace Raft.Actors.Machines;

/// <summary>A message in the form of a later version.</summary>
/// <param name="Bytes">The message.</param>
/// <param name="Reply">Converts the bytes of its reply back, or null if they stay as they are.</param>
internal readonly record struct Converted(
    ReadOnlyMemory<byte> Bytes, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>>? Reply);

/// <summary>
/// One class in the succession of a machine, and the conversion from the class before it. The bytes of a message name
/// its type but not the version of its sender. So a stored name must have one shape in all versions, which the
/// constructor checks. No message can then be read in the wrong shape.
/// </summary>
internal sealed class MachineClass
{
    private readonly Dictionary<(MessageKind, string), HandledType> _handled;
    private readonly Dictionary<(MessageKind, string), (MessageConverter Message, MessageConverter? Reply)> _ways = [];

    /// <exception cref="InvalidOperationException">The two classes do not fit. The message has the remedy.</exception>
    public MachineClass(IImmutableMachine machine)
    {
        (Machine, _handled) = (machine, machine.Core.Handlers.All.ToDictionary(one => (one.Kind, one.Name)));
        if (machine.Succession is not { } succession)
            return;
        Previous = new MachineClass(succession.Previous);
        if (Number <= Previous.HighestNumber)
            throw new InvalidOperationException(
                $"{Name} needs a version above {Previous.HighestNumber}, which its predecessor has used already");
        if (Format != Previous.Format)
            throw new InvalidOperationException(
                $"{Name} and its predecessor must have the same JsonSerializerOptions, because a client writes the "
                + "types of both. Pass one instance to both classes, with the converters of both");
        for (var earlier = Previous; earlier is not null; earlier = earlier.Previous)
            CheckSharedNames(earlier);
        foreach (var converter in succession.Close().Values)
            Add(converter);
    }

    public IImmutableMachine Machine { get; }

    public MachineCore Core => Machine.Core;

    public MachineClass? Previous { get; }

    /// <summary>The version with which the class begins.</summary>
    public int Number => Machine.FirstVersion;

    /// <summary>The latest version of the class, with what it has added by <c>Version</c> and <c>[Since]</c>.</summary>
    public int HighestNumber => Math.Max(Number, Core.Handlers.Level - TypedBytes.LevelBase);

    private string Name => Machine.GetType().Name;

    private JsonFormat Format => Core.Handlers.Bytes.Format!;

    public bool Handles(MessageKind kind, string name) => _handled.ContainsKey((kind, name));

    /// <summary>Converts a state of the previous version.</summary>
    /// <exception cref="InvalidOperationException">The user's function has failed.</exception>
    public object ConvertState(object old)
    {
        // So a new group has the same state whether or not its nodes still have the previous class.
        if (ValueComparer.AreIdentical(old, Previous!.Core.Initial.State))
            return Core.Initial.State;
        return RunOnState(old);
    }

    /// <summary>
    /// A state that equals the initial one is not converted, although commands may have brought it back there. So this
    /// refuses to activate a used group if that would make a difference.
    /// </summary>
    /// <exception cref="InvalidOperationException">It would make a difference.</exception>
    public void CheckUsedState(object old)
    {
        if (ValueComparer.AreIdentical(old, Previous!.Core.Initial.State)
            && !ValueComparer.AreIdentical(RunOnState(old), Core.Initial.State))
            throw new InvalidOperationException(
                $"the state equals the initial one of version {Previous.Number}, so it would become the initial one of "
                + $"version {Number}, but the conversion gives another. Make these two agree, or activate the version "
                + "after the next change of the state");
    }

    /// <summary>Converts a state of the previous version. Its timers keep their times, and effects their ids.</summary>
    /// <exception cref="InvalidOperationException">Something cannot be converted. The message names it.</exception>
    public MachineStep Convert(MachineStep old)
    {
        var (state, work) = (ConvertState(old.State), old.PendingWork);
        using var scope = new StateScope(Core.Handlers, state, work, null);
        foreach (var timer in old.PendingWork.Timers.Concat(old.PendingWork.UtcTimers).Where(one => IsOld(one.Command)))
            work = Run($"the timer '{timer.Name}'", () =>
                work.With(timer with { Command = Convert(MessageKind.Command, timer.Command).Bytes }));
        foreach (var effect in old.PendingWork.Effects.Where(one => IsOld(one.Effect, MessageKind.Effect)))
            work = Run($"an effect of entry {effect.Id.Index}", () => work.WithoutEffect(effect.Id)
                .With(effect with { Effect = Convert(MessageKind.Effect, effect.Effect).Bytes }));
        return new MachineStep(state, work);

        bool IsOld(ReadOnlyMemory<byte> message, MessageKind kind = MessageKind.Command) =>
            TypedBytes.NameIn(message) is { } name && !Handles(kind, name);
    }

    /// <summary>
    /// Reads all pending timers and effects. Those that keep their stored name are not converted, and one that this
    /// class cannot read would fail only when it is due, long after the last chance to roll back.
    /// </summary>
    /// <exception cref="InvalidOperationException">One cannot be read. The message names it.</exception>
    public void CheckPending(PendingWork work)
    {
        foreach (var timer in work.Timers.Concat(work.UtcTimers))
        {
            if (ProblemOf(MessageKind.Command, timer.Command) is { } problem)
                throw Unreadable($"the timer '{timer.Name}'", problem);
        }

        foreach (var effect in work.Effects)
        {
            if (ProblemOf(MessageKind.Effect, effect.Effect) is { } problem)
                throw Unreadable($"an effect of entry {effect.Id.Index}", problem);
        }

        string? ProblemOf(MessageKind kind, ReadOnlyMemory<byte> message) =>
            TypedBytes.NameIn(message) is { } name && _handled.TryGetValue((kind, name), out var handled)
            && Core.Handlers.Bytes.ReadStored(message, handled.Type) is { Value: null } read ? read.Problem : null;

        InvalidOperationException Unreadable(string what, string problem) => new(
            $"version {Number} cannot read {what}: {problem.TrimEnd('.')}. Give its type a new Version, and add a "
            + "conversion");
    }

    /// <summary>Converts a message of any earlier version. The caller has opened the scope with the state.</summary>
    /// <exception cref="Exception">There is no conversion, or the user's function has failed.</exception>
    public Converted Convert(MessageKind kind, ReadOnlyMemory<byte> message)
    {
        var name = TypedBytes.NameIn(message) ?? "";
        if (Handles(kind, name))
            return new(message, null);
        var earlier = Previous?.Previous is null ? new(message, null) : Previous.Convert(kind, message);
        name = TypedBytes.NameIn(earlier.Bytes) ?? "";
        if (Handles(kind, name))
            return earlier;
        if (!_ways.TryGetValue((kind, name), out var way))
            throw new InvalidOperationException(
                $"version {Number} has neither a handler nor a conversion for '{name}'");
        var bytes = Core.Handlers.Bytes;
        var read = bytes.ReadStored(earlier.Bytes, way.Message.From);
        var value = way.Message.Run(read.Value ?? throw new InvalidOperationException(read.Problem)) ?? throw IsNull();
        return new(bytes.WriteJson(value, way.Message.To, Purpose.Command), way.Reply is null ? earlier.Reply : Back);

        ReadOnlyMemory<byte> Back(ReadOnlyMemory<byte> reply)
        {
            var given = way.Reply.Run(bytes.ReadAnswer(reply, way.Reply.From).Value!);
            var written = bytes.WriteJson(given, way.Reply.To, Purpose.Answer);
            return earlier.Reply?.Invoke(written) ?? written;
        }
    }

    private static InvalidOperationException IsNull() => new("the conversion has returned null");

    private static T Run<T>(string what, Func<T> convert)
    {
        try
        {
            return convert();
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            throw new InvalidOperationException($"{what} cannot be converted: {broken.Message.TrimEnd('.')}", broken);
        }
    }

    private object RunOnState(object old)
    {
        using var scope = new StateScope(Previous!.Core.Handlers, old, PendingWork.Empty, null);
        return Run("the state", () => Machine.Succession!.State(old) ?? throw IsNull());
    }

    private void CheckSharedNames(MachineClass earlier)
    {
        var shape = new StoredShape(Format, earlier.HighestNumber);
        foreach (var (key, own) in _handled)
        {
            if (earlier._handled.TryGetValue(key, out var old)
                && (shape.Difference(old.Type, own.Type) ?? shape.Difference(old.Reply, own.Reply)) is { } found)
                throw new InvalidOperationException(
                    $"'{own.Name}' has another shape than in version {earlier.Number}: {found}. Set Version = {Number} "
                    + $"in the [RaftType] of {own.Type.Name}, and add a conversion for the old type");
        }
    }

    private void Add(MessageConverter converter)
    {
        var olds = Previous!._handled.Values.Where(one => one.Type == converter.From).ToList();
        if (olds.Count == 0)
            throw new InvalidOperationException(
                $"{converter.From.FullName} has a conversion, but version {Previous.Number} has no handler for it");
        foreach (var old in olds)
        {
            if (Handles(old.Kind, old.Name))
                throw new InvalidOperationException(
                    $"'{old.Name}' has a conversion, but also a handler in {Name}, so an old message would look like a "
                    + $"new one. Set Version = {Number} in the [RaftType] of the new type, or remove the conversion");
            var next = _handled.Values.FirstOrDefault(one => one.Kind == old.Kind && one.Type == converter.To)
                ?? throw new InvalidOperationException(
                    $"{old.Type.Name} is converted to {converter.To.FullName}, for which {Name} has no such handler");
            _ways.Add((old.Kind, old.Name), (converter, ReplyOf(converter, old, next)));
        }
    }

    private MessageConverter? ReplyOf(MessageConverter converter, HandledType old, HandledType next)
    {
        if (converter.Reply is { } given && given.From == next.Reply && given.To == old.Reply)
            return given;
        if (converter.Reply is null)
        {
            if (new StoredShape(Format, Previous!.HighestNumber).Difference(old.Reply, next.Reply) is null)
                return null;
            if (old.Reply == typeof(RaftDone))
                return new(next.Reply, old.Reply, _ => default(RaftDone), null);
        }

        throw new InvalidOperationException(
            $"The conversion of {old.Type.Name} needs a second function, which converts the reply from "
            + $"{TypeNames.Show(next.Reply)} back to the {TypeNames.Show(old.Reply)} of version {Previous!.Number}");
    }
}
