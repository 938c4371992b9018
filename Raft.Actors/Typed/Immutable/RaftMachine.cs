using System.Reflection;
using System.Runtime.CompilerServices;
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

    /// <summary>
    /// Declares this class the successor of the previous release's class, for a change that is not backward compatible.
    /// The old class keeps running everything until you activate this version, so you can roll back until then.
    /// Activation converts the state, and the pending timers and effects. A new group starts directly with this class.
    /// </summary>
    /// <param name="version">The version of this class. It must be above all that the old class uses.</param>
    /// <param name="previous">A new instance of the old class, which must behave exactly as it was released.</param>
    /// <param name="state">
    /// Converts the state. It runs on each node, on another thread, and must be deterministic. A state that still
    /// equals the old initial one becomes the initial state of this class instead.
    /// </param>
    /// <returns>The succession, to which you add the conversions of commands, queries and effects.</returns>
    /// <exception cref="InvalidOperationException">This class has a version already.</exception>
    protected RaftSuccession Succeeds<TOld>(int version, RaftMachine<TOld> previous, Func<TOld, TState> state)
        where TOld : notnull
    {
        ArgumentNullException.ThrowIfNull(previous);
        ArgumentNullException.ThrowIfNull(state);
        Succeeds(version);
        return Follow(new RaftSuccession(previous, old => state((TOld)old)));
    }
}

/// <summary>The part of a <see cref="RaftMachine{TState}"/> that does not depend on the type of its state.</summary>
public abstract class RaftMachine : IObjectMachine
{
    private readonly bool _hasEstimate;
    private long? _size = 0;
    private long _measured = -1;
    private bool _hasSuccessor;

    private protected RaftMachine(object initial, Type state, JsonSerializerOptions? json)
    {
        ArgumentNullException.ThrowIfNull(initial);
        Handlers.CheckFields(GetType());
        // F# makes every override public.
        _hasEstimate = GetType().GetProperties(BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.Public)
            .Any(own => own.Name == nameof(EstimatedBytes) && own.DeclaringType != typeof(RaftMachine));
        Core = new MachineCore(new Handlers(TypedBytes.ForStorable(json), state), initial);
    }

    /// <summary>Runs the handlers of this class. It has a state only while this class is the active one.</summary>
    internal MachineCore Core { get; }

    /// <summary>This class and its predecessors. The constructor must have ended.</summary>
    internal MachineVersions Versions => field ??= new MachineVersions(this);

    /// <summary>The version with which this class begins.</summary>
    internal int FirstVersion { get; private set; } = 1;

    /// <summary>How this class takes over from its predecessor; null if it has none in this release.</summary>
    internal RaftSuccession? Succession { get; private set; }

    /// <summary>The present command's position in the log, its time, and its GUIDs.</summary>
    protected CommandContext Context => HandlerScope.ToChange(Core).Context;

    /// <summary>
    /// The approximate size of the state in bytes, such as <c>State.Count * 200L</c>. Without it,
    /// <c>raft.max-state-size</c> has no effect. The node reads it often, so it must be fast.
    /// </summary>
    protected virtual long? EstimatedBytes => null;

    private RaftMachine Active => Versions.Current.Machine;

    // The node asks several times for each command.
    private long? Size => !_hasEstimate ? null : _measured == Core.Steps ? _size : Measure();

    MachineAbilities IStateMachine.Abilities => new()
    {
        Hashed = this is IHashedState ? new MachineHash(Versions) : null,
        Immutable = MachineHash.IsOfJson(this) ? new MachineHash(Versions) : null,
        HashLevel = new MachineHash(Versions).LevelOfActive,
        ChecksSnapshots = () => true,
        Rehearsal = Versions,
        Succession = Versions,
        PendingWork = new AppliedPendingWork(Versions),
        Configure = Versions.Configure,
        Copies = 2,
    };

    TypedBytes IObjectMachine.Bytes => Core.Handlers.Bytes;

    object IObjectMachine.State => Active.Core.Last.State;

    bool IObjectMachine.HasSize => Size is not null;

    long IStateMachine.StateBytes => Active.Size ?? 0;

    int IStateMachine.Level => Versions.Level;

    /// <summary>
    /// Use this overload once you have deleted the predecessor's class. It keeps this class's version number, so the
    /// call must stay for as long as the class does. A node whose data is from before the activation refuses to start.
    /// </summary>
    /// <param name="version">The version with which this class was activated, 2 to 1,000,000.</param>
    /// <exception cref="InvalidOperationException">This class has a version already.</exception>
    protected void Succeeds(int version)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 2);
        Core.Handlers.CheckIsOpen();
        FirstVersion = FirstVersion == 1
            ? TypeNames.Checked(version, GetType().Name)
            : throw new InvalidOperationException($"{GetType().Name} can succeed only one class");
    }

    /// <summary>Whether it honours <see cref="RaftOnceAttribute"/>.</summary>
    private protected virtual bool KeepsReceipts => false;

    /// <summary>Registers the handler of a command: <c>Command((Deposit deposit) =&gt; …)</c>.</summary>
    /// <param name="handler">
    /// Returns the reply. Throw a <see cref="CommandFailedException"/> to reject the command.
    /// </param>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or has a handler already.</exception>
    protected void Command<TCommand, TReply>(Func<TCommand, TReply> handler)
        where TCommand : IRaftCommand<TReply>
    {
        Core.Handlers.AddCommand(new(typeof(TCommand), typeof(TReply), command => handler((TCommand)command)));
        if (!KeepsReceipts && MemberMarks.WithInterfaces<RaftOnceAttribute>(typeof(TCommand)).Any())
            throw new InvalidOperationException(
                $"{typeof(TCommand).Name} has [RaftOnce], which works only in a RaftTableMachine. Remove it, and keep "
                + "the ids in your state");
    }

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
    /// Registers the handler of an effect that needs no result. The leader runs it after the commit, at least once: if
    /// it throws, it runs again after a pause. It can use services and I/O, but not the state.
    /// </summary>
    /// <param name="handler">
    /// Does the work. If its task does yield a command, as a <c>Task&lt;Paid&gt;</c> would, that is applied once.
    /// </param>
    /// <param name="concurrency">The most effects of this type that run at a time, 1 to 1,024.</param>
    /// <param name="timeout">The time after which an attempt has failed: 30 s by default, at most a day.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or has a handler already.</exception>
    [OverloadResolutionPriority(-1)]
    protected void Effect<TEffect>(
        Func<TEffect, RaftEffectRun, Task> handler, int concurrency = 16, TimeSpan? timeout = null)
        where TEffect : IRaftEffect =>
        Effect<TEffect>((effect, run) => EffectHandler.CommandOf(handler(effect, run)), concurrency, timeout);

    /// <summary>
    /// Registers a handler for effects that an operator gives up, so that the machine can compensate:
    /// <c>OnGivenUp((Ship ship, RaftFailure _) =&gt; new NotShipped(ship.Parcel))</c>. Without a handler, the effect is
    /// listed as an unhandled failure. Note that an earlier attempt may have done its work, or may still be running.
    /// </summary>
    /// <typeparam name="TEffect">The effect, or a base type such as <see cref="IRaftEffect"/>.</typeparam>
    /// <param name="handler">
    /// Returns a command, which is applied once, in the same log entry that gives the effect up; or null if nothing has
    /// to be done. It runs only on the leader, and can read the state.
    /// </param>
    /// <exception cref="InvalidOperationException">The type has such a handler already.</exception>
    protected void OnGivenUp<TEffect>(Func<TEffect, RaftFailure, IAnyRaftCommand?> handler)
        where TEffect : IRaftEffect => Core.Handlers.Failures.Add(isEffect: true, handler);

    /// <summary>
    /// Registers a handler for failed commands that have no caller to tell: those of timers, and those that effects
    /// return. Without a handler, such a command is listed as an unhandled failure. A client's command never comes
    /// here, because the client gets the reason.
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
        scope.PendingWork = scope.PendingWork.With(new PendingTimer(name, dueMs, Core.Handlers.WriteCommand(command)));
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
        scope.PendingWork = scope.PendingWork.With(timer);
    }

    /// <summary>Cancels a timer, if it exists. Its command is then never applied.</summary>
    protected void CancelTimer(string name)
    {
        var scope = HandlerScope.ToChange(Core);
        scope.PendingWork = scope.PendingWork.WithoutTimer(name);
    }

    /// <summary>
    /// Requests an effect. Its handler runs on the leader after the current command is committed. If the command
    /// throws, the effect is discarded with its other changes.
    /// </summary>
    /// <exception cref="CommandFailedException">
    /// The group has 100,000 pending effects already, or 256 MiB of timers and effects.
    /// </exception>
    protected void Emit(IRaftEffect effect)
    {
        var scope = HandlerScope.ToChange(Core);
        scope.PendingWork =
            scope.PendingWork.With(new PendingEffect(scope.NextEffect(), Core.Handlers.WriteEffect(effect)));
    }

    /// <summary>
    /// Whether a command can make the state larger. The leader refuses such commands when the state has reached
    /// <c>raft.max-state-size</c>.
    /// </summary>
    protected virtual bool MayGrow(IAnyRaftCommand command) => true;

    private protected RaftSuccession Follow(RaftSuccession succession)
    {
        // Each node needs its own state.
        if (succession.Previous._hasSuccessor || succession.Previous == this)
            throw new InvalidOperationException($"The constructor of {GetType().Name} must create its predecessor");
        succession.Previous._hasSuccessor = true;
        return Succession = succession;
    }

    void IObjectMachine.Start(Action<string> warn)
    {
        foreach (var core in Versions.All.Select(one => one.Core))
        {
            core.Handlers.Close(warn);
            core.Warn = warn;
        }
    }

    (object? Command, object? Answer) IObjectMachine.Read(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> answer) =>
        Core.Handlers.ReadCommand(command) is ({ } handler, var read)
            ? (read.Value, Core.Handlers.Bytes.ReadAnswer(answer, handler.Reply).Value ?? default(RaftDone))
            : default;

    int IStateMachine.LevelOf(ReadOnlyMemory<byte> command) => MachineVersions.LevelIn(command);

    bool IStateMachine.MayGrow(ReadOnlyMemory<byte> command) =>
        Active.Core.Handlers.ReadCommand(command).Read.Value is IAnyRaftCommand known
            ? Active.Core.Look(nameof(MayGrow), known, Active.MayGrow, true)
            : Versions.IsEarlier(MessageKind.Command, command);

    ReadOnlyMemory<byte> IStateMachine.Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
        Versions.Apply(context, command);

    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query) => Versions.Query(query);

    Func<ReadOnlyMemory<byte>>? IStateMachine.QueryInBackground(ReadOnlyMemory<byte> query) =>
        Versions.QueryInBackground(query);

    IMachineImage IStateMachine.Capture() => Versions.Capture();

    void IStateMachine.Restore(Stream image) => Versions.Restore(image);

    private long? Measure()
    {
        _measured = Core.Steps;
        return _size = Core.Look(nameof(EstimatedBytes), this, static own => own.EstimatedBytes, _size);
    }
}
