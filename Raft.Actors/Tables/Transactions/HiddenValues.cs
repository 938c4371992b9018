using System.Reflection;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Follows one handler through rows with values that its release lacks. Those stay in their row when it is updated, but
/// a record that the handler puts anywhere else would arrive without them.
/// </summary>
internal sealed class HiddenValues(TableSchema schema, MethodInfo? handler)
{
    // By the type of each record that had a hidden value: a path of such a value.
    private readonly Dictionary<Type, string> _removed = [], _read = [];
    private readonly SortedDictionary<Row, Readings> _given = new(Row.Order);
    private readonly Dictionary<object, Row> _rowsRead = new(ReferenceEqualityComparer.Instance);
    private readonly RecordOrigins _origins = new(handler);
    private List<(Type Record, string Path)>? _reading;

    /// <summary>The paths of the hidden values in the rows that the handler has read or set.</summary>
    public SortedSet<string> Met { get; } = new(StringComparer.Ordinal);

    /// <summary>One of those that the release has not given up on purpose, or null.</summary>
    public string? Unknown => Met.FirstOrDefault(path => !schema.Forgoes(path));

    public IEnumerable<string> Names => Met.Select(path => path[(path.LastIndexOf('.') + 1)..]).Distinct();

    public void Meets(Type record, string path)
    {
        Met.Add(path);
        if (!schema.Forgoes(path))
            _reading?.Add((record, path));
    }

    /// <summary>The handler gets a row.</summary>
    /// <param name="key">Its key.</param>
    /// <param name="converted">The type that a migration converts it to, or null.</param>
    /// <param name="read">Reads it, and calls <see cref="Meets"/>.</param>
    public object Give(Row key, Type? converted, Func<object> read)
    {
        var found = _reading = [];
        var row = read();
        _reading = null;
        _given.TryAdd(key, new(handler));
        _given[key].Rows.Add(row);
        foreach (var (record, path) in found.DistinctBy(one => one.Record))
        {
            (_read[record], _read[converted ?? record], _rowsRead[row]) = (path, path, key);
            _origins.Add(row, record);
            _origins.Add(row, converted ?? record);
        }

        return row;
    }

    public void Removes(Type record, string path) => _removed.TryAdd(record, path);

    /// <summary>The path of a value that is lost because its row has moved to one of some tables or messages.</summary>
    public string? Moved(IEnumerable<Shape> written) => written
        .Select(target => In(_removed, target, _ => true)).FirstOrDefault(path => path is not null);

    /// <summary>The same for a copy of a record that the handler has read, unless it updates that row.</summary>
    /// <param name="target">The table or the message.</param>
    /// <param name="replaced">The stored row that it replaces, or null.</param>
    /// <param name="value">What it writes.</param>
    public string? Copied(Shape target, Row? replaced, object value) =>
        In(_read, target, type => _origins.MayBeCopied(value, type) && !Updates(replaced, value, type));

    /// <summary>Whether all copied records of a type in a value can come from the row that it replaces.</summary>
    private bool Updates(Row? replaced, object value, Type type) =>
        replaced is not null && _given.TryGetValue(replaced, out var given)
        && Row.Order.Compare(_rowsRead.GetValueOrDefault(value, replaced), replaced) == 0
        && given.OriginsOf(type).Explains(_origins, value, type);

    private static string? In(Dictionary<Type, string> records, Shape target, Func<Type, bool> counts) =>
        records.Count == 0 ? null : target.Flatten().Select(part => part.Source ?? typeof(void))
            .Where(type => records.ContainsKey(type) && counts(type)).Select(type => records[type]).FirstOrDefault();

    /// <summary>What the handler got for one key. Each object is searched once, because a loop may get many.</summary>
    private sealed class Readings(MethodInfo? handler)
    {
        private readonly Dictionary<Type, (RecordOrigins Origins, int Count)> _noted = [];

        public List<object> Rows { get; } = [];

        public RecordOrigins OriginsOf(Type type)
        {
            var (origins, count) = _noted.TryGetValue(type, out var known) ? known : (new RecordOrigins(handler), 0);
            Rows[count..].ForEach(row => origins.Add(row, type));
            _noted[type] = (origins, Rows.Count);
            return origins;
        }
    }
}
