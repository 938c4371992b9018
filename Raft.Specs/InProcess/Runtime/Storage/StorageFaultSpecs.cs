using Akka.Actor;
using Akka.Persistence;
using Akka.TestKit.Xunit2;
using Raft.Actors;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// The real journal plug-in on a disk that fails: the power goes off in the middle of a write, processes are killed,
/// and writes and syncs fail. A seed decides everything.
/// </summary>
public sealed class StorageFaultSpecs() : TestKit(Akka.Configuration.ConfigurationFactory.ParseString(
    "akka { loglevel = OFF, stdout-loglevel = OFF }").WithFallback(RaftSettings.DefaultConfig()))
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void What_the_journal_answered_or_replayed_once_survives_every_failure_of_the_disk()
    {
        for (var seed = 1; seed <= SpecRun.Size(quick: 2, all: 40); seed++)
            Run(seed);
    }

    private void Run(int seed)
    {
        using var folder = TempFolder.Create("faulty");
        using var disk = new FaultyDisk(folder, seed);
        var node = new Node(this, disk, new Random(seed));
        for (var life = 1; life <= 6; life++)
            node.Live($"seed {seed}, life {life}");
    }

    /// <summary>A persistent actor that writes until its journal fails, and what it must find again.</summary>
    private sealed class Node(StorageFaultSpecs specs, FaultyDisk disk, Random random)
    {
        private readonly SortedDictionary<long, string> _events = [];
        private readonly List<(long Number, string Text)> _unanswered = [];
        private long _last;
        private long _deleted;
        private int _mostLetters;

        public void Live(string life)
        {
            var config = Akka.Configuration.ConfigurationFactory.ParseString(
                $"connection-string = \"Data Source={disk.Folder.WithSlashes()}/journal.db;Vfs={FaultyDisk.Name}\"");
            var journal = specs.Sys.ActorOf(
                Props.Create<SqliteJournal>(config).WithDispatcher("raft.journal-dispatcher"));
            Recover(journal, life);
            disk.FailingSyncs = random.Next(3) == 0 ? 0.05 : 0;
            disk.StepsLeft = random.Next(2) == 0 ? random.Next(1, 60) : null;
            disk.FailingWrite = random.Next(3) == 0 ? disk.Writes + random.Next(1, 60) : null;
            _mostLetters = random.Next(6) == 0 ? 150_000 : 9000;        // large events fill the write-ahead log
            for (var writes = random.Next(60); writes > 0 && Write(journal); writes--)
            {
                if (random.Next(10) == 0 && !Delete(journal))
                    break;
            }

            // A process that is killed closes nothing in order, but SQLite must not write after the power failed.
            var hasPower = disk.StepsLeft is null && random.Next(3) != 0;
            if (!hasPower)
                disk.StepsLeft = 0;
            specs.Watch(journal);
            specs.Sys.Stop(journal);
            specs.ExpectTerminated(journal, MaxWait);
            (disk.FailingSyncs, disk.FailingWrite) = (0, null);
            if (hasPower || random.Next(3) == 0)
                disk.Restart();
            else
                disk.LosePower();
        }

        private void Recover(IActorRef journal, string life)
        {
            journal.Tell(new ReplayMessages(1, long.MaxValue, long.MaxValue, "a", specs.TestActor));
            var found = new SortedDictionary<long, string>();
            IJournalResponse answer;
            while ((answer = specs.ExpectMsg<IJournalResponse>(MaxWait)) is ReplayedMessage replayed)
                found.Add(replayed.Persistent.SequenceNr, (string)replayed.Persistent.Payload);
            if (answer is ReplayMessagesFailure failed)
                Assert.Fail($"{life}: {failed.Cause.Message}");
            var highest = ((RecoverySuccess)answer).HighestSequenceNr;

            foreach (var (number, text) in _events)
                Assert.True(
                    found.TryGetValue(number, out var kept) ? kept == text : number <= _deleted,
                    $"{life}: event {number} is lost, found {found.Count}, highest {highest}");
            Assert.True(highest >= _last, $"{life}: the highest number was {_last}, and now it is {highest}");
            // The last write has no answer: the journal has all of it, or nothing.
            var more = found.Keys.Where(number => number > _last).ToList();
            Assert.True(
                more.Count == 0 || more.SequenceEqual(_unanswered.Select(e => e.Number)),
                $"{life}: found {string.Join(' ', more)} of {string.Join(' ', _unanswered.Select(e => e.Number))}");
            foreach (var (number, text) in found)
                _events[number] = text;         // the node has seen them, so they must stay
            _last = highest;
            _unanswered.Clear();
        }

        private bool Write(IActorRef journal)
        {
            for (var count = random.Next(1, 8); count > 0; count--)
                _unanswered.Add((
                    _last + _unanswered.Count + 1, random.GetString("abcdefgh", random.Next(1, _mostLetters))));
            IPersistentRepresentation[] events =
                [.. _unanswered.Select(e => new Persistent(e.Text, e.Number, "a", sender: specs.TestActor))];
            var write = new AtomicWrite(System.Collections.Immutable.ImmutableList.Create(events));
            journal.Tell(new WriteMessages([write], specs.TestActor, 1), specs.TestActor);
            var isStored = specs.ExpectMsg<IJournalResponse>(MaxWait) is WriteMessagesSuccessful;
            specs.ReceiveN(events.Length, MaxWait);
            if (!isStored)
                return false;
            foreach (var (number, text) in _unanswered)
                _events[number] = text;
            _last += _unanswered.Count;
            _unanswered.Clear();
            return true;
        }

        private bool Delete(IActorRef journal)
        {
            _deleted = Math.Max(_deleted, _last - random.Next(20));
            journal.Tell(new DeleteMessagesTo("a", _deleted, specs.TestActor), specs.TestActor);
            return specs.ExpectMsg<object>(MaxWait) is DeleteMessagesSuccess;
        }
    }
}
