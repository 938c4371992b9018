using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The leader's work on a copy, within one entry: it leads from one <see cref="MigrationPhase"/> to the next.
/// </summary>
internal sealed class MigrationCopy(TableRelease release, TableTransaction tables, TableJob job)
{
    /// <summary>A kept index whose entries differ between the two forms of a stored row, or null.</summary>
    private TableIndex? _changed;

    /// <summary>The changes that <see cref="Follow"/> has repeated. A job calls it after each of its rows.</summary>
    private HashSet<Row>? _followed;

    /// <summary>Whether the copy has to begin again, and write such an index itself.</summary>
    public bool HasChangedKeptIndex => _changed is not null;

    private DeclaredMigrations Migrations => release.Migrations;

    private IEnumerable<Migration> All => Migrations.Pending(tables.Catalog, job.Version);

    private Migration Current => All.First(one => one.Source.Name == job.Subject);

    private HiddenTables Hidden => field ??= Migrations.HiddenAt(tables.Catalog, job.Version, job.Place!);

    /// <summary>After its last source, a copy has a reference as its subject. No table has such a name.</summary>
    private bool ChecksReference => job.Subject.Contains(':', StringComparison.Ordinal);

    private CopiedReferences References =>
        field ??= new(tables, [.. All], Migrations.Switch(tables.Catalog, job.Version, job.Place!));

    /// <summary>The present copy, or null.</summary>
    public static MigrationCopy? In(TableRelease release, TableTransaction tables) =>
        TableJob.CopyIn(tables.Jobs) is { } job ? new(release, tables, job) : null;

    /// <summary>Begins to copy the migrations up to a version, in the place of any other copy.</summary>
    public static void Begin(TableRelease release, TableTransaction tables, int version)
    {
        var job = new TableJob(JobKind.Copy, 0, "", version) { Phase = MigrationPhase.Copying };
        In(release, tables)?.Discard(null);
        tables.SetJobs([job, .. tables.Jobs]);
        new MigrationCopy(release, tables, job).Restart();
    }

    /// <summary>
    /// Ends the copy of another build, whose functions may differ, and repeats one that has lost a kept index. This
    /// comes first in each entry.
    /// </summary>
    public void Adopt()
    {
        var isOwn = job.Place?.Build == Migrations.Build;
        if (isOwn && tables.Catalog.Indexes.Count(job.Place!.Keeps) == job.Place.Kept.Length)
            return;
        if (isOwn || job.Phase == MigrationPhase.Activated)
            Restart();
        else
            Discard(null);
    }

    /// <summary>Returns the function that copies and checks one row of the present source.</summary>
    public Action<Row> Copier()
    {
        if (ChecksReference)
            return References.Checker(job.Subject);
        var (migration, isActivated) = (Current, job.Phase == MigrationPhase.Activated);
        var obstacle = isActivated ? MigrationCheck.Obstacle(Migrations, tables.Binding, job.Version) : null;

        // Version 0.8.0 had no way to name what is discarded.
        var discards = isActivated ? null : new DiscardCheck(migration);
        return row =>
        {
            if (obstacle is not null)
                throw new CommandFailedException(obstacle);
            var old = migration.Source.RowIn(tables, row);
            if (migration.Converter is not { } converter)
            {
                RunFunction(migration, migration.Source.KeyIn(tables, row), old, discards);
                return;
            }

            var next = converter.ConvertTwice(old);
            discards?.Compare(migration.Source.JsonOf(old), converter.OldForm(next));
            Store(migration, row, next);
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
        foreach (var migration in job.Phase == MigrationPhase.Failed ? [] : All)
        {
            var (prefix, isCurrent) = (PrefixOf(migration), migration.Source.Name == job.Subject);
            changed.AddRange(
                from row in tables.Rows.Changes.Between(
                    Row.Key(TableHead.Data, prefix), Row.Key(TableHead.Data, KeyBytes.After(prefix), -1), false)
                where (_followed ??= new(ReferenceEqualityComparer.Instance)).Add(row)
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
            if (_changed is not null)
                throw tables.Pause($"the index {_changed.Name} cannot take both forms of this row", job.Version);
        }
        catch (CommandFailedException) when (tables.Rows.Changes.Bytes + otherBytes > tables.MaxResultBytes)
        {
            throw tables.Postpone(
                $"the command must wait until the migration of version {job.Version} has switched, because "
                + TableFailure.InBothForms);
        }
    }

    /// <summary>The present source is done: goes on to the next one, or ends the copy.</summary>
    /// <param name="done">The job after its last step.</param>
    public void Advance(TableJob done)
    {
        // The rows that have failed are missing, so their children would be named too.
        var next = All.SkipWhile(one => one.Source.Name != job.Subject).Skip(1).FirstOrDefault() is { } migration
            ? At(migration)
            : (ChecksReference || done.Problems.IsEmpty) && References.After(ChecksReference ? job.Subject : "")
                is { } reference
                ? At(References.TableOf(reference.Table), reference.Name)
                : null;
        if (next is not null && done.Problems.Length < CopyReport.MaxRows)
            tables.SetJob(job, next with { Place = job.Place, Problems = done.Problems });
        else if (!done.Problems.IsEmpty)
            Discard(done with
            {
                Phase = MigrationPhase.Failed,
                Place = job.Place! with { Tables = 0, Indexes = 0, Kept = [] },
            });
        else if (job.Phase == MigrationPhase.Activated)
            Switch(tables.Catalog);
        else
            tables.SetJob(job, done with { Phase = MigrationPhase.Ready });
    }

    /// <summary>Replaces the old tables by the complete copy.</summary>
    /// <param name="activated">The catalog with the steps of the version.</param>
    public void Switch(TableCatalog activated)
    {
        FunctionPrints.Record(tables, All);
        foreach (var migration in All)
            TableSequence.Carry(tables, migration);
        tables.SetJob(job, null);
        tables.SetCatalog(Migrations.Switch(activated, job.Version, job.Place!), hasBuiltIndexes: true);
    }

    /// <summary>Begins again. It keeps no further index, so each changed one costs at most one more pass.</summary>
    public void Restart()
    {
        // A member of version 0.8.0 can meet an activated copy, and could not read its place.
        var isActivated = job.Phase == MigrationPhase.Activated;
        var kept = (isActivated ? [] : KeptIndexes.Candidates(tables, [.. All]))
            .Where(index => job.Place?.Keeps(index) != false && index.Id != _changed?.Id);
        var (place, reserved) = Migrations.Reserve(tables.Catalog, job.Version, [.. kept]);
        Discard(At(All.First()) with
        {
            Phase = isActivated ? job.Phase : MigrationPhase.Copying,
            Place = place,
            RetryMs = job.AwaitsFill ? TableJob.Never : 0,
        });
        tables.SetCatalog(reserved);
    }

    private static bool HasUniqueIndex(Migration migration) =>
        migration.Targets[0].Indexes.Any(one => one.Index.IsUnique);

    private byte[] PrefixOf(Migration migration) => tables.Binding[migration.Source.Name].Stored.Prefix;

    /// <summary>The job at the first row of a source.</summary>
    private TableJob At(Migration migration) => At(tables.Binding[migration.Source.Name], migration.Source.Name);

    private TableJob At(BoundTable table, string subject) =>
        new(JobKind.Copy, table.Stored.Id, subject, job.Version) { Phase = job.Phase };

    /// <summary>Has the hidden tables erased, and puts another job in the place of this one, or none.</summary>
    private void Discard(TableJob? next)
    {
        var erasures = new List<TableJob>();
        for (var at = 0; job.Place is { } old && at < old.Tables + old.Indexes; at++)
        {
            var isTable = at < old.Tables;
            erasures.Add(new(isTable ? JobKind.EraseTable : JobKind.EraseIndex, old.FirstId + at, "an abandoned copy"));
            if (isTable)
                tables.Rows.Put(MetaRows.Key(MetaKind.Size, old.FirstId + at));
        }

        tables.SetJob(job, next);
        tables.SetJobs([.. tables.Jobs, .. erasures]);
    }

    /// <summary>Stores or removes the converted row that has the key of an old one.</summary>
    private void Store(Migration migration, Row source, object? row)
    {
        var (target, prefix) = (migration.Targets[0], PrefixOf(migration));
        var table = Hidden[target.Name];
        var key = Row.Key(TableHead.Data, (byte[])[.. table.Stored.Prefix, .. source.Name.Span[prefix.Length..]]);
        var old = tables.Rows.Find(key);
        if (row is not null)
        {
            var json = target.Store(tables, table, key, TableRow.Of(source).Key, old, row);
            _changed ??= KeptIndexes.ChangedBy(
                tables, (tables.Binding[migration.Source.Name], source),
                (Hidden.WithKeptIndexes(target.Name), key, json));
        }
        else if (old is not null)
            tables.Replace(table, key, old, null);
    }

    private void RunFunction(Migration migration, object key, object old, DiscardCheck? discards)
    {
        var before = tables.Rows.Changes.Copy();
        var written = Call(tables, migration, key, old);
        discards?.Trace(migration.Source.JsonOf(old), written, HasEffect);

        bool? HasEffect(byte[] json)
        {
            if (release.Format.Read("", json, migration.Source.RowType).Value is not { } other)
                return null;
            (var after, tables.Rows.Changes) = (tables.Rows.Changes, before.Copy());
            try
            {
                return !Call(tables.Aside(), migration, key, other).Select(TextOf)
                    .SequenceEqual(written.Select(TextOf));
            }
            catch (CommandFailedException)
            {
                return true;
            }
            finally
            {
                tables.Rows.Changes = after;
            }
        }

        static (string, string) TextOf((BoundTable Table, TableRow Row) one) =>
            (one.Table.Stored.Name, Convert.ToBase64String(one.Row.Write().Span));
    }

    private List<(BoundTable Table, TableRow Row)> Call(
        TableTransaction within, Migration migration, object key, object row)
    {
        using var scope = new TableScope(release.Handlers, within, PendingWork.Empty, null);
        within.Copying = new(migration.Version, Hidden, Array.ConvertAll(migration.Targets, table => table.Name));
        try
        {
            migration.Copy!(key, row);
            return within.Copying.Written;
        }
        catch (Exception broken)
        {
            throw within.Fail(new($"its migration threw {broken.GetType().Name}: {broken.Message}"));
        }
        finally
        {
            within.Copying = null;
        }
    }
}
