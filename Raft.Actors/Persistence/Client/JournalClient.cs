using Raft.Actors.Machines;
using Raft.Persistence.Machine;
using static Raft.Persistence.Machine.JournalOperation;

namespace Raft.Persistence;

/// <summary>A snapshot as bytes.</summary>
internal sealed record StoredSnapshot(ReadOnlyMemory<byte> Id, long Number, long Ticks, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The position at which it was loaded.</summary>
    public long Position { get; init; }
}

/// <summary>
/// The operations of a journal with data of any allowed size. What does not fit into a command is uploaded in parts.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="pendingBytes">The most bytes of writes in progress.</param>
internal sealed class JournalClient(GroupCalls group, long pendingBytes)
{
    private const int FieldBytes = 64;

    private readonly CommandLane _writes = new(group, CommandKind.Writes), _deletes = new(group, CommandKind.Deletes),
        _reserved = new(group, CommandKind.Reserved), _forgets = new(group, CommandKind.Forgets);

    public GroupCalls Group => group;

    public ByteThrottle Pending { get; } = new(pendingBytes, group.Time);

    /// <summary>Orders the calls that read or change the events of an id.</summary>
    public CallOrder Order { get; } = new(group.Time);

    /// <summary>The most bytes of data in one operation, which has an id too.</summary>
    public int PartBytes => group.CommandBytes - JournalLimits.NameBytes - FieldBytes;

    /// <summary>Reads a page for an actor or a query, which must not see a part of an import.</summary>
    public async Task<JournalPage> Read(JournalQuery query, CancellationToken cancel = default) =>
        Whole(await group.Read(query, null, cancel).ConfigureAwait(false));

    /// <summary>The same for the beginning of a recovery: see <see cref="GroupCalls.Recover"/>.</summary>
    public async Task<JournalPage> Recover(JournalQuery query, CancellationToken cancel) =>
        Whole(await group.Recover(query, cancel).ConfigureAwait(false));

    /// <summary>
    /// Reads the highest number of an id for a recovery. If the id is forgotten and still has rows, this removes them
    /// first, so the actor can begin its next life even if the caller of that delete has crashed.
    /// </summary>
    public async Task<JournalPage> Highest(ReadOnlyMemory<byte> id, long knownAt, CancellationToken cancel)
    {
        var query = new JournalQuery(JournalRead.Highest, id).OfLifeAt(knownAt);
        while (true)
        {
            var page = await Recover(query, cancel).ConfigureAwait(false);
            if (!page.IsEnding)
                return page;
            await FinishDelete(id, new(JournalOutcome.Unfinished)).ConfigureAwait(false);
        }
    }

    /// <summary>Creates an operation when there is room for its bytes, and carries it out.</summary>
    public Task<JournalResult> Write(Func<JournalOperation> create, long since, Writer? writer = null) => Pending.Use(
        () =>
        {
            var operation = group.IsLate(since) ? throw group.Overdue() : create();
            var bytes = operation.ToBytes();
            return ((Lane: LaneOf(operation), Bytes: bytes), bytes.Length);
        },
        one => one.Bytes.Length <= PartBytes
            ? one.Lane.Send(one.Bytes, since, writer)
            : Upload(one.Lane, one.Bytes, upload => new RunUpload(upload), writer));

    /// <summary>The same for a snapshot. It replaces an older one only when all its parts are there.</summary>
    public async Task<JournalResult> Save(Func<StoredSnapshot> create, long since, Writer? writer = null)
    {
        return Checked(await Pending.Use(Create, Store).ConfigureAwait(false));

        (StoredSnapshot, long) Create()
        {
            var one = group.IsLate(since) ? throw group.Overdue() : create();
            RaftJournalException.ThrowIfAbove(one.Bytes.Length, JournalLimits.SnapshotBytes, "A snapshot");
            return (one, one.Bytes.Length);
        }

        Task<JournalResult> Store(StoredSnapshot one)
        {
            var save = new SaveSnapshot(one.Id, one.Number, one.Ticks, 0, one.Bytes);
            return one.Bytes.Length <= PartBytes
                ? Send(save, since, writer)
                : Upload(_reserved, one.Bytes, upload => save with { Upload = upload, Bytes = default }, writer);
        }
    }

    /// <summary>Carries out a small operation, or one step of a delete.</summary>
    public async Task<JournalResult> Run(JournalOperation operation, long? since = null, Writer? writer = null) =>
        Checked(await Send(operation, since, writer).ConfigureAwait(false));

    /// <summary>
    /// The first step of forgetting an actor's own id. It waits for the actor's writes, which would otherwise look like
    /// those of another actor.
    /// </summary>
    public async Task<JournalResult> ForgetOwn(Forget forget, Writer writer)
    {
        var result = await Order
            .Run(writer.Id, since => _forgets.Send(forget.ToBytes(), since, writer, new Expect(writer.Highest)))
            .ConfigureAwait(false);
        return result.Outcome != JournalOutcome.Fenced ? Checked(result) : throw new RaftJournalException(
            JournalProblem.StaleWriter,
            $"The actor {writer.Id} cannot forget its id, because it has not seen the events up to number "
            + $"{result.Number}. Another actor with this persistence id has written. This one must recover again");
    }

    /// <summary>Carries out the remaining steps of a delete. Each has the whole timeout.</summary>
    public async Task<JournalResult> Finish(
        JournalResult result, Func<long, JournalOperation> next, Writer? writer = null)
    {
        while (result.Outcome == JournalOutcome.Unfinished)
            result = await Run(next(result.Number), null, writer).ConfigureAwait(false);
        return result;
    }

    /// <summary>Removes the rows that a delete has hidden. It hides no more, so it cannot harm a later life.</summary>
    public Task FinishDelete(ReadOnlyMemory<byte> id, JournalResult first) =>
        Finish(first, _ => new DeleteEvents(id, 0));

    /// <summary>Loads the snapshot that a query selects, or returns null.</summary>
    public async Task<StoredSnapshot?> Load(JournalQuery query, Func<JournalQuery, Task<JournalPage>> read)
    {
        var since = group.Time.GetTimestamp();
        do
        {
            if (await read(query).ConfigureAwait(false) is not { Items: [var found, var first] } page)
                return null;
            var entry = SnapshotEntry.Read(found.Bytes);
            if (await Join(entry.Parts, first.Bytes, read).ConfigureAwait(false) is { } bytes)
                return new StoredSnapshot(query.Name, found.Number, entry.Ticks, bytes) { Position = page.Position };
        }
        while (!group.IsLate(since));
        throw new RaftJournalException(JournalProblem.StaleWriter, "Another actor keeps replacing the snapshot");
    }

    /// <summary>Throws unless an operation, or a step of it, was carried out.</summary>
    public static JournalResult Checked(JournalResult result) => result.Outcome switch
    {
        JournalOutcome.Done or JournalOutcome.Unfinished => result,
        JournalOutcome.Forgotten or JournalOutcome.Fenced => throw new RaftJournalException(
            JournalProblem.StaleWriter,
            "The persistence id was forgotten after this actor had recovered. The actor must stop, or recover again"),
        JournalOutcome.Restored => throw new RaftJournalException(
            JournalProblem.StaleWriter,
            "The journal was restored or recovered while this actor ran, so the actor may know events that are lost. "
            + "It must recover again")
        {
            IsOfLostHistory = true,
        },
        JournalOutcome.Importing => throw RaftJournalException.Importing(),
        JournalOutcome.Expired => throw new RaftJournalException(
            JournalProblem.Unavailable, "A large write was interrupted for so long that the journal has dropped it"),
        JournalOutcome.InUse => throw new RaftJournalException(
            JournalProblem.Refused, "The journal has data already. An import needs nodes with empty data folders"),
        _ => throw new RaftJournalException(
            JournalProblem.Refused, "The journal refuses a write whose sequence numbers are not valid"),
    };

    private static JournalPage Whole(JournalPage page) =>
        page.IsImporting ? throw RaftJournalException.Importing() : page;

    /// <summary>Returns null if the snapshot was replaced or deleted meanwhile.</summary>
    private static async Task<ReadOnlyMemory<byte>?> Join(
        PartRange parts, ReadOnlyMemory<byte> first, Func<JournalQuery, Task<JournalPage>> read)
    {
        if (parts.Count == 1)
            return first;
        var whole = new CompactWriter(checked((int)parts.Sum.Bytes)).Raw(first.Span);
        foreach (var number in parts.Numbers.Skip(1))
        {
            var page = await read(new(JournalRead.Part, default, new(number, number))).ConfigureAwait(false);
            if (page.Items is not [var part])
                return null;
            whole.Raw(part.Bytes.Span);
        }

        return whole.Written;
    }

    private Task<JournalResult> Send(JournalOperation operation, long? since = null, Writer? writer = null) =>
        LaneOf(operation).Send(operation.ToBytes(), since ?? group.Time.GetTimestamp(), writer);

    /// <summary>
    /// Before an entity can delete events, Cluster.Sharding records its start, and the entity saves a snapshot. So both
    /// may use the reserve of a full journal.
    /// </summary>
    private CommandLane LaneOf(JournalOperation operation) => operation switch
    {
        Forget => _forgets,
        { MayGrow: false } => _deletes,
        SaveSnapshot => _reserved,
        Append { Id.Span: var id } when id.StartsWith("/sharding/"u8) || id.StartsWith("/system/sharding/"u8) =>
            _reserved,
        _ => _writes,
    };

    private async Task<JournalResult> Upload(
        CommandLane lane, ReadOnlyMemory<byte> bytes, Func<long, JournalOperation> use, Writer? writer)
    {
        var (upload, count) = (0L, (bytes.Length + PartBytes - 1) / PartBytes);
        try
        {
            for (var at = 0; at < bytes.Length; at += PartBytes)
            {
                var part = bytes.Slice(at, Math.Min(PartBytes, bytes.Length - at));
                upload = Checked(await Step(new AddPart(upload, count, part)).ConfigureAwait(false)).Number;
            }

            return await Step(use(upload), writer).ConfigureAwait(false);
        }
        catch (RaftJournalException refusal) when (refusal.Problem == JournalProblem.Full && upload != 0)
        {
            // The parts would keep the journal full, and only a later command lets them expire.
            await Send(new DropUpload(upload)).ConfigureAwait(false);
            throw;
        }

        Task<JournalResult> Step(JournalOperation step, Writer? guarded = null) =>
            lane.Send(step.ToBytes(), group.Time.GetTimestamp(), guarded);
    }
}
