using System.Collections.Immutable;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The tables during one entry or one query, as JSON. It keeps their indexes and sizes by the catalog alone. A handler
/// finds it in its <see cref="TableScope"/>.
/// </summary>
internal sealed class TableTransaction(RowTransaction rows, TableState before)
{
    /// <summary>The tables and messages that the present handler has written.</summary>
    private readonly List<Shape> _written = [];

    private (Delegate? Code, object? Message) _handler;
    private HiddenValues? _hidden;
    private RecordOrigins? _origins;
    private ReferenceChecks? _references;

    /// <summary>The keys that it has removed although they had no row.</summary>
    private List<Row>? _missedRemovals;

    /// <summary>The faults in the stored values that it has read.</summary>
    private HashSet<string>? _storedFaults;

    private long _readRows, _readBytes, _passed;

    public RowTransaction Rows => rows;

    public TableState Before { get; } = before;

    public CatalogBinding Binding { get; private set; } = before.Binding;

    public TableCatalog Catalog => Binding.Catalog;

    public ImmutableArray<TableJob> Jobs { get; private set; } = before.Jobs;

    public int MaxResultBytes { get; init; } = int.MaxValue;

    /// <inheritdoc cref="TableEngine.RowsOfAChore"/>
    public int RowsOfAChore { get; init; }

    /// <summary>The time for the step of a job, or null if it has no limit.</summary>
    public StepClock? Clock { get; init; }

    /// <summary>The leader's time of day, which is null unless a majority confirms it. Only an entry has one.</summary>
    public Lazy<long?>? UtcMs { get; init; }

    /// <summary>The name under which the log has the changes of the present handler or job.</summary>
    public string CommandName { get; set; } = "";

    /// <summary>Whether a job of the application takes a step.</summary>
    public bool IsJobStep { get; set; }

    /// <summary>Collects the keys of the rows that change, in their order; or is null.</summary>
    public List<(Row Key, bool IsAdded)>? ChangedKeys { get; set; }

    /// <summary>What to advise if a limit is passed now, because the library is at work; or null.</summary>
    public string? Remedy { get; set; }

    /// <summary>Why a command must not add data, or null.</summary>
    public string? WhyFull { get; init; }

    /// <inheritdoc cref="TableEngine.HasSafeDefaults"/>
    public bool HasSafeDefaults { get; init; }

    /// <inheritdoc cref="TableEngine.IsOnHold"/>
    public bool IsOnHold { get; init; }

    /// <summary>Hears of an index entry that contradicts its row, or null.</summary>
    public Action<WrongEntry>? OnWrongEntry { get; init; }

    /// <summary>Whether it may read any number of rows.</summary>
    public bool IsInBackground { get; init; }

    /// <summary>Why a table has refused a call. The request fails with it, even if its handler has caught it.</summary>
    public CommandFailedException? Obstacle { get; private set; }

    /// <summary>Whether any other leader would meet it too.</summary>
    public bool IsSameOnAllNodes { get; private set; }

    /// <summary>The function of a migration that is running, or null.</summary>
    public CopyCall? Copying { get; set; }

    /// <summary>Whether the obstacle lasts until a migration has switched.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>What the handler has met in tables whose stored properties its release does not all know.</summary>
    public HiddenValues Hidden => _hidden ??= new(Binding.Schema);

    /// <summary>The records that it has read, if the release lacks any stored property.</summary>
    public RecordOrigins Origins => _origins ??= new(_handler.Code, _handler.Message);

    /// <summary>Whether a record that it writes may lose a hidden value, or get a wrong one.</summary>
    public bool HasMetUnknown => _hidden?.Unknown is not null;

    /// <summary>What the changes so far must not have broken.</summary>
    public ReferenceChecks References => _references ??= new(this);

    public bool HasMetHidden => _hidden is { Met.Count: > 0 };

    /// <summary>Collects the tables whose rows the handler reads or sets, or is null.</summary>
    public HashSet<string>? TablesUsed { get; set; }

    public void MeetsHidden(Type _, string path) => Hidden.Met.Add(path);

    /// <summary>The handler of a command begins, or the step of a job for one row.</summary>
    public void Runs(Delegate? code, object message) => (_handler, _origins) = ((code, message), null);

    /// <summary>The handler reads a stored value. It may keep that value's faults, and pass them on.</summary>
    public void Inherits(IReadOnlyList<ValueFault> faults)
    {
        if (faults.Count > 0)
            (_storedFaults ??= []).UnionWith(faults.Select(fault => fault.Identity));
    }

    public bool IsNew(ValueFault fault) => _storedFaults?.Contains(fault.Identity) != true;

    /// <summary>The handler sets a row of a table, starts a timer or emits an effect.</summary>
    /// <param name="own">The shape of that table or message in this release.</param>
    /// <param name="records">Its records as they are stored; or null if nothing is in doubt.</param>
    public void Writes(Shape own, IEnumerable<(object, HiddenMark?)>? records)
    {
        if (records is not null && Origins.DoubtAbout(records) is { } path)
            throw Fail(StoredJson.WouldLose(path));
        if (_written.Contains<Shape>(own, ReferenceEqualityComparer.Instance))
            return;
        _written.Add(own);
        RefuseMoves();
    }

    /// <summary>The handler removes a row in which a record has a hidden value.</summary>
    public void RemovesHidden(Type record, string path)
    {
        Hidden.Removes(record, path);
        RefuseMoves();
    }

    public void MissesRemoval(Row key) => (_missedRemovals ??= []).Add(key);

    /// <summary>
    /// Writes those as deletions, so that undoing an earlier deletion does not bring back a row that somebody has
    /// removed on purpose since. They only use spare room, so no command fails because of them.
    /// </summary>
    /// <param name="otherBytes">The size of what the result has beside its rows.</param>
    public void RecordMissedRemovals(long otherBytes)
    {
        if (_missedRemovals is null)
            return;
        foreach (var key in _missedRemovals)
        {
            if (rows.Changes.Find(key) is null
                && rows.Changes.Bytes + otherBytes + TableResult.SizeOf(key) <= MaxResultBytes / 2)
                rows.Put(Row.Key(key.Table, key.Name), FormerRow.Of(null));
        }

        _missedRemovals = null;
    }

    /// <summary>Records the <see cref="Obstacle"/>, and returns it for throwing.</summary>
    public CommandFailedException Fail(CommandFailedException failure)
    {
        if (failure.Kind is { IsFromLibrary: false })
            failure.Kind = null;                // the application has not written this reason
        return Obstacle ??= failure;
    }

    /// <summary>The same for a request that needs another release of its sender, or the end of a migration.</summary>
    public CommandFailedException RefuseOnAllNodes(string reason)
    {
        IsSameOnAllNodes |= Obstacle is null;
        return Fail(TableFailure.NeedsUpgrade(reason));
    }

    /// <summary>The same for a request that waits for the switch of a migration.</summary>
    public CommandFailedException Pause(string reason, int version)
    {
        IsPaused |= Obstacle is null;
        return Fail(TableFailure.NotNow(PhaseOf(version) == MigrationPhase.Activated
            ? $"{reason} until the migration of version {version} is complete"
            : $"{reason} until version {version} is active. Finish the rollout, and run raft activate {version}"));
    }

    public MigrationPhase PhaseOf(int version) => TableJob.PhaseOf(version, Catalog, Jobs);

    /// <summary>The same rows for a call whose failures and reads must not count.</summary>
    public TableTransaction Aside(int maxResultBytes = int.MaxValue) =>
        new(rows, Before with { Binding = Binding, Jobs = Jobs })
        {
            MaxResultBytes = maxResultBytes,
            UtcMs = UtcMs,
            HasSafeDefaults = HasSafeDefaults,
        };

    /// <summary>Replaces it by a temporary one, so that clients and timers try again.</summary>
    public CommandFailedException Postpone(string reason) => Obstacle = TableFailure.NotNow(reason);

    public void ThrowIfFailed()
    {
        rows.ThrowIfDiskFailed();
        if (Obstacle is not null)
            throw Obstacle;
    }

    /// <summary>Undoes a handler. A temporary obstacle stays, because it decides the outcome of the entry.</summary>
    public void RollBack(RowChanges savepoint)
    {
        if (Jobs != Before.Jobs && MetaRows.Key(MetaKind.Jobs) is var key && savepoint.Find(key) is var saved
            && !ReferenceEquals(saved, rows.Changes.Find(key)))
            Jobs = saved is null ? Before.Jobs : TableJob.ReadAll(saved.Value);
        (rows.Changes, _readRows, _readBytes, _passed) = (savepoint, 0, 0, 0);
        Obstacle = Obstacle is { IsTemporary: true } ? Obstacle : null;
        _written.Clear();
        (_handler, _hidden, _origins) = (default, null, null);
        (_references, _missedRemovals, TablesUsed, Remedy) = (null, null, null, null);
    }

    /// <inheritdoc cref="ReferenceChecks.Settle"/>
    public void CheckReferences() => _references?.Settle();

    /// <summary>How many more entries the handler may pass.</summary>
    public long PassesLeft => IsInBackground ? long.MaxValue / 2 : Math.Max(0, TableLimits.PassedEntries - _passed);

    /// <summary>Whether the function that returns a job's range is running.</summary>
    public bool IsBounding { get; set; }

    public void CheckMayRead()
    {
        if (IsBounding)
            throw new InvalidOperationException(
                "The range of a job cannot read rows, because they may change while it runs. Read them in a command "
                + "that calls StartJob, and put the values into the job's record");
    }

    /// <summary>Counts a row that a handler reads, or a search that has found none.</summary>
    public Row? Charge(Row? row)
    {
        CheckMayRead();
        (_readRows, _readBytes) = (_readRows + 1, _readBytes + (row?.Value.Length ?? 0));

        // A migration that splits a row sets one for each of its items. The size of its result limits that.
        var mostRows = Copying is null ? TableLimits.ReadRows : 20 * TableLimits.ReadRows;
        return IsInBackground || (_readRows <= mostRows && _readBytes <= TableLimits.ReadBytes)
            ? row
            : throw Fail(CommandFailedException.TooLarge(
                $"the handler reads more than {mostRows} rows or {TableLimits.ReadBytes >> 20} MiB. "
                + (Remedy ?? "Use an index or pages, or register a query with inBackground: true")));
    }

    /// <summary>Counts the entries that a handler passes without their rows.</summary>
    public void Passes(long entries)
    {
        CheckMayRead();
        if ((_passed += entries) > TableLimits.PassedEntries && !IsInBackground)
            throw Fail(CommandFailedException.TooLarge(
                $"the handler counts or skips more than {TableLimits.PassedEntries} entries. Narrow the range, or "
                + "register a query with inBackground: true"));
    }

    /// <summary>The largest share that the handler has used of its limits for rows and bytes, from 0 to 1.</summary>
    public double UsedShare => Math.Min(1, Math.Max(
        Math.Max((double)_readRows / TableLimits.ReadRows, (double)_readBytes / TableLimits.ReadBytes),
        Math.Max((double)_passed / TableLimits.PassedEntries, (double)rows.Changes.Bytes / MaxResultBytes)));

    /// <summary>What the handlers have read since the last rollback.</summary>
    public long ReadBytes => _readBytes;

    /// <summary>Fails if the result would be too large with some more bytes.</summary>
    public void CheckSize(long more = 0)
    {
        if (rows.Changes.Bytes + more > MaxResultBytes)
            throw Fail(CommandFailedException.TooLarge(
                $"the rows, timers, effects and reply of the command have more than {MaxResultBytes} bytes "
                + $"(raft.max-command-size). {Remedy ?? "Split the work into several commands"}"));
    }

    public (long Rows, long Bytes) SizeOf(StoredTable table, RowChanges? asOf = null) =>
        SizeIn(rows.Find(MetaRows.Key(MetaKind.Size, table.Id), asOf));

    /// <summary>The job of an index that is not ready, or null.</summary>
    public TableJob? BuildOf(TableIndex index) =>
        Jobs.IsEmpty ? null : Jobs.FirstOrDefault(job => job.Id == index.Id && job.Kind == JobKind.Build);

    /// <summary>Whether any removal has not ended. One waits in a queue only behind others that run.</summary>
    public bool HasRemovals => Jobs.Any(job => job.Kind == JobKind.Remove);

    /// <summary>The id of the job that removes a row with its children, or null.</summary>
    /// <param name="table">The name of its table.</param>
    /// <param name="key">The <see cref="KeyBytes"/> of its key.</param>
    public long? RemovalOf(string table, ReadOnlyMemory<byte> key)
    {
        TableJob? other = null;
        foreach (var job in Jobs)
        {
            if (job.Kind != JobKind.Remove || job.Subject != table)
                continue;
            if (job.End.Span.SequenceEqual(key.Span))
                return job.Order!.Id;
            other = job;
        }

        return other is null ? null : new JobQueue(rows, other).RemovalOf(key);
    }

    /// <summary>An index that has the values of all rows: the given one, or an older one with the same order.</summary>
    /// <param name="table">Its table.</param>
    /// <param name="index">The index.</param>
    /// <param name="change">What must wait if there is none.</param>
    public TableIndex Complete(BoundTable table, TableIndex index, string change) =>
        BuildOf(index) is not { KnowsAllValues: false } build ? index
        : table.Indexes.Select(one => one.Index).FirstOrDefault(one => one.Order == index.Order && BuildOf(one) is null)
            ?? throw Fail(TableFailure.NotNow(
                $"{change} must wait for the index {index.Name}, which "
                + (build.IsStuck ? "could not be built: see raft status" : "is being built")));

    /// <summary>Adds, replaces or removes a row.</summary>
    /// <param name="table">Its table.</param>
    /// <param name="key">Its key in <see cref="TableHead.Data"/>.</param>
    /// <param name="old">The row that has this key now, or null.</param>
    /// <param name="next">The new one, whose JSON is complete; or null.</param>
    public void Replace(BoundTable table, Row key, Row? old, TableRow? next)
    {
        if (table.Indexes.Length > 0)
            new IndexEntries(this, table, key).Replace(old is null ? null : TableRow.Of(old), next);
        ChangedKeys?.Add((key, old is null && next is not null));
        if (old is null != next is null && Binding.Has(table))
            NoteKey(table, key, old);
        else if (old is not null && next is { } changed && HasRemovals && Binding.Has(table))
            References.NoteChange(table, TableRow.Of(old), changed);
        var value = next?.Write() ?? default;
        if (next is null)
            rows.Put(Row.Key(key.Table, key.Name), FormerRow.Of(old));
        else
            rows.Set(key, value, FormerRow.Of(old));
        if (value.Length - (old?.Value.Length ?? 0) is not 0 and var growth)
        {
            var sizeKey = MetaRows.Key(MetaKind.Size, table.Stored.Id);
            var size = rows.Find(sizeKey);
            var (count, bytes) = SizeIn(size);
            count += old is null ? 1 : next is null ? -1 : 0;
            rows.Set(sizeKey, new CompactWriter(16).Number(count).Number(bytes + growth).Written, FormerRow.Of(size));
        }

        CheckSize();
    }

    public void SetJobs(IEnumerable<TableJob> jobs)
    {
        Jobs = [.. jobs];
        rows.Put(MetaRows.Key(MetaKind.Jobs).With(TableJob.WriteAll(Jobs)));
    }

    /// <summary>Replaces a job, or removes it.</summary>
    public void SetJob(TableJob job, TableJob? next) =>
        SetJobs(Jobs.Select(one => one.Is(job) ? next : one).OfType<TableJob>());

    /// <summary>Gives an index a new id, so that its entries are erased and built again.</summary>
    public void Rebuild(TableIndex index) =>
        SetCatalog(Catalog.Next(Catalog.Root, Catalog.Indexes.Replace(index, index with { Id = 0 })));

    /// <summary>Replaces the catalog. New indexes begin their builds, and what is gone is erased.</summary>
    public void SetCatalog(TableCatalog next, bool hasBuiltIndexes = false)
    {
        var old = Catalog;
        if (ReferenceEquals(old, next))
            return;
        Binding = new(next, Binding.Release);
        if (next.Revision != old.Revision)
            rows.Put(MetaRows.Key(MetaKind.Catalog).With(next.Write()));
        if (CatalogFacts.RowOf(next) is { } facts)
            rows.Put(facts);
        var tables = old.Tables.ExceptBy(next.Tables.Select(table => table.Id), table => table.Id).ToList();
        tables.ForEach(table => rows.Put(MetaRows.Key(MetaKind.Size, table.Id)));
        List<TableJob> erasures =
        [
            .. tables.Select(table => new TableJob(JobKind.EraseTable, table.Id, table.Name)),
            .. Only(old, next).Select(index => new TableJob(JobKind.EraseIndex, index.Id, index.Name)),
        ];
        var added = Only(next, old).Where(index => !hasBuiltIndexes && SizeOf(Binding[index.Table].Stored).Rows > 0)
            .ToList();
        var builds = added.Select(index => new TableJob(JobKind.Build, index.Id, index.Name));
        var checks = added.Where(index => index.Parent is not null)
            .Select(index => new TableJob(JobKind.CheckParents, index.Id, index.Name));
        SetJobs(
            [.. Jobs.Where(job => !erasures.Exists(gone => gone.Id == job.Id)), .. builds, .. checks, .. erasures]);
        if (rows.Changes.Bytes > MaxResultBytes)
            throw new CommandFailedException("the catalog of the tables would be larger than raft.max-command-size");

        static IEnumerable<TableIndex> Only(TableCatalog one, TableCatalog other) =>
            one.Indexes.ExceptBy(other.Indexes.Select(index => index.Id), index => index.Id);
    }

    private static (long Rows, long Bytes) SizeIn(Row? size)
    {
        var from = new CompactReader(size?.Value ?? default);
        return (from.Number(), from.Number());
    }

    /// <summary>A key gets a row, or loses the one that it has.</summary>
    private void NoteKey(BoundTable table, Row key, Row? removed)
    {
        if (removed is not null && table.Referrers.Length > 0)
            References.NoteRemoval(table, removed);
        if (removed is null && RemovalOf(table.Stored.Name, table.KeyIn(key)) is { } id)
            throw Fail(TableFailure.NotNow($"the job {id} has not ended, and would remove a new row with its key"));
    }

    /// <summary>A record that is removed and written elsewhere would arrive without its hidden values.</summary>
    private void RefuseMoves()
    {
        if (_hidden?.Moved(_written) is { } path)
            throw Fail(StoredJson.WouldLose(path));
    }
}
