using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// The JSON of the collections in an application's requests and responses: a list or a set is an array, and a map is an
/// object. A map whose keys are records or tuples is an array of objects with a key and a value. Stored data does not
/// use this converter. It is public for the source generator of System.Text.Json.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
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

    private static bool HasTuple(Type type) =>
        type.IsAssignableTo(typeof(ITuple)) || Array.Exists(type.GenericTypeArguments, HasTuple);

    /// <summary>
    /// The items need reflection, because the source generator skips those of a collection that has a converter. Tuples
    /// need their fields, or all would be read as the same one.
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
