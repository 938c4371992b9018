namespace Raft.Actors.Storage.State;

/// <summary>Reads and verifies the rows of a <see cref="RowFile{THead}"/>. One thread at a time may use it.</summary>
/// <param name="database">A connection. The reader owns it.</param>
/// <param name="layout">The tables of its file.</param>
internal sealed class RowReader(Database database, RowLayout layout) : IDisposable
{
    private const int Exact = 0;

    // For each table: backward, exact and forward. That of a scan is not here while it runs.
    private readonly Statement?[] _unused = new Statement?[layout.Tables.Count * 3];

    private readonly Statement?[] _ranges = new Statement?[layout.Tables.Count * 3];
    private readonly KnownGaps?[] _gaps = new KnownGaps?[layout.Tables.Count];      // in the kept view
    private readonly List<LargeValues> _large = [.. layout.Tables.Select(table => new LargeValues(database, table))];

    public Database Database => database;

    /// <summary>
    /// Whether its searches share one transaction, which saves locking the file for each. That hides later commits and
    /// holds up checkpoints, so turn it off before the file changes.
    /// </summary>
    public bool KeepsView
    {
        get;
        set
        {
            Array.Clear(_gaps);
            if (!(field = value) && database.IsInTransaction)
                database.Run("ROLLBACK");
        }
    }

    /// <summary>Binds the parameters of <see cref="RowTable.KeyCondition"/>.</summary>
    public static Statement BindKey(Statement statement, Row key) =>
        (key.Table.HasNames ? statement.Bind(4, key.Name.Span) : statement).Bind(1, key.Number);

    /// <summary>The state of the commit that this connection sees.</summary>
    public RowView<THead> View<THead>()
        where THead : struct, IRowHead<THead>
    {
        var head = database.ReadHead();
        head?.Read7BitEncodedInt64();           // the position
        return new RowView<THead>(head is null ? default : THead.Read(head), new RowLayer(layout), null, this);
    }

    public Row? Find(Row key)
    {
        if (!KeepsView)
            return Search(key);
        var gaps = _gaps[key.Table.Number] ??= new();
        if (gaps.Have(key))
            return null;
        if (!database.IsInTransaction)
            database.Run("BEGIN");
        var found = Search(key);
        if (found is null && gaps.WantsMiss())
            gaps.Add(key, From(key, Row.Forward).FirstOrDefault());
        return found;
    }

    /// <summary>The rows of a table from a key on.</summary>
    public IEnumerable<Row> From(Row key, int direction)
    {
        var (place, hasNames) = (PlaceOf(key, direction), key.Table.HasNames);
        var select = _unused[place] ?? database.Prepare(SelectOf(key.Table, direction));
        _unused[place] = null;
        try
        {
            BindKey(select, key);
            for (var name = key.Name; select.Step();)
            {
                if (hasNames && select.Blob(3) is var next && !next.SequenceEqual(name.Span))
                    name = next.ToArray();
                yield return RowIn(select, key.Table, name, select.Number(0));
            }
        }
        finally
        {
            select.Reset();
            _unused[place]?.Dispose();
            _unused[place] = select;
        }
    }

    /// <summary>Selects the names and values of a range, unverified. Reset it before the next call.</summary>
    public Statement Between(Row low, Row high, bool isDescending) =>
        (_ranges[PlaceOf(low, isDescending ? Row.Backward : Row.Forward)] ??= database.Prepare(
            $"SELECT name, value FROM {low.Table} WHERE name >= ?1 AND name < ?2 ORDER BY name"
            + (isDescending ? " DESC" : ""))).Bind(1, low.Name.Span).Bind(2, high.Name.Span);

    public void Dispose()
    {
        foreach (var statement in _unused.Concat(_ranges))
            statement?.Dispose();
        _large.ForEach(values => values.Dispose());
        database.Dispose();
    }

    private Row? Search(Row key)
    {
        var select = _unused[PlaceOf(key, Exact)] ??= database.Prepare(SelectOf(key.Table, Exact));
        try
        {
            return BindKey(select, key).Step() ? RowIn(select, key.Table, key.Name, key.Number) : null;
        }
        finally
        {
            select.Reset();
        }
    }

    private Row RowIn(Statement select, RowTable table, ReadOnlyMemory<byte> name, long number)
    {
        var value = select.Blob(1).ToArray();
        if (value is [] && table.HasLargeValues)
            value = _large[table.Number].Read(Row.Key(table, name, number));
        return new Row(table, name, number, value) is var row && row.Checksum == select.Number(2)
            ? row
            : throw database.DamageOf($"a row of {table} has a wrong checksum");
    }

    private static int PlaceOf(Row key, int direction) => (key.Table.Number * 3) + direction + 1;

    private static string SelectOf(RowTable table, int direction) =>
        $"SELECT * FROM {table} WHERE " + (direction, table.HasNames) switch
        {
            (Exact, _) => table.KeyCondition,
            (Row.Forward, true) => "(name, number) >= (?4, ?1) ORDER BY name, number",
            (Row.Forward, false) => "number >= ?1 ORDER BY number",
            (_, true) => "(name, number) <= (?4, ?1) ORDER BY name DESC, number DESC",
            (_, false) => "number <= ?1 ORDER BY number DESC",
        };
}
