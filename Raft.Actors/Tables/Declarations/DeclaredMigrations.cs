using System.Collections.Concurrent;
using System.Reflection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>One call of <c>Migrate</c>.</summary>
/// <param name="Version">The version whose activation switches to the new tables.</param>
/// <param name="Source">The table in its old form.</param>
/// <param name="Targets">The tables that get its rows.</param>
/// <param name="Function">The user's function, which shows the build that it belongs to.</param>
/// <param name="Discards">The paths of the old values that it may lose.</param>
internal sealed record Migration(
    int Version, TableAccess Source, TableAccess[] Targets, Delegate Function, string[] Discards)
{
    /// <summary>Converts in both directions, so that the table serves until the switch; or null.</summary>
    public RowConverter? Converter => Copy is null ? Targets[0].Converter : null;

    /// <summary>Without a converter: gets the key and the row of the source, and sets rows of the targets.</summary>
    public Action<object, object>? Copy { get; init; }

    /// <summary>What refuses requests until the switch: whole tables, or the indexes that only they have.</summary>
    public IEnumerable<string> Paused => Converter is { } converter
        ? converter.Indexes.Waiting.Select(index => $"the index {index.Name}")
        : Targets.Select(table => table.Name);
}

/// <summary>
/// The migrations of a release. All those up to a version are one job, which copies one source after the other into
/// hidden tables. One entry then switches to them. So a release has one schema before each switch, and one after the
/// last.
/// </summary>
internal sealed class DeclaredMigrations
{
    private const int MaxCached = 8;

    private readonly List<Migration> _all = [];
    private readonly ConcurrentDictionary<(int Version, CopyPlace Place), HiddenTables> _hidden = [];
    private TableSchema _schema = null!;

    public IEnumerable<Migration> All => _all;

    /// <summary>The versions that have migrations, in order.</summary>
    public IEnumerable<int> Versions => _all.Select(one => one.Version).Distinct().Order();

    /// <summary>
    /// Differs between two builds whose functions may differ. A copy is discarded when another build leads, so no table
    /// has the rows of two functions, or misses the writes of another release.
    /// </summary>
    public long Build { get; set; }

    /// <summary>The migrations up to a version that have not switched, in the order in which they are copied.</summary>
    public IEnumerable<Migration> Pending(TableCatalog catalog, int version = int.MaxValue) =>
        _all.Where(one => !catalog.HasSwitched(one.Version) && one.Version <= version).OrderBy(one => one.Version);

    /// <exception cref="InvalidOperationException">A table has a migration already, or a path is wrong.</exception>
    public void Add(Migration migration)
    {
        var (names, isCopy) = (NamesIn(migration).ToList(), migration.Converter is null);
        if (_all.Find(other => other.Source.Name == migration.Source.Name || (NamesIn(other).Intersect(names).Any()
                && (other.Version != migration.Version || !isCopy || other.Converter is not null))) is { } earlier)
            throw new InvalidOperationException(
                $"The table {NamesIn(earlier).Intersect(names).First()} has two migrations. Complete that of version "
                + $"{earlier.Version} first, and replace its line with Succeeds({earlier.Version})");
        var paths = migration.Source.Shape.WithPaths(migration.Source.Name).Select(one => one.Path).ToHashSet();
        if (Array.Find(migration.Discards, path => !paths.Contains(path)) is { } unknown)
            throw new InvalidOperationException(
                $"The migration of {migration.Source.Name} discards \"{unknown}\", which its old record does not have. "
                + $"Write the whole path, as in \"{paths.Last()}\"");
        _all.Add(migration);
        foreach (var table in isCopy ? migration.Targets.Append(migration.Source) : migration.Targets)
            table.MigratesAt = migration.Version;
    }

    /// <summary>One step for each table that a version replaces, removes or creates.</summary>
    public IEnumerable<TableStep> Steps() => (
        from migration in _all
        from name in NamesIn(migration)
        group migration by (migration.Version, name) into same
        select new TableStep(same.Key.Version, StepKind.Migrate, same.Key.name)
        {
            KeptLists = same.First().Converter is { } converter ? ["", .. converter.Indexes.Lists] : [],
            Changes = TableStep.ChangesBetween(
                same.Select(one => one.Source).FirstOrDefault(table => table.Name == same.Key.name)?.Shape,
                same.SelectMany(one => one.Targets).FirstOrDefault(table => table.Name == same.Key.name)?.Shape),
        }).OrderBy(step => step.Path, StringComparer.Ordinal);

    /// <summary>The tables that are stored when the migrations up to a version are complete.</summary>
    public IEnumerable<TableAccess> StoredAt(int completeVersion, IEnumerable<TableAccess> declared) => declared
        .Where(table => table.MigratesAt <= completeVersion)
        .Concat(_all.Where(one => one.Version > completeVersion).Select(one => one.Source));

    /// <summary>Refuses the lines of a constructor that contradict its migrations.</summary>
    public void Check(List<TableAccess> tables, List<TableAccess> formers, List<TableStep> others)
    {
        if (formers.Find(former => !_all.Exists(one => one.Source == former)) is { } unused)
            throw new InvalidOperationException($"Former<…>(\"{unused.Name}\") needs a Migrate that copies from it");
        if (tables.Find(table => _all.Exists(one => one.Source.Name == table.Name && one.Version != table.MigratesAt))
            is { } kept)
            throw new InvalidOperationException(
                $"The migration from {kept.Name} replaces that table, so list the new one in its argument into");
        if (Versions.Count() >= TableSchema.MaxStages)
            throw new InvalidOperationException(
                $"A release can have migrations of {TableSchema.MaxStages - 1} versions. Replace the complete ones "
                + "with Succeeds(theirVersion)");
        foreach (var (step, migration) in Steps().SelectMany(_ => others, (migration, step) => (step, migration)))
        {
            if (step.Table == migration.Path && step.Version > migration.Version)
                throw new InvalidOperationException(
                    $"{step} and {migration} change the same table. Complete the earlier one first, and replace its "
                    + "line with Succeeds. Or let the migration do the work of both");
        }
    }

    /// <summary>The constructor has ended.</summary>
    public void Close(TableSchema schema, Type machine)
    {
        _schema = schema;
        var hash = FieldHash.Empty.And(machine.FullName).And(schema.HashOfMigrated());
        var code = BuildIds.Of(
            _all.SelectMany(one => (Assembly[])[machine.Assembly, one.Function.Method.Module.Assembly]));
        Build = (long)(code.Aggregate(hash, (sum, id) => sum.And(id.ToByteArray())).Value >> 1);
    }

    /// <summary>Finds the place for a new copy. Also returns the catalog in which its ids are taken.</summary>
    public (CopyPlace Place, TableCatalog Next) Reserve(TableCatalog catalog, int version, params TableIndex[] kept)
    {
        var (next, targets) = (catalog.Next(catalog.Root, catalog.Indexes), TargetsOf(catalog, version).ToList());
        var place = new CopyPlace(
            Build, next.Revision, next.LastId + 1, targets.Count,
            targets.Sum(table => table.Indexes.Count) - kept.Length)
        {
            Kept = [.. kept.Select(index => (index.Name, index.Id))],
        };
        return (place, next with { LastId = next.LastId + place.Tables + place.Indexes });
    }

    /// <summary>The catalog in which a complete copy has replaced the old tables.</summary>
    public TableCatalog Switch(TableCatalog catalog, int version, CopyPlace place) => catalog.Switch(
        version, [.. Steps().Where(step => !catalog.HasSwitched(step.Version) && step.Version <= version)],
        HiddenAt(catalog, version, place).Catalog);

    /// <summary>The new tables up to a version, as this build has them at a place. It is thread-safe.</summary>
    public HiddenTables HiddenAt(TableCatalog catalog, int version, CopyPlace place)
    {
        if (_hidden.Count > MaxCached)
            _hidden.Clear();
        return _hidden.GetOrAdd((version, place), _ =>
            new(_schema.At(version), [.. TargetsOf(catalog, version).Select(table => table.Name)], place));
    }

    private static IEnumerable<string> NamesIn(Migration migration) =>
        migration.Targets.Append(migration.Source).Select(table => table.Name).Distinct();

    private IEnumerable<TableAccess> TargetsOf(TableCatalog catalog, int version) =>
        Pending(catalog, version).SelectMany(one => one.Targets).Distinct();
}
