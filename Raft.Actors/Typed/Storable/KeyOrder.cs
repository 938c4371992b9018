using System.Collections;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Raft.Actors.Machines;

/// <summary>The order of keys. It depends only on their data: not on a culture, a hash code or a user's code.</summary>
internal static class KeyOrder
{
    /// <summary>The types that can be keys, for messages.</summary>
    public const string Rule = "Use a string, number, enum, GUID or date, or a tuple or a sealed record of these";

    /// <exception cref="NotSupportedException">The type cannot be a key.</exception>
    public static IComparer<T> Of<T>() => Known<T>.Order
        ?? throw new NotSupportedException($"{TypeNames.Show(typeof(T))} cannot be a key. {Rule}");

    /// <summary>Whether a type can be a key.</summary>
    public static bool Exists(Type type) => Of(type, []) is not null;

    private static IComparer? Of(Type type, Type[] owners)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsEnum)
            return ByStoredName(type);
        if (StorableTypes.IsAtom(type))
            return type == typeof(string) ? StringComparer.Ordinal : Comparer.DefaultInvariant;
        if (!type.IsSealed || !StorableTypes.IsRecord(type) || owners.Contains(type))
            return null;
        var parts = StorableTypes.FieldsOf(type)
            .Select(field => (Field: field, Order: Of(field.FieldType, [.. owners, type]))).ToArray();
        return Array.Exists(parts, part => part.Order is null) ? null : Comparer<object>.Create((one, other) =>
        {
            foreach (var (field, order) in parts)
            {
                if (order!.Compare(field.GetValue(one), field.GetValue(other)) is not 0 and var found)
                    return found;
            }

            return 0;
        });
    }

    /// <summary>A later version can have other numbers, and other names in its code.</summary>
    private static Comparer<object> ByStoredName(Type type)
    {
        var values = type.GetFields(BindingFlags.Public | BindingFlags.Static);
        var aliases = values.ToLookup(
            value => value.GetRawConstantValue(),
            value => value.GetCustomAttribute<JsonStringEnumMemberNameAttribute>()?.Name ?? value.Name);
        // Which name of a number .NET prints depends on the size of the enum.
        var stored = values.ToDictionary(
            value => value.Name, value => aliases[value.GetRawConstantValue()].Min(StringComparer.Ordinal)!);
        return Comparer<object>.Create((one, other) => string.CompareOrdinal(NameOf($"{one}"), NameOf($"{other}")));

        // Several flags are listed in the order of their numbers.
        string NameOf(string text) => stored.GetValueOrDefault(text) ?? string.Join(
            ", ", text.Split(", ").Select(flag => stored.GetValueOrDefault(flag, flag)).Order(StringComparer.Ordinal));
    }

    private static class Known<T>
    {
        public static readonly IComparer<T>? Order = Of(typeof(T), []) switch
        {
            null => null,
            StringComparer text => (IComparer<T>)text,
            Comparer => Comparer<T>.Default,
            var parts => Comparer<T>.Create((one, other) => parts.Compare(one, other)),
        };
    }
}
