namespace Raft.Actors.Machines;

/// <summary>The values that one handler has met, and whose properties its release lacks.</summary>
internal sealed class HiddenValues(TableSchema schema)
{
    // By the type of each removed record that had a hidden value: a path of such a value.
    private readonly Dictionary<Type, string> _removed = [];

    /// <summary>The paths of the hidden values in the rows that the handler has read or set.</summary>
    public SortedSet<string> Met { get; } = new(StringComparer.Ordinal);

    /// <summary>One of those that the release has not given up on purpose, or null.</summary>
    public string? Unknown => Met.FirstOrDefault(path => !schema.Forgoes(path));

    public IEnumerable<string> Names => Met.Select(path => path[(path.LastIndexOf('.') + 1)..]).Distinct();

    public void Removes(Type record, string path) => _removed.TryAdd(record, path);

    /// <summary>The path of a value that is lost because its row has moved to one of some tables or messages.</summary>
    public string? Moved(IEnumerable<Shape> written) => _removed.Count == 0 ? null : written
        .SelectMany(target => target.Flatten()).Select(part => _removed.GetValueOrDefault(part.Source ?? typeof(void)))
        .FirstOrDefault(path => path is not null);
}
