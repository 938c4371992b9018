using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Runtime.Node;
using Raft.Specs.InProcess.Runtime.Storage;

namespace Raft.Specs.InProcess.Groups.Offline;

/// <summary>A backup that is restored on a node that cannot take it, with real files.</summary>
public sealed class RestoreSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();
    private readonly DiskNode _other = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        await _other.DisposeAsync();
    }

    [Fact]
    public async Task A_refused_restore_does_not_change_the_data_of_the_node()
    {
        using var backup = await BackupOfOther(600_000);
        _node.Start();
        await _node.Set("x", new string('a', 600_000));
        await _node.Snapshot();
        await _node.Stop();

        await Assert.ThrowsAsync<InvalidDataException>(() => _node.Restore(backup));

        _node.Start();
        await _node.Set("y", "1");              // waits for the election
        Assert.Equal('a', (await _node.Get("x"))![0]);
    }

    [Fact]
    public async Task A_restore_into_an_unreadable_journal_is_not_reported_as_done()
    {
        using var backup = await BackupOfOther(10);
        await File.WriteAllTextAsync(_node.Journal, new string('?', 10_000));

        await Assert.ThrowsAsync<InvalidDataException>(() => _node.Restore(backup));
    }

    [Fact]
    public async Task A_restore_that_could_not_save_the_snapshot_leaves_an_empty_node_that_can_be_restored()
    {
        using var backup = await BackupOfOther(10);
        _node.Start();
        await _node.Set("x", "1");
        await _node.Snapshot();
        await _node.Stop();
        File.Delete(_node.Journal);
        Run("DELETE FROM snapshot");
        Run("CREATE TRIGGER full BEFORE INSERT ON snapshot BEGIN SELECT RAISE(FAIL, 'disk is full'); END");
        await Assert.ThrowsAnyAsync<Exception>(() => _node.Restore(backup));
        Run("DROP TRIGGER full");

        await _node.Restore(backup);

        for (var life = 1; life <= 3; life++)
        {
            _node.Start();
            await _node.Set("z", "1");          // waits for the election
            Assert.Equal(new string('b', 10), await _node.Get("x"));
            for (var n = 0; n < life; n++)
            {
                await _node.Set("y", $"{n}");
                await _node.Snapshot();
            }

            await _node.Stop();
        }

        void Run(string sql)
        {
            using var file = DiskNode.Open(_node.Snapshots);
            using var command = file.CreateCommand();
            command.CommandText = sql;
            command.ExecuteNonQuery();
        }
    }

    [Fact]
    public async Task A_skip_in_an_unreadable_journal_is_not_reported_as_done()
    {
        _node.Start();
        var set = await _node.Set("x", "1");
        await _node.Set("y", "2");
        await _node.Stop();
        var last = long.Parse(_node.Rows("SELECT MAX(sequence_nr) FROM event_journal")[0]);
        DiskNode.FlipInRow(_node.Journal, "event_journal", last);

        await Assert.ThrowsAsync<InvalidDataException>(() => _node.Skip(set.Index));
    }

    [Fact]
    public async Task A_replay_has_the_state_before_a_damaged_event()
    {
        _node.Start();
        await _node.Set("x", "1");
        await _node.Set("y", "2");
        await _node.Stop();
        var last = long.Parse(_node.Rows("SELECT MAX(sequence_nr) FROM event_journal")[0]);
        DiskNode.FlipInRow(_node.Journal, "event_journal", last);
        var machine = new KeyValueMachine();

        var report = await _node.Replay(machine);

        Assert.NotNull(report.Damage);
        Assert.Equal("1", KeyValues.ContentOf(machine)["x"]);
    }

    [Fact]
    public async Task A_damaged_part_of_the_image_is_found_in_a_stopped_node()
    {
        _node.Start();
        await _node.Set("x", new string('a', 600_000));
        await _node.Snapshot();
        await _node.Stop();
        var sound = await _node.Check();
        DiskNode.FlipInFile(Assert.Single(_node.Images), new string('a', 1000));

        var damaged = await _node.Check();

        Assert.Null(sound.Damage);
        Assert.NotNull(damaged.Damage);
    }

    private async Task<Backup> BackupOfOther(int size)
    {
        _other.Start();
        await _other.Set("x", new string('b', size));
        using var backup = await _other.Group.Client.Backup(DiskNode.MaxWait);
        var file = new MemoryStream();
        await backup.WriteTo(file);
        await _other.Stop();
        file.Position = 0;
        return Backup.Open(file);
    }
}
