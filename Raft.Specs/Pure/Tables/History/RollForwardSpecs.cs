using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Storage.State;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>A backup and its log give the state of any moment, or a refusal, and never another state.</summary>
public sealed class RollForwardSpecs : HistoryBench
{
    private readonly RaftTable<int, int> _items;
    private readonly long _start;

    public RollForwardSpecs()
    {
        _items = Deploy<int>();
        _start = Index;
        BackUp(100);
        Copy(100);
        Copy(110);
    }

    [Fact]
    public void A_time_has_the_commands_up_to_it_and_none_after_it()
    {
        Write(111, 115, 115, 119);
        Copy(120);

        Assert.Equal([0, 1, 1, 3, 4, 4], ((long[])[110, 111, 114, 115, 119, 120]).Select(at => IndexAt(at) - _start));
        using var tables = Folder.RollTo(Stored, RestorePoint.Latest);
        Assert.Equal(Engine.Disk.Rows.Head, tables.Head);
    }

    [Fact]
    public void A_time_after_the_last_file_or_before_the_first_is_refused_with_the_times_that_it_has()
    {
        Write(111);
        Folder.Bytes.Remove(Copy(120));

        Assert.Matches("ends before that time.* restore 1970.*01:50.000Z", Refusal(() => IndexAt(112)));
        Assert.Contains("begins after that time", Refusal(() => IndexAt(99)));
    }

    [Fact]
    public void A_missing_file_is_named_by_its_neighbour_and_a_later_backup_gets_past_it()
    {
        Write(111);
        Folder.Bytes.Remove(Copy(120));
        Write(121);
        var next = Copy(130);

        Assert.All(
            [RestorePoint.Latest, new(115_000), new(125_000)],
            point => Assert.Contains($"before {next}", Refusal(() => Stored.IndexesAt(point))));
        Assert.Contains(next, Refusal(() => HistoryCheck.Run(Stored.Shards[0], Folder.Files)));
        BackUp(131);
        Assert.Equal([Index], Stored.IndexesAt(RestorePoint.Latest));
    }

    [Fact]
    public void The_listed_times_after_a_gap_begin_after_the_backup()
    {
        Write(111);
        Folder.Bytes.Remove(Copy(120));
        Write(121, null);
        BackUp(123);
        Copy(125);
        Write(131);
        Copy(140);

        Assert.Equal((131_000, 140_000), Stored.Times[^1]);
        Assert.Equal(Index, IndexAt(131));
    }

    [Fact]
    public void A_damaged_last_file_does_not_make_the_one_before_it_the_latest()
    {
        Write(111);
        var last = Copy(120);
        Folder.Bytes[last] = Folder.Bytes[last][..^1];

        Assert.Contains($"{last} cannot be read", Refusal(() => Stored.IndexesAt(RestorePoint.Latest)));
        Assert.Equal(_start, IndexAt(110));
    }

    [Fact]
    public void The_empty_files_of_interrupted_uploads_hide_nothing()
    {
        Write(111);
        Copy(120);
        Folder.Add(130_000, LogFile.Extension, []);
        Folder.Add(130_000, StoredBackup.Extension, []);

        Assert.Equal([Index], Stored.IndexesAt(RestorePoint.Latest));
        Assert.Empty(Stored.Damaged);
    }

    [Fact]
    public void A_Unix_time_is_not_taken_for_a_position_that_is_still_to_come() =>
        Assert.Contains("write it as a date", Refusal(() => Stored.IndexesAt(new(Positions: [1_801_404_300]))));

    [Fact]
    public void A_file_that_lists_a_time_beyond_the_calendar_is_damaged()
    {
        using var file = new MemoryStream();
        file.Write(LogFile.FirstLine);
        new LogFile(MemoryFolder.Group, 0, [new(0, 1, 0, 0) { ProvenMs = long.MaxValue / 4 }]).WriteList(file);

        Assert.Contains("cannot be read", Refusal(() => LogFile.Read(file, "late")));
    }

    [Fact]
    public void Any_changed_bit_and_any_lost_end_of_a_log_file_is_refused()
    {
        Write(111, 112);
        var (name, random) = (Copy(120), new Random(1));
        var sound = Folder.Bytes[name];

        foreach (var at in Enumerable.Range(0, sound.Length))
        {
            var flipped = sound.ToArray();
            flipped[at] ^= (byte)(1 << random.Next(8));
            foreach (var bytes in (byte[][])[flipped, sound[..Math.Max(1, at)]])
            {
                Folder.Bytes[name] = bytes;
                Assert.Contains(name, Refusal(() => Folder.RollTo(Stored, RestorePoint.Latest)));
            }
        }
    }

    [Fact]
    public void A_command_without_a_time_is_neither_in_nor_out()
    {
        Write(111, null, 115);
        Copy(120);

        Assert.Contains($"from {_start + 1} to {_start + 2}", Refusal(() => IndexAt(113)));
        Assert.Equal(_start + 3, IndexAt(115));
    }

    [Fact]
    public void The_log_of_another_history_does_not_continue_a_backup()
    {
        HistoryId = 2;
        Write(111);
        Copy(120);

        Assert.Equal([_start], Folder.Histories[0].IndexesAt(RestorePoint.Latest));
        Assert.Contains("no full backup", Refusal(() => Folder.Histories[1].IndexesAt(RestorePoint.Latest)));
    }

    [Fact]
    public void Other_rows_than_the_node_had_are_refused_unless_a_later_file_confirms_them()
    {
        Write(111);
        var odd = Copy(120, hash: 7);
        Assert.Contains(odd, Refusal(() => Folder.RollTo(Stored, RestorePoint.Latest)));

        Write(121);
        Copy(130);

        Folder.RollTo(Stored, RestorePoint.Latest).Dispose();
    }

    [Fact]
    public void A_leader_with_a_wrong_row_does_not_spoil_the_log_of_a_node_that_has_believed_it()
    {
        Write(111, 112);
        var (rows, sound) = (Engine.Disk.Rows, Engine.Disk.Rows.Head);
        rows.Replace(rows.View.From(Row.Key(TableHead.Data)).Last().With(new byte[] { 1, 1, 48, 1, 55 }));
        rows.Head = sound;
        DoAt(113, () => _items.Set((int)_start + 2, 2));
        Copy(120);

        using var tables = Folder.RollTo(Stored, RestorePoint.Latest);

        Assert.Equal(Engine.StateHash, tables.Head.StateHash);
        Assert.NotEqual(0UL, tables.Head.Drift);
    }

    [Fact]
    public void Verifying_proves_that_each_backup_leads_to_the_next()
    {
        Write(111);
        BackUp(112);
        Copy(120);
        Assert.Single(HistoryCheck.Run(Stored.Shards[0], Folder.Files));

        Write(121);
        Copy(130);
        Engine.Disk.Rows.Put(Row.Key(TableHead.Receipts, new byte[1]).With(default));
        var next = BackUp(131);

        Assert.Contains($"than {next} has", Refusal(() => HistoryCheck.Run(Stored.Shards[0], Folder.Files)));
    }

    [Fact]
    public void The_clock_of_the_cluster_is_that_of_the_last_entry_so_that_timers_fire_on_time()
    {
        ClockMs = 86_400_000;
        Write(111);
        Copy(120);

        using var tables = Folder.RollTo(Stored, RestorePoint.Latest);
        using var backup = tables.Save(new MemoryStream(), null).Checked();

        var node = new Applier(new OpenTables(release => release.Has<int, int>()));
        node.Restore(backup.Image, backup.Configuration);
        Assert.Equal((ClockMs, ClockMs, Index), (node.ClockMs, backup.Snapshot.Snapshot.ClockMs, backup.Index));
    }

    [Fact]
    public void Rotation_deletes_only_the_log_before_the_oldest_backup_that_stays()
    {
        Write(111);
        Copy(120);
        Write(121);
        var kept = BackUp(122);
        Write(123);
        var (across, idle) = (Copy(130), Copy(140));

        Folder.Trim(BackUp(141), keep: 2);

        Assert.Equal([kept, across, idle], Folder.Bytes.Keys.SkipLast(1));
    }

    [Fact]
    public void Rotation_keeps_a_file_with_later_entries_whatever_its_name_and_one_that_only_proves_a_time()
    {
        var idle = Copy(120);
        Write(121);
        var early = Copy(50);

        Folder.Trim(BackUp(130), keep: 2);

        Assert.Empty(((string[])[idle, early]).Except(Folder.Bytes.Keys));
    }

    private void Write(params long?[] times)
    {
        foreach (var time in times)
            DoAt(time, () => _items.Set((int)Index, 1));
    }
}
