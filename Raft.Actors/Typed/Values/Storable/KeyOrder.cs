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

    private const int Unordered = int.MinValue;

    /// <exception cref="NotSupportedException">The type cannot be a key.</exception>
    public static IComparer<T> Of<T>() => Known<T>.Order
        ?? throw new NotSupportedException($"{TypeNames.Show(typeof(T))} cannot be a key. {Rule}");

    /// <summary>Whether a type can be a key.</summary>
    public static bool Exists(Type type) => Exists(type, []);

    /// <summary>
    /// Whether a key sorts below a bound only because of a null or NaN. As in SQL, those are below no value.
    /// </summary>
    public static bool IsUnordered<T>(T key, T bound) => WithGaps<T>.Compare(key, bound) == Unordered;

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
        return Comparer<T>.Create(Compile<T>(hasGaps: false));
    }

    // Compiled code reads the fields, because reflection would box each of them in each comparison.
    private static Comparison<T> Compile<T>(bool hasGaps)
    {
        var (one, other) = (Expression.Parameter(typeof(T)), Expression.Parameter(typeof(T)));
        return Expression.Lambda<Comparison<T>>(Compare(one, other, hasGaps), one, other).Compile();
    }

    /// <summary>Compares two values: null comes first, and records by their fields in turn.</summary>
    /// <param name="one">A value.</param>
    /// <param name="other">The other one.</param>
    /// <param name="hasGaps">Whether a null or NaN that puts the first one below gives <see cref="Unordered"/>.</param>
    private static Expression Compare(Expression one, Expression other, bool hasGaps = false)
    {
        var type = one.Type;
        if (hasGaps && type == typeof(string))
            return NullFirst(IsNotNull, Compare(one, other));
        if (hasGaps && (type == typeof(double) || type == typeof(float)))
            return NullFirst(value => Expression.Equal(value, value), Compare(one, other));     // false for NaN
        if (StorableTypes.IsAtom(type))
            return Expression.Call(
                Expression.Field(null, typeof(Known<>).MakeGenericType(type), nameof(Known<>.Order)),
                nameof(IComparer<>.Compare), null, one, other);
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return NullFirst(
                value => Expression.Property(value, nameof(Nullable<>.HasValue)),
                Compare(Expression.Convert(one, inner), Expression.Convert(other, inner), hasGaps));
        var (found, equal) = (Expression.Variable(typeof(int)), (Expression)Expression.Constant(0));
        var fields = Expression.Block([found], StorableTypes.FieldsOf(type).Reverse().Aggregate(equal, (later, field) =>
        {
            var first = Expression.Assign(
                found, Compare(Expression.Field(one, field), Expression.Field(other, field), hasGaps));
            return Expression.Condition(Expression.Equal(first, equal), later, found);
        }));
        return type.IsValueType ? fields : NullFirst(IsNotNull, fields);

        static Expression IsNotNull(Expression value) => Expression.ReferenceNotEqual(value, Expression.Constant(null));

        Expression NullFirst(Func<Expression, Expression> exists, Expression both) => Expression.Condition(
            Expression.AndAlso(exists(one), exists(other)), both,
            hasGaps
                ? Expression.Condition(
                    exists(other), Expression.Constant(Unordered), Compare(exists(one), exists(other)))
                : Compare(exists(one), exists(other)));
    }

    private static class WithGaps<T>
    {
        public static readonly Comparison<T> Compare = Compile<T>(hasGaps: true);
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
