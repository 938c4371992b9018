namespace Raft.Actors.Machines;

/// <summary>
/// Runs the user's handlers in a <see cref="TableTransaction"/>, and reads their messages by the catalog.
/// </summary>
/// <param name="release">What the constructor has declared.</param>
/// <param name="schema">The same as data.</param>
/// <param name="applied">Returns the applied catalog, for code outside a transaction.</param>
internal sealed class TableHandlers(TableRelease release, TableSchema schema, Func<CatalogBinding> applied)
    : HandlerHost(release.Handlers), IStoredMessages
{
    private volatile EntryStep _step = new(PendingWork.Empty);
    private AppliedRows? _rows;

    /// <inheritdoc cref="ReleaseHandover.Request"/>
    public Func<bool> AwaitsHandover { get; set; } = () => false;

    /// <inheritdoc cref="Driver.TurnObserver.HandlerRan"/>
    public Action<string, double>? OnRan { get; set; }

    public override EntryStep Applied => _step;

    public override IFeedStep Shown => _rows ??= new(applied(), release);

    private TypedBytes Bytes => Handlers.Bytes;

    /// <summary>The records that rows can contain.</summary>
    private HashSet<Type> RowRecords => field ??=
    [
        .. schema.Stages.SelectMany(stage => stage.Root.Parts).Where(part => TableSchema.GroupOf(part).Length == 0)
            .SelectMany(RecordsIn),
    ];

    /// <summary>The names in the catalog of the messages that can contain such a record.</summary>
    private HashSet<string> WithRows => field ??=
        [.. schema.Root.Parts.Where(part => RecordsIn(part).Any(RowRecords.Contains)).Select(part => part.Name)];

    private TableTransaction? Current => TableScope.TablesOf(Handlers);

    /// <summary>The node has applied a result, or has loaded its rows.</summary>
    public void Show(EntryStep step, AppliedRows? changed) => (_step, _rows) = (step, changed);

    /// <summary>Runs the command of an entry on the leader. It throws if the command fails.</summary>
    public EntryStep Run(TableScope scope, MachineEntry entry)
    {
        var tables = scope.Tables;
        var savepoint = tables.Rows.Changes.Copy();
        try
        {
            var message = StoredMessage.Read(entry.Command)
                ?? throw tables.Fail(new("the bytes are no command of a RaftTableMachine"));
            var reply = RunOnce(scope, message, entry.Cause, savepoint);
            var work = scope.PendingWork.At(scope.Stamp?.UtcMs ?? 0);
            var otherBytes = reply.Length + PendingWorkRows.Between(work, work).Sum(TableResult.SizeOf);
            tables.CheckSize(otherBytes);
            TableGrowth.Check(tables, savepoint, work);
            MigrationCopy.In(release, tables)?.Follow(otherBytes);
            Ran(entry.Command, tables.UsedShare);
            tables.RecordMissedRemovals(otherBytes);
            return new EntryStep(work) { CommandBytes = entry.Command, ReplyBytes = reply };
        }
        catch
        {
            if (tables is { Obstacle: { TooOld: not null } unknown, IsSameOnAllNodes: false } && AwaitsHandover())
                tables.Postpone($"{unknown.Message}, so another node takes the lead");

            // The handler may have turned the real cause into an exception of its own.
            var cause = tables.Obstacle ?? scope.Missing;
            Ran(entry.Command, tables.UsedShare);
            tables.RollBack(savepoint);
            if (cause is not null)
                throw cause;
            throw;
        }
    }

    public ReadOnlyMemory<byte> Answer(TableTransaction tables, ReadOnlyMemory<byte> query)
    {
        if (Handlers.OfQuery(query) is not { } handler)
            return AnswerWithoutHandler(query);

        // A new group has no rows that a default could apply to. A query's changes are never stored.
        if (tables.Catalog.Revision == 0)
            tables.SetCatalog(tables.Binding.Declared);
        tables.Binding.CheckFits();
        HotReload.Check(tables.Binding.Schema);
        using var scope = new TableScope(Handlers, tables, PendingWork.Empty, null);

        // A query may have changed so much that the catalog's shape does not fit it.
        var (known, problem) = Read(MessageKind.Query, query, handler.Type) is { Value: not null } complete
            ? complete
            : Bytes.Read(query, handler.Type);
        if (known is null)
            return TypedBytes.Refusal(problem);
        try
        {
            var reply = Bytes.WriteJson(handler.Run(known), handler.Reply, Purpose.Answer);
            tables.ThrowIfFailed();
            return UnseenValues.Mark(reply, tables.Unseen);
        }
        catch
        {
            tables.Rows.ThrowIfDiskFailed();
            if (tables.Obstacle is { TooOld: not null })
                return TypedBytes.Refusal(tables.Obstacle.Message);
            tables.ThrowIfFailed();
            throw;
        }
        finally
        {
            if (!tables.IsInBackground)
                Ran(query, tables.UsedShare);
        }
    }

    public ReadOnlyMemory<byte> Keep(object message, ReadOnlyMemory<byte> written)
    {
        Current?.Writes(release.ShapeOf(message.GetType()));
        if (Current is not { } tables)
            return written;
        return (StoredMessage.Read(written)!.Value with { Revision = tables.Catalog.Revision }).Write();
    }

    // The code that the node calls outside of requests sees no tables.
    protected override HandlerScope ToLook() => new(Handlers, Applied.PendingWork, null);

    private ReadOnlyMemory<byte> RunOnce(TableScope scope, StoredMessage message, EntryCause cause, RowChanges before)
    {
        var tables = scope.Tables;
        var handler = Handlers.OfCommand(message.Name)
            ?? throw tables.Fail(StoredJson.Unknown($"the command '{message.Name}'"));
        var receipt = release.OnceKeys.TryGetValue(message.Name, out var once)
            ? Readable(tables, () => Receipts.For(tables, message, once, scope.Context.ClockMs))
            : null;
        if (receipt?.FirstReply(Bytes, handler.Reply) is { } first)
            return first;
        var command = Readable(tables, () => Read(tables.Binding, MessageKind.Command, message, handler.Type));
        if (cause == EntryCause.Timer)
            tables.Inherits(ValueFaults.In(release.Format, command, handler.Type, message.Json.Span));
        var shapes = tables.Binding[MessageKind.Command, message.Name];
        var foreign = shapes.KnowsAll && !WithRows.Contains(shapes.Own.Name)
            ? null
            : Readable(tables, () => ForeignCommand.Of(message, shapes, RowRecords));
        if (foreign?.Ignored is { } unknown && AwaitsHandover())
            throw tables.Fail(StoredJson.Unknown(unknown));
        var written = Bytes.WriteJson(handler.Run(command), handler.Reply, Purpose.Answer);
        tables.ThrowIfFailed();
        if (scope.Missing is { } caught)
            throw caught;
        // Nobody could send a timer or the result of an effect again from another release, or gets its reply.
        if (cause == EntryCause.Client)
        {
            foreign?.Check(tables, before, release.Migrations);
            var hasRecord = tables.Unseen is not null && TypedBytes.JsonIn(written).Span.Contains((byte)':');
            if (hasRecord && AwaitsHandover())
                throw tables.Fail(StoredJson.Unknown($"the property {tables.Unseen!.Min} of a row"));
        }

        receipt?.Keep(written, asHash: scope.Leader is { HasSafeDefaults: true });
        return written;
    }

    // A name without a handler could be anything, and would become a series of the metric.
    private void Ran(ReadOnlyMemory<byte> request, double usedShare)
    {
        if (usedShare > 0 && TypedBytes.NameIn(request) is { } name
            && (Handlers.OfCommand(name) is not null || Handlers.OfQuery(request) is not null))
            OnRan?.Invoke(name, usedShare);
    }

    private static IEnumerable<Type> RecordsIn(Shape shape) =>
        shape.Flatten().Where(part => part.Kind is ShapeKind.Record or ShapeKind.Subclass).Select(part => part.Source!);

    private static T Readable<T>(TableTransaction tables, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            throw tables.Fail(broken as CommandFailedException ?? new($"the command cannot be read: {broken.Message}"));
        }
    }

    public Decoded Read(MessageKind kind, ReadOnlyMemory<byte> message, Type type)
    {
        try
        {
            var value = Read(Current?.Binding ?? applied(), kind, StoredMessage.Read(message)!.Value, type);
            if (kind != MessageKind.Query)
                Current?.Inherits(Bytes.FaultsOf(value, message));      // the subject of a failure's handler
            return new(value, "");
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            return new(null, broken.Message);
        }
    }

    private object Read(CatalogBinding binding, MessageKind kind, StoredMessage message, Type type)
    {
        binding.CheckFits();
        var shapes = binding[kind, message.Name];
        if (shapes.IsSame && message.Revision >= binding.Catalog.ActivatedAt
            && release.Format.Read("", message.Json, type).Value is { } plain)
            return plain;
        var (json, hidden) =
            StoredJson.Project(StoredJson.Complete(message.Json, shapes.Stored, message.Revision), shapes);
        var (value, problem) = hidden is null ? release.Format.Read("", json, type) : throw StoredJson.Unknown(hidden);
        return value ?? throw TableFailure.NeedsUpgrade($"this release cannot read '{message.Name}': {problem}");
    }
}
