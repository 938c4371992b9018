using Raft.Actors.Backups;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Backups.Log;

/// <summary>Which member gives the entries of a log file, and when a full backup has to follow it.</summary>
public sealed class ShardCopySpecs
{
    private const long Old = 1, Restored = 2, Time = 5000;

    [Fact]
    public void A_member_that_has_just_got_a_snapshot_leaves_the_entries_to_another() => Assert.Equal(
        (10, 30, Time), Copy(new(Old, First: 25, Last: 30), null, new(Old, First: 5, Last: 30)));

    [Fact]
    public void A_member_that_is_behind_proves_no_time() => Assert.Equal(
        (10, 20, 0), Copy(new(Old, First: 25, Last: 30), new(Old, First: 5, Last: 20)));

    [Fact]
    public void A_member_without_new_entries_does_not_hide_a_gap_and_the_gap_is_as_short_as_it_can_be() => Assert.Equal(
        (19, 30, 0), Copy(new(Old, First: 1, Last: 10), new(Old, 25, 30), new(Old, 20, 30)));

    [Fact]
    public void A_member_from_before_a_restore_does_not_continue_the_old_history() => Assert.Equal(
        (14, 30, 0), Copy(new(Old, First: 1, Last: 20), new(Restored, First: 15, Last: 30)));

    [Fact]
    public void A_gap_and_a_new_history_of_any_shard_need_a_full_backup_that_is_not_older()
    {
        var ends = LogEnds.From([new(Old, 10), new(7, 10)], shards: 2);
        Assert.Empty(ends.Stored(new("set", 2, [new(0, Old, 8, 20), new(1, 7, 10, 10)])));
        Assert.False(ends.NeedsBackup);

        Assert.Single(ends.Stored(new("set", 2, [new(0, Old, 25, 30)])));
        ends.BackedUp([new(Old, 24), new(7, 10)]);
        Assert.Equal([0], ends.Gaps);
        Assert.Equal([default, new(7, 10)], ends.Safe);
        ends.BackedUp([new(Old, 25), new(7, 10)]);
        Assert.False(ends.NeedsBackup);

        Assert.Empty(ends.Stored(new("set", 2, [new(1, 8, 10, 12)])));
        Assert.Equal((true, 0), (ends.NeedsBackup, ends.Gaps.Count));
    }

    /// <summary>The backup has the entries up to 10, and the leader has confirmed 30.</summary>
    private static (long After, long Last, long ProvenMs) Copy(params Replica?[] members)
    {
        using var file = new MemoryStream();
        var names = members.Select((_, at) => new NodeId($"n{at}")).ToList();
        var copy = new ShardCopy(file, 0, new(Old, 10), names, new(Time, 30));
        while (copy.Next is var (member, request))
            copy.Receive(members[names.IndexOf(member)]?.Answer(request));
        var section = copy.Section!;
        Assert.Equal(section.Last - section.After, LogFile.EntriesOf(section, file).Count());
        return (section.After, section.Last, section.ProvenMs);
    }

    private sealed record Replica(long History, long First, long Last)
    {
        public LogPage Answer(ReadLog request)
        {
            var from = request.Stored!.Value.History == History ? Math.Max(First, request.From) : First;
            var entries = Enumerable.Range((int)from, (int)Math.Clamp(Last - from + 1, 0, 4))
                .Select(index => new LogEntry { Index = index, Term = 1, Kind = EntryKind.NoOp });
            return new(First, Last, Last, [.. entries]) { Applied = new(History, Last, 0, 0) };
        }
    }
}
