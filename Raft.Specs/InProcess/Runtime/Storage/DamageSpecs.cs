using Raft.Specs.InProcess.Runtime.Node;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// A node finds a damaged or unusable file when it starts or writes. It repairs or names the file.
/// </summary>
public sealed class DamageSpecs : IAsyncLifetime
{
    private const string Needle = "a-value-that-stands-in-the-file-as-it-is";

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_flipped_bit_in_a_row_of_the_journal_is_reported_with_its_position()
    {
        await WriteAndStop();
        var last = long.Parse(_node.Rows("SELECT MAX(sequence_nr) FROM event_journal")[0]);
        DiskNode.FlipInRow(_node.Journal, "event_journal", last);

        _node.Start();

        var reason = await _node.ReasonOfEnd();
        Assert.Contains($"the journal of {DiskNode.PersistenceId} cannot be read after event {last - 1}", reason);
        Assert.Contains("damaged record", reason);
        Assert.Equal(last, long.Parse(_node.Rows("SELECT MAX(sequence_nr) FROM event_journal")[0]));
    }

    [Fact]
    public async Task A_missing_file_of_the_snapshots_is_reported_by_its_setting()
    {
        _node.Start("snapshots.connection-string = \"\"");

        Assert.StartsWith(
            $"the data of {DiskNode.PersistenceId} cannot be read: raft.snapshots.connection-string is empty",
            await _node.ReasonOfEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flipped_bit_in_the_file_of_the_journal_is_reported_with_its_position()
    {
        await WriteAndStop();
        DiskNode.FlipInFile(_node.Journal, Needle);

        _node.Start();

        var reason = await _node.ReasonOfEnd();
        Assert.Contains($"the journal of {DiskNode.PersistenceId} cannot be read after event", reason);
        Assert.Contains("damaged record", reason);
    }

    [Fact]
    public async Task A_flipped_bit_in_the_index_of_the_journal_does_not_hide_its_last_event()
    {
        await WriteAndStop();
        var page = _node.Rows("SELECT rootpage FROM sqlite_master WHERE name = 'sqlite_autoindex_event_journal_1'");
        var (bytes, start) = (File.ReadAllBytes(_node.Journal), (int.Parse(page[0]) - 1) * 8192);
        bytes[start + bytes.AsSpan(start).IndexOf("raft-disk"u8)] ^= 1;         // a page is filled from its end
        File.WriteAllBytes(_node.Journal, bytes);

        _node.Start();

        Assert.Contains($"{_node.Journal} is damaged: ", await _node.ReasonOfEnd());
    }

    [Fact]
    public async Task A_flipped_bit_in_the_write_ahead_log_stops_the_node_before_it_loses_a_write()
    {
        _node.Start();
        for (var i = 1; i <= 20; i++)
            await _node.Set("x", $"{i}");
        // the files as kill -9 leaves them
        var (journal, log) = (OpenFile.Read(_node.Journal), OpenFile.Read(_node.Journal + "-wal"));
        await _node.Stop();
        log[log.Length / 2] ^= 1;
        File.WriteAllBytes(_node.Journal, journal);
        File.WriteAllBytes(_node.Journal + "-wal", log);

        _node.Start();

        var reason = await _node.ReasonOfEnd();
        Assert.Contains($"{_node.Journal}-wal is damaged at byte", reason);
        Assert.Contains("add it again with an empty data folder", reason);
    }

    [Fact]
    public async Task A_flipped_bit_in_the_first_row_is_reported_too()
    {
        await WriteAndStop();
        DiskNode.FlipInRow(_node.Journal, "event_journal", 1);

        _node.Start();

        Assert.Contains("cannot be read after event 0: damaged record", await _node.ReasonOfEnd());
    }

    [Theory]
    [InlineData(Needle)]
    [InlineData("SQLite format")]
    [InlineData("created_at")]
    [InlineData(DiskNode.PersistenceId)]
    public async Task A_flipped_bit_in_the_file_of_the_snapshots_is_repaired_from_the_second_copy(string place)
    {
        await WriteAndStop(snapshot: true);
        _node.Rows("DELETE FROM event_journal WHERE sequence_nr = 1");
        DiskNode.FlipInFile(_node.Snapshots, place);

        _node.Start();

        Assert.Equal(Needle, await _node.Get("x"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(long.MaxValue)]
    public async Task A_missing_file_of_the_snapshots_is_repaired_from_the_second_copy(long deletedEvents)
    {
        await WriteAndStop(snapshot: true);
        _node.Rows($"""
            INSERT OR REPLACE INTO journal_metadata SELECT persistence_id, MAX(sequence_nr) FROM event_journal;
            DELETE FROM event_journal WHERE sequence_nr <= {deletedEvents}
            """);
        foreach (var ending in (string[])["", "-wal", "-shm"])
            File.Delete(_node.Snapshots + ending);

        for (var start = 0; start < 2; start++)
        {
            _node.Start();
            Assert.Equal(Needle, await _node.Get("x"));
            await _node.Stop();
        }
    }

    [Fact]
    public async Task A_damaged_snapshot_without_its_second_copy_is_reported()
    {
        await WriteAndStop(snapshot: true);
        DiskNode.FlipInFile(_node.Snapshots, Needle);
        DiskNode.FlipInFile(Path.Combine(_node.Snapshots + "-copies", DiskNode.PersistenceId + ".snapshot"), Needle);

        _node.Start();

        var reason = await _node.ReasonOfEnd();
        Assert.Contains($"the latest snapshot of {DiskNode.PersistenceId} cannot be read", reason);
        Assert.Contains("damaged record", reason);
    }

    [Fact]
    public async Task A_damaged_file_of_the_snapshots_stays_if_it_has_other_data_too()
    {
        await WriteAndStop(snapshot: true);
        _node.Rows("INSERT INTO snapshot VALUES ('an-order', 1, 0, '', x'00', 4)", _node.Snapshots);
        await WriteAndStop();
        DiskNode.FlipInFile(_node.Snapshots, "SQLite format");
        var damaged = File.ReadAllBytes(_node.Snapshots);

        _node.Start();

        Assert.Contains("not a database", await _node.ReasonOfEnd());
        Assert.Equal(damaged, OpenFile.Read(_node.Snapshots));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_file_that_has_lost_its_last_snapshots_is_repaired_from_the_second_copy(int lost)
    {
        const string OnDisk = "state-memory = 1KiB";
        _node.Start(OnDisk);
        await _node.Set("x", new string('a', 300_000));
        await _node.Snapshot();
        await _node.Stop();
        var older = File.ReadAllBytes(_node.Snapshots);
        _node.Start(OnDisk);
        for (var i = 1; i <= lost; i++)
        {
            await _node.Set("y", $"{i}");
            await _node.Snapshot();
        }

        await _node.Stop();
        File.WriteAllBytes(_node.Snapshots, older);     // as after damage to its write-ahead log

        for (var start = 0; start < 2; start++)
        {
            _node.Start(OnDisk);
            Assert.Equal($"{lost}", await _node.Get("y"));
            await _node.Stop();
        }
    }

    [Fact]
    public async Task Without_the_latest_snapshot_the_node_recovers_from_the_one_before()
    {
        _node.Start();
        await _node.Set("x", "1");
        await _node.Snapshot();
        await _node.Set("y", Needle);
        await _node.Snapshot();
        await _node.Set("z", "3");
        await _node.Stop();
        var latest = _node.Rows("SELECT MAX(sequence_nr) FROM snapshot", _node.Snapshots)[0];

        _node.Rows($"DELETE FROM snapshot WHERE sequence_nr = {latest}", _node.Snapshots);
        Directory.Delete(_node.Snapshots + "-copies", recursive: true);
        _node.Start();

        Assert.Equal("1", await _node.Get("x"));
        Assert.Equal(Needle, await _node.Get("y"));
        Assert.Equal("3", await _node.Get("z"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_older_snapshot_replaces_a_damaged_image_unless_its_log_is_damaged_too(bool isLogDamaged)
    {
        _node.Start();
        await _node.Set("large", new string('a', 300_000));
        await _node.Snapshot();
        await _node.Stop();
        var older = Assert.Single(_node.Images);
        await WriteAndStop(snapshot: true);
        var latest = _node.Images.Single(image => image != older);
        DiskNode.FlipInFile(latest, Needle);
        if (isLogDamaged)
            DiskNode.FlipInFile(_node.Journal, Needle);

        _node.Start();

        if (isLogDamaged)
            Assert.Contains($"{latest} is damaged: its checksum is wrong. No other voter", await _node.ReasonOfEnd());
        else
        {
            Assert.Equal(Needle, await _node.Get("x"));
            await _node.Snapshot();             // the node is writing one in the place of the damaged one
        }
    }

    [Fact]
    public async Task A_read_only_journal_stops_the_node()
    {
        await WriteAndStop();
        var rows = _node.Rows("SELECT COUNT(*) FROM event_journal")[0];

        _node.Start(journalOptions: ";Mode=ReadOnly");

        Assert.Contains("readonly", await _node.ReasonOfEnd());
        Assert.Equal(rows, _node.Rows("SELECT COUNT(*) FROM event_journal")[0]);
    }

    [Fact]
    public async Task A_locked_journal_stops_the_node_and_loses_nothing()
    {
        _node.Start(journalOptions: ";Default Timeout=1");
        await _node.Set("x", "1");
        using (var other = DiskNode.Open(_node.Journal))
        {
            using var begin = other.CreateCommand();
            begin.CommandText = "BEGIN IMMEDIATE";
            begin.ExecuteNonQuery();
            var write = _node.Group.Client.Execute(KeyValues.Put("x", "2"), TimeSpan.FromSeconds(2));

            Assert.Contains("database is locked", await _node.ReasonOfEnd());
            Assert.IsNotType<Raft.Actors.Protocol.CommandAnswer.Committed>(await write);
        }

        await _node.Stop();
        _node.Start();
        Assert.Equal("1", await _node.Get("x"));
    }

    [Fact]
    public async Task A_file_that_is_no_database_stops_the_node()
    {
        await WriteAndStop();
        File.WriteAllText(_node.Journal, new string('#', 8192));

        _node.Start();

        Assert.Contains($"the journal of {DiskNode.PersistenceId} cannot be read", await _node.ReasonOfEnd());
    }

    [Fact]
    public async Task A_full_disk_stops_the_node_and_no_acknowledged_write_is_lost()
    {
        _node.Start();
        await _node.Set("x", "1");
        await _node.Stop();
        _node.Rows("CREATE TRIGGER full BEFORE INSERT ON event_journal BEGIN SELECT RAISE(FAIL, 'disk full'); END");
        _node.Start();
        Assert.Contains("disk full", await _node.ReasonOfEnd());
        await _node.Stop();

        _node.Rows("DROP TRIGGER full");
        _node.Start();

        Assert.Equal("1", await _node.Get("x"));
    }

    private async Task WriteAndStop(bool snapshot = false)
    {
        _node.Start();
        await _node.Set("x", Needle);
        if (snapshot)
            await _node.Snapshot();
        await _node.Stop();
    }
}
