using Microsoft.Data.Sqlite;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Persistence.Machine;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.InProcess.Runtime.Node;
using Raft.Specs.InProcess.Tables;
using Raft.Specs.Processes;
using Raft.Specs.Pure.Persistence;
using Shop.Counting;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// An operator copies the folder of a running node, lets it run on, stops it, and copies it again without deleting
/// anything. The node is the only voter, so no leader can hide a loss.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class CopiedTwiceSpecs
{
    private static readonly TimeSpan MaxWait = GroupHosts.MaxWait;

    private static readonly Dictionary<string, Use> Uses = new()
    {
        ["tables"] = new(
            UserTables.First,
            (client, number) => client.For<RaftMachine>().Send(new UserTables.Put(number, "ana", 3000)),
            async client => await client.For<RaftMachine>().Send(new UserTables.Put(0, "last")) - 1),
        ["store"] = new(
            () => new KeyValueMachine(),
            (client, number) => Execute(client, KeyValues.Put($"{number}", new string('v', 3000))),
            async client => Assert.IsType<KeyValueAnswer.Listed>(KeyValueCodec.DecodeAnswer(
                await Read(client, KeyValueCodec.Encode(new KeyValueQuery.List("", 1000, ""))))).Items.Count),
        ["machine"] = new(
            () => new Counter(),
            (client, _) => client.For<Counter>().Send(new Add(1)),
            client => client.For<Counter>().Send(new Add(0))),
        ["journal"] = new(
            () => new JournalMachine(),
            (client, number) => Execute(client, JournalRequests.Command(JournalMachineSpecs.Write([1], number - 1))),
            async client => JournalPage.Read(await Read(
                client, new JournalQuery(JournalRead.AllEvents, default, Interval.All).ToBytes())).Items.Count),
    };

    [UnixTheory]
    [InlineData("tables")]
    [InlineData("store")]
    [InlineData("machine")]
    [InlineData("journal")]
    public async Task The_copy_has_every_acknowledged_write_or_is_refused(string use)
    {
        for (var seed = 1; seed <= SpecRun.Size(4, 24); seed++)
        {
            await using var move = new Move(Uses[use], new Random(seed));
            await move.CopyWhileItRuns();
            await move.RunOn(replacesState: seed % 4 == 3);
            var hasFormerFile = await move.StopAndCopy(isKilled: seed % 2 == 0);

            // Only a database or a rollback journal that the node has deleted meanwhile may count as damage.
            var found = await move.CountInCopy();
            Assert.True(
                found == move.Written || (found is null && hasFormerFile),
                $"seed {seed}: the copy has {found} of {move.Written} writes. {move.Refusal}");
        }
    }

    /// <summary>A program such as <c>sqlite3</c> deletes the empty log of each database that it has read.</summary>
    [UnixTheory]
    [InlineData("tables", "*.db")]
    [InlineData("store", "*.db")]
    [InlineData("machine", "*.db")]
    [InlineData("journal", "*.db")]
    [InlineData("tables", "journal.db")]
    [InlineData("tables", "snapshots.db")]
    [InlineData("tables", "*-*.db")]
    public async Task It_is_the_same_if_another_program_opens_the_stopped_folder(string use, string databases)
    {
        for (var seed = 1; seed <= SpecRun.Size(2, 12); seed++)
        {
            await using var move = new Move(Uses[use], new Random(seed));
            await move.CopyWhileItRuns();
            await move.RunOn(replacesState: false);
            await move.StopAndOpen(databases);
            await move.StopAndCopy(isKilled: false);

            var found = await move.CountInCopy();
            Assert.True(found is null || found == move.Written, $"seed {seed}: it has {found} of {move.Written}");
            if (databases == "*.db")
                Assert.Contains("-wal is older than the last stop", move.Refusal);
        }
    }

    [UnixTheory]
    [InlineData("tables")]
    [InlineData("machine")]
    public async Task The_log_of_an_earlier_version_that_has_crashed_after_the_stop_is_used(string use)
    {
        await using var move = new Move(Uses[use], new Random(1));
        await move.RunOnAndKeepTheNotesOfAStop();
        await move.StopAndCopy(isKilled: true);

        Assert.Equal(move.Written, await move.CountInCopy());
    }

    [UnixTheory]
    [InlineData("tables")]
    [InlineData("store")]
    [InlineData("journal")]
    public async Task The_rollback_journal_of_an_earlier_copy_does_not_empty_the_state(string use)
    {
        await using var move = new Move(Uses[use], new Random(1));
        var state = await move.CopyWithJournalOfCreation();
        var whole = OpenFile.Read(state);

        Assert.Null(await move.CountInCopy());
        Assert.Contains("copy it again into an empty folder", move.Refusal);
        Assert.Equal(whole, OpenFile.Read(state));
    }

    private static async Task Execute(RaftClient client, ReadOnlyMemory<byte> command) =>
        Assert.IsType<CommandAnswer.Committed>(await client.Execute(command, MaxWait));

    private static async Task<ReadOnlyMemory<byte>> Read(RaftClient client, ReadOnlyMemory<byte> query) =>
        Assert.IsType<ReadAnswer.Value>(await client.Read(query, ReadConsistency.Linearizable, MaxWait)).Result;

    /// <summary>A kind of group: its state machine, its write with a number from 1, and the count of those.</summary>
    private sealed record Use(
        Func<IStateMachine> Machine, Func<RaftClient, int, Task> Write, Func<RaftClient, Task<long>> Count);

    private sealed class Move(Use use, Random random) : IAsyncDisposable
    {
        private const string OnDisk = "1KiB", InMemory = "64MiB";

        private readonly TempFolder _old = TempFolder.Create("old-volume"), _new = TempFolder.Create("new-volume");
        private GroupHosts? _host;
        private RaftGroup _group = null!;

        public int Written { get; private set; }

        public string? Refusal { get; private set; }

        /// <summary>The node goes on between two files, so they are of different moments.</summary>
        public async Task CopyWhileItRuns()
        {
            await Start(_old, OnDisk);
            await Work(random.Next(2, 20));
            foreach (var name in NamesIn(_old).OrderBy(_ => random.Next()))
            {
                if (TryRead(name) is { } bytes)
                    Paste(name, bytes);
                await Work(random.Next(2));
            }
        }

        /// <summary>The store deletes its file when its state returns to memory, and later creates another.</summary>
        public async Task RunOn(bool replacesState)
        {
            await Work(random.Next(2, 20));
            foreach (var memory in replacesState ? new[] { InMemory, OnDisk }.Take(random.Next(1, 3)) : [])
            {
                await Start(_old, memory);
                await Work(random.Next(10, 20));
            }
        }

        /// <summary>Leaves the files as a version does that knows no <see cref="ClosingNote"/>.</summary>
        public async Task RunOnAndKeepTheNotesOfAStop()
        {
            await Start(_old, OnDisk);
            await Work(5);
            await Stop();
            var notes = Directory.GetFiles(_old, $"*{ClosingNote.Ending}").ToDictionary(one => one, File.ReadAllBytes);
            Assert.Equal(2, notes.Count);
            await Start(_old, OnDisk);
            await Work(5);
            foreach (var (path, bytes) in notes)
                await File.WriteAllBytesAsync(path, bytes);
        }

        public async Task StopAndOpen(string databases)
        {
            await Stop();
            foreach (var file in Directory.GetFiles(_old, databases, SearchOption.AllDirectories))
            {
                using (var connection = new SqliteConnection($"{SqliteFile.ConnectionTo(file)};Pooling=False"))
                {
                    await connection.OpenAsync();
                    connection.Run("SELECT COUNT(*) FROM sqlite_master");
                }

                Assert.False(File.Exists(file + "-wal"));
            }
        }

        /// <summary>Returns whether the copy has a database or a rollback journal that the original has lost.</summary>
        public async Task<bool> StopAndCopy(bool isKilled)
        {
            if (!isKilled)
                await Stop();
            // A kill leaves the files of one moment, and two equal passes have found such a moment.
            List<(string Name, byte[]? Bytes)> files = [];
            await Wait.Until("the files rest", () =>
            {
                var before = files;
                files = [.. NamesIn(_old).Select(name => (name, TryRead(name)))];
                return files.Count == before.Count && files.Zip(before).All(pair => pair.First.Bytes is { } bytes
                    && pair.First.Name == pair.Second.Name && bytes.AsSpan().SequenceEqual(pair.Second.Bytes));
            });
            files.ForEach(file => Paste(file.Name, file.Bytes!));
            return NamesIn(_new).Except(files.Select(file => file.Name))
                .Any(name => Path.GetExtension(name) is ".db" or ".db-journal");
        }

        /// <summary>Returns the copy's database with the state, after a first pass that has met its creation.</summary>
        public async Task<string> CopyWithJournalOfCreation()
        {
            await Start(_old, OnDisk);
            for (var snapshots = 0; snapshots < 3; snapshots++)
            {
                await Work(3);
                Assert.IsType<CommandAnswer.Committed>(await _group.Client.TakeSnapshot(MaxWait));
            }

            await StopAndCopy(isKilled: false);
            var state = Assert.Single(Directory.GetFiles(_new, "*-*.db", SearchOption.AllDirectories));
            InterruptedCreationSpecs.LeaveJournal(state, "PRAGMA auto_vacuum = INCREMENTAL");
            return state;
        }

        /// <summary>Returns null if the node refuses to start.</summary>
        public async Task<long?> CountInCopy()
        {
            await Start(_new, OnDisk);
            var count = use.Count(_group.Client);
            await Task.WhenAny(count, _group.Stopped);
            Refusal = (_group.Stopped.Exception?.InnerException as RaftNodeFailedException)?.Message;
            return Refusal is null ? await count : null;
        }

        public async ValueTask DisposeAsync()
        {
            await Stop();
            _old.Dispose();
            _new.Dispose();
        }

        // .NET cannot read a file that is locked, and a lock has no content.
        private static List<string> NamesIn(string folder) =>
        [
            .. Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
                .Where(path => Path.GetExtension(path) != ".lock")
                .Select(path => Path.GetRelativePath(folder, path)).Order(StringComparer.Ordinal),
        ];

        private byte[]? TryRead(string name)
        {
            try
            {
                return OpenFile.Read(Path.Combine(_old, name));
            }
            catch (IOException)
            {
                return null;                    // the node has deleted it, or still writes it
            }
        }

        private void Paste(string name, byte[] bytes)
        {
            var target = new FileInfo(Path.Combine(_new, name));
            target.Directory!.Create();
            File.WriteAllBytes(target.FullName, bytes);
        }

        private async Task Work(int writes)
        {
            for (; writes > 0; writes--)
            {
                await use.Write(_group.Client, ++Written);
                if (random.Next(12) == 0)
                    Assert.IsType<CommandAnswer.Committed>(await _group.Client.TakeSnapshot(MaxWait));
            }
        }

        private async Task Start(string folder, string memory)
        {
            await Stop();
            _host = GroupHosts.Local($$"""
                raft { heartbeat-interval = 20ms, election-timeout { min = 50ms, max = 100ms } }
                raft.state-memory = {{memory}}
                raft.journal.connection-string = "Data Source={{folder}}/journal.db"
                raft.snapshots.connection-string = "Data Source={{folder}}/snapshots.db"
                """);
            _group = _host[0].Start("moved", use.Machine);
        }

        private async Task Stop()
        {
            if (_host is { } host)
                await host.DisposeAsync();
            _host = null;
        }
    }
}
