using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>The snapshot plug-in. Akka.Persistence creates it.</summary>
internal sealed class RaftSnapshotStore(Config config) : SnapshotStore
{
    private readonly RaftPersistence _journal = RaftPersistence.Get(Context.System, config.GetString("write-plugin"));
    private readonly Payloads _payloads = new((ExtendedActorSystem)Context.System, Context.Self.Path.Name);
    private readonly CallOrder _order = new(Actors.Timing.SystemTime.Of(Context.System));
    private SnapshotMetadata? _failed;

    private JournalClient Client => _journal.Journal;

    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(
        CancellationToken cancellationToken = default) => _journal.CheckHealth(cancellationToken);

    protected override async Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        var actor = Writers.Caller;
        var query = new JournalQuery(
            JournalRead.Snapshot, StoredName.Of(persistenceId), NumbersOf(criteria), TicksOf(criteria));
        var found = await _order
            .Run(persistenceId, _ => Client.Load(query, one => Client.Recover(one, cancellationToken)))
            .ConfigureAwait(false);
        _journal.Writers.Loaded(actor, persistenceId, RecoveryReads.From(query, found));
        return found is null ? null : new SelectedSnapshot(
            new SnapshotMetadata(persistenceId, found.Number, new DateTime(found.Ticks, DateTimeKind.Utc)),
            _payloads.Read(Payload.Read(found.Bytes)));
    }

    /// <remarks>
    /// Akka stops an actor whose write fails, but not one whose snapshot fails. After a restore that one would go on
    /// responding from events that are lost, so this stops it.
    /// </remarks>
    protected override async Task SaveAsync(
        SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var (actor, system) = (Writers.Caller, Context.System);
        var writer = _journal.Writers.Of(actor, metadata.PersistenceId);
        try
        {
            await _order.Run(metadata.PersistenceId, since => Client.Save(Serialize, since, writer))
                .ConfigureAwait(false);
        }
        catch (RaftJournalException stale) when (stale.IsOfLostHistory)
        {
            system.Log.Error(
                "The actor {0} stops, because its snapshot is refused: {1}", metadata.PersistenceId, stale.Message);
            system.Stop(actor);
            throw;
        }

        StoredSnapshot Serialize() => new(
            StoredName.Of(metadata.PersistenceId), metadata.SequenceNr, metadata.Timestamp.Ticks,
            _payloads.Write(snapshot).Write().Written);
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        using var caller = Writers.CalledBy(Sender);
        return base.AroundReceive(receive, message);
    }

    protected override bool ReceivePluginInternal(object message) =>
        (_failed = (message as SaveSnapshotFailure)?.Metadata) is not null;

    /// <remarks>
    /// After a failed save the base class shows it to <see cref="ReceivePluginInternal"/>, and deletes its number.
    /// A save is atomic here, so that could only hit a whole snapshot, which may be all that is left of its actor.
    /// </remarks>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        ReferenceEquals(metadata, Interlocked.Exchange(ref _failed, null))
            ? Task.CompletedTask
            : Delete(
                metadata.PersistenceId, Interval.Of(metadata.SequenceNr, metadata.SequenceNr),
                metadata.Timestamp == DateTime.MinValue ? Interval.All : new(0, metadata.Timestamp.Ticks));

    protected override Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        Delete(persistenceId, NumbersOf(criteria), TicksOf(criteria));

    private static Interval NumbersOf(SnapshotSelectionCriteria criteria) =>
        Interval.Of(criteria.MinSequenceNr, criteria.MaxSequenceNr);

    private static Interval TicksOf(SnapshotSelectionCriteria criteria) =>
        new(criteria.MinTimestamp?.Ticks ?? 0, criteria.MaxTimeStamp.Ticks);

    private Task<JournalResult> Delete(string id, Interval numbers, Interval ticks)
    {
        var writer = _journal.Writers.Of(Writers.Caller, id);
        return _order.Run(id, async since =>
        {
            var delete = new JournalOperation.DeleteSnapshots(StoredName.Of(id), numbers, ticks);
            var first = await Client.Run(delete, since, writer).ConfigureAwait(false);
            return await Client.Finish(first, next => delete with { Numbers = new(next, numbers.Most) }, writer)
                .ConfigureAwait(false);
        });
    }
}
