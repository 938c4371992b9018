using System.Collections;

namespace Raft.Actors.Machines;

/// <summary>Proves from a declared type that its values never change. Whatever is open proves nothing.</summary>
internal static class ImmutableTypes
{
    // A generic type can name ever longer types.
    private const int MostTypes = 500;

    public static bool Include(Type root)
    {
        var seen = new HashSet<Type>();
        return Holds(root);

        bool Holds(Type type) => StorableTypes.IsAtom(type) || !seen.Add(type)
            || (seen.Count <= MostTypes && PartsOf(type)?.All(Holds) == true);
    }

    /// <summary>The types on which the proof depends, or null if there is none.</summary>
    private static IEnumerable<Type>? PartsOf(Type type)
    {
        if (type.IsAssignableTo(typeof(IEnumerable)))
            return IsCollection(type) ? type.GenericTypeArguments : null;
        var fields = StorableTypes.FieldsOf(type).ToList();
        // A struct is copied with its fields. A setter without a field keeps its value in some other place.
        var isFixed = type.IsValueType || (type.IsSealed && fields.TrueForAll(field => field.IsInitOnly));
        return isFixed && (type.IsGenericType || !ValueComparer.IsOfDotNet(type))
            && type.GetProperties().All(one => !one.CanWrite || ValueComparer.FieldOf(one) is not null)
            ? fields.Select(field => field.FieldType)
            : null;
    }

    private static bool IsCollection(Type type) => StorableTypes.IsCollection(type) || type is
    {
        Namespace: "System.Collections.Immutable" or "System.Collections.Frozen", IsInterface: false, IsNested: false,
    };
}
