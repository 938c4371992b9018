using Raft.Actors.Machines;

namespace Raft.Testing.Schema;

/// <summary>
/// Does with the catalogs of a schema file what a group would do with a release: the rollout, and the activation of
/// each version. The group may be at any of the file's versions, so the release must fit each of them.
/// </summary>
internal static class SchemaCheck
{
    /// <summary>Returns the catalogs after that, from the oldest version that the release supports.</summary>
    /// <param name="stored">The catalogs of the file, the oldest first; none if there is no file yet.</param>
    /// <param name="release">The release.</param>
    /// <exception cref="RaftCatalogException">A node or an activation would refuse the release.</exception>
    public static List<TableCatalog> After(List<TableCatalog> stored, TableEngine release)
    {
        var schema = WithoutQueries(release.Schema);
        if (stored is [.., var last])
        {
            Declare(last, schema);
            AskForIds(last, schema);
            RefuseOtherFunctions(last, release.Migrations);
        }

        if (stored is [var oldest, ..] && oldest.Steps.FirstOrDefault(step =>
            step.Kind == StepKind.Migrate && step.Version <= oldest.Version && schema.Steps.Contains(step)) is { } used)
            throw new RaftCatalogException(
                $"The migration of {used.Path} to version {used.Version} would never run, because that version is "
                + $"complete. Write Succeeds({stored[^1].Version}), and give it the next version. If you are reverting "
                + "a commit, revert the schema file too.");
        var stages = new List<TableCatalog>();
        var first = Math.Max(schema.Oldest, stored.FirstOrDefault()?.Version ?? 0);
        for (var version = first; version <= schema.Newest; version++)
        {
            var activated = stages is [.., var before] ? Activate(before, schema, release.Migrations) : null;
            stages.Add(Declare(
                stored.Find(one => one.Version == version) ?? activated
                    ?? SchemaFile.At(version, TableCatalog.Empty.Root, [], []),
                schema));
        }

        stages[^1] = stages[^1] with
        {
            Steps = [.. stages[^1].Steps.Select(step => step with { Functions = PrintsOf(step, release.Migrations) })],
        };

        // The file cannot know which commits are deployed together, and beside a new name a node would ask for it.
        return stages.SelectMany(stage => CatalogMerge.Unexplained(stage, schema)).FirstOrDefault() is { } lacking
            ? throw new RaftCatalogException(
                $"'{lacking}' is stored, and this release lacks it. Write Unrelated(\"{lacking}\") in the constructor, "
                + "or erase it with Drop. If you are reverting a commit, revert the schema file too.")
            : stages;
    }

    // No query is stored, and a catalog accepts any change of one.
    private static TableSchema WithoutQueries(TableSchema schema) => schema with
    {
        Root = schema.Root with
        {
            Parts = schema.Root.Parts.RemoveAll(part => TableSchema.IsOfQuery(part.Name)),
        },
        Earlier = schema.Earlier is { } earlier ? WithoutQueries(earlier) : null,
    };

    /// <summary>A node asks only if the two names look alike.</summary>
    private static void AskForIds(TableCatalog catalog, TableSchema schema)
    {
        foreach (var own in schema.Ids)
        {
            if (own.Alike(catalog.Root, schema).FirstOrDefault() is { } stored)
                throw new RaftCatalogException(
                    CatalogAdvice.For([new CatalogDifference.MayContinue(own, stored)], catalog)!);
        }
    }

    private static string PrintsOf(TableStep step, DeclaredMigrations migrations) => string.Concat(migrations.All
        .Where(one => step.Kind == StepKind.Migrate && (one.Version, one.Source.Name) == (step.Version, step.Path))
        .Select(FunctionPrints.Of));

    private static void RefuseOtherFunctions(TableCatalog catalog, DeclaredMigrations migrations)
    {
        var edited = catalog.Steps.FirstOrDefault(step =>
            step.Functions is [_, ..] && PrintsOf(step, migrations) is [_, ..] own && own != step.Functions);
        if (edited is not null)
            throw new RaftCatalogException(
                $"The migration of {edited.Path} to version {edited.Version} has another function than before, which "
                + $"would never run where that version is active. Write Succeeds({catalog.Version}), and give it the "
                + "next version. If no group has activated it yet, or the function still does the same, delete "
                + "\"functions\" from its line in the schema file, and accept the release again.");
    }

    private static TableCatalog Declare(TableCatalog catalog, TableSchema schema)
    {
        var binding = new CatalogBinding(catalog, schema);
        if ((binding.Mismatch ?? binding.OlderMessages.WhyRefused(PendingWork.Empty)) is { } why)
            throw new RaftCatalogException($"A node would refuse this release. {why}" + (
                catalog.Version <= schema.Oldest || catalog.Version > schema.Newest ? ""
                : $" If no group has activated version {catalog.Version} yet, you can still change it: go back to the "
                    + "schema file from before that version, and accept the release again."));
        return binding.WithOwnFacts;
    }

    private static TableCatalog Activate(TableCatalog catalog, TableSchema schema, DeclaredMigrations migrations)
    {
        var version = catalog.Version + 1;
        if (MigrationCheck.Obstacle(migrations, new(catalog, schema), version) is { } obstacle)
            throw new RaftCatalogException($"The activation of version {version} would be refused: {obstacle}.");
        var next = catalog.Activate(version, [.. schema.Steps.Where(step => step.Version == version)]);
        var (place, reserved) = migrations.Reserve(next, version);
        next = migrations.Switch(reserved, version, place);
        return SchemaFile.At(version, next.Root, next.Indexes, next.Steps) with
        {
            PendingDrops = next.PendingDrops,
            Removals = next.Removals,
        };
    }
}
