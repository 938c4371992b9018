using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>A range of a table or of one of its indexes, with its bounds as <see cref="KeyBytes"/>.</summary>
internal sealed record TableScan
{
    /// <summary>The most entries of an <see cref="OpenEnd"/> that a search sorts by key.</summary>
    private const int MaxSorted = 10_000;

    private readonly TableAccess _table;
    private readonly TableTransaction _tables;
    private readonly RowChanges _asOf;
    private readonly byte[] _id;
    private readonly TableIndex? _index;

    /// <param name="table">The table.</param>
    /// <param name="tables">The transaction.</param>
    /// <param name="index">The stored index, or null for the order of the keys.</param>
    /// <param name="asOf">The changes that the range sees.</param>
    public TableScan(TableAccess table, TableTransaction tables, TableIndex? index, RowChanges asOf)
    {
        (_table, _tables, _asOf, _index) = (table, tables, asOf, index);
        _id = index is null ? table.BoundIn(tables).Stored.Prefix : KeyBytes.PrefixOf(index.Id);
        (Fixed, List, Low, High) = (_id, _id, _id, KeyBytes.After(_id));
        Rest = index is null ? [table.Shape.Parts[0]] : [.. index.ValuesIn(table.Shape).OfType<Shape>()];
        MayRepeat = index is { HasSeveralEntries: true };
    }

    public TableAccess Table => _table;

    public bool IsDescending { get; init; }

    /// <summary>Whether its rows come in the ascending order of their keys.</summary>
    public bool IsInKeyOrder => !IsDescending && (_index is null || HasOneValue);

    /// <summary>A positive checksum of its order. As for a token, its bounds may move, perhaps with a clock.</summary>
    public long Print => 1L + ChecksumOf([]);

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

    /// <summary>Whether a row can have several entries in the range. It then counts at the lowest one.</summary>
    private bool MayRepeat { get; init; }

    /// <summary>Whether all its entries have the values in <see cref="List"/>, and so are sorted by key.</summary>
    private bool HasOneValue { get; init; }

    /// <summary>The prefixes of the further words that a row must have.</summary>
    private ImmutableArray<byte[]> Words { get; init; } = [];

    /// <summary>Beside whole words: the entries with the beginning of a word, of which a row must have one.</summary>
    private TableScan? OpenEnd { get; init; }

    /// <summary>The <see cref="IndexedText.RunsOf"/> the search, which a row's text must have.</summary>
    private ImmutableArray<string> Runs { get; init; } = [];

    /// <summary>Whether only its row says if an entry counts.</summary>
    private bool ChecksRows => MayRepeat || OpenEnd is not null || !Runs.IsEmpty;

    /// <summary>The <see cref="FirstEntryOf"/> each row that it has checked, by key. Those rows are paid for.</summary>
    private Dictionary<string, byte[]?> Checked { get; init; } = [];

    /// <summary>The range before a token or a skip has left out its beginning, or null.</summary>
    private TableScan? Whole { get; init; }

    private RowTable Stored => _index is null ? TableHead.Data : TableHead.Entries;

    /// <summary>Whether a tuple in a bound is one item, so that its first part leaves the item open.</summary>
    private bool IsInItem => _index is { Columns.Length: 1 };

    private string Order => _index?.Order ?? "";

    public TableScan Narrow(RangeBound bound) =>
        With(bound) is var narrower && narrower.ChecksRows ? narrower with { Checked = [] } : narrower;

    /// <summary>The rows of the table, or the entries of the index.</summary>
    public IEnumerable<Row> Positions()
    {
        CheckHandler();
        var entries = Words.IsEmpty && OpenEnd is null ? Entries() : new WordCursors(_tables, _asOf, IsDescending)
            .Common((Low, High), [List, .. Words], () => OpenEnd?.EntriesUpTo(MaxSorted));
        foreach (var position in ChecksRows ? entries.Where(IsFirstOfItsRow) : entries)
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
        if (most > 0 && (ChecksRows || !Words.IsEmpty))
        {
            foreach (var position in Positions())
            {
                if (++count == most)
                    return (count, Beyond(position.Name.ToArray()));
            }

            return (count, this with { Low = High });
        }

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

    /// <summary>The stored number of rows if it is a whole table; otherwise null.</summary>
    public long? StoredCount()
    {
        CheckHandler();
        return _index is null && Gaps.IsEmpty && Compare(Low, _id) == 0 && Compare(High, KeyBytes.After(_id)) == 0
            ? _tables.SizeOf(_table.BoundIn(_tables).Stored, _asOf).Rows
            : null;
    }

    /// <summary>Each first value of the index, with the number of its entries.</summary>
    public IEnumerable<(object Value, long Count)> Counts()
    {
        for (var rest = this; rest.Entries().FirstOrDefault() is { } first;)
        {
            var value = Array.Find(ValuesOf(RowAt(first)), one => first.Name.Span.StartsWith(one.Bytes));
            var same = rest.Within(value.Bytes) with { MayRepeat = false };
            yield return (_table.ValueOf(_tables, _index!, value), same.Pass(long.MaxValue).Count);
            CheckHandler();
            rest = rest.Between(KeyBytes.After(value.Bytes), High);
        }
    }

    /// <summary>
    /// The names of all its rows after one, in the order of their keys, and perhaps some that lack a word. Returns null
    /// if that would need the sorting of too many entries.
    /// </summary>
    /// <param name="name">The name of a row, or nothing for the beginning.</param>
    /// <param name="mostSorted">That limit.</param>
    public IEnumerable<Row>? RowsAfter(ReadOnlyMemory<byte> name, int mostSorted)
    {
        var (table, all) = (_table.BoundIn(_tables), this with { IsDescending = false, MayRepeat = false, Words = [] });
        if (_index is null)
            return (name.IsEmpty ? all : all.Beyond(name.ToArray())).Entries();
        if (HasOneValue && !name.IsEmpty)
            all = all.Beyond([.. List, .. name.Span[table.Stored.Prefix.Length..]]);
        var rows = (HasOneValue ? all.Entries() : all.EntriesUpTo(mostSorted))
            ?.Select(entry => IndexEntries.KeyOfRow(entry, table));
        return HasOneValue ? rows
            : rows is null ? null
            : new SortedSet<Row>(rows.Where(row => row.Name.Span.SequenceCompareTo(name.Span) > 0), Row.Order);
    }

    /// <summary>
    /// The place at which a search returns a stored row, or nothing if it is outside the range. A place is a name
    /// without the id, which can change.
    /// </summary>
    public ReadOnlyMemory<byte> PlaceOf(Row row)
    {
        ReadOnlyMemory<byte> name = _index is not null ? FirstEntryOf(row) : Covers(row.Name.Span) ? row.Name : default;
        return name.IsEmpty ? name : name[_id.Length..];
    }

    public RaftItem<TKey, TRow> ItemAt<TKey, TRow>(Row position)
    {
        var row = RowAt(position);
        return new((TKey)_table.KeyIn(_tables, row), (TRow)_table.Give(_tables, row));
    }

    public object KeyAt(Row position)
    {
        var table = _table.BoundIn(_tables);
        if (_index is null || !KeyJson.Supports(table.Key.Stored))
            return _table.KeyIn(_tables, RowAt(position));
        _tables.Passes(TableLimits.EntriesOfAKey);
        return _table.KeyOf(_tables, KeyJson.Of(IndexEntries.KeyIn(position).Span, table.Key.Stored));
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

    private static string KeyIn(Row entry) => Convert.ToBase64String(IndexEntries.KeyIn(entry).Span);

    private TableScan With(RangeBound bound)
    {
        if (bound.Kind is BoundKind.At or BoundKind.StartingWith && _index?.Is(IndexKind.Words) == true)
            return WithWords((string)bound.Value, endsOpen: bound.Kind == BoundKind.StartingWith);
        if (OpenEnd is not null)
            return this with { OpenEnd = OpenEnd.With(bound) };
        var folded = _index?.FoldedIn(Rest.AsSpan()) ?? -1;
        if (bound.Kind == BoundKind.StartingWith)
            return Within([.. Fixed, .. _table.BytesOf(bound.Value, Rest[0], folded)[..^1]]);

        // One value begins with a byte that tells it from null, and the rest of a tuple does not.
        byte[] notNull = Rest.Length == 1 ? [.. Fixed, KeyBytes.NotNull] : Fixed;
        var parts = Rest is [var tuple] ? tuple.Parts : Rest;
        if (bound.Kind == BoundKind.Under)
        {
            byte[] first = [.. notNull, .. _table.BytesOf(bound.Value, parts[0], folded)];
            return Within(first) with { Fixed = first, Rest = parts[1..], MayRepeat = MayRepeat && IsInItem };
        }

        var shape = Rest is [var only] ? only : new("", ShapeKind.Record, "", Rest);
        var values = new List<(int Start, Shape Shape)>();
        byte[] at = [.. notNull, .. _table.BytesOf(bound.Value, shape, folded, values)[1..]];
        var gaps = values.Skip(Rest.Length == 1 ? 0 : 1)
            .Select(value => GapBelow(at, notNull.Length - 1 + value.Start, value.Shape));
        return bound.Kind switch
        {
            BoundKind.From => Between(at, High),
            BoundKind.After => Between(KeyBytes.After(at), High),
            BoundKind.Through => Below(KeyBytes.After(at)),
            BoundKind.Before => Below(at),
            _ => Within(at) with { MayRepeat = false, HasOneValue = true },
        };

        TableScan Below(byte[] end) => Between(Low, end) with { Gaps = Gaps.AddRange(gaps) };
    }

    private TableScan Beyond(byte[] last) =>
        (IsDescending ? Between(Low, last) : Between([.. last, 0], High)) with { Whole = Whole ?? this };

    private Row RowAt(Row position)
    {
        var row = _index is null ? position : IndexEntries.RowOf(position, _table.BoundIn(_tables), _tables, _asOf);
        return ChecksRows && Checked.ContainsKey(KeyIn(position)) ? row : _tables.Charge(row)!;
    }

    /// <summary>The range is that of a whole word if there is one. A text without words finds nothing.</summary>
    private TableScan WithWords(string text, bool endsOpen)
    {
        var all = IndexedText.WordsOf(text);
        if (Words.Length + all.Count > TableLimits.WordsOfASearch)
            throw _tables.Fail(new($"a search can have {TableLimits.WordsOfASearch} words")
            {
                Kind = FailureDetails.Invalid,
            });

        // After a space, a further character would begin a new word.
        endsOpen &= IndexedText.WordsOf($"{text}0").Count == all.Count;
        var words = all.ConvertAll(word => new CompactWriter().Raw(_id).TextKey(word).Written.ToArray());
        if (words is not [.., var last] || Compare(Low, High) >= 0)
            return this with { Low = High };
        var open = MayRepeat && List.Length > _id.Length ? this : OpenEnd;
        if (endsOpen && open is not null)
            throw new InvalidOperationException("A search can have only one word with an open end");
        var everything = new TableScan(_table, _tables, _index, _asOf) { IsDescending = IsDescending };
        if (endsOpen)
            (open, words) = ((HasOneValue ? everything : this).Within(last[..^1]), words[..^1]);
        if (words is [] && !HasOneValue)
            return open!;
        return (HasOneValue ? this : (open is null ? this : everything).Within(words[^1])) with
        {
            Words = [.. Words, .. HasOneValue ? words : words[..^1]],
            OpenEnd = open is null ? null : open with { MayRepeat = false },
            Runs = [.. Runs, .. IndexedText.RunsOf(text)],
            MayRepeat = false,
            HasOneValue = true,
        };
    }

    private IndexValue[] ValuesOf(Row row)
    {
        var table = _table.BoundIn(_tables);
        var columns = Array.Find(table.Indexes, one => one.Index.Id == _index!.Id).Columns;
        return IndexValues.Of(table, TableRow.Of(row)).In(_index!, columns);
    }

    private bool IsFirstOfItsRow(Row entry)
    {
        _tables.Passes(TableLimits.EntriesOfAKey / 2);
        var key = KeyIn(entry);
        if (!Checked.TryGetValue(key, out var first))
        {
            first = (Whole ?? this).FirstEntryOf(RowAt(entry));
            if (Checked.Count < TableLimits.ReadRows)       // a query in the background can read any number
                Checked[key] = first;
        }

        return entry.Name.Span.SequenceEqual(first);
    }

    /// <summary>The name of a row's lowest entry in the range, or null if it has none or lacks a word.</summary>
    private byte[]? FirstEntryOf(Row row)
    {
        var (values, key) = (ValuesOf(row), _table.BoundIn(_tables).KeyIn(row));
        return FirstIn(this) is { } first
            && Words.All(word => Array.BinarySearch(values, default(IndexValue) with { Bytes = word }) >= 0)
            && (OpenEnd is null || FirstIn(OpenEnd) is not null)
            && (Runs.IsEmpty || IndexedText.HasRuns(KeyBytes.Read<string>(values[0].First), Runs))
                ? first
                : null;

        byte[]? FirstIn(TableScan range) =>
            values.Select(value => (byte[])[.. value.Bytes, .. key.Span]).FirstOrDefault(name => range.Covers(name));
    }

    private bool Covers(ReadOnlySpan<byte> name)
    {
        foreach (var (low, high) in Stretches())
        {
            if (name.SequenceCompareTo(low) >= 0 && name.SequenceCompareTo(high) < 0)
                return true;
        }

        return false;
    }

    private IEnumerable<Row> Entries() =>
        InOrder().SelectMany(one => _tables.Rows.Between(Stored, one.Low, one.High, IsDescending, _asOf));

    /// <summary>Null if there are more.</summary>
    private IEnumerable<Row>? EntriesUpTo(int most) => Pass(most + 1).Count > most ? null : Entries();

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
        .. _tables.Catalog.MigrationOf(_table.Name, Order) is > 0 and var version
            ? new CompactWriter().Number(version).Written.Span
            : [],
        .. Encoding.UTF8.GetBytes($"{_table.Name}:{Order}:{(IsDescending ? '-' : '+')}"),
        .. new CompactWriter().Blob(List.AsSpan(_id.Length)).Raw(position).Written.Span,
        .. Words.SelectMany(word => word[_id.Length..]),
        .. (OpenEnd?.List ?? _id).AsSpan(_id.Length),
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
        _tables.CheckMayRead();
    }
}
