namespace Raft.Actors.Machines;

/// <summary>
/// The handlers for effects that were given up, and for failed commands that no client waits for. Only a leader calls
/// them, and puts their command into the entry. So a release can add or change one, and old entries replay as before.
/// </summary>
internal sealed class FailureHandlers(Handlers handlers)
{
    private readonly List<(Type Type, bool IsEffect, Func<object, RaftFailure, IAnyRaftCommand?> Run)> _all = [];

    /// <summary>The failure with which an entry ends a timer or an effect, or null.</summary>
    /// <param name="before">The pending work before the entry.</param>
    /// <param name="entry">The entry as it was proposed.</param>
    /// <param name="reason">Why its command has failed, or null.</param>
    /// <param name="index">Its position.</param>
    /// <param name="group">The name of the group.</param>
    public static (UnhandledFailure Failure, ReadOnlyMemory<byte> Subject)? In(
        PendingWork before, MachineEntry entry, string? reason, long index, string group)
    {
        return entry.Cause switch
        {
            EntryCause.Timer when reason is not null =>
                Of(FailureKind.Timer, entry.Timer, before.TimerOf(entry.Timer)!.Command, reason),
            EntryCause.Effect when entry.Operator is { } user => Of(
                FailureKind.GivenUp, entry.Effect.In(group), before.EffectOf(entry.Effect)!.Effect,
                $"{user} has given it up"),
            EntryCause.Effect when reason is not null =>
                Of(FailureKind.Result, entry.Effect.In(group), entry.Command, reason),
            _ => null,
        };

        (UnhandledFailure, ReadOnlyMemory<byte>) Of(
            FailureKind kind, string name, ReadOnlyMemory<byte> subject, string why) =>
            (new UnhandledFailure(index, kind, name, TypedBytes.NameIn(subject) ?? "", why), subject);
    }

    public bool HasOneFor(Type command) => _all.Exists(one => !one.IsEffect && one.Type.IsAssignableFrom(command));

    public void Add<T>(bool isEffect, Func<T, RaftFailure, IAnyRaftCommand?> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        handlers.CheckIsOpen();
        if (_all.Exists(known => known.Type == typeof(T) && known.IsEffect == isEffect))
            throw new InvalidOperationException($"{typeof(T).Name} has a handler for its failure already");
        _all.Add((typeof(T), isEffect, (failed, failure) => handler((T)failed, failure)));
    }

    /// <summary>
    /// Returns the call of the handler for a failure, or null. One for the type itself comes before those for its base
    /// types, and these come in the order of their registration.
    /// </summary>
    public Func<IAnyRaftCommand?>? For(UnhandledFailure failure, ReadOnlyMemory<byte> subject)
    {
        var isEffect = failure.Kind == FailureKind.GivenUp;
        var failed = _all.Count == 0 ? null
            : !isEffect ? handlers.ReadCommand(subject).Read.Value
            : handlers.OfEffect(failure.Type) is { } effect
                ? handlers.Read(MessageKind.Effect, subject, effect.Type).Value
            : null;
        return _all.Where(one => one.IsEffect == isEffect && one.Type.IsInstanceOfType(failed))
            .OrderBy(one => one.Type != failed!.GetType()).FirstOrDefault().Run is { } run
            ? () => run(failed!, new RaftFailure(failure.Name, failure.Reason))
            : null;
    }
}
