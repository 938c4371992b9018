using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Raft.Actors.Timing;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>
/// Speaks to the default plug-ins of an actor system as a persistent actor does, in real or virtual time.
/// </summary>
internal sealed class JournalProbe(ActorSystem system, string plugin = "")
{
    public ActorSystem System => system;

    public IActorRef Journal => Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(plugin);

    private IActorRef Snapshots => Akka.Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor("");

    public T Query<T>()
        where T : IReadJournal => system.ReadJournalFor<T>(Journal.Path.Name.Replace(".journal.", ".query.journal."));

    public Task<IImmutableList<T>> All<T>(Source<T, NotUsed> query) =>
        query.RunWith(Sink.Seq<T>(), system).WaitAsync(Wait.Limit);

    public Task<IImmutableList<EventEnvelope>> AllEvents(Offset? after = null) =>
        All(Query<ICurrentAllEventsQuery>().CurrentAllEvents(after ?? Offset.NoOffset()));

    /// <summary>
    /// One call with a write for each value; an <c>object[]</c> is atomic. Returns each event's outcome.
    /// </summary>
    public Task<List<object>> TryWrite(string id, long first, params object[] writes)
    {
        var next = first;
        var all = writes.Select(write => new AtomicWrite((write as object[] ?? [write])
            .Select(one => new Persistent(one, next++, id, writerGuid: "writer"))
            .ToImmutableList<IPersistentRepresentation>())).ToList();
        return Call(
            Journal, self => new WriteMessages(all, self, 1), got => got.Count > next - first ? got[1..] : null);
    }

    public async Task Write(string id, long first, params object[] writes) => Assert.All(
        await TryWrite(id, first, writes).ConfigureAwait(false),
        one => Assert.True(one is WriteMessageSuccess, $"{one}"));

    public Task<Replayed> Replay(string id, long from = 1, long to = long.MaxValue, long max = long.MaxValue) =>
        Call(Journal, self => new ReplayMessages(from, to, max, id, self), got => got[^1] switch
        {
            RecoverySuccess end => new Replayed(
                [.. got.OfType<ReplayedMessage>().Select(one => one.Persistent)], end.HighestSequenceNr),
            ReplayMessagesFailure failure => throw failure.Cause,
            _ => null,
        });

    public Task Delete(string id, long upTo) =>
        Call(Journal, self => new DeleteMessagesTo(id, upTo, self), got => (DeleteMessagesSuccess)got[0]);

    public Task<PersistenceHealthStatus[]> Health() => Call(Journal, _ => new CheckJournalHealth(default), got =>
        new[] { ((JournalHealthCheckResponse)got[0]).Result.Status });

    public Task<T> AskSnapshots<T>(object request)
        where T : class =>
            Call(Snapshots, _ => request, got => got[0] as T ?? throw new InvalidDataException($"{got[0]}"));

    public Task Save(string id, long number, object state, int day = 1) =>
        AskSnapshots<SaveSnapshotSuccess>(new SaveSnapshot(new SnapshotMetadata(id, number, Day(day)), state));

    public async Task<object?> Load(string id, SnapshotSelectionCriteria? criteria = null, long upTo = long.MaxValue) =>
        (await AskSnapshots<LoadSnapshotResult>(
            new LoadSnapshot(id, criteria ?? SnapshotSelectionCriteria.Latest, upTo))
            .ConfigureAwait(false)).Snapshot?.Snapshot;

    public static DateTime Day(int day) => new(2020, 1, day, 0, 0, 0, DateTimeKind.Utc);

    private Task<T> Call<T>(IActorRef target, Func<IActorRef, object> request, Func<List<object>, T?> result)
        where T : class
    {
        var done = SystemTime.Of(system).NewSource<T>();
        var collector = system.ActorOf(Props.Create<Collector<T>>(done, result));
        target.Tell(request(collector), collector);
        return done.Task.WaitAsync(Wait.Limit);
    }

    private sealed class Collector<T>(TaskCompletionSource<T> done, Func<List<object>, T?> result) : UntypedActor
    {
        private readonly List<object> _got = [];

        protected override void OnReceive(object message)
        {
            _got.Add(message);
            try
            {
                if (result(_got) is { } all)
                    done.SetResult(all);
            }
            catch (Exception failure)
            {
                done.SetException(failure);
            }
        }
    }
}

/// <summary>The result of a replay.</summary>
internal sealed record Replayed(List<IPersistentRepresentation> Events, long Highest)
{
    /// <summary>Such as "1:a 2:b /2".</summary>
    public string Text => string.Concat(Events.Select(one => $"{one.SequenceNr}:{one.Payload} ")) + $"/{Highest}";
}
