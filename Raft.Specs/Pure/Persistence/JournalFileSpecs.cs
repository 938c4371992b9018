using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using Raft.Persistence.Machine;
using Raft.Specs.Pure.Stores.KeyValue;
using static Raft.Persistence.Machine.JournalOperation;

namespace Raft.Specs.Pure.Persistence;

/// <summary>The journal for Akka.Persistence on its file: commits, crashes and damage.</summary>
public sealed class JournalFileSpecs : IDisposable
{
    // A higher number here makes SQLite take the file for read-only.
    private const int WriteVersionAt = 18;

    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly Random _random = new(1);
    private JournalMachine _machine = null!;
    private JournalModel _model = new();
    private long _index;

    public JournalFileSpecs() => Open();

    private string Place => Directory.GetFiles(_folder, "*.db").Single();

    public void Dispose()
    {
        _machine.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void Snapshots_that_fail_and_crashes_around_a_commit_lose_nothing()
    {
        for (var round = 0; round < 40; round++)
        {
            Write(_random.Next(1, 8));
            var changes = _machine.CaptureChanges(_index)!;
            Assert.Equal(0, _machine.UncommittedBytes);
            if (_random.Next(3) == 0)
            {
                if (_random.Next(2) == 0)
                    changes.Commit();
                Open();
                _machine.Resume(new MemoryStream(DurableStore.BytesOf(changes)), _index);
            }
            else
            {
                Write(_random.Next(8));
                _model.Check(_machine);
                (_random.Next(2) == 0 ? changes.Discard : (Action)changes.Commit)();
            }

            _model.Check(_machine);
        }
    }

    [Fact]
    public void A_view_keeps_its_position_through_later_commits()
    {
        Fill();
        Write(5);
        using var view = (IMachineView)_machine.Capture();
        var then = _model;

        Fill();

        using var copy = new JournalMachine();
        copy.Restore(new MemoryStream(DurableStore.BytesOf(view)));
        then.Check(copy);
    }

    [Fact]
    public void A_row_that_is_missing_in_any_table_is_found_by_the_full_check()
    {
        var sound = Closed();
        foreach (var table in JournalTables.Layout.Tables)
        {
            File.WriteAllBytes(Place, sound);
            File.Delete(SavedChecksums.PathOf(Place));
            using (var file = new Database(Place, 0, new DatabaseChecksums()))
                file.Run($"DELETE FROM {table} WHERE checksum = (SELECT max(checksum) FROM {table})");

            Assert.NotNull(DamagedFileException.In(Record.Exception(() => Open())));
        }
    }

    /// <summary>The bits are in bytes that are not 0: of all tables, and of SQLite's own data.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_flipped_bit_is_reported_as_damage_or_changes_no_response(bool isRunning)
    {
        var (sound, checksums, found) = (Closed(), SavedChecksums.Read(Place)!, 0);
        var places = Enumerable.Range(0, sound.Length).Where(at => sound[at] != 0).ToArray();
        _random.Shuffle(places);
        places = [.. Enumerable.Repeat(WriteVersionAt, 3), .. places[..SpecRun.NightlySize(50, 1500)]];
        foreach (var at in places)
        {
            _machine.Dispose();
            File.WriteAllBytes(Place, sound);
            checksums.Write(Place);
            var failure = Record.Exception(() =>
            {
                if (isRunning)
                    Resume();
                using (var file = File.OpenHandle(Place, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
                    RandomAccess.Write(file, [(byte)(sound[at] ^ (1 << _random.Next(8)))], at);
                if (!isRunning)
                    Resume();
                _model.Check(_machine);
                for (byte[]? from = []; from is not null;)
                    from = _machine.Scrub(from, 1500);
            });
            Assert.True(failure is null || DamagedFileException.In(failure) is not null, $"byte {at}: {failure}");
            found += failure is null ? 0 : 1;
        }

        Assert.InRange(found, places.Length / 2, places.Length);
    }

    private long Open()
    {
        _machine?.Dispose();
        return (_machine = new JournalMachine { Limits = JournalModel.Limits }).Open(_folder, 0);
    }

    // The node takes a file with another position for damaged.
    private void Resume() =>
        (Open() == _index ? _machine : throw DamagedFileException.Of(Place, "no state")).Resume(Stream.Null, _index);

    private byte[] Closed()
    {
        Write(1);                               // a file with only one commit would always get the full check
        _machine.CaptureChanges(_index)!.Commit();
        Fill();
        _machine.Dispose();
        return File.ReadAllBytes(Place);
    }

    /// <summary>Commits a state with rows in each table.</summary>
    private void Fill()
    {
        Write(30);
        var (id, after) = (JournalModel.Names[1], _model.Highest[1]);
        var events = Enumerable.Range(1, 9).Select(i => JournalEvent.Of(id, after + i, [id], "event"u8));
        Apply(JournalRequests.Command(
            new Append(id, after, after + 9, [.. events]), new DeleteEvents(id, after + 5), new AddPart(0, 2, id),
            new SaveSnapshot(id, after, 1, 0, id)));
        _machine.CaptureChanges(_index)!.Commit();
    }

    private void Write(int commands)
    {
        for (var i = 0; i < commands; i++)
            Apply(JournalRequests.Command(_random, _model));
    }

    private void Apply(ReadOnlyMemory<byte> command)
    {
        var context = new CommandContext(++_index, 1, _index * 20) { Level = JournalLives.Level };
        var lives = JournalLives.Of(context, ClusterConfiguration.Empty);
        _model = _model.After(context, lives, command, _machine.Apply(context, command));
    }
}
