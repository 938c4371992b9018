using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// The contracts of <see cref="StorableTypes"/>. They have the JSON of <see cref="JsonContracts"/>, but read and write
/// the fields of a <see cref="StoredRecord"/> directly. No constructor and no accessor runs, so none can change or
/// refuse a stored value. An attribute that shapes the JSON is honoured as far as that JSON can be read again.
/// </summary>
internal sealed class FieldContracts : JsonConverterFactory
{
    private const JsonNumberHandling Quoted =
        JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString;

    /// <summary>Changes the contract of a type.</summary>
    public static void Complete(JsonTypeInfo contract)
    {
        if (!JsonContracts.HasMembers(contract))
            return;
        JsonContracts.DropGuesses(contract);
        NameSubclasses(contract);
        contract.NumberHandling = Readable(contract.NumberHandling);
        var defaults = new List<(FieldInfo Field, object? Value)>();
        foreach (var member in contract.Properties.ToList())
        {
            if (StoredRecord.Of(contract.Type).Find(member) is not { Field: var field } stored
                || contract.Type.IsAbstract)
            {
                contract.Properties.Remove(member);
                continue;
            }

            member.Name = stored.Mark<RaftRenamedAttribute>()?.StoredName ?? member.Name;
            (member.Get, member.Set) = (field.GetValue, field.SetValue);
            if (JsonContracts.IsOnlyStoredIfSet(member))
                continue;
            member.NumberHandling = Readable(member.NumberHandling);
            member.ObjectCreationHandling = JsonObjectCreationHandling.Replace;     // all objects share a default
            var version = JsonContracts.VersionOf(member);
            member.IsRequired = !TryDefault(contract, member, version, out var unset);
            if (!member.IsRequired)
                defaults.Add((field, unset));
            else if (version > 1)
                throw new InvalidOperationException(
                    $"{contract.Type.Name}.{member.Name} has [Since], so it needs a constant default for older data");
            if (version > 1)
                member.Set = SpelledDefaults.Watch(field.SetValue, member.Name, unset);
            member.ShouldSerialize = (_, value) => version == 1 || IsSet(value, unset, version);
            JsonContracts.WatchValues(contract, member);
        }

        if (contract.Type.IsAbstract)
            return;
        JsonContracts.CheckTypeOnWrite(contract);
        contract.CreateObject = () =>
        {
            var created = RuntimeHelpers.GetUninitializedObject(contract.Type);
            foreach (var (field, value) in defaults)
                field.SetValue(created, value);
            return created;
        };
    }

    public override bool CanConvert(Type typeToConvert) => typeToConvert == typeof(char)
        || (typeToConvert.IsGenericType && typeToConvert.GetGenericTypeDefinition() == typeof(ImmutableArray<>));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        typeToConvert == typeof(char) ? new AnyChar() : (JsonConverter)Activator.CreateInstance(
            typeof(AnyArray<>).MakeGenericType(typeToConvert.GenericTypeArguments))!;

    /// <summary>The names in <c>[JsonDerivedType]</c> are stored ones. Other subclasses get their own.</summary>
    private static void NameSubclasses(JsonTypeInfo contract)
    {
        if (contract.PolymorphismOptions?.DerivedTypes is not { } listed)
        {
            JsonContracts.NameSubclasses(contract);
            return;
        }

        foreach (var (name, type) in TypeNames.Below(contract.Type).Where(named => named.Value != contract.Type))
        {
            // Earlier versions read a subclass without a name as its concrete base, and cannot read it with one.
            if (contract.Type.IsAbstract)
                listed.Remove(new JsonDerivedType(type));
            if (!listed.Any(one => one.DerivedType == type || name.Equals(one.TypeDiscriminator)))
                listed.Add(new JsonDerivedType(type, name));
        }
    }

    /// <summary>Writes a number as a string only if all versions read that, and always reads it.</summary>
    private static JsonNumberHandling? Readable(JsonNumberHandling? wanted) =>
        JsonNumberHandling.AllowNamedFloatingPointLiterals | (wanted & Quoted) switch
        {
            JsonNumberHandling.WriteAsString => JsonNumberHandling.AllowReadingFromString,
            var other => other,
        };

    private static bool TryDefault(JsonTypeInfo contract, JsonPropertyInfo member, int version, out object? unset)
    {
        if (JsonContracts.ParameterOf(member) is not { } parameter)
            return JsonContracts.TryInitialValue(contract, member, out unset)
                && (version > 1 || !Equals(unset, JsonContracts.ZeroOf(member.PropertyType)));
        // A collection has no constant, so its default is often null, which an initializer replaces.
        unset = JsonContracts.DefaultOf(parameter);
        if (unset is null && parameter.HasDefaultValue && JsonContracts.TryInitialValue(contract, member, out var own))
            unset = own;
        return parameter.HasDefaultValue;
    }

    private static bool IsSet(object? value, object? unset, int version)
    {
        if (ValueComparer.AreIdentical(value, unset))
            return false;
        JsonFormat.Needs(version);
        return true;
    }

    /// <summary>Also keeps half of a surrogate pair.</summary>
    private sealed class AnyChar : JsonConverter<char>
    {
        public override char Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<string>(ref reader, options) is [var one] ? one : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, char value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value.ToString(), options);
    }

    /// <summary>Also keeps an array that was never assigned.</summary>
    private sealed class AnyArray<T> : JsonConverter<ImmutableArray<T>>, JsonCollections.IConverter
    {
        public override ImmutableArray<T> Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Number
                ? (ImmutableArray<T>)JsonStream.Part(reader.GetInt32())
                : JsonSerializer.Deserialize<List<T>>(ref reader, options)?.ToImmutableArray() ?? default;

        public object Read(JsonStream json) => json.Read<List<T>>().ToImmutableArray();

        public override void Write(Utf8JsonWriter writer, ImmutableArray<T> value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value.IsDefault ? null : (IEnumerable<T>)value, options);
    }
}
