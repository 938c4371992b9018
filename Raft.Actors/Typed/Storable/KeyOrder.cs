using System.Collections;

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
        // Only the name is stored, so a later version can have other numbers.
        if (type.IsEnum)
            return Comparer<object>.Create((one, other) => string.CompareOrdinal(one.ToString(), other.ToString()));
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
