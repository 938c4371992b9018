using System.Reflection;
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
public abstract class RaftMachine<TState> : RaftMachine, IImmutableMachine
    where TState : notnull
{
    private readonly bool _hasEstimate;
    private long? _size = 0;
    private long _measured = -1;
    private RaftSuccession? _succession;
    private bool _hasSuccessor;

    /// <summary>Creates a state machine.</summary>
    /// <param name="initial">The state before the first command. It must be the same on all nodes, for ever.</param>
    /// <param name="json">Options with your converters and naming policy, or null. Use one static instance.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored. The message has the remedy.</exception>
    protected RaftMachine(TState initial, JsonSerializerOptions? json = null)
        : base(json)
    {
        ArgumentNullException.ThrowIfNull(initial);
        // F# makes every override public.
        _hasEstimate = GetType().GetProperties(BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.Public)
            .Any(own => own.Name == nameof(EstimatedBytes) && own.DeclaringType != typeof(RaftMachine));
        Handlers.AddState(typeof(TState));
        Core = new MachineCore(Handlers, initial, typeof(TState));
    }

    /// <inheritdoc cref="IImmutableMachine.Core"/>
    internal MachineCore Core { get; }

    /// <inheritdoc cref="IImmutableMachine.Versions"/>
    internal MachineVersions Versions => field ??= new MachineVersions(this);

    internal sealed override IMachineRunner Runner => field ??= new ImmutableRunner(this);

    MachineCore IImmutableMachine.Core => Core;

    MachineVersions IImmutableMachine.Versions => Versions;

    int IImmutableMachine.FirstVersion => FirstVersion;

    RaftSuccession? IImmutableMachine.Succession => _succession;

    // The node asks several times for each command.
    long? IImmutableMachine.Size => !_hasEstimate ? null : _measured == Core.Steps ? _size : Measure();

    object IMemoryMachine.State => Versions.Current.Core.Last.State;

    /// <summary>The state. Commands and queries can read it, and commands can replace it.</summary>
    /// <exception cref="InvalidOperationException">Other code uses it, such as the handler of an effect.</exception>
    protected TState State
    {
        get => (TState)((StateScope)HandlerScope.ToRead(Handlers)).State;
        set => ((StateScope)HandlerScope.ToChange(Handlers)).State =
            value ?? throw new ArgumentNullException(nameof(value));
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
        // Each node needs its own state.
        if (previous._hasSuccessor || ReferenceEquals(previous, this))
            throw new InvalidOperationException($"The constructor of {GetType().Name} must create its predecessor");
        previous._hasSuccessor = true;
        return _succession = new RaftSuccession(previous, old => state((TOld)old));
    }

    bool? IImmutableMachine.Grows(ReadOnlyMemory<byte> command) => Grows(Core, command);

    private long? Measure()
    {
        _measured = Core.Steps;
        return _size = Core.Look(nameof(EstimatedBytes), this, static own => own.EstimatedBytes, _size);
    }
}
