using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Raft.Persistence.Machine;
using static Raft.Persistence.Machine.JournalOperation;

namespace Raft.Persistence;

/// <summary>The journal plug-in. Akka.Persistence creates it, and names it after the path of its settings.</summary>
internal sealed class RaftJournal : AsyncWriteJournal
{
    private readonly RaftPersistence _journal = RaftPersistence.Get(Context.System, Context.Self.Path.Name);
    private readonly Payloads _payloads = new((ExtendedActorSystem)Context.System, Context.Self.Path.Name);
    private readonly AsyncLocal<RecoveryReads?> _recovery = new();

    private JournalClient Client => _journal.Journal;

    private CallOrder Order => Client.Order;

    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(
        CancellationToken cancellationToken = default) => _journal.CheckHealth(cancellationToken);

    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        var (actor, id) = (Writers.Caller, StoredName.Of(persistenceId));
        var recovery = _recovery.Value ?? new();
        var page = await Order.Run(persistenceId, _ => Client.Highest(id, recovery.KnownAt, cancellationToken))
            .ConfigureAwait(false);
        // A snapshot can be ahead of the events after a rejected write. If it is gone too, the id was forgotten.
        var isAhead = recovery.Loaded > page.End || (recovery.KnownAt > 0 && page.End == 0);
        if (page.IsOfLaterLife
            || (isAhead && await IsGone(id, recovery.Loaded, cancellationToken).ConfigureAwait(false)))
            throw new RaftJournalException(
                JournalProblem.StaleWriter,
                $"{persistenceId} was forgotten, or begun by another actor, during this recovery. It must begin again");
        recovery.Saw(page);
        _journal.Writers.Recovered(actor, persistenceId, recovery, page);
        return page.End;
    }

    public override async Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        var (id, reached, position) = (StoredName.Of(persistenceId), default(long?), 0L);
        var recovery = _recovery.Value ?? new();
        for (var next = max > 0 ? From(fromSequenceNr) : null; next is not null;)
        {
            var page = await next.ConfigureAwait(false);
            if (page.End < toSequenceNr
                || (reached is null ? await HasMissedSnapshot(page).ConfigureAwait(false) : page.DeletedTo > reached))
                throw new RaftJournalException(
                    JournalProblem.StaleWriter,
                    $"Another actor has deleted events of {persistenceId} during this recovery. It must begin again");
            (reached, position) = (page.Reached, page.Position);
            // The node reads the next page while this one is deserialized.
            next = reached < Math.Min(toSequenceNr, page.End) && page.Items.Count < max
                ? From(page.Reached + 1)
                : null;
            for (var i = 0; i < page.Items.Count && max > 0; i++, max--)
                recoveryCallback(_payloads.Read(EventBody.EventIn(page.Items[i]), persistenceId));
        }

        // Deleted events before the first page are usual: an actor may delete events without any snapshot.
        async Task<bool> HasMissedSnapshot(JournalPage first) =>
            first.DeletedTo >= fromSequenceNr && recovery.Newer is { } query
            && ((await Client.Read(query).ConfigureAwait(false)).Items.Count > 0
                || (recovery.Loaded > 0 && await IsGone(id, recovery.Loaded, default).ConfigureAwait(false)));

        // The first page shows all acknowledged deletes. A later one needs only a node that is as far as the page
        // before it. A node that is behind could still have an earlier life of the id.
        async Task<JournalPage> From(long number)
        {
            var query = new JournalQuery(JournalRead.EventsOfId, id, Interval.Of(number, toSequenceNr))
                .OfLifeAt(recovery.KnownAt);
            var near = reached is null ? null : await Client.Group.Peek(query).ConfigureAwait(false);
            return near is { IsImporting: false } && near.Position >= position
                ? near
                : await Client.Read(query).ConfigureAwait(false);
        }
    }

    /// <remarks>
    /// The base class reads the highest number and then the events in one asynchronous method, and names only the id
    /// to both. Two actors can have the same, so their recovery goes with the execution context.
    /// </remarks>
    protected override bool AroundReceive(Receive receive, object message)
    {
        using var caller = Writers.CalledBy(
            message is WriteMessages write && Sender.IsNobody() ? write.PersistentActor : Sender);
        if (message is not ReplayMessages replay)
            return base.AroundReceive(receive, message);
        _recovery.Value = _journal.Writers.Replays(Writers.Caller, replay.PersistenceId);
        try
        {
            return base.AroundReceive(receive, message);
        }
        finally
        {
            _recovery.Value = null;
        }
    }

    protected override Task<IImmutableList<Exception?>?> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken) =>
        messages.ToList() is [var first, ..] writes
            ? Order.Run(
                first.PersistenceId, new WriteCall(writes, Client, _payloads, WriterOf(first.PersistenceId)).Run)
            : Task.FromResult<IImmutableList<Exception?>?>(null);

    // The first step hides all events from the actor, so its next write need not wait for the others.
    protected override async Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellationToken)
    {
        var delete = new DeleteEvents(StoredName.Of(persistenceId), Math.Max(0, toSequenceNr));
        var writer = WriterOf(persistenceId);
        var first = await Order.Run(persistenceId, since => Client.Run(delete, since, writer)).ConfigureAwait(false);
        await Client.FinishDelete(delete.Id, first).ConfigureAwait(false);
    }

    private async Task<bool> IsGone(ReadOnlyMemory<byte> id, long snapshot, CancellationToken cancel) =>
        await Client.Recover(new(JournalRead.Snapshot, id, Interval.Of(snapshot, snapshot), Interval.All), cancel)
            .ConfigureAwait(false) is { Items.Count: 0 };

    private Writer? WriterOf(string id) => _journal.Writers.Of(Writers.Caller, id);
}
