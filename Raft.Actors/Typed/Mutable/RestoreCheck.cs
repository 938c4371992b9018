using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;

namespace Raft.Actors.Machines;

/// <summary>Finds a comparer that <c>Restore</c> loses, which two equal captures do not show.</summary>
internal static class RestoreCheck
{
    private const int MaxDepth = 6;

    private static readonly ConcurrentDictionary<Type, (FieldInfo Info, string Name)[]> Known = new();

    /// <summary>The comparers of the collections in the fields of a machine, by their paths.</summary>
    public static Dictionary<string, KeyComparer> ComparersOf(object machine) =>
        Fields(machine, machine.GetType().Name).Where(part => part.Value is IEnumerable)
            .DistinctBy(part => part.Path)
            .ToDictionary(part => part.Path, part => ValueComparer.ComparerOf(part.Value));

    /// <summary>The path of a collection that has lost its comparer since <see cref="ComparersOf"/>, or null.</summary>
    public static string? LostComparer(Dictionary<string, KeyComparer> before, object machine) => ComparersOf(machine)
        .FirstOrDefault(now =>
            before.GetValueOrDefault(now.Key) is { Identity: not null } own && !own.IsLike(now.Value)).Key;

    private static IEnumerable<(string Path, object Value)> Fields(object value, string path, int depth = 0) =>
        (depth == MaxDepth || value is IEnumerable ? [] : FieldsOf(value, path))
        .SelectMany(part => Fields(part.Value, part.Path, depth + 1)).Prepend((path, value));

    private static IEnumerable<(string Path, object Value)> FieldsOf(object value, string path) =>
        from field in Known.GetOrAdd(value.GetType(), Describe)
        let inner = field.Info.GetValue(value)
        where HasParts(inner)
        select (path + field.Name, inner);

    private static (FieldInfo, string)[] Describe(Type type) =>
    [
        .. from field in StorableTypes.FieldsOf(type)
           where (type.IsGenericType || !ValueComparer.IsOfDotNet(type))
               && field.DeclaringType!.Namespace != typeof(RestoreCheck).Namespace
               && field.DeclaringType.Namespace?.Split('.')[0] is not ("Akka" or "Microsoft")
           select (field, $".{StorableTypes.MemberOf(field).Name}"),
    ];

    private static bool HasParts(object? value) => value is Array
        || !(value is null or Delegate || StorableTypes.IsAtom(value.GetType()) || ValueComparer.IsDefaultArray(value));
}
