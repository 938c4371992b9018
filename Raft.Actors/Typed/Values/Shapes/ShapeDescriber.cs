using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>Derives the <see cref="Shape"/> of a storable type from the contracts that write its JSON.</summary>
/// <param name="format">The format, whose check the types have passed.</param>
/// <param name="isForCatalog">
/// Whether a default is the constant that a property declares. Otherwise it is whatever the format reads for a missing
/// property.
/// </param>
internal sealed class ShapeDescriber(JsonFormat format, bool isForCatalog = false)
{
    /// <summary>The type of an opaque shape that stands for parts beyond the limits.</summary>
    public const string TooLarge = "(too large)";

    private const int MaxParts = 10_000, MaxDepth = Shape.MaxDepth - 10;

    // Each node, shard and repair creates a machine, and describing a type runs its constructors.
    private static readonly ConditionalWeakTable<JsonFormat, ConcurrentDictionary<Type, Shape>> Known = [];

    private readonly List<Type?> _parents = [];
    private int _parts;

    /// <summary>The shape of a type for a catalog. It is thread-safe.</summary>
    public static Shape ForCatalog(JsonFormat format, Type type) => Known.GetOrCreateValue(format)
        .GetOrAdd(type, static (one, format) => new ShapeDescriber(format, isForCatalog: true).Of(one), format);

    public Shape Of(Type type, string name = "")
    {
        using var culture = InvariantScope.Begin();
        _parts = 0;
        return Describe(type, null) with { Name = name };
    }

    private static string KindOf(Type collection) => collection.GetGenericTypeDefinition() switch
    {
        var kind when kind == typeof(RaftMap<,>) => Shape.Map,
        var kind when kind == typeof(RaftSet<>) => Shape.Set,
        var kind => kind == typeof(ImmutableStack<>) ? Shape.Stack : Shape.List,
    };

    // It would be stored as a number, to which a later release can give any name.
    private static bool IsUnnamed(object? value) =>
        value is Enum && !value.GetType().IsDefined(typeof(FlagsAttribute)) && !Enum.IsDefined(value.GetType(), value);

    private static NullabilityInfo NullabilityOf(MemberInfo member) => member is PropertyInfo property
        ? new NullabilityInfoContext().Create(property)
        : new NullabilityInfoContext().Create((FieldInfo)member);

    private static Shape WithNulls(Shape shape, NullabilityInfo declared) => shape with
    {
        AllowsNull = declared.Type.IsValueType || declared.ReadState == NullabilityState.Unknown
            ? null
            : declared.ReadState == NullabilityState.Nullable,
        Parts = shape.Kind == ShapeKind.Collection && shape.Parts.Length == declared.GenericTypeArguments.Length
            ? [.. shape.Parts.Zip(declared.GenericTypeArguments, WithNulls)]
            : shape.Parts,
    };

    private static ulong BitsOf(FieldInfo member) => Convert.ToUInt64($"{member.GetValue(null):X}", 16);

    private static string NameOf(Type type) => TypeNames.Of(type)?.Name ?? TypeNames.Show(type);

    /// <param name="declared">The type.</param>
    /// <param name="special">The options of a property with its own converter or number format, or null.</param>
    private Shape Describe(Type declared, JsonSerializerOptions? special)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        return Plain() with { IsNullable = type != declared, Source = type };

        Shape Plain()
        {
            if (++_parts > MaxParts || _parents.Count > MaxDepth)
                return new("", ShapeKind.Opaque, TooLarge, []);
            if (type.IsEnum && EnumOf(type, declared, special) is { } choices)
                return choices;
            if (type.IsEnum || special is not null || HasConverter(type) || HasConverter(declared))
                return new("", ShapeKind.Opaque, NameOf(type), [])
                {
                    Numbers = [.. NumbersOf(type, declared, special)],
                };
            if (StorableTypes.IsAtom(type))
                return new("", ShapeKind.Atom, type.Name, []);
            // Only a reply can have these two.
            if (type.IsSZArray || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>)))
                return new("", ShapeKind.Collection, Shape.List, Below(
                    null, (type.IsSZArray ? [type.GetElementType()!] : type.GenericTypeArguments)
                        .Select(item => Describe(item, null))));
            if (StorableTypes.IsCollection(type))
                return new(
                    "", ShapeKind.Collection, KindOf(type),
                    Below(null, type.GenericTypeArguments.Select(item => Describe(item, null))));
            return _parents.LastIndexOf(type) is >= 0 and var at
                ? new("", ShapeKind.Recursive, (_parents.Count - at).ToString(CultureInfo.InvariantCulture), [])
                : new(
                    "", ShapeKind.Record, format.FamilyOf(type)?.TypeDiscriminatorPropertyName ?? "$type",
                    Below(type, PropertiesOf(type).Concat(SubclassesOf(type))));
        }
    }

    private bool HasConverter(Type type) => type != typeof(RaftBytes) && StorableTypes.HasConverter(type, format.Given);

    private ImmutableArray<Shape> Below(Type? parent, IEnumerable<Shape> lazyParts)
    {
        _parents.Add(parent);
        ImmutableArray<Shape> parts = [.. lazyParts];
        _parents.RemoveAt(_parents.Count - 1);
        return parts;
    }

    /// <summary>Asks the converter for the stored names. Returns null if it does not write a name for each.</summary>
    private Shape? EnumOf(Type type, Type declared, JsonSerializerOptions? special)
    {
        var members = new List<(Shape Shape, ulong Bits)>();
        foreach (var field in type.GetFields(BindingFlags.Public | BindingFlags.Static))
        {
            if (JsonOf(field.GetValue(null), declared, special) is not (['"', ..] and var json))
                return null;
            members.Add((new(JsonElement.Parse(json).GetString()!, ShapeKind.EnumMember, "", [])
            {
                Since = field.GetCustomAttribute<SinceAttribute>()?.Version ?? 1,
                CodeName = field.Name,
            }, BitsOf(field)));
        }

        members = [.. members.DistinctBy(one => one.Shape.Name).OrderBy(one => one.Shape.Name, StringComparer.Ordinal)];
        var isFlags = type.IsDefined(typeof(FlagsAttribute));
        if (!isFlags || !isForCatalog)
            return new("", ShapeKind.Enum, isFlags ? Shape.Flags : "enum", [.. members.Select(one => one.Shape)]);
        var singles = members.FindAll(one => ulong.IsPow2(one.Bits));
        var unnamed = ~singles.Aggregate(0UL, (all, one) => all | one.Bits);
        var parts = members.Select(one => one.Shape with
        {
            Type = FlagsIn(one.Bits),
            IsCombination = !ulong.IsPow2(one.Bits) && (one.Bits & unnamed) == 0,
        });

        // A mask without one of its flags has no name, so it is stored as a number.
        var hasMask = members.Exists(one => (one.Bits & unnamed) != 0);
        return new("", ShapeKind.Enum, Shape.Flags, [.. parts])
        {
            Numbers = hasMask ? [.. singles.Select(one => (one.Shape.Name, $"{one.Bits}"))] : [],
        };

        // A mask such as ~0 is meant to include the flags of later releases.
        string FlagsIn(ulong bits) =>
            singles.FindAll(one => one.Bits != bits && (bits & one.Bits) != 0) is var flags
            && (int)ulong.PopCount(bits) <= flags.Count + 1
                ? string.Join(" | ", flags.Select(one => one.Shape.Name))
                : "";
    }

    /// <summary>What a converter writes for the members of an enum. Aliases and combinations may change.</summary>
    private IEnumerable<(string, string)> NumbersOf(Type type, Type declared, JsonSerializerOptions? special) =>
        from field in type.IsEnum ? type.GetFields(BindingFlags.Public | BindingFlags.Static).DistinctBy(BitsOf) : []
        where !type.IsDefined(typeof(FlagsAttribute)) || ulong.IsPow2(BitsOf(field))
        let json = JsonOf(field.GetValue(null), declared, special)
        where json is not null
        select (field.Name, json);

    private IEnumerable<Shape> SubclassesOf(Type type) => (format.FamilyOf(type)?.DerivedTypes ?? [])
        .Where(one => one.TypeDiscriminator is not null)
        .OrderBy(one => $"{one.TypeDiscriminator}", StringComparer.Ordinal)
        .Select(one =>
            new Shape($"{one.TypeDiscriminator}", ShapeKind.Subclass, "", Below(null, PropertiesOf(one.DerivedType)))
            {
                Since = TypeNames.Of(one.DerivedType)?.Version ?? 1,
                Source = one.DerivedType,
            });

    private IEnumerable<Shape> PropertiesOf(Type type)
    {
        var (contract, record) = (format.ContractOf(type), StoredRecord.Of(type));
        foreach (var stored in record.Members)
        {
            if (contract.Properties.FirstOrDefault(one => record.Find(one) == stored) is not { } member)
                continue;
            var special = SpecialOptionsOf(contract, member);
            var elements = stored.Declared.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames ?? [];
            var hasDefault = TryDefault(contract, member, stored, out var value);
            var isDeclared = !hasDefault && isForCatalog && TryDeclaredDefault(contract, member, stored, out value);
            var shape = Describe(member.PropertyType, special);
            yield return (isForCatalog ? WithNulls(shape, NullabilityOf(stored.Declared)) : shape) with
            {
                Name = member.Name,
                CodeName = stored.Declared.Name,
                Since = JsonContracts.VersionOf(member),
                Elements = string.Join(',', elements),
                Default = (hasDefault || isDeclared) && !(isForCatalog && IsUnnamed(value))
                    ? JsonOf(value, member.PropertyType, special)
                    : null,
                HasOtherFallback = isDeclared && !member.IsRequired
                    && !ValueComparer.AreIdentical(value, stored.Field.GetValue(contract.CreateObject!())),
            };
        }
    }

    /// <summary>A request id can have no other default than null, so its record would no longer start.</summary>
    private static bool TryDeclaredDefault(
        JsonTypeInfo contract, JsonPropertyInfo member, StoredMember stored, out object? value) =>
        DeclaredDefaults.TryFind(contract, member, out value)
        && DerivedDefaults.ParameterOf(contract, member) is not { HasDefaultValue: true }
        && (value is null || !MemberMarks.WithInterfaces<RaftOnceAttribute>(contract.Type)
            .Any(once => stored.Declared.Name.Equals(once.On, StringComparison.OrdinalIgnoreCase)));

    private bool TryDefault(JsonTypeInfo contract, JsonPropertyInfo member, StoredMember stored, out object? value)
    {
        value = member.IsRequired ? null : stored.Field.GetValue(contract.CreateObject!());
        if (!isForCatalog)
            return !member.IsRequired;
        // An initializer can replace a parameter's null, as in Vat ?? RateOf(Country).
        if (DerivedDefaults.ParameterOf(contract, member) is { } parameter)
            return !member.IsRequired && (JsonContracts.DefaultOf(parameter) is not null || value is null
                || !Initializers.Varies(contract, stored, parameter));

        // The format requires a property whose initial value is zero or null, but that is a constant like any other.
        return member.AttributeProvider?.IsDefined(typeof(RequiredMemberAttribute), inherit: false) != true
            && JsonContracts.TryInitialValue(contract, member, out value, mayRefuseZeros: true)
            && (value is not null || member.IsGetNullable) && DerivedDefaults.SourceOf(contract, member) is null
            && !Initializers.Varies(contract, stored, own: null);
    }

    private JsonSerializerOptions? SpecialOptionsOf(JsonTypeInfo contract, JsonPropertyInfo member)
    {
        var isQuoted = format.QuotesNumbers(contract.Type, member) && HasNumbers(member.PropertyType);
        if (member.CustomConverter is null && !isQuoted)
            return null;
        var options = new JsonSerializerOptions(contract.Options);
        options.NumberHandling |= isQuoted ? JsonNumberHandling.WriteAsString : 0;
        if (member.CustomConverter is { } converter)
            options.Converters.Insert(0, converter);
        return options;

        static bool HasNumbers(Type type) =>
            (!type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal)
            || (ValueComparer.IsOfDotNet(type) && Array.Exists(type.GenericTypeArguments, HasNumbers));
    }

    /// <summary>Returns null if a user's converter refuses the value.</summary>
    private string? JsonOf(object? value, Type type, JsonSerializerOptions? special)
    {
        try
        {
            var bytes = new System.Buffers.ArrayBufferWriter<byte>();
            using (var writer = new Utf8JsonWriter(bytes, format.Writing))
                JsonSerializer.Serialize(writer, value, type, special ?? format.ContractOf(type).Options);
            return System.Text.Encoding.UTF8.GetString(bytes.WrittenSpan);
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;
        }
    }
}
