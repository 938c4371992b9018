using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// The queries of the replicated journal:
/// <c>system.ReadJournalFor&lt;RaftReadJournal&gt;(RaftReadJournal.Identifier)</c>. Each query returns every item once,
/// in the stored order, and reads only as fast as its stream demands.
/// </summary>
/// <remarks>
/// A <c>Current</c> query ends where the journal ended when its stream started. It fails with a
/// <see cref="RaftJournalException"/> if no majority responds in time; a live query waits for one. An offset is
/// <see cref="NoOffset"/>, a <see cref="Sequence"/> after which the query begins, or <see cref="FromEnd"/>.
/// </remarks>
public sealed class RaftReadJournal : IPersistenceIdsQuery, ICurrentPersistenceIdsQuery, IEventsByPersistenceIdQuery,
    ICurrentEventsByPersistenceIdQuery, IEventsByTagQuery, ICurrentEventsByTagQuery, IAllEventsQuery,
    ICurrentAllEventsQuery
{
    /// <summary>The id of the plug-in.</summary>
    public const string Identifier = "akka.persistence.query.journal.raft";

    /// <summary>Many queries that wake together must leave room at the node for recoveries.</summary>
    private const int MostReads = 32;

    private readonly RaftPersistence _journal;
    private readonly Payloads _payloads;
    private readonly EventAdapters _adapters;
    private readonly ByteThrottle _liveReads, _currentReads;       // apart, because live ones wait through an outage
    private readonly ILoggingAdapter _log;

    internal RaftReadJournal(ExtendedActorSystem system, string plugin)
    {
        (_journal, _payloads) = (RaftPersistence.Get(system, plugin), new Payloads(system, plugin));
        _adapters = Akka.Persistence.Persistence.Instance.Apply(system).AdaptersFor(plugin);
        (_liveReads, _currentReads) = (new(MostReads, _journal.Client.Time), new(MostReads, _journal.Client.Time));
        _log = Logging.GetLogger(system, this);
    }

    /// <summary>Each id that has had an event and is not forgotten, in the order of their first events.</summary>
    public Source<string, NotUsed> PersistenceIds() => Ids(isLive: true);

    /// <inheritdoc cref="PersistenceIds"/>
    public Source<string, NotUsed> CurrentPersistenceIds() => Ids(isLive: false);

    /// <summary>
    /// The events of an actor between two numbers, including both. The stream completes at the upper number.
    /// </summary>
    public Source<EventEnvelope, NotUsed> EventsByPersistenceId(
        string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        OfId(persistenceId, Interval.Of(fromSequenceNr, toSequenceNr), isLive: true);

    /// <summary>The events of an actor between two numbers, including both.</summary>
    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(
        string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        OfId(persistenceId, Interval.Of(fromSequenceNr, toSequenceNr), isLive: false);

    /// <summary>The events with a tag, after an offset.</summary>
    /// <exception cref="ArgumentException">The offset is of another kind.</exception>
    public Source<EventEnvelope, NotUsed> EventsByTag(string tag, Offset? offset = null) =>
        After(offset, new(JournalRead.EventsOfTag, StoredName.Of(tag)), isLive: true);

    /// <inheritdoc cref="EventsByTag"/>
    public Source<EventEnvelope, NotUsed> CurrentEventsByTag(string tag, Offset? offset = null) =>
        After(offset, new(JournalRead.EventsOfTag, StoredName.Of(tag)), isLive: false);

    /// <summary>The events of all actors, after an offset.</summary>
    /// <exception cref="ArgumentException">The offset is of another kind.</exception>
    public Source<EventEnvelope, NotUsed> AllEvents(Offset? offset = null) =>
        After(offset, new(JournalRead.AllEvents), isLive: true);

    /// <inheritdoc cref="AllEvents"/>
    public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset? offset = null) =>
        After(offset, new(JournalRead.AllEvents), isLive: false);

    private Source<string, NotUsed> Ids(bool isLive) =>
        Stream<string>(new(JournalRead.Ids, default, Interval.All), 0, isLive, id => [StoredName.TextOf(id.Bytes)]);

    private Source<EventEnvelope, NotUsed> OfId(string id, Interval numbers, bool isLive) =>
        Stream(new(JournalRead.EventsOfId, StoredName.Of(id), numbers), 0, isLive, EnvelopesOf);

    private Source<EventEnvelope, NotUsed> After(Offset? offset, JournalQuery query, bool isLive)
    {
        var (after, lastCount) = offset switch
        {
            null or NoOffset => (0L, 0),
            Sequence known => (Math.Clamp(known.Value, 0, long.MaxValue - 1), 0),
            FromEnd last => (0L, last.Count),
            _ => throw new ArgumentException(
                $"This journal has no offsets of the type {offset.GetType().Name}. Use a Sequence", nameof(offset)),
        };
        return Stream(query with { Range = new(after + 1, long.MaxValue) }, lastCount, isLive, EnvelopesOf);
    }

    private Source<T, NotUsed> Stream<T>(
        JournalQuery query, int lastCount, bool isLive, Func<PageItem, IEnumerable<T>> elementsOf)
    {
        return Source.FromGraph(new PageSource<T>(Open, elementsOf));

        QueryCursor Open() => new(
            _journal.Journal, isLive ? _liveReads : _currentReads, query, lastCount,
            isLive ? _journal.Tail.Add(query.Topic) : null, _log);
    }

    private IEnumerable<EventEnvelope> EnvelopesOf(PageItem item)
    {
        var stored = EventBody.EventIn(item);
        var read = _payloads.Read(stored, StoredName.TextOf(stored.Id));
        var tags = Array.ConvertAll(stored.Tags, StoredName.TextOf);
        foreach (var one in _adapters.Get(read.Payload.GetType()).FromJournal(read.Payload, read.Manifest).Events)
            yield return new(
                Offset.Sequence(item.Number), read.PersistenceId, stored.Number, one, read.Timestamp, tags);
    }
}

/// <summary>Akka.Persistence.Query creates it.</summary>
internal sealed class RaftReadJournalProvider(ExtendedActorSystem system, Config config) : IReadJournalProvider
{
    public IReadJournal GetReadJournal() => new RaftReadJournal(system, config.GetString("write-plugin"));
}
