using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Nodes;

namespace Raft.Actors.Machines;

/// <summary>Finds the mistakes in <c>Capture</c> and <c>Restore</c> that two equal captures do not show.</summary>
internal static class RestoreCheck
{
    private const int MaxDepth = 6;

    private static readonly ConcurrentDictionary<Type, Field[]> Known = new();
    private static readonly ConcurrentDictionary<Type, bool> Changeable = new();

    /// <summary>The comparers of the collections in the fields of a machine, by their paths.</summary>
    public static Dictionary<string, KeyComparer> ComparersOf(object machine) =>
        Fields(machine, machine.GetType().Name).Where(part => part.Value is IEnumerable)
            .DistinctBy(part => part.Path)
            .ToDictionary(part => part.Path, part => ValueComparer.ComparerOf(part.Value));

    /// <summary>The path of a collection that has lost its comparer since <see cref="ComparersOf"/>, or null.</summary>
    public static string? LostComparer(Dictionary<string, KeyComparer> before, object machine) => ComparersOf(machine)
        .FirstOrDefault(now =>
            before.GetValueOrDefault(now.Key) is { Identity: not null } own && !own.IsLike(now.Value)).Key;

    /// <summary>
    /// The path of a mutable object that two captures share, or null. It looks at all their parts. A lazy sequence
    /// always counts, because it can read anything later.
    /// </summary>
    public static string? SharedPart(object one, object other)
    {
        var known = MutableParts(other).Select(part => part.Value).ToHashSet(ReferenceEqualityComparer.Instance);
        return MutableParts(one)
            .FirstOrDefault(part => part.Value is IEnumerator || known.Contains(part.Value)).Path;
    }

    private static IEnumerable<(string Path, object Value)> MutableParts(object state)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance) { state };
        var open = new Stack<(string Path, object Value)>([(TypeNames.Show(state.GetType()), state)]);
        while (open.TryPop(out var part))
        {
            if (part.Value is Array { Length: > 0 } or JsonNode or IEnumerator || ValueComparer.IsMutable(part.Value)
                || IsMutableCollection(part.Value.GetType()))
                yield return part;
            foreach (var inner in PartsIn(part.Value, part.Path))
            {
                if (inner.Value is ValueType || seen.Add(inner.Value))
                    open.Push(inner);
            }
        }
    }

    /// <summary>A wrapper is new in each capture, so the collection in its field counts as well as its items.</summary>
    private static IEnumerable<(string Path, object Value)> PartsIn(object value, string path)
    {
        var (fields, itemPath) = (FieldsOf(value, path, withIgnored: false), $"{path}[…]");
        return value is IEnumerator ? []
            : value is not IEnumerable items || value.GetType().GetElementType() is { IsPrimitive: true } ? fields
            : fields.Concat(items.Cast<object?>().Where(HasParts).Select(item => (itemPath, item!)));
    }

    /// <summary>Whether it is a collection of .NET that can change, or derives from one.</summary>
    private static bool IsMutableCollection(Type type) => Changeable.GetOrAdd(type, static one => !one.IsValueType
        && (OwnsItsItems(one)
            ? one.Name == "Builder"
                || one.Namespace is not (null or "System.Collections.Immutable" or "System.Collections.Frozen")
            : one.BaseType is { } parent && IsMutableCollection(parent)));

    /// <summary>The collections of .NET that wrap no other, and the constant ones that the compiler writes.</summary>
    private static bool OwnsItsItems(Type type) => type.IsAssignableTo(typeof(IEnumerable))
        && (type.Namespace is { } name
            ? name.Split('.') is ["System", "Collections"] or ["System", "Collections", not "ObjectModel"]
            : type.Name.StartsWith("<>z__", StringComparison.Ordinal));

    private static IEnumerable<(string Path, object Value)> Fields(object value, string path, int depth = 0) =>
        (depth == MaxDepth || value is IEnumerable ? [] : FieldsOf(value, path, withIgnored: true))
        .SelectMany(part => Fields(part.Value, part.Path, depth + 1)).Prepend((path, value));

    private static IEnumerable<(string Path, object Value)> FieldsOf(object value, string path, bool withIgnored) =>
        from field in Known.GetOrAdd(value.GetType(), Describe)
        where withIgnored || !field.IsIgnored
        let inner = field.Info.GetValue(value)
        where HasParts(inner)
        select (path + field.Name, inner);

    private static Field[] Describe(Type type) => ValueComparer.IsOfDotNet(type) && !type.IsGenericType ? [] :
    [
        .. from field in StorableTypes.FieldsOf(type)
           where field.DeclaringType!.Namespace != typeof(RestoreCheck).Namespace
               && field.DeclaringType.Namespace?.Split('.')[0] is not ("Akka" or "Microsoft")
               && !OwnsItsItems(field.DeclaringType)
           let member = StorableTypes.MemberOf(field)
           let isIgnored = ValueComparer.IsIgnored(field) || ValueComparer.IsIgnored(member)
           select new Field(field, $".{member.Name}", isIgnored),
    ];

    private static bool HasParts(object? value) => value is Array
        || !(value is null or Delegate || StorableTypes.IsAtom(value.GetType()) || ValueComparer.IsDefaultArray(value));

    private sealed record Field(FieldInfo Info, string Name, bool IsIgnored);
}
