using System.Collections.Concurrent;
using System.Reflection;

namespace Raft.Actors.Machines;

/// <summary>
/// The indexed properties that a record's constructor computes from other properties. A <c>with</c> runs no
/// constructor, so it leaves such a value stale, and the index would find the row by what it no longer has.
/// </summary>
/// <param name="constructor">The constructor.</param>
/// <param name="arguments">The member behind each of its parameters.</param>
/// <param name="derived">The indexed members whose initial value is no constant.</param>
internal sealed class DerivedIndexes(ConstructorInfo constructor, StoredMember[] arguments, StoredMember[] derived)
{
    private static readonly ConcurrentDictionary<Type, DerivedIndexes?> Known = new();

    public static bool AreIn(object row) => Known.GetOrAdd(row.GetType(), Of) is not null;

    /// <summary>Names a stale value with its remedy, or returns null. One that was stale before may stay.</summary>
    /// <param name="row">The new row.</param>
    /// <param name="replaced">Returns the row that it replaces, or null.</param>
    public static string? ProblemOf(object row, Func<object?> replaced) =>
        StaleIn(row).FirstOrDefault(member => replaced() is not { } old || !StaleIn(old).Contains(member)
            || !Equals(member.Field.GetValue(old), member.Field.GetValue(row))) is { Declared.Name: var name }
            ? $"{row.GetType().Name}.{name} has an index, and is not what its initializer computes from the other "
                + $"properties. A 'with' does not run initializers, so set {name} there too. If it may have any value, "
                + "make it a parameter of the record"
            : null;

    private static IEnumerable<StoredMember> StaleIn(object row) => Known.GetOrAdd(row.GetType(), Of)?.In(row) ?? [];

    private static DerivedIndexes? Of(Type type)
    {
        if (!StorableTypes.IsRecord(type) || IndexedMembers.ProblemOf(type) is not null
            || type.GetConstructors().Where(one => one.GetParameters().All(given => MemberOf(given) is not null))
                .MaxBy(one => one.GetParameters().Length) is not { } constructor)
            return null;
        var arguments = Array.ConvertAll(constructor.GetParameters(), given => MemberOf(given)!);
        StoredMember[] derived =
        [
            .. IndexedMembers.Of(type).SelectMany(index => index.Members).Except(arguments)
                .Where(member => Initializers.Varies(constructor, member, own: null)),
        ];
        return derived is [] ? null : new(constructor, arguments, derived);

        StoredMember? MemberOf(ParameterInfo given) =>
            MemberMarks.MemberOf(type, given.Name ?? "") is { } member && member.Field.FieldType == given.ParameterType
                ? member
                : null;
    }

    private IEnumerable<StoredMember> In(object row)
    {
        var values = Array.ConvertAll(arguments, member => member.Field.GetValue(row));
        return Create(values) is not { } fresh ? [] : derived.Where(member =>
            !AreEqual(member, row, fresh) && Variants(values).Any(other => !AreEqual(member, other, fresh))
            && Create(values) is { } again && AreEqual(member, again, fresh));      // or it is from the clock
    }

    private static bool AreEqual(StoredMember member, object one, object other) =>
        Equals(member.Field.GetValue(one), member.Field.GetValue(other));

    /// <summary>Objects with one other argument. They tell a computed value from a constant of a subclass.</summary>
    private IEnumerable<object> Variants(object?[] values) =>
        from at in Enumerable.Range(0, values.Length)
        from value in DerivedDefaults.ValuesOf(arguments[at].Field.FieldType, 0)
            .Concat(values[at] is string { Length: > 0 } text ? [$"{text[^1]}a{text}a"] : [])
        let other = Create([.. values[..at], value, .. values[(at + 1)..]])
        where other is not null
        select other;

    private object? Create(object?[] values)
    {
        try
        {
            return constructor.Invoke(values);
        }
        catch (TargetInvocationException)
        {
            return null;
        }
    }
}
