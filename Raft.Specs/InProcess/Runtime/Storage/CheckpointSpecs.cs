using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.TestKit.Xunit2;
using Microsoft.Data.Sqlite;
using Raft.Actors;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The journal runs its own checkpoints, and no failure or other connection loses an event.</summary>
public sealed class CheckpointSpecs() : TestKit(ConfigurationFactory.ParseString(
    "akka { loglevel = WARNING, stdout-loglevel = OFF }").WithFallback(RaftSettings.DefaultConfig()))
{
    private const int MiB = 1 << 20;

    // The limit for a busy machine.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    [Fact]
    public void The_commit_of_a_large_event_does_not_wait_for_the_checkpoint()
    {
        using var journal = new Journal(this);

        journal.Store(5 * MiB);
        Assert.True(journal.Table.NeedsCheckpoint);
        Assert.InRange(new FileInfo(journal.Place).Length, 0, MiB);
        journal.Table.Checkpoint();

        Assert.InRange(new FileInfo(journal.Place).Length, 5 * MiB, 6 * MiB);
        journal.Store(0);
        Assert.False(journal.Table.NeedsCheckpoint);
        journal.ExpectAllAfterPowerFailure();
    }

    [Fact]
    public void A_transaction_keeps_at_most_8_MiB_of_pages_in_memory()
    {
        using var journal = new Journal(this);

        journal.Table.Begin();
        journal.Table.Insert(new Persistent(new byte[10 * MiB], 1, "a"));

        Assert.InRange(new FileInfo(journal.Place + "-wal").Length, 2 * MiB, 3 * MiB);
    }

    [Theory]
    [InlineData(60_000, 1)]
    [InlineData(400_000, 4)]
    public void A_commit_writes_its_pages_together(int bytes, int calls)
    {
        using var journal = new Journal(this);
        var before = journal.Disk.Writes;

        journal.Store(bytes);

        Assert.Equal(calls, journal.Disk.Writes - before);
        journal.ExpectAllAfterPowerFailure();
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_commit_reports_each_failed_write() => WithEachFailingWrite((journal, fail) =>
    {
        journal.Store(100);
        fail();
        if (Record.Exception(() => journal.Store(400_000)) is { } failure)
            Assert.IsType<SqliteException>(failure);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_checkpoint_is_repeated_after_a_failed_write(bool hasReader) => WithEachFailingWrite((journal, fail) =>
    {
        journal.Store(60_000);
        // SQLite does not sync a checkpoint that a reader limits.
        using (var reader = DiskNode.Open(journal.Place))
        {
            reader.Run(hasReader ? "BEGIN; SELECT COUNT(*) FROM event_journal" : "SELECT 1");
            journal.Store(200_000);
            fail();
            journal.Table.Checkpoint();
        }

        journal.Disk.FailingWrite = null;
        journal.Table.Checkpoint();
        journal.Store(100);
    });

    [Fact]
    public void The_journal_reports_a_failed_checkpoint_and_continues()
    {
        using var journal = new Journal(this);
        var actor = Sys.ActorOf(Props.Create<SqliteJournal>(journal.Config).WithDispatcher("raft.journal-dispatcher"));
        Write(1);

        journal.Disk.LargestDatabase = MiB;
        EventFilter.Warning(contains: "its write-ahead log grows").ExpectOne(MaxWait, () =>
        {
            for (var number = 2; number <= 5; number++)
                Write(number);
        });

        Watch(actor);
        Sys.Stop(actor);
        ExpectTerminated(actor, MaxWait);

        void Write(int number)
        {
            var write = new AtomicWrite(new Persistent(new byte[2 * MiB], number, "a", sender: ActorRefs.Nobody));
            actor.Tell(new WriteMessages([write], TestActor, 1));
            ExpectMsg<WriteMessagesSuccessful>(MaxWait);
            ExpectMsg<WriteMessageSuccess>(MaxWait);
        }
    }

    [Fact]
    public void Two_connections_keep_what_the_other_one_has_committed()
    {
        using var journal = new Journal(this);
        using var other = journal.Open();
        var random = new Random(1);

        for (var step = 0; step < 60; step++)
        {
            var table = random.Next(2) == 0 ? journal.Table : other;
            journal.Store(step == 30 ? 10 * MiB : random.Next(200_000), table);
            if (random.Next(3) == 0)
                table.Checkpoint();
        }

        Assert.Equal(journal.Stored, Journal.Read(other));
        Assert.Equal(journal.Stored, Journal.Read(journal.Table));
    }

    /// <summary>Repeats some work until each write after its call of the action has failed once.</summary>
    private void WithEachFailingWrite(Action<Journal, Action> work)
    {
        for (var (write, hasFailed) = (1, true); hasFailed; write++)
        {
            using var journal = new Journal(this);
            var failing = 0;
            work(journal, () => journal.Disk.FailingWrite = failing = journal.Disk.Writes + write);
            hasFailed = journal.Disk.Writes >= failing;
            Assert.True(hasFailed || write > 3, "the work has hardly written");
            journal.ExpectAllAfterPowerFailure();
        }
    }

    private sealed class Journal : IDisposable
    {
        private readonly TempFolder _folder = TempFolder.Create("checkpoint");
        private readonly CheckpointSpecs _specs;
        private readonly Random _random = new(1);

        public Journal(CheckpointSpecs specs)
        {
            (_specs, Disk) = (specs, new FaultyDisk(_folder, seed: 1));
            Table = Open();
        }

        public FaultyDisk Disk { get; }

        public EventTable Table { get; private set; }

        /// <summary>The checksums of the committed events.</summary>
        public List<uint> Stored { get; } = [];

        public string Place => Path.Combine(_folder, "journal.db");

        public Config Config => ConfigurationFactory.ParseString(
            $"connection-string = \"Data Source={Place.Replace('\\', '/')};Vfs={FaultyDisk.Name}\"");

        public static List<uint> Read(EventTable table) =>
            [.. table.Read("a", 1, long.MaxValue, long.MaxValue).Select(e => ChecksumOf((byte[])e.Payload))];

        public EventTable Open() => new(_specs.Sys, Config);

        public void Store(int length, EventTable? table = null)
        {
            var bytes = new byte[length];
            _random.NextBytes(bytes);
            (table ??= Table).Begin();
            table.Insert(new Persistent(bytes, Stored.Count + 1, "a"));
            table.Commit();
            Stored.Add(ChecksumOf(bytes));
        }

        public void ExpectAllAfterPowerFailure()
        {
            (Disk.StepsLeft, Disk.FailingWrite) = (0, null);
            Table.Dispose();
            Disk.LosePower();
            Table = Open();
            Assert.Equal(Stored, Read(Table));
        }

        public void Dispose()
        {
            Table.Dispose();
            Disk.Dispose();
            _folder.Dispose();
        }

        private static uint ChecksumOf(byte[] bytes) => Raft.Actors.Protocol.Crc32C.Of(bytes);
    }
}
