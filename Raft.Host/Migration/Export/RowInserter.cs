using System.Text;
using System.Text.Json;
using Raft.Actors.Machines;
using SQLitePCL;

namespace Raft.Host.Migration;

/// <summary>
/// Inserts the rows that one shard has in one table. It plans once, by the catalog, which value goes to which column,
/// and then reads each row's JSON in a single pass.
/// </summary>
internal sealed class RowInserter : IDisposable
{
    private const string KeyJson = "_key_json", RowJson = "_json";

    private static readonly Shape Text = new("", ShapeKind.Atom, nameof(String), []);

    private readonly ExportDatabase _database;
    private readonly ExportedTable _target;
    private readonly BoundTable _source;
    private readonly int _shard;
    private readonly ExportedColumn _shardColumn, _keyJson, _rowJson;
    private readonly Field _key, _row;
    private readonly sqlite3_stmt _insert;
    private readonly HashSet<string> _planned = [];
    private readonly PlainJson _plain = new();

    public RowInserter(
        ExportDatabase database, ExportedTable target, TableCatalog catalog, StoredTable table, int shard)
    {
        var shape = catalog.Root.Find(table.Name)!;
        var (key, row) = (shape.Parts[0], shape.Parts[1]);
        (_database, _target, _shard, _source) = (database, target, shard, new(table, new(key, key), new(row, row), []));
        if (target.Width == 0)
            Array.ForEach([KeyJson, RowJson], target.Reserve);
        _shardColumn = target.Column(shard, "shard", "_shard", Text with { Type = nameof(Int32) });
        _key = Plan(new(key, null, null), "key", "_key");
        _row = Plan(new(row, null, null), "row", row.Kind == ShapeKind.Record ? "" : "Value");
        _keyJson = target.Column(shard, "key", KeyJson, Text with { Type = "JSON" }, isReserved: true);
        _rowJson = target.Column(shard, "row", RowJson, Text with { Type = "JSON" }, isReserved: true);
        target.Indexes[$"{table.Name} by key"] = [.. _key.Columns];
        foreach (var index in catalog.Indexes.Where(index => index.Table == table.Name && !index.HasSeveralEntries))
        {
            var owner = index.Is(IndexKind.OfKey) ? _key : _row;
            target.Indexes[index.Name] = [.. index.Paths.SelectMany(owner.ColumnsOf).Distinct()];
        }

        target.Create();
        _insert = database.PrepareInsert(target.Name, target.Width);
    }

    /// <summary>The number of inserted rows.</summary>
    public long Rows { get; private set; }

    public void Insert(TableRow row)
    {
        _database.Check(raw.sqlite3_bind_int(_insert, _shardColumn.Number, _shard));
        Bind(_key, _keyJson, row.Key.Span);
        Bind(_row, _rowJson, _source.Complete(row).Span);
        _database.Execute(_insert);
        Rows++;
        _target.Rows++;
    }

    public void Dispose() => _insert.Dispose();

    /// <summary>A record gets a column for each of its values, such as <c>Address_City</c>.</summary>
    private Field Plan(ShapePlace place, string path, string column, Shape? declared = null)
    {
        // The place of a recursive record is that of its ancestor. It stays JSON in one column.
        var shape = declared ?? place.Stored;
        if (shape.Kind is not (ShapeKind.Record or ShapeKind.Subclass))
        {
            var fits = _planned.Contains(path) || (_planned.Count < ExportedTable.MaxColumns && _planned.Add(path));
            _target.IsTooWide |= !fits;
            return new(shape.Name, fits ? _target.Column(_shard, path, column, shape) : null, [], [])
            {
                Rewritten = PlainJson.Changes(shape) ? place : null,
            };
        }

        var subclasses = shape.Parts.Where(part => part.IsChoice).ToList();
        var type = subclasses.Count == 0
            ? null
            : Plan(new(Text with { Name = shape.Type }, null, null), PathOf(shape.Type), $"{column}_type");
        var properties = place.Properties.Select(part => Plan(
            place.Enter(part), PathOf(part.Name), column.Length == 0 ? part.Name : $"{column}_{part.Name}", part));
        return new(
            shape.Name, null, [.. properties], [.. subclasses.Select(one => Plan(place.Enter(one), path, column))],
            type);

        // A JSON pointer, so that no two places have the same path.
        string PathOf(string name) =>
            $"{path}/{name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal)}";
    }

    private void Bind(Field field, ExportedColumn whole, ReadOnlySpan<byte> json)
    {
        _database.Check(raw.sqlite3_bind_text(_insert, whole.Number, json));
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = int.MaxValue });
        BindNext(field, ref reader, json);
    }

    private void BindNext(Field field, ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        reader.Read();
        if (reader.TokenType == JsonTokenType.StartObject && field.IsRecord)
        {
            BindRecord(field, ref reader, json);
            return;
        }

        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        if (field.Column is not { } column)
            return;
        var stored = json[start..(int)reader.BytesConsumed];
        column.IsRounded |= SqlValues.IsRounded(column.Form, ref reader);
        _database.Check(reader.TokenType is JsonTokenType.EndObject or JsonTokenType.EndArray
            ? raw.sqlite3_bind_text(
                _insert, column.Number, field.Rewritten is { } place ? _plain.Of(stored, place) : stored)
            : SqlValues.Bind(_insert, column.Number, column.Form, ref reader));
    }

    private void BindRecord(Field record, ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        for (var next = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName;)
        {
            if (record.Discriminator is { } type && reader.ValueTextEquals(type.Utf8))
            {
                BindNext(type, ref reader, json);
                record = Find(record.Subclasses, ref reader, ref next);
            }
            else
                BindNext(Find(record.Properties, ref reader, ref next), ref reader, json);
        }
    }

    /// <summary>Begins after the last match, because properties usually have the catalog's order.</summary>
    private Field Find(Field[] fields, ref Utf8JsonReader reader, ref int next)
    {
        for (var left = fields.Length; left > 0; left--)
        {
            var field = fields[next++ % fields.Length];
            if (reader.ValueIsEscaped ? reader.ValueTextEquals(field.Utf8) : reader.ValueSpan.SequenceEqual(field.Utf8))
                return field;
        }

        throw new InvalidDataException($"a row of {_source.Stored.Name} has a name that its catalog lacks");
    }

    /// <summary>A value with its column, or a record with its parts.</summary>
    private sealed record Field(
        string Name, ExportedColumn? Column, Field[] Properties, Field[] Subclasses, Field? Discriminator = null)
    {
        public byte[] Utf8 { get; } = Encoding.UTF8.GetBytes(Name);

        /// <summary>Its place, if its column gets <see cref="PlainJson"/>.</summary>
        public ShapePlace? Rewritten { get; init; }

        public bool IsRecord => Properties.Length + Subclasses.Length > 0;

        public IEnumerable<ExportedColumn> Columns =>
            Column is null ? Properties.SelectMany(part => part.Columns) : [Column];

        public IEnumerable<ExportedColumn> ColumnsOf(string[] path) => path is [var property, .. var rest]
            ? Subclasses.Prepend(this).SelectMany(one => one.Properties).Where(part => part.Name == property)
                .SelectMany(part => part.ColumnsOf(rest))
            : Columns;
    }
}
