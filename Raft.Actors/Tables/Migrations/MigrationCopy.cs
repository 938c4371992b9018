using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The leader's work on a running copy, within one entry. The old tables stay authoritative until the switch, so the
/// copy can be thrown away and begun again at any time.
/// </summary>
internal sealed class MigrationCopy(TableRelease release, TableTransaction tables, TableJob job)
{
    private HiddenTables Hidden => release.Migrations.HiddenAt(job.Version, job.Place!);

    private Migration Current => release.Migrations.Of(job.Version).First(one => one.Source.Name == job.Subject);

    /// <summary>The running copy, or null.</summary>
    public static MigrationCopy? In(TableRelease release, TableTransaction tables) =>
        TableJob.RunningStep(tables.Jobs) is { Kind: JobKind.Copy } job ? new(release, tables, job) : null;

    /// <summary>The job that copies the rows of a migration's source.</summary>
    public static TableJob JobOf(Migration migration, TableTransaction tables) => new(
        JobKind.Copy, tables.Binding[migration.Source.Name].Stored.Id, migration.Source.Name, migration.Version);

    /// <summary>Begins the copy with this build, unless it has. This comes first in each entry.</summary>
    public void Adopt()
    {
        var (migrations, catalog) = (release.Migrations, tables.Catalog);
        if (job.Place?.Build == migrations.Build)
            return;
        var (place, reserved) = migrations.Reserve(catalog, job.Version);
        var first = JobOf(migrations.Of(job.Version).First(), tables) with
        {
            Place = place,
            RetryMs = job.AwaitsFill ? TableJob.Never : 0,
        };
        tables.SetJobs([.. tables.Jobs.Select(one => ReferenceEquals(one, job) ? first : one), .. Discard()]);
        tables.SetCatalog(reserved);
    }

    /// <summary>Returns the function that copies one row of the present source.</summary>
    public Action<Row> Copier()
    {
        var (migration, hidden) = (Current, Hidden);
        var obstacle = MigrationCheck.Obstacle(release.Migrations, tables.Binding, job.Version);
        tables.Survey = tables.Surveys?.Invoke(migration);
        return row =>
        {
            if (obstacle is not null)
                throw new CommandFailedException(obstacle);
            tables.Survey?.Old(row);
            if (migration.Converter is not { } converter)
                RunFunction(migration, hidden, row);
            else
                Store(migration, row, converter.ConvertTwice(migration.Source.RowIn(tables, row)));
        };
    }

    /// <summary>
    /// Repeats a command's changes in the hidden tables, for the rows to which the copy will not come any more.
    /// </summary>
    /// <param name="otherBytes">The size of what the result has beside its rows.</param>
    /// <exception cref="CommandFailedException">A new index refuses a row, or the command must wait.</exception>
    public void Follow(long otherBytes)
    {
        var changed = new List<(Migration Migration, Row Row, bool IsMissed)>();
        foreach (var migration in release.Migrations.Of(job.Version))
        {
            var (prefix, isCurrent) = (tables.Binding[migration.Source.Name].Stored.Prefix, migration == Current);
            changed.AddRange(
                from row in tables.Rows.Changes.Between(
                    Row.Key(TableHead.Data, prefix), Row.Key(TableHead.Data, KeyBytes.After(prefix), -1), false)
                select (migration, row, !isCurrent || job.Misses(row)));
            if (isCurrent)
                break;
        }

        try
        {
            // Two rows may have swapped the values of a unique index. And a row ahead of the cursor may have a copy,
            // because a job that stops forgets its end.
            foreach (var (migration, row, isMissed) in changed)
            {
                if (!isMissed || row.IsDeleted || (changed.Count > 1 && HasUniqueIndex(migration)))
                    Store(migration, row, null);
            }

            foreach (var (migration, row, _) in changed.Where(one => one is { IsMissed: true, Row.IsDeleted: false }))
                Store(migration, row, migration.Converter!.Read(tables, row));
            tables.CheckSize(otherBytes);
        }
        catch (CommandFailedException) when (tables.Rows.Changes.Bytes + otherBytes > tables.MaxResultBytes)
        {
            throw tables.Postpone(
                $"the command must wait until the migration of version {job.Version} is complete, because its rows in "
                + "both forms would be larger than raft.max-command-size");
        }
    }

    /// <summary>The present source is copied, and its job is gone: goes on to the next one, or switches.</summary>
    public void Advance()
    {
        if (release.Migrations.Of(job.Version).SkipWhile(one => one != Current).Skip(1).FirstOrDefault() is { } next)
        {
            tables.SetJobs([JobOf(next, tables) with { Place = job.Place }, .. tables.Jobs]);
            return;
        }

        tables.SetCatalog(release.Migrations.Switch(tables.Catalog, job.Version, job.Place!), hasBuiltIndexes: true);
    }

    private static bool HasUniqueIndex(Migration migration) =>
        migration.Targets[0].Indexes.Any(one => one.Index.IsUnique);

    /// <summary>Stores or removes the converted row that has the key of an old one.</summary>
    private void Store(Migration migration, Row source, object? row)
    {
        var (target, prefix) = (migration.Targets[0], tables.Binding[migration.Source.Name].Stored.Prefix);
        var table = Hidden[target.Name];
        var key = Row.Key(TableHead.Data, (byte[])[.. table.Stored.Prefix, .. source.Name.Span[prefix.Length..]]);
        var old = tables.Rows.Find(key);
        if (row is not null)
            target.Store(tables, table, key, TableRow.Of(source).Key, old, row);
        else if (old is not null)
            tables.Replace(table, key, old, null);
    }

    private void RunFunction(Migration migration, HiddenTables hidden, Row row)
    {
        using var scope = new TableScope(release.Handlers, tables, PendingWork.Empty, null);
        tables.Copying = new(job.Version, hidden, migration.Targets);
        try
        {
            migration.Copy!(migration.Source.KeyIn(tables, row), migration.Source.RowIn(tables, row));
        }
        catch (Exception broken)
        {
            throw tables.Fail(new($"its migration threw {broken.GetType().Name}: {broken.Message}"));
        }
        finally
        {
            tables.Copying = null;
        }
    }

    /// <summary>The jobs that erase what an earlier build has copied.</summary>
    private List<TableJob> Discard()
    {
        var erasures = new List<TableJob>();
        for (var at = 0; job.Place is { } old && at < old.Tables + old.Indexes; at++)
        {
            var isTable = at < old.Tables;
            erasures.Add(new(isTable ? JobKind.EraseTable : JobKind.EraseIndex, old.FirstId + at, "an abandoned copy"));
            if (isTable)
                tables.Rows.Put(MetaRows.Key(MetaKind.Size, old.FirstId + at));
        }

        return erasures;
    }
}

/// <summary>One call of the function of a migration without <c>back</c>, which sees the hidden tables.</summary>
/// <param name="Version">The version of the migration.</param>
/// <param name="Hidden">All new tables of that version.</param>
/// <param name="Targets">Those that the function may change.</param>
internal sealed record CopyCall(int Version, HiddenTables Hidden, TableAccess[] Targets)
{
    /// <summary>The rows that the function has looked at, and so cannot replace by accident.</summary>
    public SortedSet<Row> Seen { get; } = new(Row.Order);
}
