using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Watches the copy of one migration in a trial. A function can run without an error and still lose data. Above all,
/// every added property has a default, so the compiler accepts a function that forgets it.
/// </summary>
internal sealed class MigrationSurvey
{
    private const int MostNames = 5;

    private readonly Migration _migration;
    private readonly TableState _before;

    // Of the properties that both forms have with a default: those without a value in any old row, and the others.
    private readonly HashSet<string> _unused, _valued = [];
    private readonly SortedSet<string> _discarded = new(StringComparer.Ordinal);
    private readonly HashSet<string> _filled = [];
    private readonly Action<string> _warn;
    private (long Rows, string? First) _lossy, _skipped;
    private long _rows;
    private Row? _last;
    private bool _hasSet = true;

    /// <param name="migration">The migration.</param>
    /// <param name="before">The state before its switch, which has its source.</param>
    /// <param name="warn">Gets the rows that no command could save before the switch.</param>
    public MigrationSurvey(Migration migration, TableState before, Action<string> warn)
    {
        (_migration, _before, _warn) = (migration, before with { Jobs = [] }, warn);
        _unused =
        [
            .. from old in RowShapeOf(Source).WithPaths()
               join next in migration.Targets.SelectMany(table => table.Shape.Parts[1].WithPaths())
                   on NameOf(old.Path) equals NameOf(next.Path)
               where old.Shape.Default is not null && next.Shape.Default is not null
               select NameOf(old.Path),
        ];
    }

    private BoundTable Source => _before.Binding[_migration.Source.Name];

    private string Subject => $"The migration of {_migration.Source.Name} to version {_migration.Version}";

    private bool MissesValues => _valued.Count > 0;

    /// <summary>The copy comes to a row. It may come again, if the last one did not fit into its entry.</summary>
    public void Old(Row row)
    {
        if (_last is not null && Row.Order.Compare(row, _last) <= 0)
            return;
        EndRow();
        (_last, _hasSet) = (row, false);
        _rows++;
        _valued.UnionWith(TakeValued(_unused, Source, Source.Complete(TableRow.Of(row))));
        if (_migration.Converter?.RoundTrip(new(new(default), _before), row) is not var (discarded, problem))
            return;
        _discarded.UnionWith(discarded);
        if (discarded.Count > 0)
            _lossy = (_lossy.Rows + 1, _lossy.First ?? TableRow.Of(row).KeyText);
        if (problem is not null)
            _warn(
                $"In {Source.Stored.Name} at {TableRow.Of(row).KeyText}, no command can save the row before the "
                + $"switch, because {problem}");
    }

    /// <summary>The copy of that row sets one in a new table.</summary>
    public void New(BoundTable table, ReadOnlyMemory<byte> json)
    {
        _hasSet = true;
        _filled.Add(table.Stored.Name);
        TakeValued(_valued, table, json);
    }

    /// <summary>What it has done that no migration is meant to do, or null.</summary>
    /// <param name="isAlone">Whether it is the only one of its version. Otherwise another may read its source.</param>
    public string? Failure(bool isAlone) =>
        _filled.Count == 0 ? (_rows > 0 && isAlone ? $"{Subject} sets no row. To erase a table, use Drop" : null)
        : MissesValues ? $"{Subject} would erase every value of {NamesOf(_valued)}. Pass that on in your functions, "
            + "or remove it from the new record"
        : null;

    /// <summary>What it gives up, perhaps on purpose.</summary>
    public IEnumerable<string> Losses()
    {
        EndRow();
        if (_skipped.Rows > 0)
            yield return $"{Subject} sets nothing for {_skipped.Rows} of {_rows} rows, such as {_skipped.First}";
        if (_filled.Count > 0 && _migration.Targets.Select(one => one.Name).Except(_filled).ToList() is [_, ..] idle)
            yield return $"{Subject} sets no row of {NamesOf(idle)}";

        // Without back, only the names can show what has no place any more.
        var names = _migration.Targets.SelectMany(table => table.Shape.Flatten()).Select(part => part.Name);
        if (_migration.Converter is null && Source.Row.Stored.Parts.Where(part => !part.IsChoice)
            .Select(part => part.Name).Except(names).ToList() is [_, ..] homeless)
            yield return $"{Subject} has no new property named {NamesOf(homeless)}. Check that it keeps those values";
        if (_lossy.Rows > 0)
            yield return $"{Subject} discards or rounds {NamesOf(_discarded)} in {_lossy.Rows} of {_rows} rows, such "
                + $"as {_lossy.First}";
        var kept = _migration.Targets.SelectMany(table => table.Indexes).Where(one => one.Index.IsUnique).ToList();
        foreach (var (index, _) in Source.Indexes)
        {
            if (index.IsUnique && !kept.Exists(one => one.Index.Columns.SequenceEqual(index.Columns)))
                yield return $"{Subject} ends the index {index.Name}, which refuses duplicates";
        }
    }

    private static string NamesOf(IEnumerable<string> paths) =>
        string.Join(", ", paths.Order(StringComparer.Ordinal).Take(MostNames));

    /// <summary>Without a name, so that paths begin at the row.</summary>
    private static Shape RowShapeOf(BoundTable table) => table.Row.Stored with { Name = "" };

    private void EndRow()
    {
        if (!_hasSet)
            _skipped = (_skipped.Rows + 1, _skipped.First ?? TableRow.Of(_last!).KeyText);
        _hasSet = true;
    }

    /// <summary>A split moves properties to another depth, so there only the last name counts.</summary>
    private string NameOf(string path) => _migration.Converter is null ? path[(path.LastIndexOf('.') + 1)..] : path;

    /// <summary>Removes from some paths those at which a row has another value than the default.</summary>
    private List<string> TakeValued(HashSet<string> paths, BoundTable table, ReadOnlyMemory<byte> json)
    {
        if (paths.Count == 0)
            return [];
        var shape = RowShapeOf(table);
        List<string> valued =
        [
            .. from found in new ShapePlace(shape, shape, null).RecordsIn(StoredJson.Parse(json))
               let variant = found.Place.VariantOf(found.Value)
               from part in variant.Properties
               let path = NameOf(part.PathIn(variant.Path))
               where paths.Contains(path) && !StoredJson.IsDefault(found.Value.GetProperty(part.Name), variant, part)
               select path,
        ];
        paths.ExceptWith(valued);
        return valued;
    }
}
