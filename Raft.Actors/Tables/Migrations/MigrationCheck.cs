namespace Raft.Actors.Machines;

/// <summary>What must hold before a migration replaces stored tables, apart from what holds for each row.</summary>
internal static class MigrationCheck
{
    /// <summary>Why the switch of the migrations up to a version would lose stored values, or null.</summary>
    public static string? Obstacle(DeclaredMigrations declared, CatalogBinding binding, int version)
    {
        var (catalog, migrations) = (binding.Catalog, declared.Pending(binding.Catalog, version).ToList());
        var dropped = binding.Schema.Steps
            .Where(step => step.Kind == StepKind.Drop && step.Version > catalog.Version && step.Version <= version)
            .Select(step => step.Path).ToHashSet();
        foreach (var source in migrations.Select(one => one.Source))
        {
            if (Lacking(catalog.Root.Find(source.Name)!, source.Shape, source.Name, dropped) is { } path)
                return $"'{path}' is stored, and {source.RowType.Name} lacks it, so the migration would lose its "
                    + "values. Give that record the property, and pass it on in your functions"
                    + (catalog.Version < version
                        ? $". Or write Drop({version}, \"{path}\") to erase them"
                        : "");
        }

        return migrations.SelectMany(one => one.Targets).Select(target => target.Name)
            .Except(migrations.Select(one => one.Source.Name)).Except(dropped)
            .FirstOrDefault(name => catalog.Root.Find(name) is not null) is { } stored
            ? $"the table {stored} is stored already, and the migration would replace it. To keep its rows, copy them "
                + $"with Migrate({version}, Former<…>(\"{stored}\"), …) too"
            : null;
    }

    /// <summary>About the bytes that the new tables up to a version need, unless their copy has begun.</summary>
    public static long BytesOfCopies(TableRelease release, TableTransaction tables, int version)
    {
        const int RowBytes = 32, EntryBytes = 48;
        return (from migration in release.Migrations.Pending(tables.Catalog, version)
                where tables.PhaseOf(migration.Version) is MigrationPhase.Declared or MigrationPhase.Failed
                    && tables.Catalog.Root.Find(migration.Source.Name) is not null
                let size = tables.SizeOf(tables.Binding[migration.Source.Name].Stored)
                let overhead = migration.Targets.Sum(table => RowBytes + (EntryBytes * table.Indexes.Count))
                select size.Bytes + (size.Rows * overhead)).Sum();
    }

    // A row with an unknown enum member or subclass cannot be read, and stops the copy by itself.
    private static string? Lacking(Shape stored, Shape own, string parent, HashSet<string> dropped)
    {
        foreach (var (at, (path, part)) in stored.PartsIn(parent).Index())
        {
            var same = stored.Kind == ShapeKind.Collection ? own.Parts[at] : own.Find(part.Name, part.IsChoice);
            if ((same is not null ? Lacking(part, same, path, dropped)
                    : part.IsChoice || dropped.Contains(path) ? null : path) is { } found)
                return found;
        }

        return null;
    }
}
