using System.Reflection;
using System.Text.Json;
using Akka.Actor;

namespace Raft.Actors.Machines;

/// <summary>
/// The base class of a state machine with a mutable state; <see cref="RaftMachine{TState}"/> is simpler and safer. The
/// library stores your types with System.Text.Json, under the names of their <see cref="RaftTypeAttribute"/>. Commands
/// stay in the log and states in snapshots for years, and each new version applies them again: mark what you add with
/// <see cref="SinceAttribute"/> or a <see cref="RaftTypeAttribute.Version"/>. The leader refuses a command that it
/// cannot read. A node that cannot read a committed command stops, because its state would differ from the others.
/// </summary>
/// <typeparam name="TCommand">The type of the commands, or their base type.</typeparam>
/// <typeparam name="TQuery">The type of the queries, or their base type.</typeparam>
/// <typeparam name="TAnswer">The type of the responses, or their base type.</typeparam>
/// <typeparam name="TState">The type of the whole state in snapshots.</typeparam>
public abstract partial class TypedMachine<TCommand, TQuery, TAnswer, TState> : ITypedMachine
    where TCommand : notnull
    where TQuery : notnull
    where TAnswer : notnull
    where TState : notnull
{
    private static readonly bool IsImmutable = ImmutableTypes.Include(typeof(TState));

    private readonly TypedBytes _bytes;
    private readonly int _formatLevel;
    private readonly MissingMembers? _missing;
    private (ReadOnlyMemory<byte> Bytes, Decoded Command) _last;
    private (ReadOnlyMemory<byte> Bytes, Decoded Query) _asked;
    private bool _capturesJson;
    private volatile bool _checksInPause;       // commands have changed a large capture during its check
    private Image? _unfrozen;

    /// <summary>Creates a state machine that stores its types with System.Text.Json.</summary>
    /// <param name="json">
    /// Your converters, or the options of a <c>JsonSerializerContext</c>; null for none. Use one static instance.
    /// </param>
    /// <exception cref="InvalidOperationException">A type cannot be stored. The message has the remedy.</exception>
    protected TypedMachine(JsonSerializerOptions? json = null)
        : this(TypedBytes.ForJson(json))
    {
    }

    /// <summary>
    /// Creates a state machine that stores its types with Akka's serialization. If its commands have a
    /// <see cref="RaftTypeAttribute"/>, it reads both formats, and the cluster moves to System.Text.Json when all nodes
    /// can read it.
    /// </summary>
    /// <param name="system">The actor system of the node.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored. The message has the remedy.</exception>
    protected TypedMachine(ActorSystem system)
        : this(TypedBytes.For(typeof(TCommand), system, null))
    {
    }

    /// <summary>Creates a state machine that moves from Akka's serialization, with options for its JSON.</summary>
    /// <param name="system">The actor system of the node.</param>
    /// <param name="json">Your converters, or the options of a <c>JsonSerializerContext</c>.</param>
    /// <exception cref="InvalidOperationException">A type cannot be stored. The message has the remedy.</exception>
    protected TypedMachine(ActorSystem system, JsonSerializerOptions json)
        : this(TypedBytes.For(typeof(TCommand), system, json))
    {
    }

    private TypedMachine(TypedBytes bytes)
    {
        _bytes = bytes;
        _capturesJson = !bytes.HasAkka;
        _formatLevel = bytes.Check(typeof(TCommand), typeof(TQuery), typeof(TAnswer), typeof(TState));
        _missing = bytes.Akka is { } akka ? new(akka) : null;
    }

    /// <summary>
    /// The highest feature level that this version knows. Only a machine with Akka's serialization needs to override
    /// it: see <see cref="IStateMachine.Level"/>. With System.Text.Json the versions of the types decide.
    /// </summary>
    public virtual int Level => 2;

    /// <summary>
    /// The approximate size of the state in bytes. Without it, <c>raft.max-state-size</c> has no effect. The node reads
    /// it often, so it must be fast.
    /// </summary>
    protected virtual long? EstimatedBytes => null;

    long IStateMachine.StateBytes => EstimatedBytes ?? 0;

    MachineAbilities IStateMachine.Abilities => new()
    {
        Hashed = this as IHashedState,
        ChecksSnapshots = () => CreateEmpty() is not null,
        FreezeCapture = IsImmutable ? null : FreezeCapture,
        KindOf = TypedBytes.NameIn,
        Types = SinceDefaults.Of(_bytes, typeof(TState), typeof(TCommand), _missing),
        ReadRequest = request => request switch
        {
            Protocol.ClientCommand sent => _bytes.Read(sent.Command, typeof(TCommand)).Value,
            Protocol.ClientRead asked => _bytes.Read(asked.Query, typeof(TQuery)).Value,
            _ => null,
        },
        Copies = 4,                             // the state, its capture, the second machine and the capture of that
    };

    bool IObjectMachine.HasSize => EstimatedBytes is not null;

    TypedBytes IObjectMachine.Bytes => _bytes;

    int IStateMachine.Level => Math.Max(Level, _formatLevel);

    object IMemoryMachine.State => Capture();

    /// <summary>
    /// Applies a command. It must be deterministic: see <see cref="IStateMachine"/>. An exception other than
    /// <see cref="CommandFailedException"/> stops the node.
    /// </summary>
    /// <param name="context">The command's position in the log, and the cluster's time.</param>
    /// <param name="command">The command.</param>
    protected abstract TAnswer Apply(CommandContext context, TCommand command);

    /// <summary>
    /// The feature level that a command needs: 0, or the first <see cref="Level"/> with this type of command.
    /// </summary>
    protected virtual int LevelOf(TCommand command) => 0;

    /// <summary>
    /// Whether a command can make the state larger. The leader refuses such commands when the state has reached
    /// <c>raft.max-state-size</c>.
    /// </summary>
    protected virtual bool MayGrow(TCommand command) => true;

    /// <summary>Asks for a level that changes an old command: see <see cref="IStateMachine.RequestLevel"/>.</summary>
    protected virtual LevelRequest RequestLevel(TCommand command, int logLevel) => default;

    /// <summary>Answers a query. It must not change the state.</summary>
    protected abstract TAnswer Query(TQuery query);

    /// <summary>
    /// Prepares a slow query: see <see cref="IStateMachine.QueryInBackground"/>. The function must use only an
    /// immutable view of the state, which this method takes. With null, <see cref="Query"/> answers.
    /// </summary>
    protected virtual Func<TAnswer>? QueryInBackground(TQuery query) => null;

    /// <summary>
    /// Captures the state. Commands wait while the result is serialized, unless its type is immutable. For a large
    /// state, return a deep copy, so that they need not wait for its check too: the snapshot replaces the log only if
    /// it reads back as an equal state. Mark a field that is not part of the state, such as a cache or a metric, with
    /// <c>[JsonIgnore]</c>.
    /// </summary>
    protected abstract TState Capture();

    /// <summary>Replaces the whole state.</summary>
    protected abstract void Restore(TState state);

    /// <summary>
    /// Returns a new, empty state machine for testing snapshots, or null. The node restores each snapshot into it, and
    /// deletes the log only if it then captures an equal state. It must share no state and no observers with this
    /// instance. Any thread may call this method.
    /// <para>
    /// A node starts only with an override, unless the default is safe. That is the case if the machine uses only
    /// System.Text.Json, is not disposable, has no static state, and has a single constructor whose parameters, if any,
    /// are numbers, booleans or enums that it keeps in fields.
    /// </para>
    /// </summary>
    protected virtual TypedMachine<TCommand, TQuery, TAnswer, TState>? CreateEmpty() => _bytes.HasAkka
        ? null
        : (TypedMachine<TCommand, TQuery, TAnswer, TState>?)SecondMachine.Like(
            this, typeof(TypedMachine<TCommand, TQuery, TAnswer, TState>));

    T ITypedMachine.Accept<T>(ITypedMachine.IVisitor<T> visitor) => visitor.Visit<TCommand, TQuery, TAnswer>();

    (object? Command, object? Answer) IObjectMachine.Read(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> answer) =>
        (_bytes.Read(command, typeof(TCommand)).Value, _bytes.ReadAnswer(answer, typeof(TAnswer)).Value);

    void IObjectMachine.Start(Action<string> warn)
    {
        const BindingFlags any = BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.Public;
        if (!GetType().GetMethods(any).Any(one => one.Name == nameof(CreateEmpty)
                && one.DeclaringType != typeof(TypedMachine<TCommand, TQuery, TAnswer, TState>))
            && !HasSecondMachine())
            throw new InvalidOperationException(
                $"{GetType().Name} must override CreateEmpty, so that each snapshot is checked before it replaces the "
                + "log. Return a new instance that shares no state, services or observers with this one");
        foreach (var doubt in _bytes.Format?.RisksOf(typeof(TState), typeof(TCommand), typeof(TAnswer)) ?? [])
            warn(doubt);
    }

    bool IStateMachine.MayGrow(ReadOnlyMemory<byte> command) =>
        Read(command).Value is not TCommand known || MayGrow(known);

    LevelRequest IStateMachine.RequestLevel(ReadOnlyMemory<byte> command, int logLevel) =>
        Read(command).Value is TCommand known ? RequestLevel(known, logLevel) : default;

    int IStateMachine.LevelOf(ReadOnlyMemory<byte> command) => Read(command) switch
    {
        { Value: TCommand known } read => Math.Max(LevelOf(known), read.Level),
        { Level: var level } when level > _formatLevel && level > Level => level,
        { IsUnknown: true } => int.MaxValue,
        _ when MachineEntry.Read(command).Cause != EntryCause.Client => int.MaxValue,
        _ => 0,
    };

    /// <exception cref="InvalidDataException">
    /// This version cannot read the command. Nodes of another version have applied it.
    /// </exception>
    ReadOnlyMemory<byte> IStateMachine.Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (TypedBytes.FailureIn(command) is ({ } reason, var kind))
            throw new CommandFailedException(reason) { Kind = kind };   // the leader is a RaftMachine already
        var read = Read(command);
        if (MachineEntry.Read(command).Cause != EntryCause.Client)
            throw new Decoded(null, "it belongs to a timer or an effect of a RaftMachine").UnreadableCommand();
        if (read.Value is not TCommand known)
            return read.IsUnknown ? throw read.UnreadableCommand() : TypedBytes.Refusal(read.Problem);
        _last = default;                        // the state may keep the command, and change it
        FreezeCapture();
        _capturesJson |= read.IsJson;           // the log has its level now, so all nodes read this format
        var missing = _missing?.ValuesIn(read.Parts);
        try
        {
            var answer = Apply(context, known);
            _missing?.Applied(missing);         // a rejected command changes no state
            return _bytes.WriteAnswer(answer, typeof(TAnswer), read.IsJson);
        }
        catch (CommandFailedException rejected) when (read.IsJson && TypedBytes.HasSucceeded(command))
        {
            throw TypedBytes.LostWrite(command, rejected);
        }
    }

    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query)
    {
        var read = _asked.Bytes.Equals(query) && !query.IsEmpty ? _asked.Query : _bytes.Read(query, typeof(TQuery));
        _asked = default;
        return read.Value is TQuery known
            ? _bytes.WriteQueryAnswer(Query(known), typeof(TAnswer), read.IsJson)
            : TypedBytes.Refusal(read.Problem);
    }

    Func<ReadOnlyMemory<byte>>? IStateMachine.QueryInBackground(ReadOnlyMemory<byte> query)
    {
        var read = _bytes.Read(query, typeof(TQuery));
        if (read.Value is TQuery known && QueryInBackground(known) is { } answer)
            return () => _bytes.WriteQueryAnswer(answer(), typeof(TAnswer), read.IsJson);
        _asked = (query, read);                 // Query follows at once
        return null;
    }

    IMachineImage IStateMachine.Capture()
    {
        FreezeCapture();
        var image = new Image(this);
        _unfrozen = IsImmutable ? null : image;
        return image;
    }

    void IStateMachine.Restore(Stream image)
    {
        var read = StreamedState.Read(_bytes, image, typeof(TState));
        if (read.Value is not null && image.ReadByte() >= 0)
            read = new Decoded(null, "it has the timers or effects of a RaftMachine");
        FreezeCapture();
        if (read.Value is not TState state)
            throw read.UnreadableState();
        _missing?.Restored(read.Parts);
        Restore(state);
        _capturesJson = read.IsJson || !_bytes.HasAkka;
    }

    /// <summary>Precedes each change of the state. A node has usually called it on another thread already.</summary>
    private void FreezeCapture() => Volatile.Read(ref _unfrozen)?.Freeze();

    private bool HasSecondMachine()
    {
        try
        {
            return CreateEmpty() is not null;
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            return true;                        // the first snapshot reports it
        }
    }

    /// <summary>Reads a command once for its level and for its execution.</summary>
    private Decoded Read(ReadOnlyMemory<byte> command)
    {
        if (_last.Bytes.IsEmpty || !_last.Bytes.Equals(command))
            _last = (command, _bytes.ReadStored(command, typeof(TCommand)));
        return _last.Command;
    }
}

/// <summary>A <see cref="TypedMachine{TCommand, TQuery, TAnswer, TState}"/> of any types.</summary>
internal interface ITypedMachine : IMemoryMachine
{
    /// <summary>Calls the visitor with the types of the machine.</summary>
    T Accept<T>(IVisitor<T> visitor);

    /// <summary>Gets the types of a machine without reflection.</summary>
    internal interface IVisitor<out T>
    {
        T Visit<TCommand, TQuery, TAnswer>()
            where TCommand : notnull
            where TQuery : notnull
            where TAnswer : notnull;
    }
}
