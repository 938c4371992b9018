namespace Raft.Actors.Machines;

/// <summary>
/// Runs the user's handlers in a <see cref="TableTransaction"/>, and reads their messages by the catalog.
/// </summary>
/// <param name="release">What the constructor has declared.</param>
/// <param name="applied">Returns the applied catalog, for code outside a transaction.</param>
internal sealed class TableHandlers(TableRelease release, Func<CatalogBinding> applied)
    : HandlerHost(release.Handlers), IStoredMessages
{
    private readonly CallerShapes _callers = new();
    private volatile EntryStep _step = new(PendingWork.Empty);
    private AppliedRows? _rows;

    /// <inheritdoc cref="ReleaseHandover.Request"/>
    public Func<bool> AwaitsHandover { get; set; } = () => false;

    /// <inheritdoc cref="Driver.TurnObserver.HandlerRan"/>
    public Action<string, double>? OnRan { get; set; }

    public override EntryStep Applied => _step;

    public override IFeedStep Shown => _rows ??= new(applied(), release);

    private TypedBytes Bytes => Handlers.Bytes;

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
            if (scope.WhyNoFailure is { } why && tables.Obstacle is not { IsTemporary: true })
                tables.Postpone(why);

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
        if (TableMessages.ReadRequest(query) is (TableRequestKind.AskJob, var id))
            return JobMessages.Write(new JobRecords(tables).StateOf(JobMessages.IdIn(id)));
        if (Handlers.OfQuery(query) is not { } handler)
            return AnswerWithoutHandler(query);

        // A new group has no rows that a default could apply to. A query's changes are never stored.
        if (tables.Catalog.Revision == 0)
            tables.SetCatalog(tables.Binding.Declared);
        tables.Binding.CheckFits();
        HotReload.Check(tables.Binding.Schema);
        using var scope = new TableScope(Handlers, tables, PendingWork.Empty, null);

        // A query may have changed so much that the catalog's shape does not fit it.
        var complete = Read(MessageKind.Query, query, handler.Type);
        var (known, problem) = complete.Value is not null ? complete : Bytes.Read(query, handler.Type);
        if (known is null)
            return TypedBytes.Refusal(problem);
        try
        {
            var (message, own) = (StoredMessage.Read(query) ?? new(""), handler.ShapesIn(release.Format));
            if (complete.Value is not null && Foreign(tables, MessageKind.Query, message, own)?.Chosen is { } chosen)
                throw tables.Fail(StoredJson.Unknown(chosen));
            var caller = _callers.Expected(tables, message, own);
            var reply = Bytes.WriteJson(handler.Run(known), handler.Reply, Purpose.Answer);
            tables.ThrowIfFailed();
            CallerShapes.Check(tables, caller, own);
            return message.SenderHash == 0 && tables.HasMetHidden
                ? UnseenValues.Mark(reply, [.. tables.Hidden.Names])
                : reply;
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

    /// <summary>
    /// Reads the command of a job. Another release may have started it, so each row is checked like a client's command.
    /// </summary>
    /// <exception cref="CommandFailedException">This release would ignore a value, or assume one.</exception>
    public JobCommand OfJob(TableScope scope, ReadOnlyMemory<byte> stored)
    {
        var (tables, message) = (scope.Tables, StoredMessage.Read(stored)!.Value);
        var (_, read) = Handlers.ReadCommand(stored);
        var command = read.Value ?? throw TableFailure.NeedsUpgrade(read.Problem);
        var own = Handlers.OfCommand(message.Name)!.ShapesIn(release.Format);
        if (Foreign(tables, MessageKind.Command, message, own) is not { } foreign)
            return new(command, step => step(tables, command));
        if (foreign.WhyNotFor("the job") is { } why)
            throw tables.RefuseOnAllNodes(why);
        return foreign.Chosen is { } chosen ? throw StoredJson.Unknown(chosen) : new(command, step =>
        {
            var check = Watch(scope, tables.Rows.Changes.Copy(), foreign, message, step);
            step(tables, command);
            tables.ThrowIfFailed();
            check();
        });
    }

    public ReadOnlyMemory<byte> Keep(object message, ReadOnlyMemory<byte> written)
    {
        if (Current is not { } tables)
            return written;
        tables.Writes(release.ShapeOf(message.GetType()), tables.HasMetUnknown ? HiddenMark.NoneIn(message) : null);
        (HandlerScope.Find(Handlers) as TableScope)?.Started?.Add(message);
        return (StoredMessage.Read(written)!.Value with { Revision = tables.Catalog.Revision }).Write();
    }

    // The code that the node calls outside of requests sees no tables.
    protected override HandlerScope ToLook() => new(Handlers, Applied.PendingWork, null);

    private ReadOnlyMemory<byte> RunOnce(TableScope scope, StoredMessage message, EntryCause cause, RowChanges before)
    {
        var tables = scope.Tables;
        if (release.Undeclared?.Invoke(message.Name) is { } code)
        {
            code();
            tables.ThrowIfFailed();
            tables.CheckReferences();
            return default;
        }

        var handler = Handlers.OfCommand(message.Name)
            ?? throw tables.Fail(StoredJson.Unknown($"the command '{message.Name}'"));
        var own = handler.ShapesIn(release.Format);
        var caller = _callers.Expected(tables, message, own);
        var receipt = release.OnceKeys.TryGetValue(message.Name, out var once)
            ? Readable(tables, (tables, message, once, scope.Context.ClockMs), static all =>
                Receipts.For(all.tables, all.message, all.once, all.ClockMs))
            : null;
        if (receipt?.FirstReply(Bytes, handler.Reply, own, caller) is { } first)
            return first;
        var command = Readable(tables, (Host: this, tables.Binding, message, handler.Type), static all =>
            all.Host.Read(all.Binding, MessageKind.Command, all.message, all.Type));
        if (cause == EntryCause.Timer)
            tables.Inherits(ValueFaults.In(release.Format, command, handler.Type, message.Json.Span));
        var foreign = Foreign(tables, MessageKind.Command, message, own);

        // Nobody could send the result of an effect again, and it cannot wait as a timer does.
        var isChecked = cause is EntryCause.Client or EntryCause.Timer;
        if (isChecked && foreign?.Chosen is { } chosen)
            throw tables.Fail(StoredJson.Unknown(chosen));
        if (foreign?.Ignored is { } unknown && AwaitsHandover())
            throw tables.Fail(StoredJson.Unknown(unknown));
        var check = isChecked && foreign is not null ? Watch(scope, before, foreign, message, Again(handler)) : null;
        if (foreign is not null && cause == EntryCause.Timer && Handlers.Failures.HasOneFor(handler.Type))
            scope.WhyNoFailure = foreign.WhyNotFor("the handler of its failure");
        tables.CommandName = message.Name;
        tables.Runs(handler.Code, command);
        var written = Bytes.WriteJson(handler.Run(command), handler.Reply, Purpose.Answer);
        tables.ThrowIfFailed();
        if (scope.Missing is { } caught)
            throw caught;
        tables.CheckReferences();
        check?.Invoke();
        if (cause == EntryCause.Client)
        {
            CallerShapes.Check(tables, caller, own);
            // A sender with version 0.8.0 may expect the hidden value in any record of the reply.
            if (message.SenderHash == 0 && tables.HasMetHidden
                && own.Reply.Flatten().Any(part => part is { Kind: ShapeKind.Record, Parts.IsEmpty: false })
                && AwaitsHandover())
                throw tables.Fail(StoredJson.Unknown($"the property {tables.Hidden.Met.Min} of a row"));
        }

        receipt?.Keep(written, asHash: scope.Leader is { HasSafeDefaults: true }, own);
        return written;

        static Action<TableTransaction, object> Again(RequestHandler handler) => (aside, variant) =>
        {
            aside.Runs(handler.Code, variant);
            handler.Run(variant);
        };
    }

    /// <summary>Call it before a handler. It returns the check for afterwards.</summary>
    private Action Watch(
        TableScope scope, RowChanges before, ForeignCommand foreign, StoredMessage command,
        Action<TableTransaction, object> run)
    {
        (var work, scope.Started) = (scope.PendingWork, []);
        return () => foreign.Check(scope, before, release.Migrations, new(scope.Tables, before, command, Try));

        void Try(TableTransaction tables, StoredMessage variant)
        {
            using var own =
                new TableScope(Handlers, tables, work, scope.Context) { Stamp = scope.Stamp, Leader = scope.Leader };
            run(tables, Read(tables.Binding, MessageKind.Command, variant, Handlers.OfCommand(variant.Name)!.Type));
        }
    }

    // A name without a handler could be anything, and would become a series of the metric.
    private void Ran(ReadOnlyMemory<byte> request, double usedShare)
    {
        if (usedShare > 0 && TypedBytes.NameIn(request) is { } name
            && (Handlers.OfCommand(name) is not null || Handlers.OfQuery(request) is not null))
            OnRan?.Invoke(name, usedShare);
    }

    private static ForeignCommand? Foreign(
        TableTransaction tables, MessageKind kind, StoredMessage message, RequestShapes own) =>
        own.HasRequestOf(message.SenderHash)
            || tables.Binding[kind, message.Name] is { KnowsAll: true, HasDefaults: false }
            ? null
            : Compare(tables, message, tables.Binding[kind, message.Name]);

    private static ForeignCommand? Compare(TableTransaction tables, StoredMessage message, ShapePair shapes) =>
        Readable(tables, message, stored => ForeignCommand.Of(stored, shapes, tables.Binding.Schema));

    private static T Readable<TFrom, T>(TableTransaction tables, TFrom from, Func<TFrom, T> read)
    {
        try
        {
            return read(from);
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
        if (kind == MessageKind.Effect && shapes.HasDefaults
            && ForeignCommand.Of(message, shapes, binding.Schema)?.WhyNotFor("the effect's result") is { } why)
            throw TableFailure.NeedsUpgrade(why);
        if (shapes.IsSame && message.Revision >= binding.Catalog.ActivatedAt
            && release.Format.Read("", message.Json, type).Value is { } plain)
            return plain;

        // A timer or a job cannot be sent again without a value that this release has given up.
        var mayForgo = kind == MessageKind.Command && message.Revision != StoredJson.Present;
        string? hidden = null;
        var (json, _) = StoredJson.Project(
            StoredJson.Complete(message.Json, shapes.Stored, message.Revision), shapes,
            (_, path) => hidden ??= mayForgo && binding.Schema.Forgoes(path) ? null : path);
        var (value, problem) = hidden is null ? release.Format.Read("", json, type) : throw StoredJson.Unknown(hidden);
        return value ?? throw TableFailure.NeedsUpgrade($"this release cannot read '{message.Name}': {problem}");
    }
}
