using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes and reads the types of a machine with Akka's serialization. Akka's JSON ignores unknown members, and passes
/// zero for a missing argument. Here an unknown member is an error, and a missing argument gets its default.
/// </summary>
/// <remarks>
/// Akka's JSON leaves out zero, false and null. So in its bytes a missing <c>long Times = 1</c> can be a zero, or be
/// from a version without this member. This class writes such a zero, and ends the JSON with a line break to say so.
/// Akka reads these bytes as it reads its own.
/// </remarks>
internal sealed class AkkaFormat
{
    public const int JsonId = 1;

    private const byte HasZeros = (byte)'\n';

    // The text is from Newtonsoft.Json, which has no type or code for this failure.
    private const string UnknownMember = "Could not find member";

    private static readonly ConditionalWeakTable<ActorSystem, AkkaFormat> BySystem = [];

    private readonly ExtendedActorSystem _system;
    private readonly ConcurrentDictionary<Type, bool> _warned = new();
    private readonly Lazy<Json?> _json;
    private readonly Lazy<Serializer> _local;

    private AkkaFormat(ExtendedActorSystem system)
    {
        _system = system;
        _local = new(() => new NewtonSoftJsonSerializer(
            system, system.Settings.Config.GetConfig("akka.actor.serialization-settings.json") ?? Config.Empty));
        _json = new(() => Usable(system.Serialization.FindSerializerForType(typeof(object)))
            is NewtonSoftJsonSerializer akka ? new Json(akka.Settings) : null);
    }

    private bool HasNoJson => IsStandIn(_system.Serialization.FindSerializerForType(typeof(object)));

    /// <summary>The format of an actor system.</summary>
    public static AkkaFormat Of(ActorSystem system) =>
        BySystem.GetValue(system, static one => new AkkaFormat((ExtendedActorSystem)one));

    /// <summary>Whether Akka's JSON writes an object.</summary>
    public bool IsJson(object value) =>
        Usable(_system.Serialization.FindSerializerFor(value)) is NewtonSoftJsonSerializer;

    /// <summary>The contract with which Akka's JSON reads a type here.</summary>
    public JsonContract? ContractOf(Type type) => _json.Value?.WithDefaults?.ResolveContract(type);

    /// <summary>Whether Akka's JSON writes a type that is a whole command or state.</summary>
    public bool IsJsonType(Type type) =>
        Usable(_system.Serialization.FindSerializerForType(type)) is NewtonSoftJsonSerializer;

    /// <summary>Writes a part of a command or a state, whose class has a <see cref="ContractOf"/>.</summary>
    public string TextOf(object part) => IsPlain(part.GetType())
        ? JsonConvert.SerializeObject(part)
        : Encoding.UTF8.GetString(
            Serialization.WithTransport(_system, () => _json.Value!.Write(part, _json.Value.WithDefaults!))).TrimEnd();

    /// <summary>Reads such a part, and ignores the members that its class no longer has. It may throw.</summary>
    public object? ValueOf(string json, Type type) => IsPlain(type)
        ? JsonConvert.DeserializeObject(json, type)
        : Serialization.WithTransport(_system, () => _json.Value!.Read(
            Encoding.UTF8.GetBytes(json), type, _json.Value.WithDefaults, DateParseHandling.None, isStrict: false));

    /// <summary>Writes an object. An answer gets exactly the bytes of Akka, because the nodes compare them.</summary>
    public (int Serializer, string Manifest, byte[] Bytes) Write(object value, bool isAnswer)
    {
        var serializer = Usable(_system.Serialization.FindSerializerFor(value));
        var bytes = !isAnswer && serializer.Identifier == JsonId && _json.Value is { WithDefaults: { } resolver } json
            ? Serialization.WithTransport(_system, () => json.Write(value, resolver))
            : Serialization.WithTransport(_system, () => serializer.ToBinary(value));
        return (serializer.Identifier, Serialization.ManifestFor(serializer, value), bytes);
    }

    /// <summary>Reads an object, or returns the reason why it cannot. Stored JSON also gives its parts.</summary>
    public (object? Value, string Problem) Read(
        int serializer, string manifest, ReadOnlyMemory<byte> bytes, Type expected, Purpose purpose,
        out StoredObjects? stored)
    {
        stored = serializer == JsonId && purpose == Purpose.Stored ? new(bytes) : null;
        try
        {
            var json = serializer == JsonId ? _json.Value : null;
            // An older client may ignore a new member of an answer.
            var value = json is null || purpose == Purpose.Answer ? null : ReadObject(json, bytes, expected, stored);
            if (!expected.IsInstanceOfType(value))
                value = serializer == JsonId && HasNoJson
                    ? Serialization.WithTransport(_system, () => _local.Value.FromBinary(bytes.ToArray(), type: null))
                    : _system.Serialization.Deserialize(bytes.ToArray(), serializer, manifest);
            // Without the expected type an enum is a number, and a string that looks like a date is a date.
            if (json is not null && !expected.IsInstanceOfType(value)
                && (value is DateTime || (expected.IsValueType && value is IConvertible)))
                value = json.Read(bytes, expected, null, DateParseHandling.None);
            return expected.IsInstanceOfType(value)
                ? (value, "")
                : (null, $"the type {value?.GetType().Name ?? "null"} is not expected");
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            return (null, $"serializer {serializer} cannot read the {TypeNames.Show(expected)}: "
                + broken.Message.TrimEnd('.'));
        }
    }

    /// <summary>Akka wraps some numbers with their type, but a default stays the same if its type gets wider.</summary>
    private static bool IsPlain(Type type) =>
        (Nullable.GetUnderlyingType(type) ?? type) is var plain && (plain.IsPrimitive || plain == typeof(decimal));

    /// <summary>Our own actor system refuses Akka's JSON at its port, but a machine's data needs it.</summary>
    private static bool IsStandIn(Serializer found) =>
        found.Identifier == JsonId && found.GetType().Assembly == typeof(AkkaFormat).Assembly;

    private Serializer Usable(Serializer found) => IsStandIn(found) ? _local.Value : found;

    /// <summary>Reads strictly. Returns null for what only Akka's own way can read, such as a surrogate.</summary>
    private object? ReadObject(Json json, ReadOnlyMemory<byte> bytes, Type expected, StoredObjects? stored)
    {
        if (bytes.Span is not [(byte)'{', ..])
            return null;
        try
        {
            if (bytes.Span[^1] == HasZeros)
                return Read(json.WithDefaults, stored);
            var value = Read(json.WithZeros, stored);
            if (stored is not null && value is not null && json.WithZeros is { HasDoubts: true }
                && !_warned.ContainsKey(value.GetType())
                && ValueComparer.OfPublicMembers(Read(json.WithDefaults, null)!, value) is { } doubt)
                Warn(value.GetType(), doubt);
            return value;
        }
        catch (Exception other) when (!other.Message.StartsWith(UnknownMember, StringComparison.Ordinal))
        {
            return null;
        }

        object? Read(IContractResolver? resolver, StoredObjects? objects) => Serialization.WithTransport(
            _system, () => json.Read(bytes, expected, resolver, DateParseHandling.DateTime, objects));
    }

    private void Warn(Type type, string doubt)
    {
        if (_warned.TryAdd(type, true))
            _system.Log.Warning(
                "Data of RaftAkka 0.1.0 or earlier lacks a member that has a default: {0} than its default. It is "
                + "read as zero, false or null, because Akka's JSON leaves these out. If you added the member after "
                + "the data was written, this is wrong: stop the node now, and mark the member with [Since(2)]", doubt);
    }

    private sealed class Json(JsonSerializerSettings settings)
    {
        /// <summary>For bytes with all zeros that matter. Null if the application has a resolver of its own.</summary>
        public Defaults? WithDefaults { get; } = Defaults.Over(settings.ContractResolver, hasZeros: true);

        /// <summary>For the bytes of Akka itself.</summary>
        public Defaults? WithZeros { get; } = Defaults.Over(settings.ContractResolver, hasZeros: false);

        public byte[] Write(object value, IContractResolver resolver)
        {
            using var text = new StringWriter(CultureInfo.InvariantCulture);
            Create(resolver).Serialize(text, value);
            text.Write((char)HasZeros);
            return Encoding.UTF8.GetBytes(text.ToString());
        }

        public object? Read(
            ReadOnlyMemory<byte> bytes, Type type, IContractResolver? resolver, DateParseHandling dates,
            StoredObjects? objects = null, bool isStrict = true)
        {
            using var reader = new MemberReader(bytes, objects) { DateParseHandling = dates };
            var serializer = Create(resolver);
            serializer.MissingMemberHandling = isStrict ? MissingMemberHandling.Error : MissingMemberHandling.Ignore;
            return serializer.Deserialize(reader, type);
        }

        private JsonSerializer Create(IContractResolver? resolver)
        {
            var serializer = JsonSerializer.CreateDefault(settings);
            serializer.Formatting = Formatting.None;
            serializer.ContractResolver = resolver ?? serializer.ContractResolver;
            return serializer;
        }
    }

    /// <summary>Gives optional parameters their defaults, and reports each object that is read.</summary>
    private sealed class Defaults(IContractResolver own, bool hasZeros) : IContractResolver
    {
        private readonly ConcurrentDictionary<Type, Lazy<JsonContract>> _contracts = new();
        private volatile bool _hasDoubts;

        /// <summary>Whether a type has a parameter whose default this resolver does not use.</summary>
        public bool HasDoubts => _hasDoubts;

        // A new instance of Akka's resolver, because this one changes its contracts.
        public static Defaults? Over(IContractResolver? akka, bool hasZeros) =>
            akka?.GetType().Assembly == typeof(ActorSystem).Assembly
                ? new Defaults((IContractResolver)Activator.CreateInstance(akka.GetType(), nonPublic: true)!, hasZeros)
                : null;

        public JsonContract ResolveContract(Type type) =>
            _contracts.GetOrAdd(type, one => new(() => Complete(own.ResolveContract(one)))).Value;

        private JsonContract Complete(JsonContract contract)
        {
            if (contract is not JsonObjectContract { CreatorParameters: var arguments } whole)
                return contract;
            string[] members = [.. whole.Properties.Select(member => member.PropertyName!)];
            whole.OnDeserializedCallbacks.Add((value, _) => MemberReader.Made(value, members));
            var creator = contract.UnderlyingType
                .GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
                .FirstOrDefault(constructor => constructor.GetParameters().Select(one => one.Name).SequenceEqual(
                    arguments.Select(argument => argument.UnderlyingName)));
            foreach (var (parameter, argument) in (creator?.GetParameters() ?? []).Zip(arguments))
            {
                var value = JsonContracts.DefaultOf(parameter);
                if (Equals(value, JsonContracts.ZeroOf(parameter.ParameterType))
                    || whole.Properties.GetClosestMatchProperty(argument.PropertyName!) is not { } property)
                    continue;
                if (hasZeros || parameter.IsDefined(typeof(SinceAttribute)))
                    Array.ForEach([property, argument], member => UseDefault(member, value));
                else
                    _hasDoubts = true;
                if (hasZeros && JsonContracts.ZeroOf(parameter.ParameterType) is null)
                    KeepNull(whole, creator!, parameter.Position, property.PropertyName!);
            }

            return contract;
        }

        /// <summary>Newtonsoft gives an argument its default if it is missing, and also if it is null.</summary>
        private static void KeepNull(JsonObjectContract whole, ConstructorInfo creator, int position, string member)
        {
            var create = whole.OverrideCreator ?? (values => creator.Invoke(values));
            whole.OverrideCreator = values =>
            {
                if (MemberReader.HasNull(member))
                    values[position] = null;
                return create(values);
            };
        }

        private static void UseDefault(JsonProperty member, object? value) =>
            (member.DefaultValue, member.DefaultValueHandling, member.NullValueHandling) =
            (value, DefaultValueHandling.Populate, NullValueHandling.Include);
    }
}
