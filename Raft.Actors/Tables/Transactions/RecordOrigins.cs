using System.Collections;

namespace Raft.Actors.Machines;

/// <summary>
/// Tells the copy of a record from a new one of the same type. A copy, also one made by <c>with</c>, shares its strings
/// and other objects with the original, while those of a new record come from the command.
/// </summary>
internal sealed class RecordOrigins
{
    private readonly HashSet<object> _members = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether each original of a type has an object that its copies would share.</summary>
    private readonly Dictionary<Type, bool> _isTraceable = [];

    /// <summary>Notes the records of a type in a row.</summary>
    public void Add(object row, Type type)
    {
        var originals = RecordsIn(row).Where(type.IsInstanceOfType).Select(one => ObjectsOf(one).ToList()).ToList();
        originals.ForEach(_members.UnionWith);
        _isTraceable[type] = _isTraceable.GetValueOrDefault(type, true)
            && originals is [_, ..] && !originals.Exists(objects => objects is []);
    }

    /// <summary>Whether a row or a message may contain the copy of a noted record of a type.</summary>
    public bool MayBeCopied(object value, Type type) => !_isTraceable.GetValueOrDefault(type)
        || RecordsIn(value).Where(type.IsInstanceOfType).SelectMany(ObjectsOf).Any(_members.Contains);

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
}
