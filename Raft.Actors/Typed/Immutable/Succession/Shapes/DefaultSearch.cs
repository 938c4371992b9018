using System.Collections;
using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>Searches stored objects for a member that has got its value from a changed default.</summary>
/// <param name="shapes">The shapes of the running release. The search enters only their types.</param>
internal sealed class DefaultSearch(List<Shape> shapes)
{
    private readonly Dictionary<(Type Owner, string Name), Wanted> _wanted = [];

    private readonly HashSet<Type?> _containers =
    [
        .. shapes.SelectMany(root => root.Flatten())
            .Where(part => part.Kind is ShapeKind.Record or ShapeKind.Subclass or ShapeKind.Collection)
            .Select(part => part.Source),
    ];

    /// <summary>Adds a member, with the value that it gets where it is not stored.</summary>
    public void Add(Type owner, Shape member, Func<object, object?> get, object? unset) =>
        _wanted[(owner, member.Name)] = new(get, unset);

    /// <param name="read">Returns a state, or reads a message. A value that its JSON spells out is unchanged.</param>
    public bool FindsIn(Func<object?> read)
    {
        var (root, spelled) = SpelledDefaults.In(read);
        foreach (var (member, (get, unset)) in _wanted)
        {
            if (ObjectsIn(root)
                .Where(one => one.GetType() == member.Owner && ValueComparer.AreIdentical(get(one), unset))
                .Skip(spelled.Count(one => one == member)).Any())
                return true;
        }

        return false;
    }

    private static bool Is(Type type, Type generic) => type.IsGenericType && type.GetGenericTypeDefinition() == generic;

    // An ImmutableArray that was never assigned cannot be enumerated.
    private static IEnumerable PartsOf(object value, Type type) =>
        Is(type, typeof(ImmutableArray<>)) && value.Equals(JsonContracts.ZeroOf(type)) ? Array.Empty<object>()
        : value as IEnumerable ?? StoredRecord.Of(type).Members.Select(member => member.Field.GetValue(value));

    private IEnumerable<object> ObjectsIn(object? root)
    {
        var open = new Stack<IEnumerator>([new[] { root }.GetEnumerator()]);
        while (open.TryPeek(out var parts))
        {
            if (!parts.MoveNext())
                open.Pop();
            else if (parts.Current is { } value && value.GetType() is var type
                && (_containers.Contains(type) || Is(type, typeof(KeyValuePair<,>))))
            {
                yield return value;
                open.Push(PartsOf(value, type).GetEnumerator());
            }
        }
    }

    private sealed record Wanted(Func<object, object?> Get, object? Unset);
}
