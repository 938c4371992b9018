using Raft.Actors.Backups;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>The backup has five entries. Then the group goes back to the second, within the same history.</summary>
public sealed class PutBackSpecs : HistoryBench
{
    private readonly LogCursor _stored;

    public PutBackSpecs()
    {
        var items = Deploy<int>();
        BackUp(0);
        while (Index < 5)
            DoAt(Index, () => items.Set(1, 1));
        Copy(6);
        Copy(7);
        _stored = Folder.EndsAt(1_000_000)[0];
    }

    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    [InlineData(9)]
    public void The_next_writer_proves_no_time_and_says_why_however_far_the_group_has_come(int last)
    {
        var copy = CopyFrom(_stored, Other(last), Stream.Null);

        Assert.Equal((null, false), (copy.Section, copy.IsComplete));
        Assert.Contains("put back to an earlier copy", copy.Refusals);
    }

    [Fact]
    public void It_goes_on_if_the_group_has_the_last_entry_of_the_backup() =>
        Assert.True(CopyFrom(_stored, Log, Stream.Null).IsComplete);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Files_of_both_logs_are_refused_as_they_come_from_a_target_that_the_writer_cannot_read(bool needsNoLog)
    {
        if (needsNoLog)
            BackUp(7);
        using var file = new MemoryStream();
        file.Write(LogFile.FirstLine);
        var copy = CopyFrom(new(_stored.History, 2), Other(4), file);
        new LogFile(MemoryFolder.Group, 0, [copy.Section!]).WriteList(file);
        Folder.Add(8000, LogFile.Extension, file.ToArray());

        Assert.Contains("different entries at position 4", Refusal(() => Folder.RollTo(Stored, RestorePoint.Latest)));
        Assert.Empty(Stored.Times);
    }

    [Fact]
    public void So_is_a_full_backup_of_the_second_log_before_it_has_any_log_file()
    {
        BackUp(7);
        var first = Folder.Backups[^1].Records[0];
        using var backup = MemoryFolder.BackupOf(
            first with { Snapshot = first.Snapshot with { Index = 4, ClockMs = Log[3].ClockMs + 1 } }, [0]);
        Folder.Add(8000, StoredBackup.Extension, MemoryFolder.BytesOf(backup));

        Assert.Contains("different entries at position 4", Refusal(() => Stored.IndexesAt(RestorePoint.Latest)));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(60, true)]
    public void If_the_first_log_begins_beyond_the_second_only_the_times_show_that_it_is_not_the_latest(
        long seconds, bool isPutBack)
    {
        Folder.Bytes.Clear();
        BackUp(7);
        Copy(8);
        var first = Folder.Backups[0].Records[0];
        using var backup = MemoryFolder.BackupOf(
            first with { Snapshot = first.Snapshot with { Index = 3 }, TakenMs = seconds * 1000 }, [0]);
        Folder.Add(seconds * 1000, StoredBackup.Extension, MemoryFolder.BytesOf(backup));

        if (isPutBack)
            Assert.Contains("Name position 3 or 5", Refusal(() => Stored.IndexesAt(RestorePoint.Latest)));
        else
            Assert.Equal([5], Stored.IndexesAt(RestorePoint.Latest));
        Assert.Equal([3], Stored.IndexesAt(new(Positions: [3])));
    }

    private static ShardCopy CopyFrom(LogCursor stored, List<LogEntry> log, Stream file)
    {
        var copy = new ShardCopy(file, 0, stored, [new("leader")], new(8000, log.Count));
        copy.Receive(new LogPage(1, log.Count, log.Count, [.. log.Skip((int)copy.Next!.Value.Request.From - 1)])
        {
            Applied = new(stored.History, log.Count, 0, 0),
        });
        return copy;
    }

    private List<LogEntry> Other(int last) =>
        [.. Log.Take(2), .. Enumerable.Range(3, last - 2).Select(index => Log[1] with { Index = index })];
}
