using System.Collections;
using System.Collections.Immutable;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// The closed list of types that a <see cref="RaftMachine{TState}"/> stores. Their values never change, and are nothing
/// but their public data, which <see cref="StoredRecord"/> describes.
/// </summary>
/// <param name="given">The options with the user's converters, or null.</param>
/// <param name="isReply">Whether the value is written at once and not kept, so that its lists may be mutable.</param>
internal sealed class StorableTypes(JsonSerializerOptions? given, bool isReply)
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly HashSet<Type> Atoms =
    [
        typeof(bool), typeof(char), typeof(string), typeof(byte), typeof(sbyte), typeof(short), typeof(ushort),
        typeof(int), typeof(uint), typeof(long), typeof(ulong), typeof(Int128), typeof(UInt128), typeof(BigInteger),
        typeof(float), typeof(double), typeof(decimal), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset),
        typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan), typeof(RaftBytes),
    ];

    private static readonly Type[] Keyed = [typeof(RaftMap<,>), typeof(RaftSet<>)];

    private static readonly Type[] Lists =
    [
        typeof(RaftList<>), typeof(ImmutableList<>), typeof(ImmutableArray<>), typeof(ImmutableQueue<>),
        typeof(ImmutableStack<>),
    ];

    private readonly HashSet<Type> _seen = [];

    /// <summary>Whether a type has single values, which have an order.</summary>
    public static bool IsAtom(Type type) => type.IsEnum || Atoms.Contains(type);

    /// <summary>Whether a type is an immutable collection. Its type arguments are the types of its items.</summary>
    public static bool IsCollection(Type type) => type.IsGenericType
        && (Keyed.Contains(type.GetGenericTypeDefinition()) || Lists.Contains(type.GetGenericTypeDefinition()));

    /// <summary>Whether a type is a tuple, a record or a struct of the user.</summary>
    public static bool IsRecord(Type type) => !type.IsAssignableTo(typeof(IEnumerable)) && (type.IsValueType
        ? type.IsAssignableTo(typeof(ITuple)) || !ValueComparer.IsOfDotNet(type)
        : type.GetMethod("<Clone>$", Own) is not null);

    /// <summary>The fields of a type and of its base types, in the order of their declaration.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? []
        : FieldsOf(type.BaseType).Concat(ValueComparer.DataOf(type).OrderBy(one => one.MetadataToken));

    /// <summary>The automatic property of a field, or else the field.</summary>
    public static MemberInfo MemberOf(FieldInfo field) =>
        Array.Find(field.DeclaringType!.GetProperties(Own), one => field.Equals(ValueComparer.FieldOf(one)))
        ?? (MemberInfo)field;

    /// <summary>Whether a user's converter writes a type: that of its attribute, or one in the options.</summary>
    public static bool HasConverter(Type type, JsonSerializerOptions? options) =>
        (type.IsDefined(typeof(JsonConverterAttribute), inherit: false) && !ValueComparer.IsOfDotNet(type))
        || options?.Converters.Any(converter => converter.CanConvert(type)) == true;

    /// <summary>Whether a converter hides a hash table in a type. Equal values may then have different JSON.</summary>
    public static bool HasHashTable(Type type)
    {
        var seen = new HashSet<Type>();
        return Has(type);

        bool Has(Type one) => seen.Add(one) && !IsAtom(one)
            && (one.HasElementType ? Has(one.GetElementType()!)
                : IsCollection(one) ? one.GenericTypeArguments.Any(Has)
                : ValueComparer.IsOfDotNet(one) ? IsHashTable(one) || one.GenericTypeArguments.Any(Has)
                : FieldsOf(one).Any(field => Has(field.FieldType)) || TypeNames.ConcreteTypes(one).Any(Has));

        static bool IsHashTable(Type one) => one.IsAssignableTo(typeof(IEnumerable))
            && one.Name.Split('`')[0] is var name && !name.Contains("Sorted", StringComparison.Ordinal)
            && (name.EndsWith("Set", StringComparison.Ordinal)
                || name.EndsWith("Dictionary", StringComparison.Ordinal));
    }

    /// <summary>Checks a type and all that it contains.</summary>
    /// <exception cref="InvalidOperationException">It is not on the list. The message has the remedy.</exception>
    public void Check(Type type, string path)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsEnum && ChangeOfOldValue(type) is { } change)
            throw Refusal(path, $"{type.Name}.{change}");
        if (!_seen.Add(type) || IsAtom(type) || HasConverter(type, given))
            return;
        if (type.IsDefined(typeof(UnionAttribute)))
            throw RefusalOfUnion(type, path);
        var (kind, items) = (type.IsGenericType ? type.GetGenericTypeDefinition() : type, type.GenericTypeArguments);
        if (Keyed.Contains(kind) && !KeyOrder.Exists(items[0]))
            throw Refusal(path, $"{TypeNames.Show(items[0])} cannot be a key. {KeyOrder.Rule}");
        if (kind == typeof(RaftMap<,>) && IndexedMembers.ProblemOf(items[1]) is { } problem)
            throw Refusal(path, problem);
        if (kind == typeof(RaftMap<,>) && !isReply && IndexedMembers.Of(items[1]).Any(index => index.IsUnique))
            throw Refusal(path, $"{TypeNames.Show(items[1])} has a unique index, which only a table enforces");
        if (kind == typeof(RaftMap<,>) && !isReply
            && IndexedMembers.Of(items[1]).Find(index => !index.IsPlain || index.Reference is not null) is { } other)
            throw Refusal(path, $"only a table can keep the index or reference of {items[1].Name}.{other.Name}");
        if (IsCollection(type) || (isReply && kind == typeof(IReadOnlyList<>)))
            Array.ForEach(items, item => Check(item, $"{path}[]"));
        else if (isReply && type.IsSZArray)
            Check(type.GetElementType()!, $"{path}[]");
        else if (IsRecord(type) || (type.IsInterface && !ValueComparer.IsOfDotNet(type)))
            CheckHierarchy(type, path);
        else
            throw Refusal(path, $"{TypeNames.Show(type)} {RemedyFor(type)}");
    }

    /// <summary>System.Text.Json guesses the case from the value, which a new case can make ambiguous.</summary>
    public static InvalidOperationException RefusalOfUnion(Type type, string path) => Refusal(
        path, $"{TypeNames.Show(type)} is a union, whose JSON does not name its case. Use a closed record with a "
            + "[RaftType] on each subclass, or give the union a JsonConverter");

    private static InvalidOperationException Refusal(string path, string problem) =>
        new($"{path} cannot be stored: {problem}");

    private static bool IsVisibleSpan(PropertyInfo property) => property.PropertyType.IsByRefLike
        && property.GetIndexParameters() is [] && !property.IsDefined(typeof(JsonIgnoreAttribute));

    private static string? ChangeOfOldValue(Type type)
    {
        var isFlags = type.IsDefined(typeof(FlagsAttribute));
        var values = Array.ConvertAll(type.GetFields(BindingFlags.Public | BindingFlags.Static), field => (
            field.Name, Since: field.GetCustomAttribute<SinceAttribute>()?.Version ?? 1,
            Bits: (Int128)Convert.ToDecimal(field.GetRawConstantValue(), provider: null)));
        foreach (var (name, since, bits) in values)
        {
            var others = Array.FindAll(values, other => other.Bits != bits && (other.Bits & bits) == other.Bits);
            var parts = Array.FindAll(
                values, old => old.Since < since && old.Bits == (isFlags ? old.Bits & bits : bits));
            if (values.Any(old => old.Since < since) && Union(parts) == bits)
                return $"{name} would rename a stored value. Use a constant outside the enum for that";
            // A mask with unnamed bits, such as ~0 or 0xFF, has had the new flag before.
            if (isFlags && Union(others) == bits && Union(others.Where(other => other.Since <= since)) != bits)
                return $"{name} would add a new flag to stored values. Keep its old flags, and give the wider "
                    + "combination a new name with [Since]";
        }

        return null;

        static Int128 Union(IEnumerable<(string Name, int Since, Int128 Bits)> flags) =>
            flags.Aggregate(Int128.Zero, (all, flag) => all | flag.Bits);
    }

    private static string RemedyFor(Type type)
    {
        if (type == typeof(byte[]) || type == typeof(Memory<byte>) || type == typeof(ReadOnlyMemory<byte>))
            return "can have bytes that change. Use RaftBytes";
        if (!type.IsAssignableTo(typeof(IEnumerable)))
            return "is no record. Use an immutable record, or give an immutable type a JsonConverter";
        var problem = Has("Sorted") ? "can have an order that depends on the culture"
            : Has("Immutable") && !type.IsInterface ? "has an order that can differ between processes"
            : "can be a collection that changes";
        return $"{problem}. Use {(Has("Dictionary") ? "RaftMap" : Has("Set") ? "RaftSet" : "RaftList")}";

        bool Has(string word) => type.Name.Contains(word, StringComparison.Ordinal);
    }

    private void CheckHierarchy(Type type, string path)
    {
        if (!type.IsSealed && TypeNames.TypesOf(type.Assembly).FirstOrDefault(one =>
            one is { IsAbstract: false, IsGenericTypeDefinition: true } && type.IsAssignableFrom(one)) is { } generic)
            throw Refusal(path, $"its subclass {TypeNames.Show(generic)} is generic. Use a subclass for each type");
        if (type.IsAbstract && !TypeNames.ConcreteTypes(type).Any())
            throw Refusal(path, $"{TypeNames.Show(type)} needs subclasses that are in its assembly, and not generic");
        foreach (var subclass in TypeNames.ConcreteTypes(type).Where(one => one != type))
        {
            if (TypeNames.Of(subclass) is null)
                throw Refusal(path, $"its subclass {subclass.Name} has no name. Give it a [RaftType(\"its-name\")]");
            Check(subclass, $"{path}({subclass.Name})");
        }

        // System.Text.Json refuses such a property before a contract can leave it out.
        if (Array.Find(type.GetProperties(BindingFlags.Instance | BindingFlags.Public), IsVisibleSpan) is { } span)
            throw Refusal($"{path}.{span.Name}", "it is a span. If it is computed, mark it [JsonIgnore]");
        foreach (var (field, member, problem) in StoredRecord.Of(type).Members)
        {
            if (problem is not null)
                throw Refusal($"{path}.{member.Name}", problem);
            if (!member.IsDefined(typeof(JsonConverterAttribute)))
                Check(field.FieldType, $"{path}.{member.Name}");
        }
    }
}
