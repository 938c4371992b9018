using System.Collections.Frozen;
using System.Linq.Expressions;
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
    public static bool Exists(Type type) => Exists(type, []);

    /// <summary>Whether a key is an enum or contains one, and is therefore sorted by a name.</summary>
    public static bool HasEnum(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return StorableTypes.IsAtom(type)
            ? type.IsEnum
            : StorableTypes.FieldsOf(type).Any(field => HasEnum(field.FieldType));
    }

    private static bool Exists(Type type, Type[] owners)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return StorableTypes.IsAtom(type) || (type.IsSealed && StorableTypes.IsRecord(type) && !owners.Contains(type)
            && StorableTypes.FieldsOf(type).All(field => Exists(field.FieldType, [.. owners, type])));
    }

    private static IComparer<T> Create<T>()
    {
        var type = typeof(T);
        if (type.IsEnum)
            return (IComparer<T>)Activator.CreateInstance(typeof(ByStoredName<>).MakeGenericType(type))!;
        if (StorableTypes.IsAtom(type))
            return type == typeof(string) ? (IComparer<T>)StringComparer.Ordinal : Comparer<T>.Default;
        // Compiled code reads the fields, because reflection would box each of them in each comparison.
        var (one, other) = (Expression.Parameter(type), Expression.Parameter(type));
        return Comparer<T>.Create(Expression.Lambda<Comparison<T>>(Compare(one, other), one, other).Compile());
    }

    /// <summary>Compares two values: null comes first, and records by their fields in turn.</summary>
    private static Expression Compare(Expression one, Expression other)
    {
        var type = one.Type;
        if (StorableTypes.IsAtom(type))
            return Expression.Call(
                Expression.Field(null, typeof(Known<>).MakeGenericType(type), nameof(Known<>.Order)),
                nameof(IComparer<>.Compare), null, one, other);
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return NullFirst(
                value => Expression.Property(value, nameof(Nullable<>.HasValue)),
                Compare(Expression.Convert(one, inner), Expression.Convert(other, inner)));
        var (found, equal) = (Expression.Variable(typeof(int)), (Expression)Expression.Constant(0));
        var fields = Expression.Block([found], StorableTypes.FieldsOf(type).Reverse().Aggregate(equal, (later, field) =>
        {
            var first = Expression.Assign(found, Compare(Expression.Field(one, field), Expression.Field(other, field)));
            return Expression.Condition(Expression.Equal(first, equal), later, found);
        }));
        return type.IsValueType
            ? fields
            : NullFirst(value => Expression.ReferenceNotEqual(value, Expression.Constant(null)), fields);

        Expression NullFirst(Func<Expression, Expression> exists, Expression both) => Expression.Condition(
            Expression.AndAlso(exists(one), exists(other)), both, Compare(exists(one), exists(other)));
    }

    private static class Known<T>
    {
        public static readonly IComparer<T>? Order = Exists(typeof(T)) ? Create<T>() : null;
    }

    /// <summary>A later version can have other numbers, and other names in its code.</summary>
    private sealed class ByStoredName<T> : IComparer<T>
        where T : struct, Enum
    {
        private readonly Dictionary<string, string> _stored;
        private readonly FrozenDictionary<T, string> _declared;

        public ByStoredName()
        {
            var values = typeof(T).GetFields(BindingFlags.Public | BindingFlags.Static);
            var aliases = values.ToLookup(
                value => value.GetRawConstantValue(),
                value => value.GetCustomAttribute<JsonStringEnumMemberNameAttribute>()?.Name ?? value.Name);
            // Which name of a number .NET prints depends on the size of the enum.
            _stored = values.ToDictionary(
                value => value.Name, value => aliases[value.GetRawConstantValue()].Min(StringComparer.Ordinal)!);
            _declared = Enum.GetValues<T>().Distinct().ToFrozenDictionary(value => value, value => _stored[$"{value}"]);
        }

        public int Compare(T x, T y) => string.CompareOrdinal(NameOf(x), NameOf(y));

        // Several flags are listed in the order of their numbers.
        private string NameOf(T value) => _declared.TryGetValue(value, out var name) ? name : string.Join(
            ", ",
            $"{value}".Split(", ").Select(flag => _stored.GetValueOrDefault(flag, flag)).Order(StringComparer.Ordinal));
    }
}
