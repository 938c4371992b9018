using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>On a file server each file costs milliseconds, so a new writer and the rotation read few.</summary>
public sealed class NewWriterSpecs : HistoryBench
{
    private readonly RaftTable<int, int> _items;
    private long _now = 1000;

    public NewWriterSpecs()
    {
        _items = Deploy<int>();
        BackUp(_now);
        Run(files: 50);
    }

    [Fact]
    public void A_new_writer_reads_only_back_to_the_last_full_backup()
    {
        BackUp(++_now);
        Run(files: 5);

        var ends = Folder.EndsAt(_now * 1000);

        Assert.Equal((Index, false, 6), (ends[0].Index, ends.NeedsBackup, Folder.LogReads));
    }

    [Fact]
    public void It_notices_a_file_that_is_missing_since_then()
    {
        Folder.Bytes.Remove(Folder.Logs[20].Name);

        Assert.True(Folder.EndsAt(_now * 1000).NeedsBackup);
    }

    [Fact]
    public void It_asks_for_a_full_backup_if_the_last_one_is_too_far_back()
    {
        Run(files: 1000);

        var ends = Folder.EndsAt(_now * 1000);

        Assert.Equal((Index, true, 1000), (ends[0].Index, ends.NeedsBackup, Folder.LogReads));
        Assert.Empty(ends.Gaps);
    }

    [Fact]
    public void The_files_of_a_clock_that_was_ahead_do_not_pass_for_the_newest()
    {
        BackUp(_now + 86_400);
        Copy(_now + 86_390);
        Run(files: 5);
        BackUp(++_now);
        Run(files: 5);

        var ends = Folder.EndsAt(_now * 1000);

        Assert.Equal((Index, false), (ends[0].Index, ends.NeedsBackup));
    }

    [Fact]
    public void The_rotation_reads_only_the_files_that_it_may_delete()
    {
        BackUp(++_now);
        Run(files: 30);

        Folder.Trim(BackUp(++_now), keep: 2);

        Assert.Equal((50, 30), (Folder.LogReads, Folder.Logs.Count));
    }

    private void Run(int files)
    {
        for (var left = files; left > 0; left--)
        {
            DoAt(_now += 5, () => _items.Set(1, (int)Index));
            Copy(_now += 5);
        }
    }
}
