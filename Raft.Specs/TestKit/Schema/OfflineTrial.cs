using Raft.Actors.Machines;
using Raft.Actors.Storage.State;

namespace Raft.Testing.Schema;

/// <summary>
/// Tries a release on the rows of a backup. It plays the leader of a dry run, so it runs the real copy. Then it reads
/// the other tables as the release would.
/// </summary>
/// <param name="engine">The release, without any rows.</param>
/// <param name="maxResultBytes">The limit of one entry.</param>
/// <param name="progress">Hears of each step.</param>
internal sealed class OfflineTrial(TableEngine engine, int maxResultBytes, Action<string> progress)
{
    private const int RowsOfAStep = 1024;

    private readonly List<string> _failures = [], _unfit = [];
    private TableState _state = TableState.Empty(engine.Schema);

    /// <summary>The rows at which the migrations fail.</summary>
    public IReadOnlyList<string> Failures => _failures;

    /// <summary>The other rows that the release cannot read, or that have an undeclared null.</summary>
    public IReadOnlyList<string> Unfit => _unfit;

    private TableRelease Release => engine.Release;

    /// <param name="image">A whole state.</param>
    /// <param name="folder">The place for the scratch copy, or null for the memory.</param>
    public void Run(Stream image, string? folder)
    {
        using var scratch = new ScratchRows<TableHead>(folder);
        progress("loading the rows");
        scratch.Restore(image);
        _state = _state.After(TableState.RowsIn(scratch.View), scratch.Head.Position);
        var migrated = Release.Migrations.Pending(_state.Binding.Declared).Select(one => one.Source.Name).ToHashSet();

        // An activated copy must end before the next can begin.
        if (RunJobs(scratch) && Enter(scratch, new ActivationRequest(engine.Schema.Newest, IsRehearsal: true).Write()))
            RunJobs(scratch);
        ReadRows(scratch, migrated);
    }

    private bool RunJobs(ScratchRows<TableHead> scratch)
    {
        var chore = TableMessages.Request(TableRequestKind.Chore);
        while (Enter(scratch, chore) && TableReports.VersionsOf(_state, Release).Copy is { Version: > 0 } copy)
        {
            _failures.AddRange(copy.Failures);
            if (copy.Progress is null)
                break;
            progress(copy.Progress);
        }

        return _failures.Count == 0;
    }

    /// <summary>Drafts and applies one entry. Returns false if it is refused.</summary>
    private bool Enter(ScratchRows<TableHead> scratch, ReadOnlyMemory<byte> request)
    {
        var tables = new TableTransaction(new(scratch.View), _state)
        {
            MaxResultBytes = maxResultBytes,
            RowsOfAChore = RowsOfAStep,
            UtcMs = new(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()),
            HasSafeDefaults = true,
            IsOnHold = true,                    // as a restore leaves the backup's jobs
        };

        // The failure of a copy in the backup may be that of the same build, and of rows that were corrected since.
        if (TableJob.CopyIn(tables.Jobs) is { Phase: MigrationPhase.Failed } earlier)
            tables.SetJob(earlier, null);
        try
        {
            new TableRequests(Release, tables, clockMs: 0).Run(request);
            tables.Rows.ThrowIfDiskFailed();
        }
        catch (CommandFailedException refused)
        {
            _failures.Add($"The activation fails: {refused.Message}");
            return false;
        }

        var position = _state.Position + 1;
        var rows = CatalogFacts.Confirm(
            new(default, 0, default, default, [.. tables.Rows.Changes.All]), _state.Binding.HasFacts, position).Rows;
        Array.ForEach(rows, row => scratch.Put(row));
        _state = _state.After(rows, position);
        scratch.Spill();
        return true;
    }

    /// <summary>A migration has read each row of its source, and has checked each row that it has written.</summary>
    private void ReadRows(ScratchRows<TableHead> scratch, HashSet<string> migrated)
    {
        var (rows, binding) = (new RowTransaction(scratch.View), _state.Binding);
        foreach (var table in Release.StoredAt(binding.Catalog.CompleteVersion)
            .Where(one => binding.Fit == TableFit.Fits && !migrated.Contains(one.Name)))
        {
            progress($"reading {table.Name}");
            _unfit.AddRange(
                (from row in rows.WithPrefix(TableHead.Data, binding[table.Name].Stored.Prefix)
                 let problem = table.ProblemOf(new(rows, _state), binding[table.Name], row)
                 where problem is not null
                 select EntryRules.Short($"In {table.Name} at {TableRow.Of(row).KeyText}, {problem}"))
                .Take(CopyReport.MaxRows - _unfit.Count));
        }
    }
}
