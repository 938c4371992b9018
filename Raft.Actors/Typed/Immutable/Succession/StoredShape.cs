using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// Compares the types of two versions of a machine. They have the same shape if each reads what the other writes, as
/// a copy of a record in another namespace does. What the later one has added with <c>[Since]</c> does not count.
/// </summary>
/// <param name="format">The format of both versions.</param>
/// <param name="known">The highest version among the types of the earlier machine.</param>
internal sealed class StoredShape(JsonFormat format, int known)
{
    private readonly HashSet<(Type, Type)> _seen = [];

    /// <summary>The first difference between two types, or null.</summary>
    public string? Difference(Type old, Type next)
    {
        _seen.Clear();
        return TypeNames.KeyOf(old) != TypeNames.KeyOf(next)
            ? $"{TypeNames.Show(old)} and {TypeNames.Show(next)} have different stored names"
            : Compare(old, next, TypeNames.Show(next));
    }

    private static bool IsGeneric(Type type) =>
        StorableTypes.IsCollection(type) || (type.IsGenericType && ValueComparer.IsOfDotNet(type));

    private static Type? ConverterOf(ICustomAttributeProvider? owner) =>
        owner?.GetCustomAttributes(typeof(JsonConverterAttribute), inherit: false) is [JsonConverterAttribute mark]
            ? mark.ConverterType ?? mark.GetType()
            : null;

    // A tuple is stored by position, so an element that moves would get the value of another.
    private static string? MovedElement(JsonPropertyInfo old, JsonPropertyInfo next)
    {
        var before = NamesIn(old);
        return before.Zip(NamesIn(next))
            .FirstOrDefault(one => one.Second is not null && one.First != one.Second && before.Contains(one.Second))
            .Second;

        static IList<string?> NamesIn(JsonPropertyInfo member) =>
            (member.AttributeProvider as MemberInfo)?.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames
            ?? [];
    }

    private string? Compare(Type old, Type next, string place)
    {
        if (old == next || !_seen.Add((old, next)))
            return null;
        if (old.IsSZArray && next.IsSZArray)
            return Compare(old.GetElementType()!, next.GetElementType()!, $"{place}[]");
        if (IsGeneric(old) && IsGeneric(next) && old.GetGenericTypeDefinition() == next.GetGenericTypeDefinition())
            return old.GenericTypeArguments.Zip(next.GenericTypeArguments, (one, other) => Compare(one, other, place))
                .FirstOrDefault(found => found is not null);
        if (HasOwnConverter(old) || HasOwnConverter(next))
            return $"{place} has a JsonConverter, so both versions must use one class for it";
        if (old.IsEnum && next.IsEnum)
            return ValuesOf(old).SetEquals(ValuesOf(next)) ? null : $"{place} has other values";
        // A higher version says that the meaning has changed, also if the members have not.
        if (TypeNames.Of(next)?.Version > (TypeNames.Of(old)?.Version ?? 1))
            return $"{place} has a higher Version";
        return HasMembers(old) && HasMembers(next)
            ? CompareMembers(old, next, place) ?? CompareSubclasses(old, next, place)
            : $"{place} was a {TypeNames.Show(old)}, and is a {TypeNames.Show(next)}";
    }

    private static bool HasMembers(Type type) => !StorableTypes.IsAtom(type) && !IsGeneric(type) && !type.IsArray;

    private bool HasOwnConverter(Type type) =>
        (ConverterOf(type) is not null && !ValueComparer.IsOfDotNet(type) && !StorableTypes.IsCollection(type))
        || (!type.IsEnum && format.Given?.Converters.Any(converter => converter.CanConvert(type)) == true);

    private HashSet<(string Name, object? Number)> ValuesOf(Type choice) =>
    [
        .. from field in choice.GetFields(BindingFlags.Public | BindingFlags.Static)
           where (field.GetCustomAttribute<SinceAttribute>()?.Version ?? 1) <= known
           select (field.GetCustomAttribute<JsonStringEnumMemberNameAttribute>()?.Name ?? field.Name,
               field.GetRawConstantValue()),
    ];

    private string? CompareMembers(Type old, Type next, string place)
    {
        var before = format.MembersOf(old).ToDictionary(member => member.Name, StringComparer.Ordinal);
        foreach (var member in format.MembersOf(next))
        {
            var path = $"{place}.{member.Name}";
            if (!before.Remove(member.Name, out var same))
            {
                if (JsonContracts.VersionOf(member) <= known)
                    return $"{path} is new";
                continue;
            }

            if (ConverterOf(same.AttributeProvider) != ConverterOf(member.AttributeProvider))
                return $"{path} has another JsonConverter";
            if (format.QuotesNumbers(old, same) != format.QuotesNumbers(next, member))
                return $"{path} has another JsonNumberHandling";
            if (Compare(same.PropertyType, member.PropertyType, path) is { } found)
                return found;
            if (MovedElement(same, member) is { } moved)
                return $"{moved} has another position in the tuple of {path}";
            if (same.IsGetNullable && !member.IsGetNullable)
                return $"{path} could be null, and cannot any more";
            // The default of a member with [Since] is not stored, so its reader must supply the same one.
            if (Math.Max(JsonContracts.VersionOf(same), JsonContracts.VersionOf(member)) > 1
                && format.DefaultOf(old, same) != format.DefaultOf(next, member))
                return $"{path} has another default, or none";
            // A pending timer can outlive the class that wrote it. The mark is then the only record of that default.
            if (JsonContracts.VersionOf(same) > 1 && JsonContracts.VersionOf(member) == 1)
                return $"{path} has lost its [Since]";
        }

        return before.Keys.FirstOrDefault() is { } gone ? $"{place}.{gone} is gone" : null;
    }

    private string? CompareSubclasses(Type old, Type next, string place)
    {
        if (format.FamilyOf(old) is { } family && format.FamilyOf(next) is { } later
            && family.TypeDiscriminatorPropertyName != later.TypeDiscriminatorPropertyName)
            return $"{place} has another TypeDiscriminatorPropertyName";
        var before = SubclassesOf(old);
        foreach (var (name, type) in SubclassesOf(next))
        {
            if (TypeNames.Of(type)?.Version > known && !before.ContainsKey(name))
                continue;
            if (!before.Remove(name, out var same))
                return $"the subclass '{name}' of {place} is new";
            if (Compare(same, type, $"{place}({type.Name})") is { } found)
                return found;
        }

        return before.Keys.FirstOrDefault() is { } gone ? $"the subclass '{gone}' of {place} is gone" : null;
    }

    // The contract has the stored names, whether they come from [RaftType] or from [JsonDerivedType].
    private Dictionary<string, Type> SubclassesOf(Type type) => (format.FamilyOf(type)?.DerivedTypes ?? [])
        .Where(one => one.DerivedType != type && one.TypeDiscriminator is not null)
        .ToDictionary(one => $"{one.TypeDiscriminator}", one => one.DerivedType, StringComparer.Ordinal);
}
