using System.Collections;
using System.Collections.Immutable;
using System.Text;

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

    private readonly HashSet<(Type?, string)> _members =
        [.. from root in shapes from type in root.Flatten() from part in type.Parts select (type.Source, part.Name)];

    /// <summary>Adds a member, with the value that it gets where it is not stored.</summary>
    public void Add(Type owner, Shape member, Func<object, object?> get, object? unset) =>
        _wanted[(owner, member.Name)] = new(get, unset, $"\"{member.Name}\":{member.Default}");

    /// <param name="root">A state or a message, or null.</param>
    /// <param name="json">Its stored bytes, if they are at hand. A value that they spell out has not changed.</param>
    public bool FindsIn(object? root, ReadOnlySpan<byte> json)
    {
        foreach (var ((owner, name), (get, unset, text)) in _wanted)
        {
            var spelled = json.Count(Encoding.UTF8.GetBytes(text + ","))
                + json.Count(Encoding.UTF8.GetBytes(text + "}"));

            // The text does not say whose member it is, so it may be from any other object with that name.
            if (spelled > 0)
                spelled -= ObjectsIn(root)
                    .Count(one => one.GetType() != owner && _members.Contains((one.GetType(), name)));
            if (ObjectsIn(root).Where(one => one.GetType() == owner && ValueComparer.AreIdentical(get(one), unset))
                .Skip(spelled).Any())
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

    private sealed record Wanted(Func<object, object?> Get, object? Unset, string Json);
}
