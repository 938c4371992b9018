using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// The converters of dictionaries, sets and stacks. Each is an array, and a dictionary one of pairs, so a key can have
/// any type. A string comparer is stored before the array: <c>{"Ordinal":[…]}</c>. So is the fact that a
/// collection behind an interface is sorted: <c>{"SortedOrdinal":[…]}</c>.
/// </summary>
internal sealed class JsonCollections : JsonConverterFactory
{
    private const string Sorted = "Sorted";

    private static readonly Type[] MapTypes =
    [
        typeof(Dictionary<,>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>), typeof(SortedDictionary<,>),
        typeof(SortedList<,>), typeof(OrderedDictionary<,>), typeof(ConcurrentDictionary<,>),
        typeof(ReadOnlyDictionary<,>), typeof(ImmutableDictionary<,>), typeof(IImmutableDictionary<,>),
        typeof(ImmutableSortedDictionary<,>), typeof(FrozenDictionary<,>), typeof(RaftMap<,>),
    ];

    private static readonly Type[] SetTypes =
    [
        typeof(HashSet<>), typeof(ISet<>), typeof(IReadOnlySet<>), typeof(SortedSet<>), typeof(ImmutableHashSet<>),
        typeof(IImmutableSet<>), typeof(ImmutableSortedSet<>), typeof(FrozenSet<>), typeof(Stack<>),
        typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>), typeof(RaftSet<>),
        typeof(RaftList<>),
    ];

    private static readonly Dictionary<string, StringComparer> Comparers = new(StringComparer.Ordinal)
    {
        ["Ordinal"] = StringComparer.Ordinal,
        ["OrdinalIgnoreCase"] = StringComparer.OrdinalIgnoreCase,
        ["InvariantCulture"] = StringComparer.InvariantCulture,
        ["InvariantCultureIgnoreCase"] = StringComparer.InvariantCultureIgnoreCase,
    };

    /// <summary>A converter of this class. The type arguments of its collection are the types of the items.</summary>
    internal interface IConverter
    {
        /// <summary>Reads a large collection item by item.</summary>
        object Read(JsonStream json);
    }

    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsGenericType && MapTypes.Concat(SetTypes).Contains(typeToConvert.GetGenericTypeDefinition());

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var items = typeToConvert.GetGenericArguments();
        var converter = items.Length == 2 ? typeof(MapConverter<,,>) : typeof(SetConverter<,>);
        return (JsonConverter)Activator.CreateInstance(converter.MakeGenericType([typeToConvert, .. items]))!;
    }

    private static JsonTypeInfo<T> Contract<T>(JsonSerializerOptions options) =>
        options.GetTypeInfo<T>();

    private static string SortedKindOf(string face) => face switch
    {
        "IImmutableDictionary`2" => "ImmutableSortedDictionary`2",
        "IImmutableSet`1" => "ImmutableSortedSet`1",
        "ISet`1" or "IReadOnlySet`1" => "SortedSet`1",
        _ => "SortedDictionary`2",
    };

    /// <summary>The collection that has the comparer: a read-only wrapper does not show it.</summary>
    public static object Unwrapped(object all)
    {
        for (var type = all.GetType(); type is not null; type = type.BaseType)
        {
            var kind = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
            var inner = kind == typeof(ReadOnlyDictionary<,>) ? "Dictionary"
                : kind == typeof(ReadOnlySet<>) ? "Set"
                : null;
            if (inner is not null)
                return Unwrapped(
                    type.GetProperty(inner, BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(all)!);
            if (MapTypes.Contains(kind) || SetTypes.Contains(kind))
                return all;
        }

        throw new NotSupportedException(
            $"a {TypeNames.Show(all.GetType())} comes back as another collection. Store a Dictionary or a HashSet");
    }

    private static void Next(ref Utf8JsonReader reader, JsonTokenType expected)
    {
        if (!reader.Read() || reader.TokenType != expected)
            throw new JsonException();
    }

    private abstract class Converter<TAll, TKey, TItem> : JsonConverter<TAll>, IConverter
        where TAll : IEnumerable<TItem>
    {
        public override TAll Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType == JsonTokenType.Number)
                return (TAll)JsonStream.Part(reader.GetInt32());
            var (hasHead, head) = (reader.TokenType == JsonTokenType.StartObject, "");
            if (hasHead)
            {
                Next(ref reader, JsonTokenType.PropertyName);
                head = reader.GetString()!;
                reader.Read();
            }

            if (reader.TokenType != JsonTokenType.StartArray)
                throw new JsonException();
            var items = new List<TItem>();
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                items.Add(ReadItem(ref reader, options));
            if (hasHead)
                Next(ref reader, JsonTokenType.EndObject);
            return Create(head, items);
        }

        public object Read(JsonStream json)
        {
            var (head, items) = json.OpenCollection();
            return Create(head, items.Select(ReadItem));
        }

        public override void Write(Utf8JsonWriter writer, TAll value, JsonSerializerOptions options)
        {
            var inner = Unwrapped(value);
            if (typeof(TAll).IsInterface && inner.GetType().Name == "RaftMap`2")
                throw new NotSupportedException("a RaftMap comes back as another collection. Declare it as a RaftMap");
            var isSorted = typeof(TAll).IsInterface && inner.GetType().Name.Contains(Sorted, StringComparison.Ordinal);
            var head = $"{(isSorted ? Sorted : "")}{NameOf(ComparerOf(inner))}";
            if (head.Length > 0)
            {
                writer.WriteStartObject();
                writer.WritePropertyName(head);
            }

            // The hash code of a string differs from process to process, and all nodes must write the same bytes.
            var items = HasHashOrder(inner)
                ? value.OrderBy(
                    item => JsonSerializer.Serialize(KeyOf(item), Contract<TKey>(options)), StringComparer.Ordinal)
                : (IEnumerable<TItem>)value;
            writer.WriteStartArray();
            foreach (var item in items)
                WriteItem(writer, item, options);
            writer.WriteEndArray();
            if (head.Length > 0)
                writer.WriteEndObject();
        }

        protected abstract TItem ReadItem(ref Utf8JsonReader reader, JsonSerializerOptions options);

        protected abstract TItem ReadItem(JsonStream json);

        protected abstract void WriteItem(Utf8JsonWriter writer, TItem item, JsonSerializerOptions options);

        protected abstract TKey KeyOf(TItem item);

        protected abstract object? ComparerOf(object all);

        protected abstract bool HasHashOrder(object all);

        protected abstract object Create(
            string kind, IEnumerable<TItem> items, IEqualityComparer<TKey>? equal, IComparer<TKey>? order);

        private TAll Create(string head, IEnumerable<TItem> items)
        {
            var (kind, comparer) = (typeof(TAll).Name, default(StringComparer));
            if (head.StartsWith(Sorted, StringComparison.Ordinal))
                (kind, head) = (typeof(TAll).IsInterface ? SortedKindOf(kind) : kind, head[Sorted.Length..]);
            if (head.Length > 0 && !Comparers.TryGetValue(head, out comparer))
                throw new JsonException();
            if (kind is "RaftMap`2" or "RaftSet`1" && head is not ("" or "Ordinal"))
                throw new JsonException(
                    $"the stored keys have the comparer {head}, which a {TypeNames.Show(typeof(TAll))} cannot keep");
            // These two build their tree while they read. The collections of .NET size themselves by a list's length.
            if (kind is not ("RaftMap`2" or "RaftSet`1"))
                items = items as List<TItem> ?? [.. items];
            return (TAll)Create(kind, items, comparer as IEqualityComparer<TKey>, comparer as IComparer<TKey>);
        }

        private static string? NameOf(object? comparer) =>
            comparer is null || comparer.Equals(EqualityComparer<TKey>.Default)
            || comparer.Equals(Comparer<TKey>.Default)
                ? null
                : Comparers.FirstOrDefault(known => known.Value.Equals(comparer)).Key
                    ?? throw new NotSupportedException(
                        $"the comparer {comparer.GetType().Name} of a {TypeNames.Show(typeof(TAll))} cannot be stored. "
                        + "Let Capture return a collection without it, and set it again in Restore");
    }

    private sealed class MapConverter<TAll, TKey, TValue> : Converter<TAll, TKey, KeyValuePair<TKey, TValue>>
        where TAll : IEnumerable<KeyValuePair<TKey, TValue>>
        where TKey : notnull
    {
        private Action<Utf8JsonWriter, TKey>? _writeKey;
        private Action<Utf8JsonWriter, TValue>? _writeValue;

        protected override KeyValuePair<TKey, TValue> ReadItem(ref Utf8JsonReader reader, JsonSerializerOptions options)
        {
            if (reader.TokenType != JsonTokenType.StartArray || !reader.Read())
                throw new JsonException();
            var key = JsonSerializer.Deserialize(ref reader, Contract<TKey>(options));
            reader.Read();
            var value = JsonSerializer.Deserialize(ref reader, Contract<TValue>(options));
            Next(ref reader, JsonTokenType.EndArray);
            return new(key!, value!);
        }

        protected override KeyValuePair<TKey, TValue> ReadItem(JsonStream json)
        {
            json.Expect('[');
            var key = json.Read<TKey>();
            json.Expect(',');
            var value = json.Read<TValue>();
            json.Expect(']');
            return new(key, value);
        }

        protected override void WriteItem(
            Utf8JsonWriter writer, KeyValuePair<TKey, TValue> item, JsonSerializerOptions options)
        {
            writer.WriteStartArray();
            (_writeKey ??= JsonAtom.WriterOf(Contract<TKey>(options)))(writer, item.Key);
            (_writeValue ??= JsonAtom.WriterOf(Contract<TValue>(options)))(writer, item.Value);
            writer.WriteEndArray();
        }

        protected override TKey KeyOf(KeyValuePair<TKey, TValue> item) => item.Key;

        protected override object? ComparerOf(object all) => all switch
        {
            Dictionary<TKey, TValue> map => map.Comparer,
            SortedDictionary<TKey, TValue> map => map.Comparer,
            SortedList<TKey, TValue> map => map.Comparer,
            OrderedDictionary<TKey, TValue> map => map.Comparer,
            ConcurrentDictionary<TKey, TValue> map => map.Comparer,
            ImmutableDictionary<TKey, TValue> map => map.KeyComparer,
            ImmutableSortedDictionary<TKey, TValue> map => map.KeyComparer,
            FrozenDictionary<TKey, TValue> map => map.Comparer,
            RaftMap<string, TValue> => StringComparer.Ordinal,
            _ => null,
        };

        protected override bool HasHashOrder(object all) => all
            is ImmutableDictionary<TKey, TValue> or ConcurrentDictionary<TKey, TValue>
            or FrozenDictionary<TKey, TValue>;

        protected override object Create(
            string kind, IEnumerable<KeyValuePair<TKey, TValue>> items, IEqualityComparer<TKey>? equal,
            IComparer<TKey>? order) => kind switch
            {
                "SortedDictionary`2" => new SortedDictionary<TKey, TValue>(items.ToDictionary(equal), order),
                "SortedList`2" => new SortedList<TKey, TValue>(items.ToDictionary(equal), order),
                "OrderedDictionary`2" => new OrderedDictionary<TKey, TValue>(items, equal),
                "ConcurrentDictionary`2" => new ConcurrentDictionary<TKey, TValue>(items, equal),
                "ReadOnlyDictionary`2" => items.ToDictionary(equal).AsReadOnly(),
                "ImmutableDictionary`2" or "IImmutableDictionary`2" => items.ToImmutableDictionary(equal),
                "ImmutableSortedDictionary`2" => items.ToImmutableSortedDictionary(order),
                "RaftMap`2" => new RaftMap<TKey, TValue>(items),
                "FrozenDictionary`2" => items.ToFrozenDictionary(equal),
                _ => items.ToDictionary(equal),
            };
    }

    private sealed class SetConverter<TAll, T> : Converter<TAll, T, T>
        where TAll : IEnumerable<T>
    {
        private Action<Utf8JsonWriter, T>? _write;

        protected override T ReadItem(ref Utf8JsonReader reader, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize(ref reader, Contract<T>(options))!;

        protected override T ReadItem(JsonStream json) => json.Read<T>();

        protected override void WriteItem(Utf8JsonWriter writer, T item, JsonSerializerOptions options) =>
            (_write ??= JsonAtom.WriterOf(Contract<T>(options)))(writer, item);

        protected override T KeyOf(T item) => item;

        protected override object? ComparerOf(object all) => all switch
        {
            HashSet<T> set => set.Comparer,
            SortedSet<T> set => set.Comparer,
            ImmutableHashSet<T> set => set.KeyComparer,
            ImmutableSortedSet<T> set => set.KeyComparer,
            FrozenSet<T> set => set.Comparer,
            RaftSet<string> => StringComparer.Ordinal,
            _ => null,
        };

        protected override bool HasHashOrder(object all) => all is ImmutableHashSet<T> or FrozenSet<T>;

        // A stack lists its top first.
        protected override object Create(
            string kind, IEnumerable<T> items, IEqualityComparer<T>? equal, IComparer<T>? order) => kind switch
            {
                "SortedSet`1" => new SortedSet<T>(items, order),
                "ImmutableHashSet`1" or "IImmutableSet`1" => items.ToImmutableHashSet(equal),
                "ImmutableSortedSet`1" => items.ToImmutableSortedSet(order),
                "RaftList`1" => new RaftList<T>(items),
                "RaftSet`1" => new RaftSet<T>(items),
                "FrozenSet`1" => items.ToFrozenSet(equal),
                "Stack`1" => new Stack<T>(Enumerable.Reverse(items)),
                "ConcurrentStack`1" => new ConcurrentStack<T>(Enumerable.Reverse(items)),
                "ImmutableStack`1" or "IImmutableStack`1" => ImmutableStack.CreateRange(Enumerable.Reverse(items)),
                _ => items.ToHashSet(equal),
            };
    }
}
