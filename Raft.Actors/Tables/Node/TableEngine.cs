using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The tables of one node. A leader turns each command into a <see cref="TableResult"/>, on top of the results that are
/// in its log and not applied yet. Every node, the leader too, then applies those bytes without the user's code.
/// </summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "Its machine closes the disk")]
internal sealed class TableEngine : IMachineRunner, IResultWriter, IDeclaredRelease, IHashedState
{
    private const long ReceiptLookMs = 1000;

    private readonly RaftMachine _machine;
    private readonly TableRelease _release;
    private readonly TableHandlers _handlers;
    private readonly UnappliedResults _unapplied = new();
    private readonly DeletedRuns _deleted = new();
    private readonly BlockedTimers _blocked = new();
    private readonly ErasedSpace _erased = new();
    private readonly SharedIndexes[] _shared;
    private readonly TableIndex? _newIndex;
    private readonly Action<WrongEntry> _onWrongEntry;
    private volatile TableState _applied;
    private volatile WrongEntry? _wrongEntry;
    private long _receiptsSeenMs;
    private Func<TimeSpan>? _now;

    public TableEngine(RaftMachine machine, TableRelease release, TableSchema schema)
    {
        (_machine, _release, Schema, _applied) = (machine, release, schema, TableState.Empty(schema));
        release.Handlers.Stored = _handlers = new TableHandlers(release, () => _applied.Binding);
        Declaration = TableMessages.Request(TableRequestKind.Declare, schema.Write().Span);
        StepsHash = schema.HashOfSteps();
        _newIndex = schema.Stages.SelectMany(stage => stage.Indexes).FirstOrDefault(index => index.NeedsLevel);
        _onWrongEntry = wrong => _wrongEntry ??= wrong;
        _shared = [.. release.Migrations.All.Select(one => one.Converter?.Indexes).OfType<SharedIndexes>()];
    }

    public TableSchema Schema { get; }

    public TableRelease Release => _release;

    public DeclaredMigrations Migrations => _release.Migrations;

    public DurableRows<TableHead> Disk { get; } = new();

    /// <summary>The most rows that one step of a job passes. Usually its time ends it first.</summary>
    public int RowsOfAChore { get; set; } = 8192;

    public ChorePace Pace { get; } = new();

    /// <summary>The size above which the node warns: the largest that we have measured.</summary>
    public long SupportedBytes { get; set; } = 10L << 30;

    public MachineAbilities Abilities => new()
    {
        SupportedBytes = SupportedBytes,
        Hashed = this,
        IsBuiltIn = true,
        ChecksSnapshots = () => true,           // an image is checked against the sum of its rows
        Rehearsal = this,
        Configure = members => HasSafeDefaults = members.LibraryLevel >= FeatureLevel.SafeDefaults,
        PendingWork = new AppliedPendingWork(() => _handlers),
        QueryLater = QueryLater,
        KindOf = TypedBytes.NameIn,
        EmptyLog = () => Disk.Rows.EmptyLog(),
        PinnedLogBytes = () => Disk.Rows.File?.PinnedLogBytes ?? 0,
        Scrub = Disk.Scrub,
        Shrink = () => Disk.Rows.Shrink(),
        UnusedBytes = () => Disk.Rows.File?.UnusedBytes ?? 0,
        ErasedAt = () => _erased.EndedAt,
        Measure = _ => Disk.Memory with { Changes = Disk.Memory.Changes + _unapplied.Bytes },
    };

    public ulong StateHash => Disk.Rows.Head.StateHash;

    public bool WritesResults => true;

    public HandlerHost Active => _handlers;

    public IEnumerable<HandlerHost> All => [_handlers];

    public bool HasSize => true;

    /// <summary>Without the notes of jobs, which could fill the state and so stop the job that uses them up.</summary>
    public long StateBytes => Disk.Rows.Head.Rows.Bytes - VisitCursor.NoteBytesOf(_applied.Jobs);

    public int Level => FeatureLevel.Tables - 1 + Schema.Newest;

    /// <summary>The applied catalog, as this release sees it.</summary>
    public CatalogBinding Binding => _applied.Binding;

    public TableFit Fit => Mismatch is null ? _applied.Binding.Fit : TableFit.Incompatible;

    /// <summary>Why the release must not lead or declare, or null. Later entries can end that.</summary>
    public string? Mismatch => Conflict ?? (HasSafeDefaults ? null : _newIndex?.WhyTooEarly);

    /// <summary>The part of that which comes from the stored data.</summary>
    public string? Conflict => _applied.Binding.Mismatch ?? _applied.Binding.OlderMessages.WhyRefused(_applied.Work);

    /// <summary>Whether the applied log has the level <see cref="FeatureLevel.SafeDefaults"/>.</summary>
    public bool HasSafeDefaults { get; set; }

    /// <summary>Whether the group is on hold, which stops the jobs of the application. Only a leader knows.</summary>
    public bool IsOnHold { get; set; }

    /// <summary>The first wrong index entry that a request has met: see <see cref="IndexRepair"/>.</summary>
    public WrongEntry? WrongEntry { get => _wrongEntry; set => _wrongEntry = value; }

    public ReadOnlyMemory<byte> Declaration { get; }

    public bool IsDeclared { get; set; }

    public string? Refusal { get; set; }

    /// <summary>The position of the last entry that has asked all members for a <see cref="RowAudit"/>.</summary>
    public long AuditOrderedAt { get; private set; }

    /// <summary>The name of this node, for refusals.</summary>
    public NodeId Node { private get; set; }

    /// <summary>
    /// A positive hash of the release's steps and indexes. An activation and the drop of an index need the same
    /// on all members.
    /// </summary>
    public int StepsHash { get; }

    /// <summary>The active and the newest version, and the running steps. The node adds the members.</summary>
    public RaftVersions Versions => TableReports.VersionsOf(_applied, _release);

    /// <summary>The stored bytes of the catalog; none without a replica.</summary>
    public ReadOnlyMemory<byte> Catalog => _applied.Binding.Catalog is { Revision: > 0 } own ? own.Write() : default;

    /// <summary>The applied copy, or null.</summary>
    public TableJob? Copy => TableJob.CopyIn(_applied.Jobs);

    /// <summary>The last version that paused tables or indexes wait for, or 0.</summary>
    public int AwaitedVersion => TableReports.PausedBy(Binding, _release).LastOrDefault()?.Version ?? 0;

    /// <summary>Whether <see cref="CheckIndexes"/> has work.</summary>
    public bool HasUncheckedIndexes => Fit == TableFit.Fits && Array.Exists(_shared, one => !one.IsChecked);

    /// <summary>The names of the commands that have met a paused table since the catalog last changed.</summary>
    public HashSet<string> PausedCommands { get; } = [];

    /// <summary>Failed indexes, failing jobs, paused tables and blocked timers.</summary>
    public IEnumerable<Symptom> Symptoms =>
        TableReports.SymptomsOf(_applied, _release).Concat(_blocked.Symptom is { } timer ? [timer] : []);

    public IResultDuties DutiesOn(
        INodeState node, INodeThread thread, IImageStore images, TurnObserver observer,
        Action<ClientCall, ICaller> submit)
    {
        var watch = new TableWatch(node, thread, this, images, observer, submit);
        (Node, _handlers.AwaitsHandover, _now) = (node.Settings.Node, watch.Handover.Request, () => node.Now);
        _handlers.OnRan = observer.HandlerRan;
        return watch;
    }

    public bool MayGrow(ReadOnlyMemory<byte> command) => _machine.Grows(_handlers, command) ?? false;

    public IMachineImage Capture() => Disk.Capture();

    public void Restore(Stream image) => Load(disk => disk.Restore(image, 0));

    public void Begin() => _unapplied.Clear();

    public Rehearsed Rehearse(
        CommandContext context, ReadOnlyMemory<byte> command, bool isInLog, ILeaderInputs? leader = null)
    {
        var (before, bug) = (_unapplied.Latest ?? _applied, default(Exception));
        TableResult result;
        if (isInLog)
            result = TableResult.Read(command, before.Position);
        else
        {
            var isChore = TableMessages.ReadRequest(command) is (TableRequestKind.Chore or TableRequestKind.CleanUp, _);
            var clock = isChore && _now is not null ? new StepClock(_now, Pace.StepTime) : null;
            lock (Disk.Rows.Gate)
            {
                var tables = new TableTransaction(new(Disk.Rows.View, _unapplied.Rows, _deleted), before)
                {
                    MaxResultBytes = leader!.MaxCommandBytes,
                    RowsOfAChore = RowsOfAChore,
                    Clock = clock,
                    UtcMs = Schema.Sequences.IsEmpty ? null : new(leader.UtcMs),
                    IsOnHold = IsOnHold,
                    HasSafeDefaults = HasSafeDefaults,
                    OnWrongEntry = _onWrongEntry,
                    WhyFull = leader.WhyFull is { } full && _machine.Grows(_handlers, command) != false ? full : null,
                };
                (result, bug) = new ResultDraft(_handlers, _release, tables, context, leader).Of(command, Node);
                result = CatalogFacts.Confirm(result, before.Binding.HasFacts, context.Index);
                tables.Rows.FindFormer(result.Rows);
                if (tables.IsPaused && TypedBytes.NameIn(command) is { } name)
                    PausedCommands.Add(name);
            }

            command = result.Write();
            if (clock is { Began: var start })
                Pace.Computed(start, _now!());
            else
                Pace.Yield();
        }

        _unapplied.Add(context, result, before.After(result.Rows, context.Index));
        if (isInLog)
            NoteIndexed(_unapplied.Latest!, result);
        var failure = result.Failure;
        return new(command, result.Reply, failure?.Message, bug, failure?.IsTemporary == true);
    }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> payload)
    {
        var (result, store) = (TableResult.Read(payload, _applied.Position), Disk.Rows);
        var next = _applied.After(result.Rows, context.Index);
        var changed = new AppliedRows(next.Binding, _release)
        {
            HasSwitched = next.Binding.Schema.Begins != Binding.Schema.Begins && Binding.Catalog.Revision > 0,
        };
        lock (store.Gate)
        {
            foreach (var row in result.Rows)
            {
                changed.Add(row, store.View);
                if (!row.IsDeleted)
                    _deleted.Added(row);
                if (row.Former.IsKnown)
                    store.PutUnread(row);
                else
                    store.Replace(row);
            }

            if (result.Erased is { } range)
                store.EraseUnread(range);
            store.Head.Position = context.Index;
            EffectId? ordered = result.Cause.Operator is null ? null : result.Cause.Effect;
            Show(next, ordered, changed);
        }

        _unapplied.Applied(context);
        _erased.Applied(result, next);
        NoteIndexed(next, result);
        if (RowAudit.IsOrderedBy(result))
            AuditOrderedAt = context.Index;
        _blocked.Applied(result.Cause, _applied, context.ClockMs);
        return result.Failure is { } failure ? throw failure : result.Reply;
    }

    /// <summary>
    /// Runs a command on the applied rows, and discards its result. Returns why it must wait for a switch.
    /// </summary>
    public string? WhyPaused(ReadOnlyMemory<byte> command, CommandContext context, ILeaderInputs leader)
    {
        lock (Disk.Rows.Gate)
        {
            var tables = new TableTransaction(new(Disk.Rows.View, null, _deleted), _applied)
            {
                MaxResultBytes = leader.MaxCommandBytes,
                HasSafeDefaults = HasSafeDefaults,
            };
            try
            {
                var (result, _) = new ResultDraft(_handlers, _release, tables, context, leader).Of(command, Node);
                return tables.IsPaused ? result.Failure?.Message : null;
            }
            catch (Exception broken) when (broken is IOException or InvalidDataException)
            {
                return null;                    // its entry meets the same error, and the node handles it there
            }
        }
    }

    /// <summary>Takes a step of <see cref="SharedIndexes"/>. One thread at a time may call it.</summary>
    public void CheckIndexes() => Array.Find(_shared, one => !one.IsChecked)?.Step(Read);

    /// <inheritdoc cref="IDurableStateMachine.Open"/>
    public long Open(string folder)
    {
        // A crash can have left the scratch copy of a dry run of version 0.8.0.
        ScratchRows<TableHead>.Delete(folder);
        return Disk.Open(folder);
    }

    public void Close() => Disk.Dispose();

    /// <inheritdoc cref="MigrationCheck.BytesOfCopies"/>
    public long BytesOfCopies(int version)
    {
        try
        {
            lock (Disk.Rows.Gate)
                return MigrationCheck.BytesOfCopies(_release, new(new(Disk.Rows.View), _applied), version);
        }
        catch (Exception broken) when (broken is IOException or InvalidDataException)
        {
            return 0;                           // the next entry meets the same error, and the node handles it there
        }
    }

    /// <summary>Replaces the rows, and reads what the node keeps of them in memory.</summary>
    public void Load(Action<DurableRows<TableHead>> restore)
    {
        _unapplied.Clear();
        _deleted.Clear();
        _blocked.Clear();
        _wrongEntry = null;
        restore(Disk);
        lock (Disk.Rows.Gate)
        {
            var view = Disk.Rows.View;
            Show(TableState.Empty(Schema).After(TableState.RowsIn(view), view.Head.Position), null);
        }

        Array.ForEach(_shared, one => one.Forget());
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        Pace.Yield();
        lock (Disk.Rows.Gate)
            return _handlers.Answer(
                new(new(Disk.Rows.View, null, _deleted), _applied) { OnWrongEntry = _onWrongEntry }, query);
    }

    /// <inheritdoc cref="MachineAbilities.QueryLater"/>
    public Func<(ReadOnlyMemory<byte> Result, long Position)>? QueryLater(ReadOnlyMemory<byte> query) =>
        _release.Handlers.OfQuery(query) is { InBackground: true }
            ? () => Read(tables => (_handlers.Answer(tables, query), tables.Before.Position))
            : null;

    /// <summary>Lists the tables for an operator. Any thread may call this, and it blocks.</summary>
    /// <exception cref="IOException">The node has no state now.</exception>
    public IReadOnlyList<TableSummary> Summarize() => Read(tables => TableReports.Summarize(tables, _release));

    /// <summary>Reads rows in the same way. Returns null if there is no such table.</summary>
    /// <exception cref="FormatException">The key or the token is not one of that table.</exception>
    public RowsPage? Browse(RowsRequest asked) => Read(tables => TableBrowser.Page(tables, asked));

    /// <summary>What this release would make of a whole image, beside the present shards of its set.</summary>
    /// <exception cref="InvalidDataException">It is no image of tables, or the shards disagree.</exception>
    public InspectedTables Inspect(Stream image, params IReadOnlyList<ShardCatalog> shards) =>
        RestoredCatalog.Inspect(image, Schema, shards);

    /// <summary>The problem of the build or the copy that would run next if there were room.</summary>
    public IEnumerable<Symptom> Paused(string why) => TableReports.PausedIn(_applied, why);

    /// <summary>Whether a job has a further step, after those in flight.</summary>
    public bool HasJob(long clockMs, bool mayGrow) => TableJob.Next(
        ((Pace.InFlight > 0 ? _unapplied.Latest : null) ?? _applied).Jobs, clockMs, mayGrow, IsOnHold) is not null;

    /// <summary>Whether the leader should propose <see cref="TableRequestKind.Chore"/>.</summary>
    public bool HasChore(long clockMs, bool mayGrow = true)
    {
        if (TableJob.Next(_applied.Jobs, clockMs, mayGrow, IsOnHold) is not null
            || (HasSafeDefaults && _applied.Jobs.Any(job => job.IsAbandoned))
            || (Fit == TableFit.Fits && Copy is { Grows: false } idle && idle.Place!.Build != Migrations.Build)
            || (Fit == TableFit.Fits && !ReferenceEquals(Binding.WithOwnFacts, Binding.Catalog)))
            return true;
        if (Math.Abs(clockMs - _receiptsSeenMs) < ReceiptLookMs)
            return false;
        try
        {
            lock (Disk.Rows.Gate)
            {
                if (Receipts.Expired(new(Disk.Rows.View), clockMs - ReceiptLookMs).Any())
                    return true;
            }
        }
        catch (Exception broken) when (broken is IOException or InvalidDataException)
        {
            return true;                        // the chore meets the same error, and the node handles it there
        }

        _receiptsSeenMs = clockMs;
        return false;
    }

    /// <summary>
    /// Reads on any thread. The catalog and the jobs come from the view, which may be older than the node.
    /// </summary>
    public T Read<T>(Func<TableTransaction, T> read) => Disk.Rows.Read(view =>
    {
        var (rows, state) = (new RowTransaction(view), _applied);
        if (state.Position != view.Head.Position)
        {
            MetaKind[] kinds = [MetaKind.Catalog, MetaKind.Facts, MetaKind.FactsConfirmed];
            var catalog = CatalogFacts.After(
                TableCatalog.Empty, hadFacts: false,
                [.. kinds.Select(kind => rows.Find(MetaRows.Key(kind))).OfType<Row>()], view.Head.Position);
            state = new(
                catalog.Revision == state.Binding.Catalog.Revision ? state.Binding : new(catalog, Schema),
                TableJob.ReadAll(rows.Find(MetaRows.Key(MetaKind.Jobs))?.Value ?? default), PendingWork.Empty,
                view.Head.Position);
        }

        return read(new TableTransaction(rows, state) { IsInBackground = true, OnWrongEntry = _onWrongEntry });
    });

    private void NoteIndexed(TableState after, TableResult result)
    {
        foreach (var indexes in _shared)
            indexes.Note(after, result.Rows);
    }

    private void Show(TableState next, EffectId? ordered, AppliedRows? changed = null)
    {
        if (next.Binding != _applied.Binding)
        {
            IsDeclared = next.Binding.Fit == TableFit.Fits;
            PausedCommands.Clear();
        }

        _applied = next;
        _handlers.Show(new(next.Work) { Ordered = ordered }, changed);
    }
}
