using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Machines;

/// <summary>
/// Tells the copy of a record from a new one of the same type. A copy shares a string or another object with the
/// original, while those of a new record come from the command. Or it has all values of the original that no
/// <c>with</c> in the handler replaces.
/// </summary>
/// <param name="handler">The code of the handler, or null.</param>
internal sealed class RecordOrigins(MethodInfo? handler)
{
    private readonly HashSet<object> _members = new(ReferenceEqualityComparer.Instance);

    /// <summary>The originals by their types, in sets that take a copy for its original.</summary>
    private readonly Dictionary<Type, HashSet<object>> _originals = [];

    /// <summary>The types that a migration has replaced before the handler got their row.</summary>
    private readonly HashSet<Type> _unseen = [];

    /// <summary>Notes the records of a type in a row.</summary>
    public void Add(object row, Type type)
    {
        var found = RecordsIn(row).Where(type.IsInstanceOfType).ToList();
        if (found is [])
            _unseen.Add(type);
        _members.UnionWith(found.SelectMany(ObjectsOf));
        found.ForEach(record => OriginalsOf(record.GetType()).Add(record));
    }

    /// <summary>Whether a row or a message may contain the copy of a noted record of a type.</summary>
    public bool MayBeCopied(object value, Type type) => _unseen.Contains(type) || CopiesIn(value, type).Any();

    /// <summary>Whether each record that may be a copy by some other origins is as likely one by these.</summary>
    public bool Explains(RecordOrigins other, object value, Type type) => other._unseen.Contains(type)
        ? MayBeCopied(value, type)
        : other.CopiesIn(value, type).All(record => other.IsClone(record) ? IsClone(record) : MayBeCopy(record));

    private IEnumerable<object> CopiesIn(object value, Type type) =>
        RecordsIn(value).Where(type.IsInstanceOfType).Where(MayBeCopy);

    private bool MayBeCopy(object record) => ObjectsOf(record).Any(_members.Contains) || IsClone(record);

    private bool IsClone(object record) => OriginalsOf(record.GetType()).Contains(record);

    private HashSet<object> OriginalsOf(Type type) => _originals.TryGetValue(type, out var known)
        ? known
        : _originals[type] = handler is not null && WithExpressions.In(handler).KeptOf(type) is { } kept
            ? new(new SameMembers(kept))
            : new(ReferenceEqualityComparer.Instance);

    // All empty strings, and all empty collections of a type, may be one object.
    private static IEnumerable<object> ObjectsOf(object record) => ValuesOf(record).Where(value =>
        !value.GetType().IsValueType && (value is not IEnumerable items || items.Cast<object>().Any()));

    private static IEnumerable<object> ValuesOf(object value) => value switch
    {
        string or byte[] => [],
        IEnumerable items => items.OfType<object>(),
        _ when value.GetType() is var type && ValueComparer.IsOfDotNet(type) && !type.IsGenericType => [],
        _ => StoredRecord.Of(value.GetType()).Members.Select(member => member.Field.GetValue(value)).OfType<object>(),
    };

    private static HashSet<object> RecordsIn(object root)
    {
        var (all, open) = (new HashSet<object>(ReferenceEqualityComparer.Instance), new Stack<object>([root]));
        while (open.TryPop(out var value))
        {
            foreach (var inner in value is Enum || !all.Add(value) ? [] : ValuesOf(value))
                open.Push(inner);
        }

        return all;
    }

    private sealed class SameMembers(StoredMember[] members) : IEqualityComparer<object>
    {
        bool IEqualityComparer<object>.Equals(object? one, object? other) => members.All(member =>
            member.Field.FieldType.IsValueType
                ? Equals(member.Field.GetValue(one), member.Field.GetValue(other))
                : member.Field.GetValue(one) == member.Field.GetValue(other));

        public int GetHashCode(object record) => members.Select(member => member.Field.GetValue(record))
            .Select(value => value is ValueType ? value.GetHashCode() : RuntimeHelpers.GetHashCode(value))
            .Aggregate(0, HashCode.Combine);
    }
}
