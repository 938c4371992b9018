namespace Raft.Actors.Machines;

/// <summary>
/// Runs the user's handlers in a <see cref="TableTransaction"/>, and reads their messages by the catalog.
/// </summary>
/// <param name="release">What the constructor has declared.</param>
/// <param name="applied">Returns the applied catalog, for code outside a transaction.</param>
internal sealed class TableHandlers(TableRelease release, Func<CatalogBinding> applied)
    : HandlerHost(release.Handlers), IStoredMessages
{
    private volatile EntryStep _step = new(PendingWork.Empty);
    private AppliedRows? _rows;

    public override EntryStep Applied => _step;

    public override IFeedStep Shown => _rows ??= new(applied(), release.Format);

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
                ?? throw new CommandFailedException("the bytes are no command of a RaftTableMachine");
            var reply = RunOnce(scope, tables, message);
            var work = scope.PendingWork.At(scope.Stamp?.UtcMs ?? 0);
            tables.CheckSize(reply.Length + PendingWorkRows.Between(work, work).Sum(TableResult.SizeOf));
            return new EntryStep(work) { CommandBytes = entry.Command, ReplyBytes = reply };
        }
        catch
        {
            // The handler may have turned the real cause into an exception of its own.
            var cause = tables.Obstacle ?? scope.Missing;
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
            return reply;
        }
        catch
        {
            tables.Rows.ThrowIfDiskFailed();
            if (tables.Obstacle is { IsTemporary: false } or { TooOld: not null })
                return TypedBytes.Refusal(tables.Obstacle.Message);
            tables.ThrowIfFailed();
            throw;
        }
    }

    public ReadOnlyMemory<byte> Keep(object message, ReadOnlyMemory<byte> written)
    {
        if (Bytes.DifferenceOnReading(message, written, message.GetType()) is { } difference)
            throw new CommandFailedException(difference);
        Current?.Writes(release.ShapeOf(message.GetType()));
        if (Current is not { } tables)
            return written;
        var stored = StoredMessage.Read(written)!.Value;
        release.LocalTimes.Check(stored.Json, release.ShapeOf(message.GetType()), stored.Name);
        return (stored with { Revision = tables.Catalog.Revision }).Write();
    }

    // The code that the node calls outside of requests sees no tables.
    protected override HandlerScope ToLook() => new(Handlers, Applied.PendingWork, null);

    private ReadOnlyMemory<byte> RunOnce(HandlerScope scope, TableTransaction tables, StoredMessage message)
    {
        var handler = Handlers.OfCommand(message.Name)
            ?? throw tables.Fail(StoredJson.Unknown($"the command '{message.Name}'"));
        var receipt = release.OnceKeys.TryGetValue(message.Name, out var once)
            ? Readable(tables, () => Receipts.For(tables, message, once, scope.Context.ClockMs))
            : null;
        if (receipt?.FirstReply(Bytes, handler.Reply) is { } first)
            return first;
        var value =
            handler.Run(Readable(tables, () => Read(tables.Binding, MessageKind.Command, message, handler.Type)));
        var written = Bytes.WriteJson(value, handler.Reply, Purpose.Answer);
        tables.ThrowIfFailed();
        if (scope.Missing is { } caught)
            throw caught;
        tables.Unfilled?.Fill();
        receipt?.Keep(written);
        return written;
    }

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
            return new(Read(Current?.Binding ?? applied(), kind, StoredMessage.Read(message)!.Value, type), "");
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
