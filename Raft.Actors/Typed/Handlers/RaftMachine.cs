using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// What a <see cref="RaftMachine{TState}"/> and a <c>RaftTableMachine</c> have in common: handlers, timers and effects.
/// </summary>
public abstract class RaftMachine : IObjectMachine
{
    private protected RaftMachine(JsonSerializerOptions? json)
    {
        Handlers.CheckFields(GetType());
        Handlers = new Handlers(TypedBytes.ForStorable(json));
    }

    internal Handlers Handlers { get; }

    /// <summary>Keeps the data, and runs the handlers on it. The constructor must have ended.</summary>
    internal abstract IMachineRunner Runner { get; }

    /// <summary>The version with which this class begins.</summary>
    internal int FirstVersion { get; private set; } = 1;

    /// <summary>The present command's position in the log, its time, and its GUIDs.</summary>
    protected CommandContext Context => HandlerScope.ToChange(Handlers).Context;

    /// <summary>
    /// The approximate size of the state in bytes, such as <c>State.Count * 200L</c>. Without it,
    /// <c>raft.max-state-size</c> has no effect. The node reads it often, so it must be fast.
    /// </summary>
    protected virtual long? EstimatedBytes => null;

    MachineAbilities IStateMachine.Abilities => Runner.Abilities with
    {
        ReadRequest = request => Runner.All.Select(host => host.Handlers.ReadRequest(request))
            .LastOrDefault(known => known is not null),
    };

    TypedBytes IObjectMachine.Bytes => Handlers.Bytes;

    bool IObjectMachine.HasSize => Runner.HasSize;

    long IStateMachine.StateBytes => Runner.StateBytes;

    int IStateMachine.Level => Runner.Level;

    /// <summary>
    /// Use this overload once you have deleted the predecessor's class. It keeps this class's version number, so the
    /// call must stay for as long as the class does. A node whose data is from before the activation refuses to start.
    /// </summary>
    /// <param name="version">The version with which this class was activated, 2 to 1,000,000.</param>
    /// <exception cref="InvalidOperationException">This class has a version already.</exception>
    protected void Succeeds(int version)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 2);
        Handlers.CheckIsOpen();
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
        where TCommand : IRaftCommand<TReply> => AddCommand(handler, handler);

    /// <summary>Registers the handler of a command whose reply has no value.</summary>
    /// <exception cref="InvalidOperationException">A type cannot be stored, or has a handler already.</exception>
    protected void Command<TCommand>(Action<TCommand> handler)
        where TCommand : IRaftCommand
    {
        Handlers.CheckIsNotAsync(handler, typeof(TCommand));
        AddCommand(handler, (TCommand command) =>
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
        Handlers.AddQuery(new(typeof(TQuery), typeof(TReply), query => handler((TQuery)query), inBackground));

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
        where TEffect : IRaftEffect => Handlers.AddEffect(new(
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
        where TEffect : IRaftEffect => Handlers.Failures.Add(isEffect: true, handler);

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
        where TCommand : IAnyRaftCommand => Handlers.Failures.Add(isEffect: false, handler);

    /// <summary>Applies a command once, after a delay. It replaces a timer with the same name.</summary>
    /// <param name="name">The timer's name, with at most 256 characters.</param>
    /// <param name="delay">
    /// The delay by the cluster's clock, which stands still without a leader. With a negative one the timer fires at
    /// once. A state machine without tables refuses exactly -1 ms, which is <see cref="Timeout.InfiniteTimeSpan"/>.
    /// </param>
    /// <param name="command">The command.</param>
    /// <exception cref="CommandFailedException">
    /// The group has 1,000,000 timers already, or 256 MiB of timers and effects.
    /// </exception>
    protected void StartTimer(string name, TimeSpan delay, IAnyRaftCommand command)
    {
        var scope = HandlerScope.ToChange(Handlers);
        // Without tables every node runs the handler, and those of earlier versions would throw here.
        if (delay == Timeout.InfiniteTimeSpan && !Runner.Abilities.WritesResults)
            throw new ArgumentOutOfRangeException(
                nameof(delay),
                "A timer must end, and -1 ms means never. Use CancelTimer for none, or StartTimerAt for a time of day");
        var dueMs = scope.Context.ClockMs + (long)Math.Ceiling(Math.Max(0, delay.TotalMilliseconds));
        scope.Change(scope.PendingWork.With(new PendingTimer(name, dueMs, Handlers.WriteCommand(command))));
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
        var scope = HandlerScope.ToChange(Handlers);
        scope.StampTime();
        var dueMs = due.ToUnixTimeMilliseconds() + (due.UtcTicks % TimeSpan.TicksPerMillisecond == 0 ? 0 : 1);
        var timer = new PendingTimer(name, dueMs, Handlers.WriteCommand(command), IsUtc: true);
        scope.Change(scope.PendingWork.With(timer));
    }

    /// <summary>Cancels a timer, if it exists. Its command is then never applied.</summary>
    protected void CancelTimer(string name)
    {
        var scope = HandlerScope.ToChange(Handlers);
        scope.Change(scope.PendingWork.WithoutTimer(name));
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
        var scope = HandlerScope.ToChange(Handlers);
        scope.Change(scope.PendingWork.With(new PendingEffect(scope.NextEffect(), Handlers.WriteEffect(effect))));
    }

    /// <summary>
    /// Whether a command can make the state larger. The leader refuses such commands when the state has reached
    /// <c>raft.max-state-size</c>.
    /// </summary>
    protected virtual bool MayGrow(IAnyRaftCommand command) => true;

    void IObjectMachine.Start(Action<string> warn)
    {
        foreach (var host in Runner.All)
        {
            host.Handlers.Close();
            host.Warn = warn;
        }
    }

    (object? Command, object? Answer) IObjectMachine.Read(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> answer) =>
        Handlers.ReadCommand(command) is ({ } handler, var read)
            ? (read.Value, Handlers.Bytes.ReadAnswer(answer, handler.Reply).Value ?? default(RaftDone))
            : default;

    int IStateMachine.LevelOf(ReadOnlyMemory<byte> command) => Runner.LevelOf(command);

    bool IStateMachine.MayGrow(ReadOnlyMemory<byte> command) => Runner.MayGrow(command);

    ReadOnlyMemory<byte> IStateMachine.Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
        Runner.Apply(context, command);

    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query) => Runner.Query(query);

    Func<ReadOnlyMemory<byte>>? IStateMachine.QueryInBackground(ReadOnlyMemory<byte> query) =>
        Runner.QueryInBackground(query);

    IMachineImage IStateMachine.Capture() => Runner.Capture();

    void IStateMachine.Restore(Stream image) => Runner.Restore(image);

    /// <summary>What <see cref="MayGrow"/> says of a command, or null if this class cannot read it.</summary>
    internal bool? Grows(HandlerHost own, ReadOnlyMemory<byte> command) =>
        Handlers.ReadCommand(command).Read.Value is IAnyRaftCommand known
            ? own.Look(nameof(MayGrow), known, MayGrow, true)
            : null;

    private void AddCommand<TCommand, TReply>(Delegate handler, Func<TCommand, TReply> run)
    {
        Handlers.AddCommand(
            new(typeof(TCommand), typeof(TReply), command => run((TCommand)command)) { Code = handler });
        if (!KeepsReceipts && MemberMarks.WithInterfaces<RaftOnceAttribute>(typeof(TCommand)).Any())
            throw new InvalidOperationException(
                $"{typeof(TCommand).Name} has [RaftOnce], which works only in a RaftTableMachine. Remove it, and keep "
                + "the ids in your state");
    }
}
