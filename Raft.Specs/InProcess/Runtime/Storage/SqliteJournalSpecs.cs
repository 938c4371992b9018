using Akka.Actor;
using Akka.Persistence;
using Akka.TestKit;
using Microsoft.Data.Sqlite;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// The journal plug-in: answered events are on the disk, and an error of one actor does not affect others.
/// </summary>
public sealed class SqliteJournalSpecs : StoragePluginSpecs
{
    [Fact]
    public void An_acknowledged_event_is_in_the_file_and_another_journal_reads_it()
    {
        var writer = Writer("a");
        var journal = Start<SqliteJournal>();

        writer.Write(journal, 1, "one", "two");
        writer.ExpectStored(1, 2);
        Assert.Equal(["a|1|one", "a|2|two"], Texts());

        Assert.Equal(["one", "two"], Writer("a").Replay(Start<SqliteJournal>(), 1));
        Assert.Equal(["two"], Writer("a").Replay(Start<SqliteJournal>(), 2));
    }

    [Fact]
    public void The_write_ahead_log_starts_again_when_it_has_4_MiB()
    {
        var (writer, journal) = (Writer("a"), Start<SqliteJournal>());

        for (var number = 1; number <= 10; number++)
        {
            writer.Write(journal, number, new string('x', 1 << 20));
            writer.ExpectStored(number);
        }

        Assert.InRange(new FileInfo(Place + "-wal").Length, 4 << 20, 6 << 20);
    }

    [Fact]
    public void Waiting_writes_become_one_transaction()
    {
        var journal = Start<SqliteJournal>();
        var first = Writer("first");
        first.Replay(journal, 1);
        var others = Enumerable.Range(0, 20).Select(i => Writer($"w{i}")).ToList();
        int before;
        using (var other = DiskNode.Open(Place))
        {
            new SqliteCommand("BEGIN IMMEDIATE", other).ExecuteNonQuery();
            before = WriteAheadFile.Commits(Place);
            // The first write waits for the lock. The others arrive in the mailbox during this time.
            first.Write(journal, 1, "-");
            foreach (var writer in others)
                writer.Write(journal, 1, "x");
        }

        first.ExpectStored(1);
        foreach (var writer in others)
            writer.ExpectStored(1);

        // One for the first write and one for the others. There is a third one if the first included some of them.
        Assert.InRange(WriteAheadFile.Commits(Place) - before, 1, 3);
        Assert.Equal(21, Texts().Count);
    }

    /// <summary>A node stops during its write, and starts again before the journal stores it.</summary>
    [Fact]
    public void A_replay_has_the_writes_that_were_requested_before_it()
    {
        var journal = Start<SqliteJournal>();
        var (stopped, next) = (Writer("a"), Writer("a"));
        var first = new FirstAnswer(Sys, () =>
        {
            stopped.Write(journal, 1, "x");
            journal.Tell(new ReplayMessages(1, long.MaxValue, long.MaxValue, "a", next.Probe));
        });

        journal.Tell(new ReplayMessages(1, 0, 0, "other", first));

        Assert.IsType<ReplayedMessage>(next.Probe.ExpectMsg<IJournalResponse>(MaxWait));
        stopped.ExpectStored(1);
    }

    [Fact]
    public void A_forgotten_actor_keeps_no_write_that_was_requested_before()
    {
        var journal = Start<SqliteJournal>();
        var stopped = Writer("a");
        var first = new FirstAnswer(Sys, () =>
        {
            stopped.Write(journal, 1, "x");
            journal.Tell(new SqliteJournal.ForgetActor("a"), TestActor);
        });

        journal.Tell(new ReplayMessages(1, 0, 0, "other", first));

        ExpectMsg<DeleteMessagesSuccess>(MaxWait);
        stopped.ExpectStored(1);
        Assert.Empty(Texts());
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_node_writes_while_others_read_a_long_journal()
    {
        var journal = Start<SqliteJournal>();
        var (first, second, writer) = (Writer("a"), Writer("b"), Writer("c"));
        foreach (var reader in new[] { first, second })
        {
            var events = Enumerable.Repeat(new string('x', 1000), 20_000).ToArray();
            reader.Write(journal, 1, events);
            reader.ExpectStored([.. Enumerable.Range(1, events.Length).Select(i => (long)i)]);
        }

        first.BeginReplay(journal);
        second.BeginReplay(journal);
        writer.Write(journal, 1, "-");

        writer.ExpectStored(1);
        // Both have events already, and neither has all of them.
        foreach (var reader in new[] { first, second })
        {
            reader.Probe.ExpectMsg<ReplayedMessage>(MaxWait);
            Assert.DoesNotContain(Waiting(reader.Probe), message => message is RecoverySuccess);
            Assert.Equal(20_000, reader.Probe.FishForMessage<RecoverySuccess>(_ => true, MaxWait).HighestSequenceNr);
        }

        static IEnumerable<object> Waiting(TestProbe probe)
        {
            for (var left = 100; left > 0 && probe.HasMessages; left--)
                yield return probe.ExpectMsg<IJournalResponse>(MaxWait);
        }
    }

    [Fact]
    public void A_duplicate_sequence_number_fails_only_that_actor()
    {
        var journal = Start<SqliteJournal>();
        var twin = Writer("a");
        var (late, other) = (Writer("a"), Writer("b"));
        twin.Write(journal, 1, "first");
        twin.ExpectStored(1);
        using (var lockHolder = DiskNode.Open(Place))
        {
            new SqliteCommand("BEGIN IMMEDIATE", lockHolder).ExecuteNonQuery();
            twin.Write(journal, 2, "-");
            late.Write(journal, 1, "second");
            other.Write(journal, 1, "other");
        }

        twin.ExpectStored(2);
        late.ExpectFailed("UNIQUE constraint failed");
        other.ExpectStored(1);
        Assert.Equal(["a|1|first", "a|2|-", "b|1|other"], Texts());
    }

    [Fact]
    public void The_highest_sequence_number_remains_after_the_events_are_deleted()
    {
        var journal = Start<SqliteJournal>();
        var writer = Writer("a");
        writer.Write(journal, 1, "1", "2", "3");
        writer.ExpectStored(1, 2, 3);

        writer.Delete(journal, 2);
        Assert.Equal(["a|3|3"], Texts());
        writer.Delete(journal, 3);
        Assert.Empty(Texts());

        Assert.Equal(3, Writer("a").Highest(Start<SqliteJournal>()));
        Assert.Equal(0, Writer("b").Highest(journal));
    }

    [Theory]
    [InlineData("", "raft.journal.connection-string is empty")]
    [InlineData("Data Source=/no/such/folder/events.db", "events.db cannot be opened")]
    [InlineData("Data Sourse=x", "raft.journal.connection-string")]
    public void An_invalid_file_is_reported_by_name_to_the_actor(string place, string reason)
    {
        var journal = Start<SqliteJournal>(place);
        var writer = Writer("a");

        journal.Tell(new ReplayMessages(1, long.MaxValue, long.MaxValue, "a", writer.Probe));

        Assert.Contains(reason, writer.Probe.ExpectMsg<ReplayMessagesFailure>(MaxWait).Cause.Message);
        writer.Write(journal, 1, "one");
        writer.ExpectFailed(reason);
    }

    [Theory]
    [InlineData("nfs4", true)]
    [InlineData("cifs", true)]
    [InlineData("fuse.sshfs", true)]
    [InlineData("ecryptfs", false)]
    [InlineData("fuseblk", false)]
    [InlineData("9p", false)]
    [InlineData(null, false)]
    public void Only_a_file_system_on_another_computer_is_refused(string? format, bool isRefused)
    {
        var section = Akka.Configuration.ConfigurationFactory.ParseString(
            $"connection-string = \"Data Source={Place.WithSlashes()}\"");
        var journal = Sys.ActorOf(Props.Create<SqliteJournal>(section, (Func<string, string?>)(_ => format)));
        var writer = Writer("a");

        writer.Write(journal, 1, "one");

        if (isRefused)
            writer.ExpectFailed("is on a network file system");
        else
            writer.ExpectStored(1);
        Assert.Equal(!isRefused, File.Exists(Place));
        Assert.NotNull(Disks.FormatBeside(Place));
    }

    [Fact]
    public void A_commit_waits_for_the_disk()
    {
        using var file = SqliteFile.Open(
            Akka.Configuration.ConfigurationFactory.ParseString(
                $"connection-string = \"Data Source={Place.WithSlashes()}\""),
            "raft.journal", one => one.Run("CREATE TABLE t (x)"));

        Assert.Equal("wal", new SqliteCommand("PRAGMA journal_mode", file).ExecuteScalar());
        Assert.Equal(2L, new SqliteCommand("PRAGMA synchronous", file).ExecuteScalar());        // FULL
    }

    private IReadOnlyList<string> Texts() => Rows(
        """
        SELECT persistence_id, sequence_nr, trim(CAST(payload AS TEXT), '"') FROM event_journal
        ORDER BY persistence_id, sequence_nr
        """);

    private PersistentProbe Writer(string persistenceId) => new(persistenceId, CreateTestProbe());

    /// <summary>
    /// Calls a method on the thread of the journal, so the journal handles none of its messages before it has all.
    /// </summary>
    private sealed class FirstAnswer(ActorSystem system, Action call) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "first";

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        protected override void TellInternal(object message, IActorRef sender) => call();
    }

    /// <summary>A probe that replaces a persistent actor.</summary>
    private sealed class PersistentProbe(string persistenceId, TestProbe probe)
    {
        public TestProbe Probe => probe;

        public void Write(IActorRef journal, long first, params string[] events)
        {
            var written = events.Select((e, i) => (IPersistentRepresentation)new Persistent(
                e, first + i, persistenceId, sender: probe)).ToList();
            var write = new AtomicWrite(System.Collections.Immutable.ImmutableList.CreateRange(written));
            journal.Tell(new WriteMessages([write], probe, 7), probe);
        }

        public void ExpectStored(params long[] numbers)
        {
            probe.ExpectMsg<WriteMessagesSuccessful>(MaxWait);
            foreach (var number in numbers)
            {
                var answer = probe.ExpectMsg<WriteMessageSuccess>(MaxWait);
                Assert.Equal((number, 7), (answer.Persistent.SequenceNr, answer.ActorInstanceId));
            }
        }

        public void ExpectFailed(string reason)
        {
            Assert.Equal(1, probe.ExpectMsg<WriteMessagesFailed>(MaxWait).WriteCount);
            Assert.Contains(reason, probe.ExpectMsg<WriteMessageFailure>(MaxWait).Cause.Message);
        }

        public void Delete(IActorRef journal, long to)
        {
            journal.Tell(new DeleteMessagesTo(persistenceId, to, probe), probe);
            probe.ExpectMsg(new DeleteMessagesSuccess(to), MaxWait);
        }

        public List<object> Replay(IActorRef journal, long from)
        {
            journal.Tell(new ReplayMessages(from, long.MaxValue, long.MaxValue, persistenceId, probe), probe);
            var events = new List<object>();
            while (probe.ExpectMsg<IJournalResponse>(MaxWait) is ReplayedMessage replayed)
                events.Add(replayed.Persistent.Payload);
            return events;
        }

        public void BeginReplay(IActorRef journal) =>
            journal.Tell(new ReplayMessages(1, long.MaxValue, long.MaxValue, persistenceId, probe), probe);

        public long Highest(IActorRef journal)
        {
            journal.Tell(new ReplayMessages(1, 0, 0, persistenceId, probe), probe);
            return probe.ExpectMsg<RecoverySuccess>(MaxWait).HighestSequenceNr;
        }
    }
}
