using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Writes and reads the types of a machine with System.Text.Json, so that nothing is lost or invented: an unknown
/// member is an error, and so is a missing one without a declared default.
/// </summary>
internal sealed class JsonFormat
{
    private const int MaxDepth = 256;

    private static readonly Lazy<JsonFormat> Default = new(() => new JsonFormat(null));
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonFormat> ByOptions = [];

    /// <summary>The highest version of the types, members and enum values that this thread has written.</summary>
    [ThreadStatic]
    private static int _written;

    private readonly JsonSerializerOptions _options;
    private readonly ConcurrentDictionary<Type, int> _versions = new();

    private JsonFormat(JsonSerializerOptions? given)
    {
        Given = given;
        _options = new JsonSerializerOptions(given ?? new JsonSerializerOptions())
        {
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
            RespectRequiredConstructorParameters = true,
            DefaultIgnoreCondition = JsonIgnoreCondition.Never,
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
            IncludeFields = true,
            MaxDepth = MaxDepth,
            TypeInfoResolver = (given?.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver())
                .WithAddedModifier(JsonContracts.Complete),
        };
        _options.Converters.Add(new JsonValues());
        _options.Converters.Add(new JsonCollections());
        _options.MakeReadOnly();
    }

    /// <summary>The options of the user, or null.</summary>
    public JsonSerializerOptions? Given { get; }

    /// <summary>The format with the converters and the resolver of the user's options.</summary>
    public static JsonFormat Of(JsonSerializerOptions? given) =>
        given is null ? Default.Value : ByOptions.GetValue(given, static one => new JsonFormat(one));

    /// <summary>Notes that the present write needs a version.</summary>
    public static void Needs(int version) => _written = Math.Max(_written, version);

    /// <summary>Checks a type and all that it contains. Returns the highest version among them.</summary>
    /// <exception cref="InvalidOperationException">A type cannot be stored.</exception>
    public int Check(Type type) => _versions.GetOrAdd(type, one => Check(one, TypeNames.Show(one), []));

    /// <summary>Writes an object. Returns the name of its type, and the first version that can read it.</summary>
    public (string Name, int Version, ReadOnlyMemory<byte> Json) Write(object value, Type declared)
    {
        var name = TypeNames.KeyOf(value.GetType());
        var type = name.Length > 0 ? value.GetType() : declared;
        var buffer = new ArrayBufferWriter<byte>();
        _written = TypeNames.Of(type)?.Version ?? 1;
        using (var writer = new Utf8JsonWriter(
            buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
            JsonSerializer.Serialize(writer, value, _options.GetTypeInfo(type));
        return (name, _written, buffer.WrittenMemory);
    }

    /// <summary>Reads an object, or returns the reason why it cannot.</summary>
    public (object? Value, string Problem) Read(string name, ReadOnlyMemory<byte> json, Type expected)
    {
        if ((name.Length == 0 ? expected : TypeNames.Below(expected).GetValueOrDefault(name)) is not { } type)
            return (null, $"no {TypeNames.Show(expected)} has the [RaftType] '{name}'");
        try
        {
            return (JsonSerializer.Deserialize(json.Span, _options.GetTypeInfo(type)), "it is null");
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            return (null, broken.Message.TrimEnd('.'));
        }
    }

    private int Check(Type type, string place, HashSet<Type> seen)
    {
        if (!seen.Add(type))
            return 1;
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return Check(inner, place, seen);
        if (type == typeof(object))
            throw new InvalidOperationException(
                $"{place} is an object, whose type cannot be stored. Use an abstract record or an interface");
        var contract = _options.GetTypeInfo(type);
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
                version = Math.Max(version, JsonContracts.VersionOf(member));
                if (member.CustomConverter is null)
                    parts.Add((member.PropertyType, $"{type.Name}.{member.Name}"));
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
}
