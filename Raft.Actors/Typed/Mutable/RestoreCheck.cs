using System.Collections;

namespace Raft.Actors.Machines;

/// <summary>Finds the mistakes in <c>Capture</c> and <c>Restore</c> that two equal captures do not show.</summary>
internal static class RestoreCheck
{
    private const int MaxDepth = 6;
    private const int MaxItems = 8;

    /// <summary>The comparers of the collections in the fields of a machine, by their paths.</summary>
    public static Dictionary<string, KeyComparer> ComparersOf(object machine) =>
        Parts(machine, machine.GetType().Name, withItems: false).Where(part => part.Value is IEnumerable)
            .DistinctBy(part => part.Path)
            .ToDictionary(part => part.Path, part => ValueComparer.ComparerOf(part.Value));

    /// <summary>The path of a collection that has lost its comparer since <see cref="ComparersOf"/>, or null.</summary>
    public static string? LostComparer(Dictionary<string, KeyComparer> before, object machine) => ComparersOf(machine)
        .FirstOrDefault(now =>
            before.GetValueOrDefault(now.Key) is { Identity: not null } own && !own.IsLike(now.Value)).Key;

    /// <summary>The path of a mutable object that two captures share, or null. It looks at the first items.</summary>
    public static string? SharedPart(object machine, object one, object other)
    {
        // An array in a record is usually a value that never changes, but not one that is a field of the machine.
        var arrays = StorableTypes.FieldsOf(machine.GetType()).Select(field => field.GetValue(machine))
            .Where(value => value is Array { Length: > 0 }).ToHashSet(ReferenceEqualityComparer.Instance);
        var known = Parts(other, "", withItems: true).Select(part => part.Value)
            .ToHashSet(ReferenceEqualityComparer.Instance);
        return Parts(one, TypeNames.Show(one.GetType()), withItems: true)
            .FirstOrDefault(part => known.Contains(part.Value)
                && (ValueComparer.IsMutable(part.Value) || arrays.Contains(part.Value))).Path;
    }

    private static IEnumerable<(string Path, object Value)> Parts(
        object? value, string path, bool withItems, int depth = 0)
    {
        if (value is null or Delegate || depth > MaxDepth || StorableTypes.IsAtom(value.GetType())
            || ValueComparer.IsDefaultArray(value))
            return [];
        var inner = value switch
        {
            IEnumerable items => items.Cast<object?>().Take(withItems ? MaxItems : 0).Select(item => ("[…]", item)),
            _ when ValueComparer.IsOfDotNet(value.GetType()) && !value.GetType().IsGenericType => [],
            _ => StorableTypes.FieldsOf(value.GetType())
                .Where(field => field.DeclaringType!.Namespace != typeof(RestoreCheck).Namespace
                    && field.DeclaringType.Namespace?.Split('.')[0] is not ("Akka" or "Microsoft"))
                .Select(field => ($".{StorableTypes.MemberOf(field).Name}", field.GetValue(value))),
        };
        return inner.SelectMany(part => Parts(part.Item2, path + part.Item1, withItems, depth + 1))
            .Prepend((path, value));
    }
}
