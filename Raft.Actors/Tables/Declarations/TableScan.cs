using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>A range of a table or of one of its indexes, with its bounds as <see cref="KeyBytes"/>.</summary>
internal sealed record TableScan
{
    private readonly TableAccess _table;
    private readonly TableTransaction _tables;
    private readonly RowChanges _asOf;
    private readonly byte[] _id;
    private readonly ImmutableArray<string> _columns;

    /// <param name="table">The table.</param>
    /// <param name="tables">The transaction, whose later changes the range does not see.</param>
    /// <param name="id">The prefix of the table or the index.</param>
    /// <param name="columns">The properties of the index, or none.</param>
    public TableScan(TableAccess table, TableTransaction tables, byte[] id, ImmutableArray<string> columns)
    {
        (_table, _tables, _asOf, _id, _columns) = (table, tables, tables.Rows.Changes.Copy(), id, columns);
        (Fixed, List, Low, High) = (id, id, id, KeyBytes.After(id));
        Rest = columns.IsEmpty
            ? [table.Shape.Parts[0]]
            : [.. columns.Select(one => TableCatalog.ColumnOf(table.Shape, one)!)];
    }

    public bool IsDescending { get; init; }

    /// <summary>The bytes before those to which the next bound applies.</summary>
    private byte[] Fixed { get; init; }

    /// <summary>The shapes of the values that follow. A bound for several is a tuple.</summary>
    private ImmutableArray<Shape> Rest { get; init; }

    /// <summary>The prefix that says which list this is. Other bounds may move from one page to the next.</summary>
    private byte[] List { get; init; }

    private byte[] Low { get; init; }

    private byte[] High { get; init; }

    /// <summary>The stretches that an upper bound leaves out, although they lie below it.</summary>
    private ImmutableArray<(byte[] Low, byte[] High)> Gaps { get; init; } = [];

    private RowTable Stored => _columns.IsEmpty ? TableHead.Data : TableHead.Entries;

    public TableScan Narrow(RangeBound bound)
    {
        if (bound.Kind == BoundKind.StartingWith)
            return Within(
                [.. Fixed, KeyBytes.NotNull, .. new CompactWriter().Characters((string)bound.Value).Written.Span]);

        // One value begins with a byte that tells it from null, and the rest of a tuple does not.
        byte[] notNull = Rest.Length == 1 ? [.. Fixed, KeyBytes.NotNull] : Fixed;
        var parts = Rest is [var tuple] ? tuple.Parts : Rest;
        if (bound.Kind == BoundKind.Under)
        {
            byte[] first = [.. notNull, .. _table.BytesOf(bound.Value, parts[0])];
            return Within(first) with { Fixed = first, Rest = parts[1..] };
        }

        var shape = Rest is [var only] ? only : new("", ShapeKind.Record, "", Rest);
        var values = new List<(int Start, Shape Shape)>();
        byte[] at = [.. notNull, .. _table.BytesOf(bound.Value, shape, values)[1..]];
        var gaps = values.Skip(Rest.Length == 1 ? 0 : 1)
            .Select(value => GapBelow(at, notNull.Length - 1 + value.Start, value.Shape));
        return bound.Kind switch
        {
            BoundKind.From => Between(at, High),
            BoundKind.After => Between(KeyBytes.After(at), High),
            BoundKind.Through => Below(KeyBytes.After(at)),
            BoundKind.Before => Below(at),
            _ => Within(at),
        };

        TableScan Below(byte[] end) => Between(Low, end) with { Gaps = Gaps.AddRange(gaps) };
    }

    /// <summary>The rows of the table, or the entries of the index.</summary>
    public IEnumerable<Row> Positions()
    {
        CheckHandler();
        foreach (var position in InOrder()
            .SelectMany(one => _tables.Rows.Between(Stored, one.Low, one.High, IsDescending, _asOf)))
        {
            yield return position;
            CheckHandler();
        }
    }

    /// <summary>Passes the first positions. Returns their number, and the range of the others.</summary>
    public (long Count, TableScan Others) Pass(long most)
    {
        CheckHandler();
        var count = 0L;
        foreach (var (low, high) in most > 0 ? InOrder() : [])
        {
            var (passed, cost, last) = _tables.Rows.Pass(
                Stored, low, high, IsDescending, _asOf, (most - count, _tables.PassesLeft));
            _tables.Passes(passed == 0 ? 0 : Math.Max(cost, TableLimits.EntriesOfASearch));
            count += passed;
            if (last is not null)
                return (count, Beyond(last));
        }

        return (count, most > 0 ? this with { Low = High } : this);
    }

    public RaftItem<TKey, TRow> ItemAt<TKey, TRow>(Row position)
    {
        var row = RowAt(position);
        return new((TKey)_table.KeyIn(_tables, row), (TRow)_table.Give(_tables, row));
    }

    public object KeyAt(Row position)
    {
        var table = _table.BoundIn(_tables);
        if (_columns.IsEmpty || !KeyJson.Supports(table.Key.Stored))
            return _table.KeyIn(_tables, RowAt(position));
        _tables.Passes(TableLimits.EntriesOfAKey);
        var name = IndexEntries.KeyOfRow(position, table).Name.Span[table.Stored.Prefix.Length..];
        return _table.KeyOf(_tables, KeyJson.Of(name, table.Key.Stored));
    }

    /// <summary>A token has no id, so it survives the rebuild of its index. Its format never changes.</summary>
    public string TokenOf(Row last)
    {
        byte[] token = [.. new byte[sizeof(uint)], .. last.Name.Span[List.Length..]];
        BinaryPrimitives.WriteUInt32LittleEndian(token, ChecksumOf(token.AsSpan(sizeof(uint))));
        return TokenKey.Seal(token);
    }

    /// <exception cref="InvalidPageTokenException">The token is not one of this list.</exception>
    public TableScan Beyond(string token)
    {
        if (TokenKey.Open(token) is not { Length: >= sizeof(uint) } bytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != ChecksumOf(bytes.AsSpan(sizeof(uint))))
            throw new InvalidPageTokenException();
        return Beyond([.. List, .. bytes.AsSpan(sizeof(uint))]);
    }

    /// <summary>
    /// The keys that equal a bound up to one of its values, and have a null or NaN there. Those sort first, but are
    /// neither below nor above any value, as in SQL.
    /// </summary>
    private static (byte[] Low, byte[] High) GapBelow(byte[] bound, int start, Shape value)
    {
        var lowest = bound[..(start + 1)];
        if (value.Type is nameof(Double) or nameof(Single))
        {
            byte[] nan = [.. lowest, .. new CompactWriter().Integer(KeyBytes.RankOfNaN).Written.Span];
            lowest = bound.AsSpan().StartsWith(nan) ? lowest : KeyBytes.After(nan);
        }

        return ([.. bound.AsSpan(0, start), KeyBytes.Null], lowest);
    }

    private static int Compare(byte[] one, byte[] other) => one.AsSpan().SequenceCompareTo(other);

    private TableScan Beyond(byte[] last) => IsDescending ? Between(Low, last) : Between([.. last, 0], High);

    private Row RowAt(Row position) => _tables.Charge(
        _columns.IsEmpty ? position : IndexEntries.RowOf(position, _table.BoundIn(_tables), _tables, _asOf))!;

    private IEnumerable<(byte[] Low, byte[] High)> InOrder() => IsDescending ? Stretches().Reverse() : Stretches();

    /// <summary>The range without its gaps, in ascending order.</summary>
    private IEnumerable<(byte[] Low, byte[] High)> Stretches()
    {
        var low = Low;
        foreach (var gap in Gaps.Sort((one, other) => Compare(one.Low, other.Low)))
        {
            if (Compare(gap.Low, High) >= 0)
                break;
            // No key ends where a value should begin, so nothing lies between a prefix and its null.
            if (Compare([.. low, KeyBytes.Null], gap.Low) < 0)
                yield return (low, gap.Low);
            low = Compare(gap.High, low) > 0 ? gap.High : low;
        }

        yield return (low, High);
    }

    /// <summary>A position from before a migration that has changed the order means something else after it.</summary>
    private uint ChecksumOf(ReadOnlySpan<byte> position) => Crc32C.Of(
    [
        .. _tables.Catalog.MigrationOf(_table.Name, string.Join(',', _columns)) is > 0 and var version
            ? new CompactWriter().Number(version).Written.Span
            : [],
        .. Encoding.UTF8.GetBytes($"{_table.Name}:{string.Join(',', _columns)}:{(IsDescending ? '-' : '+')}"),
        .. new CompactWriter().Blob(List.AsSpan(_id.Length)).Raw(position).Written.Span,
    ]);

    private TableScan Within(byte[] prefix) =>
        Between(prefix, KeyBytes.After(prefix)) with { List = prefix.Length > List.Length ? prefix : List };

    private TableScan Between(byte[] low, byte[] high) => this with
    {
        Low = Compare(low, Low) > 0 ? low : Low,
        High = Compare(high, High) < 0 ? high : High,
    };

    private void CheckHandler()
    {
        if (_table.Current != _tables)
            throw new InvalidOperationException($"This range of {_table.Name} belongs to a handler that has ended");
    }
}
