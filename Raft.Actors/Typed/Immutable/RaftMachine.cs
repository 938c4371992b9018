using System.ComponentModel;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The base class of a replicated state machine. It owns an immutable state. The constructor registers a handler for
/// each command, query and effect. A command replaces <see cref="State"/>, starts timers and emits effects. If its
/// handler throws, none of this takes effect, and the caller gets the reason.
/// </summary>
/// <remarks>
/// Every node runs the handlers of commands, also again after a restart. So they may use only the state, the command
/// and <see cref="RaftMachine.Context"/>: no clock, no random numbers, no I/O. They run with the invariant culture.
/// </remarks>
/// <typeparam name="TState">
/// A primitive, an immutable record, a <see cref="RaftMap{TKey, TValue}"/> or another storable type.
/// </typeparam>
public abstract class RaftMachine<TState> : RaftMachine
    where TState : notnull
{
    /// <summary>Creates a state machine.</summary>
    /// <param name="initial">The state before the first command. It must be the same on all nodes, for ever.</param>
    /// <param name="json">Options with your converters and naming policy, or null. Use one static instance.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored. The message has the remedy.</exception>
    protected RaftMachine(TState initial, JsonSerializerOptions? json = null)
        : base(initial, typeof(TState), json)
    {
    }

    /// <summary>The state. Commands and queries can read it, and commands can replace it.</summary>
    /// <exception cref="InvalidOperationException">Other code uses it, such as the handler of an effect.</exception>
    protected TState State
    {
        get => (TState)HandlerScope.ToRead(Core).State;
        set => HandlerScope.ToChange(Core).State = value ?? throw new ArgumentNullException(nameof(value));
    }
}

/// <summary>The part of a <see cref="RaftMachine{TState}"/> that does not depend on the type of its state.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class RaftMachine : IObjectMachine
{
    private long? _size = 0;
    private long _measured = -1;

    private protected RaftMachine(object initial, Type state, JsonSerializerOptions? json)
    {
        ArgumentNullException.ThrowIfNull(initial);
        Handlers.CheckFields(GetType());
        Core = new MachineCore(new Handlers(TypedBytes.ForStorable(json), state), initial);
    }

    internal MachineCore Core { get; }

    /// <summary>The present command's position in the log, its time, and its GUIDs.</summary>
    protected CommandContext Context => HandlerScope.ToChange(Core).Context;

    /// <summary>
    /// The approximate size of the state in bytes, such as <c>State.Count * 200L</c>. Without it,
    /// <c>raft.max-state-size</c> has no effect. The node reads it often, so it must be fast.
    /// </summary>
    protected virtual long? EstimatedBytes => null;

    // A leader asks for each new command, and the state changes only with each batch.
    private long? Size => _measured == Core.Steps ? _size : Measure();

    MachineAbilities IStateMachine.Abilities => new()
    {
        Hashed = this is IHashedState own ? new ScopedHash(Core, own) : null,
        Immutable = this is IHashedState || StorableTypes.HasHashTable(Core.Handlers.State) ? null : new JsonHash(Core),
        ChecksSnapshots = () => true,
        Rehearsal = Core,
        Agenda = new AppliedAgenda(Core),
        Configure = members => Core.Records = members.LibraryLevel >= Protocol.FeatureLevel.Records,
        Copies = 2,
    };

    TypedBytes IObjectMachine.Bytes => Core.Handlers.Bytes;

    object IObjectMachine.State => Core.Last.State;

    bool IObjectMachine.HasSize => Size is not null;

    long IStateMachine.StateBytes => Size ?? 0;

    int IStateMachine.Level => Core.Handlers.Level;

    /// <summary>Registers the handler of a command: <c>Command((Deposit deposit) =&gt; …)</c>.</summary>
    /// <param name="handler">
    /// Returns the reply. Throw a <see cref="CommandFailedException"/> to reject the command.
    /// </param>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or has a handler already.</exception>
    protected void Command<TCommand, TReply>(Func<TCommand, TReply> handler)
        where TCommand : IRaftCommand<TReply> =>
        Core.Handlers.AddCommand(new(typeof(TCommand), typeof(TReply), command => handler((TCommand)command)));

    /// <summary>Registers the handler of a command whose reply has no value.</summary>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or has a handler already.</exception>
    protected void Command<TCommand>(Action<TCommand> handler)
        where TCommand : IRaftCommand
    {
        Handlers.CheckIsNotAsync(handler, typeof(TCommand));
        Command((TCommand command) =>
        {
            handler(command);
            return default(RaftDone);
        });
    }

    /// <summary>Registers the handler of a query: <c>Query((BalanceOf query) =&gt; …)</c>.</summary>
    /// <param name="handler">Returns the reply.</param>
    /// <param name="inBackground">
    /// Whether the handler runs on another thread, so that a slow query delays nothing.
    /// </param>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or has a handler already.</exception>
    protected void Query<TQuery, TReply>(Func<TQuery, TReply> handler, bool inBackground = false)
        where TQuery : IRaftQuery<TReply> =>
        Core.Handlers.AddQuery(new(typeof(TQuery), typeof(TReply), query => handler((TQuery)query), inBackground));

    /// <summary>
    /// Registers the handler of an effect. The leader runs it after the commit, at least once: if it throws, it runs
    /// again after a pause. It can use services and I/O, but not the state.
    /// </summary>
    /// <param name="handler">Returns a command with the result, which is applied once; or null.</param>
    /// <param name="concurrency">The most effects of this type that run at a time, 1 to 1,024.</param>
    /// <param name="timeout">The time after which an attempt has failed: 30 s by default, at most a day.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or has a handler already.</exception>
    protected void Effect<TEffect>(
        Func<TEffect, RaftEffectRun, Task<IAnyRaftCommand?>> handler, int concurrency = 16, TimeSpan? timeout = null)
        where TEffect : IRaftEffect => Core.Handlers.AddEffect(new(
            typeof(TEffect), (effect, run) => handler((TEffect)effect, run), concurrency,
            timeout ?? TimeSpan.FromSeconds(30)));

    /// <summary>
    /// Registers what follows when an operator gives up an effect:
    /// <c>OnGivenUp((Ship ship, RaftFailure _) =&gt; new NotShipped(ship.Parcel))</c>. Without a handler, the effect is
    /// listed as an unhandled failure. An attempt may have done its work, or may still be running.
    /// </summary>
    /// <typeparam name="TEffect">The effect, or a base type such as <see cref="IRaftEffect"/>.</typeparam>
    /// <param name="handler">
    /// Returns a command, which is applied once, with the order; or null if nothing has to be done. It runs only on
    /// the leader, and can read the state.
    /// </param>
    /// <exception cref="InvalidOperationException">The type has such a handler already.</exception>
    protected void OnGivenUp<TEffect>(Func<TEffect, RaftFailure, IAnyRaftCommand?> handler)
        where TEffect : IRaftEffect => Core.Handlers.Failures.Add(isEffect: true, handler);

    /// <summary>
    /// Registers what follows when the command of a timer, or one that an effect has returned, fails. Without a
    /// handler, it is listed as an unhandled failure. A client's command never comes here: the client gets the reason.
    /// </summary>
    /// <typeparam name="TCommand">The command, or a base type such as <see cref="IAnyRaftCommand"/>.</typeparam>
    /// <param name="handler">
    /// Returns a command, which is applied once in place of the failed one; or null if nothing has to be done. It runs
    /// only on the leader, and can read the state.
    /// </param>
    /// <exception cref="InvalidOperationException">The type has such a handler already.</exception>
    protected void OnFailed<TCommand>(Func<TCommand, RaftFailure, IAnyRaftCommand?> handler)
        where TCommand : IAnyRaftCommand => Core.Handlers.Failures.Add(isEffect: false, handler);

    /// <summary>Applies a command once, after a delay. It replaces a timer with the same name.</summary>
    /// <param name="name">The timer's name, with at most 256 characters.</param>
    /// <param name="delay">The delay by the cluster's clock, which stands still without a leader.</param>
    /// <param name="command">The command.</param>
    /// <exception cref="CommandFailedException">
    /// The group has 1,000,000 timers already, or 256 MiB of timers and effects.
    /// </exception>
    protected void StartTimer(string name, TimeSpan delay, IAnyRaftCommand command)
    {
        var scope = HandlerScope.ToChange(Core);
        if (delay == Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(nameof(delay), "A timer must end. Use CancelTimer for none");
        var dueMs = scope.Context.ClockMs + (long)Math.Ceiling(Math.Max(0, delay.TotalMilliseconds));
        scope.Agenda = scope.Agenda.With(new PendingTimer(name, dueMs, Core.Handlers.WriteCommand(command)));
    }

    /// <summary>
    /// Applies a command once, when the clocks of a majority have reached a time. Restarts and elections before
    /// then do not delay it. It replaces a timer with the same name.
    /// </summary>
    /// <param name="name">The timer's name, with at most 256 characters.</param>
    /// <param name="due">The time. If it has passed, the timer fires at once.</param>
    /// <param name="command">The command.</param>
    /// <exception cref="CommandFailedException">
    /// The group has 1,000,000 timers already, or 256 MiB of timers and effects.
    /// </exception>
    protected void StartTimerAt(string name, DateTimeOffset due, IAnyRaftCommand command)
    {
        var scope = HandlerScope.ToChange(Core);
        scope.StampTime();
        var dueMs = due.ToUnixTimeMilliseconds() + (due.UtcTicks % TimeSpan.TicksPerMillisecond == 0 ? 0 : 1);
        var timer = new PendingTimer(name, dueMs, Core.Handlers.WriteCommand(command), IsUtc: true);
        scope.Agenda = scope.Agenda.With(timer);
    }

    /// <summary>Cancels a timer, if it exists. Its command is then never applied.</summary>
    protected void CancelTimer(string name)
    {
        var scope = HandlerScope.ToChange(Core);
        scope.Agenda = scope.Agenda.WithoutTimer(name);
    }

    /// <summary>Lets the handler of an effect run after the present command is committed.</summary>
    /// <exception cref="CommandFailedException">
    /// The group has 100,000 pending effects already, or 256 MiB of timers and effects.
    /// </exception>
    protected void Emit(IRaftEffect effect)
    {
        var scope = HandlerScope.ToChange(Core);
        scope.Agenda = scope.Agenda.With(new PendingEffect(scope.NextEffect(), Core.Handlers.WriteEffect(effect)));
    }

    /// <summary>
    /// Whether a command can make the state larger. The leader refuses such commands when the state has reached
    /// <c>raft.max-state-size</c>.
    /// </summary>
    protected virtual bool MayGrow(IAnyRaftCommand command) => true;

    void IObjectMachine.Start(Action<string> warn)
    {
        Core.Handlers.Close(warn);
        Core.Warn = warn;
    }

    (object? Command, object? Answer) IObjectMachine.Read(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> answer) =>
        Core.Handlers.ReadCommand(command) is ({ } handler, var read)
            ? (read.Value, Core.Handlers.Bytes.ReadAnswer(answer, handler.Reply).Value ?? default(RaftDone))
            : default;

    int IStateMachine.LevelOf(ReadOnlyMemory<byte> command) => TypedBytes.LevelIn(MachineEntry.Read(command).Command);

    bool IStateMachine.MayGrow(ReadOnlyMemory<byte> command) =>
        Core.Handlers.ReadCommand(command).Read.Value is IAnyRaftCommand known
        && Core.Look(nameof(MayGrow), known, MayGrow, true);

    ReadOnlyMemory<byte> IStateMachine.Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
        Core.Apply(context, command);

    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query) => Core.Query(Core.Last, query);

    Func<ReadOnlyMemory<byte>>? IStateMachine.QueryInBackground(ReadOnlyMemory<byte> query) =>
        Core.Handlers.OfQuery(query) is { InBackground: true } && Core.Last is var now
            ? () => Core.Query(now, query)
            : null;

    IMachineImage IStateMachine.Capture() => Core.Capture();

    void IStateMachine.Restore(Stream image) => Core.Restore(image);

    private long? Measure()
    {
        _measured = Core.Steps;
        return _size = Core.Look(nameof(EstimatedBytes), this, static own => own.EstimatedBytes, _size);
    }

    /// <summary>Version 0.4.0 hashes only the state, so timers and effects count only from their level on.</summary>
    private sealed class JsonHash(MachineCore core) : IImmutableState
    {
        public Func<(ulong Hash, long Bytes)> CaptureHash()
        {
            var (state, agenda) = (core.Last.State, core.Records ? core.Last.Agenda : Agenda.Empty);
            var (handlers, isInvariant) = (core.Handlers, core.Records);
            return () =>
            {
                var own = new StreamedState(handlers.Bytes.Format!, state, handlers.State, isInvariant).Digest;
                var pending = AgendaHash.Of(agenda, core.Handlers);
                return (own.Hash + pending.Hash, own.Bytes + pending.Bytes);
            };
        }
    }

    private sealed class ScopedHash(MachineCore core, IHashedState machine) : IHashedState
    {
        public ulong StateHash => core.Look(nameof(StateHash), machine, static own => own.StateHash, 0UL)
            + (core.Records ? core.Last.Agenda.Outline : 0);
    }
}
