using Raft.Actors.Machines;

namespace Raft.Host.Migration;

/// <summary>A column of an export.</summary>
/// <param name="Number">Its place in the table, from 1.</param>
/// <param name="Name">Its name in SQL.</param>
/// <param name="Form">The form of its values.</param>
internal sealed record ExportedColumn(int Number, string Name, SqlForm Form)
{
    /// <summary>The shards whose catalogs have it.</summary>
    public HashSet<int> Shards { get; } = [];

    /// <summary>The name that it would have if that were not taken.</summary>
    public required string Wanted { get; init; }

    /// <summary>Whether it has a number with more digits than SQLite keeps.</summary>
    public bool IsRounded { get; set; }
}

/// <summary>
/// The columns and indexes of a table in an export. Each shard has its own catalog, and these differ during a rollout,
/// so the table grows to their union.
/// </summary>
internal sealed class ExportedTable(ExportDatabase database, string name)
{
    /// <summary>The table that describes the columns of all others.</summary>
    public const string Columns = "_columns";

    /// <summary>SQLite allows 2,000, and PostgreSQL 1,600. Further values are only in the JSON.</summary>
    public const int MaxColumns = 1500;

    private readonly OrderedDictionary<(string Path, string Type), ExportedColumn> _columns = [];
    private readonly SqlNames _names = new();
    private int _created;

    public string Name => name;

    public int Width => _columns.Count;

    public long Rows { get; set; }

    /// <summary>The columns of each index, by its name.</summary>
    public OrderedDictionary<string, List<ExportedColumn>> Indexes { get; } = [];

    /// <summary>Whether a property has got no column, because there are too many.</summary>
    public bool IsTooWide { get; set; }

    /// <summary>The columns that some shard with this table does not know.</summary>
    public IEnumerable<ExportedColumn> PartialColumns =>
        _columns.Values.Where(column => column.Shards.Count < _columns.GetAt(0).Value.Shards.Count);

    /// <summary>What a reader of the columns would not expect.</summary>
    public IEnumerable<string> Warnings => _columns.Where(one => one.Value.Name != one.Value.Wanted)
        .Select(one => $"{name}.{one.Value.Wanted} is taken, so {one.Key.Path} ({one.Key.Type}) is in {one.Value.Name}")
        .Concat(_columns.Values.Where(column => column.IsRounded).Select(
            column => $"{name}.{column.Name} has rounded numbers. All digits are in _json, or for a key in _key_json"));

    /// <summary>Keeps a name for a column that is added later.</summary>
    public void Reserve(string column) => _names.Take(column);

    /// <summary>Finds or adds the column for the values of one type at one place.</summary>
    public ExportedColumn Column(int shard, string path, string wanted, Shape shape, bool isReserved = false)
    {
        var key = (path, shape.ToString().TrimEnd('?'));
        if (!_columns.TryGetValue(key, out var column))
            _columns[key] = column = new(Width + 1, isReserved ? wanted : _names.Take(wanted), SqlValues.FormOf(shape))
            {
                Wanted = wanted,
            };
        column.Shards.Add(shard);
        return column;
    }

    /// <summary>Creates the table, or adds the columns that it lacks.</summary>
    public void Create()
    {
        var added = _columns.Values.Skip(_created)
            .Select(column => $"{SqlNames.Quote(column.Name)} {SqlValues.TypeOf(column.Form)}");
        database.Run(_created == 0
            ? $"CREATE TABLE {SqlNames.Quote(name)} (\n  {string.Join(",\n  ", added)})"
            : string.Concat(added.Select(column => $"ALTER TABLE {SqlNames.Quote(name)} ADD COLUMN {column};")));
        foreach (var ((path, type), column) in _columns.Skip(_created))
            database.Insert(Columns, name, column.Name, path, type);
        _created = Width;
    }

    /// <summary>No index is unique: that holds only within a shard, and a column can round its values.</summary>
    public void CreateIndex(string index, IEnumerable<ExportedColumn> columns) => database.Run(
        $"CREATE INDEX {SqlNames.Quote(index)} ON {SqlNames.Quote(name)} "
        + $"({string.Join(", ", columns.Select(column => SqlNames.Quote(column.Name)))})");
}
