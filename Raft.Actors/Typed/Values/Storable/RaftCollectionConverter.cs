using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Lets System.Text.Json read the collections, such as those in a request's body: add it to the converters of your
/// options. A list or a set is an array, and a map is an object. A map whose keys are records or tuples is an array of
/// objects with a key and a value. Stored data does not use this converter. With ASP.NET Core, prefer
/// <c>AddRaftTypes</c>, which covers all stored types and lets OpenAPI describe the items.
/// </summary>
/// <remarks>
/// The collections do not name it in an attribute. System.Text.Json would then stop treating them as collections in
/// every program, and ignore or refuse its <c>[JsonNumberHandling]</c> and its reference handling.
/// </remarks>
public sealed class RaftCollectionConverter : JsonConverterFactory
{
    private static readonly Dictionary<Type, Type> Converters = new()
    {
        [typeof(RaftList<>)] = typeof(OfList<>),
        [typeof(RaftSet<>)] = typeof(OfSet<>),
        [typeof(RaftMap<,>)] = typeof(OfMap<,>),
    };

    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsGenericType && Converters.ContainsKey(typeToConvert.GetGenericTypeDefinition());

    /// <inheritdoc/>
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var items = typeToConvert.GenericTypeArguments;
        var converter = Converters[typeToConvert.GetGenericTypeDefinition()].MakeGenericType(items);
        return (JsonConverter)Activator.CreateInstance(converter, OptionsOfItems(typeToConvert, options))!;
    }

    /// <summary>The options without this converter, which must not change how a machine stores its data.</summary>
    internal static JsonSerializerOptions RemovedFrom(JsonSerializerOptions given)
    {
        if (given.Converters.OfType<RaftCollectionConverter>().ToList() is not [_, ..] found)
            return given;
        var others = new JsonSerializerOptions(given);
        found.ForEach(converter => others.Converters.Remove(converter));
        return others;
    }

    /// <summary>Refuses it on a stored member, where it would hide the items from all checks.</summary>
    internal static void RefuseOn(JsonPropertyInfo member, Type owner)
    {
        if (member.AttributeProvider?.GetCustomAttributes(typeof(JsonConverterAttribute), inherit: false)
            is [JsonConverterAttribute mark] && mark.ConverterType == typeof(RaftCollectionConverter))
            throw new InvalidOperationException(
                $"{owner.Name}.{member.Name} is stored, so it cannot name RaftCollectionConverter in an attribute. Add "
                + "that converter to the JSON options of your HTTP API");
    }

    private static bool HasTuple(Type type) =>
        type.IsAssignableTo(typeof(ITuple)) || Array.Exists(type.GenericTypeArguments, HasTuple);

    /// <summary>
    /// A generated context lacks the lists through which the items pass, so those need reflection. Tuples need their
    /// fields, or all would be read as the same one.
    /// </summary>
    private static JsonSerializerOptions OptionsOfItems(Type collection, JsonSerializerOptions options)
    {
        if (!options.TypeInfoResolverChain.OfType<DefaultJsonTypeInfoResolver>().Any())
        {
            var resolver = JsonTypeInfoResolver.Combine(options.TypeInfoResolver, new DefaultJsonTypeInfoResolver());
            options = new(options) { TypeInfoResolver = resolver };
        }

        return HasTuple(collection) && !options.IncludeFields ? new(options) { IncludeFields = true } : options;
    }

    private sealed class OfList<T>(JsonSerializerOptions ofItems) : JsonConverter<RaftList<T>>
    {
        public override RaftList<T> Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonSerializer.Deserialize<List<T>>(ref reader, ofItems)!);

        public override void Write(Utf8JsonWriter writer, RaftList<T> value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize<IEnumerable<T>>(writer, value, ofItems);
    }

    private sealed class OfSet<T>(JsonSerializerOptions ofItems) : JsonConverter<RaftSet<T>>
    {
        public override RaftSet<T> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonSerializer.Deserialize<List<T>>(ref reader, ofItems)!);

        public override void Write(Utf8JsonWriter writer, RaftSet<T> value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize<IEnumerable<T>>(writer, value, ofItems);
    }

    private sealed class OfMap<TKey, TValue>(JsonSerializerOptions ofItems) : JsonConverter<RaftMap<TKey, TValue>>
        where TKey : notnull
    {
        private bool AreKeysNames { get; } =
            StorableTypes.IsAtom(typeof(TKey)) || StorableTypes.HasConverter(typeof(TKey), ofItems);

        public override RaftMap<TKey, TValue> Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (AreKeysNames)
                return new(JsonSerializer.Deserialize<Dictionary<TKey, TValue>>(ref reader, ofItems)!);
            var pairs = JsonSerializer.Deserialize<List<KeyValuePair<TKey, TValue>>>(ref reader, ofItems)!;
            return pairs.Exists(pair => pair.Key is null) ? throw new JsonException("An item has no key") : new(pairs);
        }

        public override void Write(Utf8JsonWriter writer, RaftMap<TKey, TValue> value, JsonSerializerOptions options)
        {
            if (AreKeysNames)
                JsonSerializer.Serialize<IReadOnlyDictionary<TKey, TValue>>(writer, value, ofItems);
            else
                JsonSerializer.Serialize<IEnumerable<KeyValuePair<TKey, TValue>>>(writer, value, ofItems);
        }
    }
}
