using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>The handler of a command or a query.</summary>
internal sealed record RequestHandler(Type Type, Type Reply, Func<object, object?> Run, bool InBackground = false)
{
    private RequestShapes? _shapes;

    /// <summary>The user's method that handles a command, or null.</summary>
    public Delegate? Code { get; init; }

    public RequestShapes ShapesIn(JsonFormat format) => _shapes ??= RequestShapes.Of(format, Type, Reply);
}

/// <summary>The handler of an effect.</summary>
internal sealed record EffectHandler(
    Type Type, Func<object, RaftEffectRun, Task<IAnyRaftCommand?>> Run, int Concurrency, TimeSpan Timeout)
{
    /// <summary>The compiler takes the task of a specific command for a plain one, which must not lose it.</summary>
    public static async Task<IAnyRaftCommand?> CommandOf(Task work)
    {
        await work.ConfigureAwait(false);
        return work.GetType().GetProperty(nameof(Task<>.Result))?.GetValue(work) as IAnyRaftCommand;
    }
}

/// <summary>The handlers of a machine by their stored names. They do not change after its constructor.</summary>
internal sealed class Handlers
{
    private const int MaxConcurrency = 1024;

    private static readonly System.Reflection.Assembly Library = typeof(RaftMachine).Assembly;

    private readonly Dictionary<string, RequestHandler> _commands = [], _queries = [];
    private readonly Dictionary<string, EffectHandler> _effects = [];
    private int _version = 1;
    private bool _isClosed;

    public Handlers(TypedBytes bytes) => (Bytes, Failures) = (bytes, new FailureHandlers(this));

    public TypedBytes Bytes { get; }

    public FailureHandlers Failures { get; }

    /// <summary>Reads and writes the messages if a catalog describes them; otherwise null.</summary>
    public IStoredMessages? Stored { get; set; }

    /// <summary>The feature level of the highest version among the stored types.</summary>
    public int Level => TypedBytes.LevelBase + _version;

    /// <summary>The types that have a handler.</summary>
    public IEnumerable<HandledType> All =>
    [
        .. _commands.Select(one => new HandledType(MessageKind.Command, one.Key, one.Value.Type, one.Value.Reply)),
        .. _queries.Select(one => new HandledType(MessageKind.Query, one.Key, one.Value.Type, one.Value.Reply)),
        .. _effects.Select(one => new HandledType(MessageKind.Effect, one.Key, one.Value.Type, typeof(RaftDone))),
    ];

    /// <summary>Refuses a machine with data beside its state, which no snapshot would have.</summary>
    public static void CheckFields(Type machine)
    {
        var fields = StorableTypes.FieldsOf(machine).Where(field => field.DeclaringType!.Assembly != Library);
        // The compiler's field for a parameter of a primary constructor is never readonly.
        if (fields.FirstOrDefault(field =>
            (!field.IsInitOnly && !field.Name.EndsWith(">P", StringComparison.Ordinal))
            || IsMutableCollection(field.FieldType)) is { } own)
            throw new InvalidOperationException(
                $"{machine.Name}.{StorableTypes.MemberOf(own).Name} can change, and a restart would lose it. Move it "
                + "into the state or a table, or make it readonly and immutable");
    }

    public static void CheckIsNotAsync(Delegate handler, Type command)
    {
        if (handler.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            throw new InvalidOperationException(
                $"The handler of {command.Name} is async, but a command cannot wait. Emit an effect for this work");
    }

    /// <summary>The constructor has ended.</summary>
    public void Close() => _isClosed = true;

    public void CheckIsOpen()
    {
        if (_isClosed)
            throw new InvalidOperationException("Only the constructor of a state machine can register handlers");
    }

    /// <exception cref="InvalidOperationException">The state cannot be stored.</exception>
    public void AddState(Type state) => _version = Math.Max(_version, Check(state, "State"));

    public void AddCommand(RequestHandler handler) =>
        _version = Math.Max(_version, Add(_commands, handler.Type, handler.Reply, handler));

    public void AddQuery(RequestHandler handler) => Add(_queries, handler.Type, handler.Reply, handler);

    public void AddEffect(EffectHandler handler)
    {
        if (handler.Concurrency is < 1 or > MaxConcurrency || handler.Timeout.TotalDays is <= 0 or > 1)
            throw new InvalidOperationException(
                $"The effect {handler.Type.Name} needs a concurrency from 1 to {MaxConcurrency}, and a positive "
                + "timeout of at most a day");
        _version = Math.Max(_version, Add(_effects, handler.Type, typeof(RaftDone), handler));
    }

    /// <summary>Reads a command. Without a handler there is only the problem.</summary>
    public (RequestHandler? Handler, Decoded Read) ReadCommand(ReadOnlyMemory<byte> command)
    {
        var name = TypedBytes.NameIn(command);
        if (name is null || !command.Span.StartsWith(TypedBytes.JsonStart))
            return (null, Bytes.ReadStored(command, typeof(IAnyRaftCommand)));
        return _commands.TryGetValue(name, out var handler)
            ? (handler, Read(MessageKind.Command, command, handler.Type))
            : (null, new Decoded(null, $"the state machine has no handler for the command '{name}'")
            {
                IsUnknown = true,
            });
    }

    /// <inheritdoc cref="MachineAbilities.ReadRequest"/>
    public object? ReadRequest(Protocol.IClientRequest request) => request switch
    {
        Protocol.ClientCommand { Command: var command } when command.Span.StartsWith(TypedBytes.JsonStart) =>
            ReadCommand(command).Read.Value,
        Protocol.ClientRead { Query: var query } when query.Span.StartsWith(TypedBytes.JsonStart)
            && OfQuery(query) is { } handler => Read(MessageKind.Query, query, handler.Type).Value,
        _ => null,
    };

    public Decoded Read(MessageKind kind, ReadOnlyMemory<byte> message, Type type) =>
        Stored?.Read(kind, message, type) ?? Bytes.ReadStored(message, type);

    // The client of a TypedMachine with one type of query sends no name.
    public RequestHandler? OfQuery(ReadOnlyMemory<byte> query) => TypedBytes.NameIn(query) switch
    {
        "" when _queries.Count == 1 => _queries.Values.First(),
        var name => _queries.GetValueOrDefault(name ?? ""),
    };

    public RequestHandler? OfCommand(string name) => _commands.GetValueOrDefault(name);

    public EffectHandler? OfEffect(string name) => _effects.GetValueOrDefault(name);

    public ReadOnlyMemory<byte> WriteCommand(IAnyRaftCommand command) =>
        Write(command, _commands.GetValueOrDefault(TypeNames.KeyOf(command.GetType()))?.Type);

    public ReadOnlyMemory<byte> WriteEffect(IRaftEffect effect) =>
        Write(effect, OfEffect(TypeNames.KeyOf(effect.GetType()))?.Type);

    private static bool IsMutableCollection(Type type) => type.IsArray
        || (type.Namespace is "System.Collections" or "System.Collections.Generic" or "System.Collections.Concurrent"
                or "System.Collections.ObjectModel" or "System.Collections.Specialized"
            && !type.IsValueType && !Array.Exists(
                ["ReadOnly", "Enumerable", "Comparer"], word => type.Name.Contains(word, StringComparison.Ordinal)));

    private ReadOnlyMemory<byte> Write(object message, Type? handled)
    {
        if (handled != message.GetType())
            throw new InvalidOperationException(
                $"{message.GetType().Name} has no handler. Register one in the constructor of the state machine");
        var (written, scope) = (Bytes.WriteJson(message, handled, Purpose.Command), HandlerScope.Find(this));
        var problem = scope is { IsReplay: true } ? null
            : Bytes.DifferenceOnReading(message, written, handled)
                ?? Bytes.FaultsOf(message, written).FirstOrDefault(fault => scope?.IsNew(fault) != false)?.Problem;
        if (problem is not null)
            (ValueScope.Undecided ?? throw new CommandFailedException(problem) { Kind = null }).Refuse(problem);
        return Stored?.Keep(message, written) ?? written;
    }

    private int Add<T>(Dictionary<string, T> all, Type type, Type reply, T handler)
    {
        CheckIsOpen();
        var name = TypeNames.KeyOf(type);
        if (!TypeNames.Below(type).ContainsKey(name))
            throw new InvalidOperationException(type.IsAbstract
                ? $"{type.Name} is abstract. Register a handler for each of its subclasses"
                : $"{type.Name} has no name. Give it a [RaftType(\"its-name\")]");
        if (!all.TryAdd(name, handler))
            throw new InvalidOperationException(
                $"The name '{name}' of {type.Name} has a handler already. Give each type its own name or Version");
        Check(reply, $"{type.Name}'s reply", isReply: true);
        return Check(type, TypeNames.Show(type));
    }

    /// <summary>Returns the highest version in a type.</summary>
    public int Check(Type type, string place, bool isReply = false)
    {
        var version = Bytes.Format!.Check(type, place, isReply);
        return Bytes.Format.LossesOf(type).FirstOrDefault() is { } loss
            ? throw new InvalidOperationException($"{place} cannot be stored: {loss}")
            : version;
    }
}
