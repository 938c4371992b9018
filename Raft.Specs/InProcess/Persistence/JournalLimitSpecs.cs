using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Raft.Persistence;
using Raft.Persistence.Machine;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>Large and unusual input for the replicated journal, on real threads.</summary>
public sealed class JournalLimitSpecs(JournalSystems systems) : IClassFixture<JournalSystems>
{
    private JournalProbe The => systems.Shared ??= systems.Node("raft.snapshot.every-entries = 20");

    [Fact]
    public async Task What_is_too_large_is_rejected_alone_with_its_reason()
    {
        var large = new byte[JournalLimits.EventBytes - 100];
        var longTag = new Tagged("x", new[] { new string('t', JournalLimits.NameBytes + 1) });

        var outcomes = await The.TryWrite(
            "large", 1, "a", new byte[4 << 20], longTag, Enumerable.Repeat<object>(large, 6).ToArray(), large, "b");

        Assert.Collection(
            outcomes.OfType<WriteMessageRejected>().Select(one => one.Cause.Message).Distinct(),
            reason => Assert.Equal("An event has 4194304 bytes; the limit is 3145728", reason),
            reason => Assert.Equal("A persistence id or a tag has 16385 bytes; the limit is 16384", reason),
            reason => Assert.Matches(@"An atomic write has \d+ or more bytes; the limit is 16777216", reason));
        Assert.Equal("1:a 10:System.Byte[] 11:b /11", (await The.Replay("large")).Text);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_largest_writes_and_the_largest_snapshot_pass_the_smallest_commands()
    {
        var the = systems.Node("raft.max-command-size = 64KiB");
        var (id, state) = (new string('i', JournalLimits.NameBytes), new byte[JournalLimits.SnapshotBytes - 20]);

        await the.Write(id, 1, [Enumerable.Repeat<object>(new byte[(2 << 20) - 17_000], 8).ToArray()]);
        await the.Write("many", 1, [Enumerable.Repeat<object>(new byte[1], JournalLimits.WriteItems).ToArray()]);
        await the.Save(id, 8, state);
        await the.Delete("many", JournalLimits.WriteItems - 1);

        Assert.Equal(state.Length, Assert.IsType<byte[]>(await the.Load(id)).Length);
        Assert.Equal(9, (await the.AllEvents()).Count);
    }

    [Fact]
    public async Task Ids_and_tags_are_any_text()
    {
        string[] texts = ["", "\0", "n", "n\0", "N", "n ", "%';--", "é", "e\u0301", "😀", "\ud83d", "\ud83e", "\ufffd"];
        foreach (var (i, text) in texts.Index())
            await The.Write(text, 1, new Tagged($"{i}", new[] { text }));
        await RaftPersistence.Get(The.System).Client.TakeSnapshot(Wait.Limit);

        foreach (var (i, text) in texts.Index())
        {
            var found = Assert.Single(await The.All(The.Query<RaftReadJournal>().CurrentEventsByTag(text)));
            Assert.Equal(
                (text, text, $"1:{i} /1"), (found.PersistenceId, found.Tags[0], (await The.Replay(text)).Text));
        }
    }

    [Fact]
    public async Task An_event_keeps_the_manifest_of_its_adapter_and_the_id_of_its_writer()
    {
        await The.Write("adapted", 1, new Words("a", "adapted"));

        var stored = Assert.Single((await The.Replay("adapted")).Events);

        Assert.Equal(("version 2", "writer"), (stored.Manifest, stored.WriterGuid));
        // Akka.Persistence.Sql runs no adapters in this query, so the contract's specs cannot ask for it.
        var found = await The.All(The.Query<RaftReadJournal>().CurrentEventsByPersistenceId("adapted", 1, 1));
        Assert.Equal("a", Assert.Single(found).Event);
    }

    [Fact]
    public async Task A_full_journal_refuses_writes_and_still_recovers_and_deletes()
    {
        var the = systems.Node("raft.max-state-size = 100KiB");
        await the.Write("a", 1, new byte[200_000]);

        var refused = Assert.IsType<WriteMessageFailure>(Assert.Single(await the.TryWrite("a", 2, "b")));
        await the.Save("a", 1, "the only snapshot");
        // Akka deletes the number of a snapshot that was not saved.
        await the.AskSnapshots<SaveSnapshotFailure>(new SaveSnapshot(new("a", 1, JournalProbe.Day(2)), Note.Bad));

        Assert.Equal(JournalProblem.Full, Assert.IsType<RaftJournalException>(refused.Cause).Problem);
        Assert.Equal([PersistenceHealthStatus.Degraded], await the.Health());
        Assert.Equal(("the only snapshot", 1), (await the.Load("a"), (await the.Replay("a")).Highest));
        await the.Delete("a", 1);
        await the.Write("a", 2, "b");
        Assert.Equal([PersistenceHealthStatus.Healthy], await the.Health());
    }

    [Fact]
    public async Task A_large_write_that_is_refused_halfway_takes_no_room()
    {
        var the = systems.Node("raft.max-state-size = 600KiB");

        var refused = Assert.IsType<WriteMessageFailure>(Assert.Single(await the.TryWrite("a", 1, new byte[2 << 20])));

        Assert.Equal(JournalProblem.Full, Assert.IsType<RaftJournalException>(refused.Cause).Problem);
        await the.Write("b", 1, "there is room");
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Snapshots_end_at_the_reserve_of_a_full_journal()
    {
        var (the, state) = (systems.Node("raft.max-state-size = 1KiB"), new byte[JournalLimits.ReserveBytes / 3]);
        await the.Save("a", 1, state);
        await the.Save("b", 1, state);

        var refused = await the.AskSnapshots<SaveSnapshotFailure>(
            new SaveSnapshot(new("c", 1, JournalProbe.Day(1)), new byte[state.Length + (2 << 20)]));

        Assert.Equal(JournalProblem.Full, Assert.IsType<RaftJournalException>(refused.Cause).Problem);
        await the.System.Terminate();
    }

    [Fact]
    public async Task Writes_are_serialized_only_while_there_is_room_for_them()
    {
        var (pending, prepared, stored) =
            (new ByteThrottle(100, TimeProvider.System), 0, new TaskCompletionSource<int>());

        var writes = Enumerable.Range(0, 9).Select(_ => pending.Use(() => (++prepared, 40), _ => stored.Task)).ToList();

        Assert.Equal((3, 120), (prepared, pending.Used));
        stored.SetResult(0);
        await Task.WhenAll(writes);
        Assert.Equal((9, 0), (prepared, pending.Used));
    }

    [Fact]
    public async Task A_recovery_fails_if_the_events_ahead_of_it_are_deleted()
    {
        await The.Write("hole", 1, [new Note("first"), .. Enumerable.Repeat(new byte[300_000], 5)]);
        var notes = (NoteSerializer)The.System.Serialization.FindSerializerFor(Note.Bad);
        notes.BeforeRead = () => DeleteElsewhere("hole", 5);

        var failure = await Record.ExceptionAsync(() => The.Replay("hole"));

        notes.BeforeRead = null;
        Assert.Equal(JournalProblem.StaleWriter, Assert.IsType<RaftJournalException>(failure).Problem);
    }

    [Fact]
    public async Task A_recovery_fails_if_its_id_begins_again_between_two_pages()
    {
        await The.Write("twice", 1, [new Note("first"), .. Enumerable.Repeat(new byte[300_000], 5)]);
        var notes = (NoteSerializer)The.System.Serialization.FindSerializerFor(Note.Bad);
        notes.BeforeRead = () => BeginAgain("twice");

        var failure = await Record.ExceptionAsync(() => The.Replay("twice"));

        notes.BeforeRead = null;
        Assert.Equal(JournalProblem.StaleWriter, Assert.IsType<RaftJournalException>(failure).Problem);
    }

    [Fact]
    public async Task A_query_without_demand_reads_no_further()
    {
        var reader = new SlowReader();
        await The.Write("slow", 1, [.. Enumerable.Repeat(new byte[300_000], 6)]);
        The.Query<RaftReadJournal>().EventsByPersistenceId("slow", 1, 6)
            .RunWith(Sink.FromSubscriber(reader), The.System);
        await reader.Take(1);
        await The.Replay("slow");

        await The.Delete("slow", 5);

        Assert.Equal([2, 6], (await reader.Take(2)).Select(one => one.SequenceNr));
    }

    [Fact]
    public async Task Queries_that_begin_during_writes_and_commits_have_each_event_once()
    {
        var (rounds, queries) = (SpecRun.Size(quick: 60, all: 400), The.Query<RaftReadJournal>());
        var live = new List<Task<System.Collections.Immutable.IImmutableList<EventEnvelope>>>();
        var tagged = new Tagged(new Note("x"), new[] { "busy" });
        for (var round = 1; round <= rounds; round++)
        {
            if (round % 10 == 1)
                live.Add(The.All(queries.EventsByTag("busy").Take(rounds * 10)));
            await Task.WhenAll(Enumerable.Range(0, 10).Select(id => The.Write($"busy-{id}", round, tagged)));
        }

        var stored = await The.All(queries.CurrentEventsByTag("busy"));

        Assert.All(await Task.WhenAll(live), seen => Assert.Equal(string.Concat(stored), string.Concat(seen)));
        var last = await The.All(queries.CurrentEventsByTag("busy", Offset.FromEnd(stored.Count - 5)));
        Assert.Equal(string.Concat(stored.Skip(5)), string.Concat(last));
    }

    // Not through the journal's actor, on whose thread the replay may run.
    private void BeginAgain(string id)
    {
        RaftPersistence.Get(The.System).Forget(id).Wait();
        var name = StoredName.Of(id);
        var events = Enumerable.Range(1, 6).Select(number => JournalEvent.Of(name, number, [], new byte[1]));
        RaftPersistence.Get(The.System).Journal.Run(new JournalOperation.Append(name, 0, 6, [.. events])).Wait();
    }

    private void DeleteElsewhere(string id, long upTo) =>
        RaftPersistence.Get(The.System).Journal.Run(new JournalOperation.DeleteEvents(StoredName.Of(id), upTo)).Wait();
}
