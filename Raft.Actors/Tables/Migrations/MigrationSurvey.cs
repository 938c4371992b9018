using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Compares the source of one migration with its result, in a trial. A function can run without an error and still lose
/// data. Above all, every added property has a default, so the compiler accepts a function that forgets it.
/// </summary>
internal sealed class MigrationSurvey
{
    private const int MostNames = 5;

    private readonly Migration _migration;
    private readonly TableState _before;

    // Of the properties that both forms have with a default: those without a value in any old row, and the others.
    private readonly HashSet<string> _unused, _valued = [];
    private readonly SortedSet<string> _discarded = new(StringComparer.Ordinal);
    private (long Rows, string? First) _lossy;

    /// <param name="migration">The migration.</param>
    /// <param name="before">The state before its switch, which has its source.</param>
    public MigrationSurvey(Migration migration, TableState before)
    {
        (_migration, _before) = (migration, before with { Jobs = [] });
        _unused =
        [
            .. from old in RowShapeOf(Source).WithPaths()
               join next in migration.Targets.SelectMany(table => table.Shape.Parts[1].WithPaths())
                   on NameOf(old.Path) equals NameOf(next.Path)
               where old.Shape.Default is not null && next.Shape.Default is not null
               select NameOf(old.Path),
        ];
    }

    public BoundTable Source => _before.Binding[_migration.Source.Name];

    public TableAccess[] Targets => _migration.Targets;

    /// <summary>The number of the source's rows so far.</summary>
    public long Rows { get; private set; }

    private string Subject => $"The migration of {_migration.Source.Name} to version {_migration.Version}";

    /// <summary>Takes a row of the source. Returns why no command could save it before the switch, or null.</summary>
    public string? Old(Row row)
    {
        Rows++;
        _valued.UnionWith(TakeValued(_unused, Source, row));
        if (_migration.Converter?.RoundTrip(new(new(default), _before), row) is not var (discarded, problem))
            return null;
        _discarded.UnionWith(discarded);
        if (discarded.Count > 0)
            _lossy = (_lossy.Rows + 1, _lossy.First ?? TableRow.Of(row).KeyText);
        return problem is null
            ? null
            : $"In {Source.Stored.Name} at {TableRow.Of(row).KeyText}, no command can save the row before the switch, "
                + $"because {problem}";
    }

    /// <summary>Whether a property that had values has shown none in the new rows so far.</summary>
    public bool MissesValues => _valued.Count > 0;

    /// <summary>Takes a row of one of the new tables.</summary>
    public void New(BoundTable table, Row row) => TakeValued(_valued, table, row);

    /// <summary>What it has done that no migration is meant to do, or null.</summary>
    /// <param name="newRows">The number of rows in the new tables.</param>
    public string? Failure(long newRows) =>
        Rows > 0 && newRows == 0 ? $"{Subject} sets no row, and would erase {Rows}. To erase a table, use Drop"
        : MissesValues ? $"{Subject} would erase every value of {NamesOf(_valued)}. Pass that on in your functions, "
            + "or remove it from the new record"
        : null;

    /// <summary>What it gives up, perhaps on purpose.</summary>
    /// <param name="newRows">The number of rows in the new tables.</param>
    /// <param name="oldRows">The number in all the sources of those tables.</param>
    public IEnumerable<string> Losses(long newRows, long oldRows)
    {
        if (newRows < oldRows)
            yield return oldRows == Rows ? $"{Subject} turns {Rows} rows into {newRows}"
                : $"The merge of version {_migration.Version} turns {oldRows} rows into {newRows}";

        // Without back, only the names can show what has no place any more.
        var names = _migration.Targets.SelectMany(table => table.Shape.Flatten()).Select(part => part.Name);
        if (_migration.Converter is null && Source.Row.Stored.Parts.Where(part => !part.IsChoice)
            .Select(part => part.Name).Except(names).ToList() is [_, ..] homeless)
            yield return $"{Subject} has no new property named {NamesOf(homeless)}. Check that it keeps those values";
        if (_lossy.Rows > 0)
            yield return $"{Subject} discards or rounds {NamesOf(_discarded)} in {_lossy.Rows} of {Rows} rows, such "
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

    /// <summary>A split moves properties to another depth, so there only the last name counts.</summary>
    private string NameOf(string path) => _migration.Converter is null ? path[(path.LastIndexOf('.') + 1)..] : path;

    /// <summary>Removes from some paths those at which a row has another value than the default.</summary>
    private List<string> TakeValued(HashSet<string> paths, BoundTable table, Row row)
    {
        if (paths.Count == 0)
            return [];
        var shape = RowShapeOf(table);
        List<string> valued =
        [
            .. from found in new ShapePlace(shape, shape, null)
                   .RecordsIn(StoredJson.Parse(table.Complete(TableRow.Of(row))))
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
