using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using static Raft.Specs.InProcess.Persistence.JournalProbe;

namespace Raft.Specs.InProcess.Persistence;

public sealed class ContractOfOneNodeSpecs(JournalSystems systems) : JournalContract(systems)
{
    internal override Task<JournalProbe> Start(JournalSystems all) => Task.FromResult(all.Node());
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ContractOfAFollowerSpecs(JournalSystems systems) : JournalContract(systems)
{
    internal override async Task<JournalProbe> Start(JournalSystems all) => (await all.Group()).Follower;
}

[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ContractOfAClientSpecs(JournalSystems systems) : JournalContract(systems)
{
    internal override async Task<JournalProbe> Start(JournalSystems all) => (await all.Group()).Client;
}

/// <summary>A spec that fails here has misread the contract.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ContractOfSqlSpecs(JournalSystems systems) : JournalContract(systems)
{
    // Its current query does not cut its last page, so on a busy machine that page can have later events.
    internal override bool EndsExactly => false;

    internal override Task<JournalProbe> Start(JournalSystems all) =>
        Task.FromResult(all.Sql($"Data Source={all.NewPath()}"));
}

/// <summary>What Akka.Persistence expects of a journal, a snapshot store and a read journal.</summary>
public abstract class JournalContract(JournalSystems systems) : IClassFixture<JournalSystems>, IAsyncLifetime
{
    private readonly string _id = $"{Guid.NewGuid():n}", _other = $"{Guid.NewGuid():n}", _tag = $"{Guid.NewGuid():n}";

    internal virtual bool EndsExactly => true;

    private JournalProbe The => systems.Shared!;

    public async Task InitializeAsync() => systems.Shared ??= await Start(systems);

    public Task DisposeAsync() => Task.CompletedTask;

    [Theory]
    [InlineData(1, long.MaxValue, long.MaxValue, "1:a 2:b 3:c 4:d /4")]
    [InlineData(2, 3, long.MaxValue, "2:b 3:c /4")]
    [InlineData(2, 9, 1, "2:b /4")]
    [InlineData(1, 9, 0, "/4")]
    [InlineData(3, 2, 9, "/4")]
    public async Task A_replay_has_the_events_within_its_bounds(long from, long to, long max, string expected)
    {
        await The.Write(_id, 1, "a", Atomic("b", "c"), "d");

        Assert.Equal(expected, (await The.Replay(_id, from, to, max)).Text);
        Assert.Equal("/0", (await The.Replay(_other)).Text);
    }

    [Fact]
    public async Task Both_plugins_report_their_health()
    {
        await The.Write(_id, 1, "a");

        var store = await The.AskSnapshots<SnapshotStoreHealthCheckResponse>(new CheckSnapshotStoreHealth(default));

        Assert.Equal(PersistenceHealthStatus.Healthy, store.Result.Status);
        Assert.Equal([PersistenceHealthStatus.Healthy], await The.Health());
    }

    [Fact]
    public async Task A_call_can_have_many_writes_and_an_atomic_write_can_be_large()
    {
        object[] events = [.. Enumerable.Range(0, 2400).Select(i => new Note($"{i}".PadRight(1000)))];

        await The.Write(_id, 1, [.. events[..600], events[600..2000], .. events[2000..]]);

        Assert.Equal(events, (await The.Replay(_id)).Events.Select(one => one.Payload));
    }

    [Fact]
    public async Task A_recovery_waits_for_the_write_of_the_last_life()
    {
        var write = The.Write(_id, 1, "a", "b");

        Assert.Equal("1:a 2:b /2", (await The.Replay(_id)).Text);
        await write;
    }

    [Fact]
    public async Task A_rejection_covers_one_atomic_write_and_uses_up_its_numbers()
    {
        var outcomes = await The.TryWrite(_id, 1, "a", Atomic("b", Note.Bad), "d");

        Assert.Equal([2, 3], outcomes.OfType<WriteMessageRejected>().Select(one => one.Persistent.SequenceNr));
        Assert.Equal("1:a 4:d /4", (await The.Replay(_id)).Text);
    }

    [Fact]
    public async Task An_actor_goes_on_after_a_rejection_and_stops_after_a_failure()
    {
        var (actor, stale) = (Notebook.In(The.System, _id), Notebook.In(The.System, _id));
        await Say(stale, "?");

        await Say(actor, "a");
        Assert.Equal("rejected: a bad note", await Say(actor, Note.Bad));
        Assert.Equal("ac", await Say(actor, "c"));
        Assert.StartsWith("failed", await Say(stale, "x"));

        await stale.WatchAsync().WaitAsync(Wait.Limit);
        Assert.Equal("1:a 3:c /3", (await The.Replay(_id)).Text);
    }

    /// <summary>
    /// If Akka rejected it without the journal, the journal would not learn that its number is used up.
    /// </summary>
    [Fact]
    public async Task An_adapter_that_throws_is_a_failure() =>
        Assert.IsType<WriteMessageFailure>(Assert.Single(await The.TryWrite(_id, 1, new Words("a", null))));

    [Fact]
    public async Task A_delete_neither_lowers_nor_raises_the_highest_number()
    {
        await The.Write(_id, 1, Tag("a"), Tag("b"), Tag("c"));

        await The.Delete(_id, 1);
        Assert.Equal("2:b 3:c /3", (await The.Replay(_id)).Text);
        await The.Delete(_id, long.MaxValue);
        await The.Delete(_other, long.MaxValue);
        Assert.Equal(("/3", "/0"), ((await The.Replay(_id)).Text, (await The.Replay(_other)).Text));

        await The.Write(_id, 4, Tag("d"));
        Assert.Equal(("4:d /4", "d"), ((await The.Replay(_id)).Text, await Text(Tagged())));
    }

    [Fact]
    public async Task More_actors_than_permits_recover_from_their_snapshots_and_events()
    {
        var ids = Enumerable.Range(0, 60).Select(i => $"{_id}-{i}").ToList();
        await Task.WhenAll(ids.Select(id => The.Write(id, 1, "a", "b")));
        foreach (var id in ids)
            await The.Save(id, 1, id);

        var states = await Task.WhenAll(ids.Select(id => Say(Notebook.In(The.System, id), "?")));

        Assert.Equal(ids.Select(id => $"[{id}]b"), states);
    }

    [Fact]
    public async Task The_writes_of_a_process_are_answered_in_their_order()
    {
        using var inbox = Inbox.Create(The.System);

        foreach (var one in new[] { new Persistent(new byte[2 << 20], 1, _id), new Persistent("small", 1, _other) })
            The.Journal.Tell(new WriteMessages([new AtomicWrite(one)], inbox.Receiver, 1));

        foreach (var id in new[] { _id, _other })
        {
            Assert.IsType<WriteMessagesSuccessful>(await inbox.ReceiveAsync(Wait.Limit));
            Assert.Equal(id, ((WriteMessageSuccess)await inbox.ReceiveAsync(Wait.Limit)).Persistent.PersistenceId);
        }
    }

    [Fact]
    public async Task An_event_keeps_its_serializer_its_writer_its_time_and_its_tags()
    {
        var before = DateTime.UtcNow.AddMinutes(-1).Ticks;
        await The.Write(_id, 1, new Tagged(new Note("a"), new[] { _tag, "second" }));

        var (events, found) = ((await The.Replay(_id)).Events, Assert.Single(await The.All(Tagged())));

        Assert.Equal(new Note("a"), events[0].Payload);
        Assert.NotEmpty(events[0].WriterGuid);
        Assert.InRange(events[0].Timestamp, before, DateTime.UtcNow.AddMinutes(1).Ticks);
        Assert.Equal((_id, 1, events[0].Timestamp), (found.PersistenceId, found.SequenceNr, found.Timestamp));
        Assert.Equal([_tag, "second"], found.Tags.Order());
    }

    [Fact]
    public async Task An_adapter_tags_events_and_turns_one_into_none_or_several()
    {
        await The.Write(_id, 1, new Words("a b", _tag), new Words("", _tag), new Words("c", _tag));

        Assert.Equal("1:a 1:b 3:c /3", (await The.Replay(_id)).Text);
        Assert.Equal("abc", await Text(Tagged()));
    }

    [Fact]
    public async Task The_newest_snapshot_within_the_bounds_is_loaded_and_the_same_number_overwrites()
    {
        var large = System.Security.Cryptography.RandomNumberGenerator.GetBytes(5 << 20);
        foreach (var (number, state) in new (int, object)[] { (1, "a"), (2, large), (3, large), (2, "b") })
            await The.Save(_id, number, state, day: number);

        Assert.True(await The.Load(_id) is byte[] loaded && loaded.SequenceEqual(large));
        Assert.Equal("b", await The.Load(_id, new(2)));
        Assert.Equal("b", await The.Load(_id, upTo: 2));
        Assert.Equal("a", await The.Load(_id, new(9, Day(1))));
        Assert.Null(await The.Load(_id, new(9, Day(1).AddTicks(-1))));
        Assert.Null(await The.Load(_other));
    }

    [Fact]
    public async Task Snapshots_are_deleted_by_number_and_time()
    {
        for (var number = 1; number <= 5; number++)
            await The.Save(_id, number, $"{number}", day: number);

        Assert.Equal("5", await After(new DeleteSnapshot(new(_id, 5, Day(4)))));
        Assert.Equal("4", await After(new DeleteSnapshot(new(_id, 5, Day(5)))));
        Assert.Equal("3", await After(new DeleteSnapshot(new(_id, 4, DateTime.MinValue))));
        Assert.Equal("3", await After(new DeleteSnapshots(_id, new(3, Day(2)))));
        Assert.Null(await The.Load(_id, new(2)));
        Assert.Null(await After(new DeleteSnapshots(_id, SnapshotSelectionCriteria.Latest)));

        async Task<object?> After(object delete)
        {
            Assert.True(await The.AskSnapshots<object>(delete) is DeleteSnapshotSuccess or DeleteSnapshotsSuccess);
            return await The.Load(_id);
        }
    }

    [Fact]
    public async Task Current_queries_have_the_stored_order_and_begin_after_their_offset()
    {
        await The.Write(_id, 1, Tag("a"), "b");
        await The.Write(_other, 1, Tag("c"));
        await The.Write(_id, 3, Tag("d"));
        var (first, all) = ((await The.All(Tagged()))[0].Offset, The.Query<ICurrentAllEventsQuery>());

        Assert.Equal(("acd", "cd"), (await Text(Tagged()), await Text(Tagged(first))));
        Assert.Equal(("cd", "acd"), (await Text(Tagged(Offset.FromEnd(2))), await Text(Tagged(Offset.FromEnd(9)))));
        Assert.Equal("bcd", await Text(all.CurrentAllEvents(first)));
        Assert.Equal("bcd", await Text(all.CurrentAllEvents(Offset.FromEnd(3))));
        Assert.Equal(("abd", "b", ""), (await Text(OfId(0, 9)), await Text(OfId(2, 2)), await Text(OfId(4, 9))));
        Assert.Single(await The.All(The.Query<ICurrentPersistenceIdsQuery>().CurrentPersistenceIds()), _id);
    }

    [Fact]
    public async Task A_current_query_ends_where_the_journal_ended_and_needs_no_demand_for_that()
    {
        const int count = 1100;
        await The.Write(_id, 1, [.. Enumerable.Range(0, count).Select(_ => Tag("a"))]);
        var reader = new SlowReader();
        Tagged().RunWith(Sink.FromSubscriber(reader), The.System);

        await reader.Take(1);
        if (EndsExactly)
            await The.Write(_id, count + 1, Tag("later"));
        await reader.Take(count - 1);
        if (!EndsExactly)
            await reader.Request(1);

        await reader.Completed;
    }

    [Fact]
    public async Task Live_queries_have_the_old_items_and_then_the_new_ones()
    {
        await The.Write(_id, 1, Tag("a"), Tag("b"));
        var first = (await The.All(Tagged()))[0].Offset;
        var tagged = Follow(The.Query<IEventsByTagQuery>().EventsByTag(_tag, Offset.FromEnd(1)).Take(2));
        var all = Follow(The.Query<IAllEventsQuery>().AllEvents(first).Take(3));
        var own = Follow(The.Query<IEventsByPersistenceIdQuery>().EventsByPersistenceId(_id, 2, 3));
        var ids = The.Query<IPersistenceIdsQuery>().PersistenceIds().Where(id => id == _id || id == _other).Take(2)
            .RunWith(Sink.Queue<string>(), The.System);
        Assert.Equal(["b", "b", "b", _id], await Next(tagged, all, own, ids));

        await The.Write(_id, 3, "c");
        await The.Write(_other, 1, Tag("d"));

        Assert.Equal(["d", "c", "d", "c", "(end)", _other], await Next(tagged, all, all, own, own, ids));
    }

    internal abstract Task<JournalProbe> Start(JournalSystems all);

    private static object[] Atomic(params object[] events) => events;

    private static Task<string> Say(IActorRef actor, object message) => actor.Ask<string>(message, Wait.Limit);

    private static async Task<List<string>> Next(params ISinkQueue<string>[] queries)
    {
        List<string> items = [];
        foreach (var query in queries)
            items.Add((await query.PullAsync().WaitAsync(Wait.Limit)).GetOrElse("(end)"));
        return items;
    }

    private ISinkQueue<string> Follow(Source<EventEnvelope, Akka.NotUsed> query) =>
        query.Select(one => $"{one.Event}").RunWith(Sink.Queue<string>(), The.System);

    private Tagged Tag(string text) => new(text, new[] { _tag });

    private Source<EventEnvelope, Akka.NotUsed> Tagged(Offset? offset = null) =>
        The.Query<ICurrentEventsByTagQuery>().CurrentEventsByTag(_tag, offset ?? Offset.NoOffset());

    private Source<EventEnvelope, Akka.NotUsed> OfId(long from, long to) =>
        The.Query<ICurrentEventsByPersistenceIdQuery>().CurrentEventsByPersistenceId(_id, from, to);

    private async Task<string> Text(Source<EventEnvelope, Akka.NotUsed> query) =>
        string.Concat((await The.All(query)).Select(one => one.Event));
}
