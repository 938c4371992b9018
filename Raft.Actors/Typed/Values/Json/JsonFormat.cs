using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes and reads the types of a machine with System.Text.Json, so that nothing is lost or invented: an unknown
/// member is an error, and so is a missing one without a declared default. Only a reply may have unknown members,
/// because clients are upgraded last, and nothing stores what they read.
/// </summary>
internal sealed class JsonFormat
{
    public const int MaxDepth = 256;

    private const int MaxKeptBytes = 64 << 10;

    /// <summary>Version 0.3.0 did not count the levels of collections below a state's deepest object.</summary>
    private const int MaxStoredDepth = MaxDepth + 64;

    private static readonly JsonSerializerOptions None = new();
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonFormat> Open = [], Closed = [];

    /// <summary>The highest version of the types, members and enum values that this thread has written.</summary>
    [ThreadStatic]
    private static int _written;

    [ThreadStatic]
    private static bool _refusesNull;

    /// <summary>The format and the writer of this thread's last small object, unless that writer is in use.</summary>
    [ThreadStatic]
    private static (JsonFormat? Of, Utf8JsonWriter? Writer, ArrayBufferWriter<byte>? Json) _spare;

    private readonly JsonSerializerOptions _options;
    private readonly JsonSerializerOptions _ofReplies;
    private readonly JsonWriterOptions _writing;
    private readonly ConcurrentDictionary<(Type Type, bool IsReply), int> _versions = new();
    private readonly ConcurrentDictionary<Type, string[]> _losses = new();
    private readonly ConcurrentDictionary<Type, bool> _converted = new();
    private readonly ConcurrentDictionary<Type, KnownType> _known = new();

    private JsonFormat(JsonSerializerOptions given, bool isClosed)
    {
        given = RaftCollectionConverter.RemovedFrom(given);
        (Given, IsClosed) = (given == None ? null : given, isClosed);
        _options = new JsonSerializerOptions(given)
        {
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
            RespectRequiredConstructorParameters = true,
            DefaultIgnoreCondition = JsonIgnoreCondition.Never,
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
            IncludeFields = true,
            MaxDepth = isClosed ? MaxStoredDepth : MaxDepth,
            TypeInfoResolver = isClosed
                ? new DefaultJsonTypeInfoResolver { Modifiers = { FieldContracts.Complete } }
                : new CompleteContracts(given.TypeInfoResolver),
        };
        if (isClosed)
        {
            (_options.ReferenceHandler, _options.RespectNullableAnnotations) = (null, false);
            _options.PreferredObjectCreationHandling = JsonObjectCreationHandling.Replace;
            _options.Converters.Add(new FieldContracts());
        }

        _options.Converters.Insert(0, new JsonValues.LaterEnums());
        _options.Converters.Add(new JsonValues());
        _options.Converters.Add(new JsonCollections());
        _options.MakeReadOnly();
        _ofReplies = new(_options) { TypeInfoResolver = _options.TypeInfoResolver!.WithAddedModifier(ForReplies) };
        _ofReplies.MakeReadOnly();
        _writing = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = isClosed ? MaxDepth : 0 };
    }

    /// <summary>The options of the user, or null.</summary>
    public JsonSerializerOptions? Given { get; }

    /// <summary>Whether it has only <see cref="StorableTypes"/>.</summary>
    public bool IsClosed { get; }

    /// <summary>The options of its writers.</summary>
    public JsonWriterOptions Writing => _writing;

    /// <summary>Whether this thread writes a new request. Stored data can have a null anywhere.</summary>
    public static bool RefusesNull => _refusesNull;

    /// <summary>The format with the converters and the resolver of the user's options.</summary>
    public static JsonFormat Of(JsonSerializerOptions? given) =>
        Open.GetValue(given ?? None, static one => new JsonFormat(one, isClosed: false));

    /// <summary>The format for <see cref="StorableTypes"/>, with the converters of the user's options.</summary>
    public static JsonFormat OfStorable(JsonSerializerOptions? given) =>
        Closed.GetValue(given ?? None, static one => new JsonFormat(one, isClosed: true));

    /// <summary>Notes that the present write needs a version.</summary>
    public static void Needs(int version) => _written = Math.Max(_written, version);

    /// <summary>Checks a type and all that it contains. Returns the highest version among them.</summary>
    /// <exception cref="InvalidOperationException">A type cannot be stored.</exception>
    public int Check(Type type, string? place = null, bool isReply = false)
    {
        if (_versions.TryGetValue((type, isReply), out var known))
            return known;
        place ??= TypeNames.Show(type);
        if (IsClosed)
            new StorableTypes(Given, isReply).Check(type, place);
        return _versions[(type, isReply)] = Check(type, place, []);
    }

    /// <summary>What would be lost or invented of a type that has passed its check.</summary>
    public string[] LossesOf(Type type) => _losses.GetOrAdd(type, one =>
    [
        .. ContractsIn(one).Where(JsonContracts.HasMembers)
            .SelectMany(contract => StoredRecord.LossesIn(contract).Concat(DerivedDefaults.In(contract))),
    ]);

    /// <summary>Whether a user's converter writes any part of a type that has passed its check.</summary>
    public bool HasConverter(Type type) => _converted.GetOrAdd(
        type,
        static (one, format) => format.ContractsIn(one).Any(contract =>
            StorableTypes.HasConverter(contract.Type, format.Given)
            || contract.Properties.Any(member => member.CustomConverter is not null)),
        this);

    /// <summary>The problems of the <see cref="RiskyTypes"/> in some types, as sentences.</summary>
    public IEnumerable<string> RisksOf(params Type[] types)
    {
        var seen = new Dictionary<Type, string>();
        Array.ForEach(types, type => Check(type, TypeNames.Show(type), seen));
        foreach (var (type, place) in seen.Where(one => Nullable.GetUnderlyingType(one.Key) is null))
        {
            if (RiskyTypes.ProblemOf(_options.GetTypeInfo(type)) is { } problem)
                yield return $"{place} is a {TypeNames.Show(type)}, which {problem}";
        }

        if (Given?.ReferenceHandler is not null)
            yield return "A ReferenceHandler does not keep the identity of objects in dictionaries and sets, so a "
                + "state that needs this never replaces the log. Store each object once, and refer to it by its key";
    }

    /// <summary>How a type is written and read.</summary>
    public JsonTypeInfo ContractOf(Type type) => Known(type).Contract;

    /// <summary>The stored members of a type; none if it is a collection, or if a converter writes it.</summary>
    public IList<JsonPropertyInfo> MembersOf(Type type) => _options.GetTypeInfo(type).Properties;

    /// <summary>How the subclasses of a type are stored; null if it has none.</summary>
    public JsonPolymorphismOptions? FamilyOf(Type type) => _options.GetTypeInfo(type).PolymorphismOptions;

    /// <summary>Whether the numbers of a member are stored as strings.</summary>
    public bool QuotesNumbers(Type type, JsonPropertyInfo member) =>
        (member.NumberHandling ?? _options.GetTypeInfo(type).NumberHandling)?.HasFlag(JsonNumberHandling.WriteAsString)
            == true;

    /// <summary>The JSON of the value that a member gets if it is not stored; null if it must be stored.</summary>
    public string? DefaultOf(Type type, JsonPropertyInfo member) =>
        member.IsRequired || _options.GetTypeInfo(type).CreateObject?.Invoke() is not { } empty
            ? null
            : JsonSerializer.Serialize(member.Get!(empty), _options.GetTypeInfo(member.PropertyType));

    /// <summary>Writes an object. Returns the name of its type, and the first version that can read it.</summary>
    public (string Name, int Version) Write(object? value, Type declared, IBufferWriter<byte> target)
    {
        using var writer = new Utf8JsonWriter(target, _writing);
        return Write(value, declared, writer, refusesNull: false);
    }

    /// <summary>Writes a message in the same way. Its bytes are valid until this thread writes the next one.</summary>
    public ReadOnlySpan<byte> Write(object? value, Type declared, bool refusesNull, out (string Name, int Version) type)
    {
        var (writer, json) = TakeSpare();
        type = Write(value, declared, writer, refusesNull);
        return KeepSpare(writer, json);
    }

    /// <summary>Writes a row or a key. Unlike a message, a subclass has its name within the JSON.</summary>
    public byte[] WriteValue(object value, Type declared, bool refusesNull = true)
    {
        var ((writer, json), known) = (TakeSpare(), Known(declared));
        _refusesNull = refusesNull;
        try
        {
            if (value is not null && known.Atom is { } atom)
                atom.Write(writer, value);
            else
                JsonSerializer.Serialize(writer, value, known.Contract);
            writer.Flush();
            return KeepSpare(writer, json).ToArray();
        }
        catch (JsonException wrapped) when (wrapped.InnerException is InvalidOperationException)
        {
            throw Unwrapped(wrapped);
        }
        finally
        {
            _refusesNull = false;
        }
    }

    /// <summary>Reads an object, or returns the reason why it cannot.</summary>
    public (object? Value, string Problem) Read(string name, ReadOnlyMemory<byte> json, Type expected) =>
        Read(name, json, expected, isReply: false, out _);

    /// <summary>The same, and tells a sound null from a failure.</summary>
    public (object? Value, string Problem) Read(
        string name, ReadOnlyMemory<byte> json, Type expected, bool isReply, out bool isNull) =>
        Read(name, expected, (json, isReply), out isNull, static (from, type) => type.Flat?.Read(from.json.Span)
            ?? type.Atom?.Read(from.json.Span)
            ?? JsonSerializer.Deserialize(from.json.Span, from.isReply ? type.ContractOfReply : type.Contract));

    /// <summary>Reads an object of any size, or returns the reason why it cannot.</summary>
    public (object? Value, string Problem) Read(string name, Stream json, long length, Type expected) =>
        Read(name, expected, json, out _, (json, known) => new JsonStream(json, length, _options).Read(known.Type));

    /// <summary>Compares the JSON of an immutable object with it. Returns the check, or why it cannot read.</summary>
    public (ReadBackCheck? Check, string Problem) Compare(
        string name, Stream json, long length, Type expected, object value) =>
        Read(name, expected, json, out _, (json, known) =>
        {
            var check = new ReadBackCheck();
            check.Compare(new JsonStream(json, length, _options, check), known.Type, value);
            return check;
        });

    /// <summary>Only the inner exception names the limit of the depth.</summary>
    private static JsonException Unwrapped(JsonException wrapped) => new(wrapped.InnerException!.Message, wrapped);

    private void ForReplies(JsonTypeInfo contract)
    {
        if (!JsonContracts.HasMembers(contract))
            return;
        contract.UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip;
        if (IsClosed)
            DeclaredDefaults.Allow(contract);
    }

    private (Utf8JsonWriter Writer, ArrayBufferWriter<byte> Json) TakeSpare()
    {
        var (of, writer, json) = _spare;
        (_spare, json) = (default, json ?? new());
        json.ResetWrittenCount();
        writer = of == this ? writer! : new Utf8JsonWriter(json, _writing);
        writer.Reset();
        return (writer, json);
    }

    private ReadOnlySpan<byte> KeepSpare(Utf8JsonWriter writer, ArrayBufferWriter<byte> json)
    {
        if (json.Capacity <= MaxKeptBytes)
            _spare = (this, writer, json);
        return json.WrittenSpan;
    }

    private KnownType Known(Type type) => _known.GetOrAdd(type, static (one, format) => new(one, format), this);

    private (TRead? Value, string Problem) Read<T, TRead>(
        string name, Type expected, T json, out bool isNull, Func<T, KnownType, TRead?> read)
        where TRead : class
    {
        isNull = false;
        if (Known(expected).Named(name) is not { } type)
            return (null, $"no {TypeNames.Show(expected)} has the [RaftType] '{name}'");
        try
        {
            var value = read(json, type);
            isNull = value is null;
            return (value, "it is null");
        }
        catch (Exception broken) when (broken is not OutOfMemoryException && !(json is Stream && IsOfTheDisk(broken)))
        {
            return (null, broken.Message.TrimEnd('.'));
        }

        static bool IsOfTheDisk(Exception broken) =>
            broken is IOException or OperationCanceledException || DamagedFileException.In(broken) is not null;
    }

    private (string Name, int Version) Write(object? value, Type declared, Utf8JsonWriter writer, bool refusesNull)
    {
        var own = value is null ? null : Known(value.GetType());
        var name = own?.Name ?? "";
        var known = name.Length > 0 || own?.Type == declared ? own! : Known(declared);
        if (IsClosed && known.Type != declared && Known(declared).Named(name) != known)
            throw new NotSupportedException($"{known.Type.Name} must be in the assembly of {declared.Name}");
        (_written, _refusesNull) = (known.Version, refusesNull);
        try
        {
            if (own == known && known.Atom is { } atom)
                atom.Write(writer, value!);
            else
                JsonSerializer.Serialize(writer, value, known.Contract);
            writer.Flush();
            return (name, _written);
        }
        catch (JsonException wrapped) when (wrapped.InnerException is InvalidOperationException)
        {
            throw Unwrapped(wrapped);
        }
        finally
        {
            _refusesNull = false;
        }
    }

    private IEnumerable<JsonTypeInfo> ContractsIn(Type type)
    {
        var seen = new Dictionary<Type, string>();
        Check(type, "", seen);
        return seen.Keys.Select(_options.GetTypeInfo);
    }

    private int Check(Type type, string place, Dictionary<Type, string> seen)
    {
        if (!seen.TryAdd(type, place))
            return 1;
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return Check(inner, place, seen);
        if (type == typeof(object))
            throw new InvalidOperationException(
                $"{place} is an object, whose type cannot be stored. Use an abstract record or an interface");
        var contract = _options.GetTypeInfo(type);
        if (contract.Kind == JsonTypeInfoKind.Union)
            throw StorableTypes.RefusalOfUnion(type, place);
        var parts = new List<(Type Type, string Place)>();
        var version = type.IsEnum ? JsonValues.VersionOf(type) : TypeNames.Of(type)?.Version ?? 1;
        if (contract.Converter is JsonCollections.IConverter)
            parts.AddRange(type.GetGenericArguments().Select(item => (item, $"An item of {place}")));
        else if (contract.ElementType is { } element)
            parts.Add((element, $"An item of {place}"));
        if (contract.Kind == JsonTypeInfoKind.Object)
        {
            CheckSubclasses(contract, place);
            parts.AddRange(contract.PolymorphismOptions?.DerivedTypes.Select(one => (one.DerivedType, place)) ?? []);
            foreach (var member in contract.Properties.Where(member => member.Get is not null))
            {
                RaftCollectionConverter.RefuseOn(member, type);
                version = Math.Max(version, JsonContracts.VersionOf(member));
                if (member.CustomConverter is null)
                    parts.Add((member.PropertyType, $"{type.Name}.{member.Name}"));
                else if ((Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType)
                    is { IsEnum: true } choice)
                    version = Math.Max(version, JsonValues.VersionOf(choice));
            }
        }

        return parts.Select(part => Check(part.Type, part.Place, seen)).Append(version).Max();
    }

    private static void CheckSubclasses(JsonTypeInfo contract, string place)
    {
        if (!contract.Type.IsAbstract)
            return;
        var stored = contract.PolymorphismOptions?.DerivedTypes.Select(one => one.DerivedType).ToList() ?? [];
        if (stored.Count == 0)
            throw new InvalidOperationException(
                $"{place} has the abstract type {TypeNames.Show(contract.Type)}. Give each of its subclasses a "
                + "[RaftType(\"its-name\")], or pass a JsonConverter for it");
        if (TypeNames.ConcreteTypes(contract.Type).Except(stored).FirstOrDefault() is { } unnamed)
            throw new InvalidOperationException(
                $"{unnamed.Name} is a {TypeNames.Show(contract.Type)} without a name. Give it a "
                + "[RaftType(\"its-name\")]");
    }

    /// <summary>What each read and write of a type would otherwise look up in several tables.</summary>
    private sealed class KnownType(Type type, JsonFormat format)
    {
        private KnownType? _lastNamed;

        public Type Type { get; } = type;

        public string Name { get; } = TypeNames.KeyOf(type);

        public int Version { get; } = TypeNames.Of(type)?.Version ?? 1;

        public JsonTypeInfo Contract => field ??= format._options.GetTypeInfo(Type);

        public JsonTypeInfo ContractOfReply => field ??= format._ofReplies.GetTypeInfo(Type);

        public JsonAtom? Atom => Shortcuts.Item1;

        public FlatRecord? Flat => Shortcuts.Item2;

        private Tuple<JsonAtom?, FlatRecord?> Shortcuts =>
            field ??= format.IsClosed ? new(JsonAtom.Of(Contract), FlatRecord.Of(Contract)) : new(null, null);

        /// <summary>The type that a stored name means where this one is declared, or null.</summary>
        public KnownType? Named(string name)
        {
            if (name.Length == 0)
                return this;
            if (_lastNamed is { } last && last.Name == name)
                return last;
            var family = TypeNames.Below(Nullable.GetUnderlyingType(Type) ?? Type);
            return family.TryGetValue(name, out var named) ? _lastNamed = format.Known(named) : null;
        }
    }
}
