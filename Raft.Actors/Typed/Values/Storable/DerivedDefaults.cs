using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds a <c>[Since]</c> member whose initializer depends on the constructor's arguments. No constructor runs for
/// stored data, so older data would get the value for zeros, such as a day in the year 1. This class gives each
/// parameter in turn several values, and watches the member.
/// </summary>
internal static class DerivedDefaults
{
    private const int MaxDepth = 3, MaxEnumValues = 64;

    private static readonly DateTime Day = new(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc);

    private static readonly object[] Others =
    [
        Day, new DateTimeOffset(Day), DateOnly.FromDateTime(Day), TimeOnly.FromDateTime(Day), Day.TimeOfDay,
        new Guid("11111111-2222-4333-8444-555555555555"), Int128.One, UInt128.One, System.Numerics.BigInteger.One, 'a',
    ];

    /// <summary>The problems of a finished contract, as sentences with the remedy.</summary>
    public static IEnumerable<string> In(JsonTypeInfo contract) =>
        from member in contract.Properties
        where JsonContracts.VersionOf(member) > 1 && ParameterOf(contract, member) is null
        let source = SourceOf(contract, member)
        where source is not null
        select $"{TypeNames.Show(contract.Type)}.{member.Name} has [Since], so it needs a constant default for older "
            + $"data, but its initial value depends on {source.Name}. Make it nullable, and compute the value where "
            + "it is null";

    // A finished contract creates its objects without the constructor, and no longer knows its members' parameters.
    public static ParameterInfo? ParameterOf(JsonTypeInfo contract, JsonPropertyInfo member) =>
        JsonContracts.ConstructorOf(contract)?.GetParameters().FirstOrDefault(parameter =>
            (member.AttributeProvider as MemberInfo)?.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)
            == true);

    /// <summary>The parameter on which the initial value of a member depends, or null.</summary>
    public static ParameterInfo? SourceOf(JsonTypeInfo contract, JsonPropertyInfo member)
    {
        // Released machines with several constructors were never checked, and must keep working.
        if ((contract.ConstructorAttributeProvider is null && contract.Type.GetConstructors().Length > 1)
            || JsonContracts.Sample(contract, JsonContracts.DefaultOf) is not { } usual)
            return null;
        return JsonContracts.ConstructorOf(contract)?.GetParameters().FirstOrDefault(varied =>
            ValuesOf(varied.ParameterType, 0).Any(value =>
                JsonContracts.Sample(contract, one => one.Name == varied.Name ? value : JsonContracts.DefaultOf(one))
                    is { } other
                && ValueComparer.OfMessage(member.Get!(usual), member.Get(other)) is not null));
    }

    /// <summary>Some values of a type, of which the first is not its zero; none for a collection.</summary>
    public static IEnumerable<object> ValuesOf(Type type, int depth)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsEnum)
            return Enum.GetValuesAsUnderlyingType(type).Cast<object>().Reverse().Take(MaxEnumValues)
                .Select(number => Enum.ToObject(type, number));
        if (Array.Find(Others, value => value.GetType() == type) is { } other)
            return [other];
        if (Type.GetTypeCode(type) is (>= TypeCode.Boolean and <= TypeCode.Decimal) or TypeCode.String)
            return [Convert.ChangeType(100, type, CultureInfo.InvariantCulture)];
        if (depth == MaxDepth || type.IsAbstract || type.IsByRefLike || !StorableTypes.IsRecord(type))
            return [];
        var filled = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var field in StorableTypes.FieldsOf(type))
            field.SetValue(filled, ValuesOf(field.FieldType, depth + 1).FirstOrDefault());
        return [filled];
    }
}
