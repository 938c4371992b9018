using Raft.Actors.Machines;
using static Raft.Specs.Pure.Tables.Rows.WrongRow;

namespace Raft.Specs.Pure.Tables.Rows;

/// <summary>
/// A dropped table and its index are erased as ranges. The bench is the leader, and a second engine follows it. Both
/// have 20 rows in a file, of which some are large, and a few more in memory.
/// </summary>
public sealed class ErasedRangeSpecs : TableBench, IDisposable
{
    private readonly TempFolder _folder = TempFolder.InMemory();
    private TableEngine _follower = new OpenTables(_ => { }).Engine;
    private int _followed, _snapshots;

    private string FollowerFolder => Path.Combine(_folder, "follower");

    public void Dispose()
    {
        Engine.Disk.Dispose();
        _follower.Disk.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void The_log_has_no_erased_row_and_the_ranges_of_a_job_join()
    {
        Drop();
        var first = Log.Count;
        FinishChores();

        var results = Log.Skip(first).Select(entry => TableResult.Read(entry.Payload, entry.Index - 1)).ToList();
        Assert.All(results.SelectMany(one => one.Rows), row => Assert.Equal(TableHead.Meta, row.Table));
        Assert.Equal(2, Engine.Disk.Rows.View.Recent.Erased.Length);
        Assert.False(Stores("text"));
    }

    [Fact]
    public void Below_the_feature_level_each_row_is_deleted_and_the_state_is_the_same()
    {
        Drop();
        Engine.HasSafeDefaults = false;
        Request(TableRequestKind.Chore);
        Assert.Null(TableResult.Read(Log[^1].Payload, Index - 1).Erased);

        Engine.HasSafeDefaults = true;
        FinishChores();
        Snapshot(Engine);

        AssertErased(Engine);
    }

    [Fact]
    public void Snapshots_that_are_saved_lost_or_interrupted_at_any_step_give_the_same_rows()
    {
        Drop();
        for (var step = 0; Engine.HasChore(ClockMs); step++)
        {
            Chore();
            var changes = _follower.Disk.CaptureChanges(++_snapshots)!;
            if (step % 3 == 2)
                Crash(changes);
            else
            {
                Chore();
                (step % 3 == 0 ? changes.Discard : (Action)changes.Commit)();
            }

            Assert.Equal(RowsOf(Engine), RowsOf(_follower));
        }

        Snapshot(_follower);
        AssertErased(_follower);

        void Chore()
        {
            Request(TableRequestKind.Chore);
            Follow();
            Assert.Equal(RowsOf(Engine), RowsOf(_follower));
        }
    }

    [Fact]
    public void A_background_reader_keeps_the_rows_of_its_position()
    {
        Drop();
        var before = RowsOf(Engine);

        var seen = Engine.Disk.Rows.Read(view =>
        {
            FinishChores();
            Snapshot(Engine);
            return view.All().Select(row => row.Checksum).ToList();
        });

        Assert.Equal(before, seen);
    }

    [Theory]
    [InlineData(RowFault.OtherValue)]
    [InlineData(RowFault.OtherLargeValue)]
    [InlineData(RowFault.Missing)]
    public void A_wrong_row_of_the_leader_leaves_the_followers_sound(RowFault fault)
    {
        Drop(() => Plant(Engine, 7, fault));
        FinishChores();
        Follow();
        Snapshot(_follower);

        Assert.Equal(Engine.StateHash, _follower.StateHash);
        Assert.NotEqual(0UL, _follower.Disk.Rows.Head.Drift);
        Assert.NotEmpty(RowsOf(_follower));
        Assert.Throws<InvalidDataException>(() => RowsOf(Engine));
    }

    [Fact]
    public void Erased_bytes_count_towards_the_next_snapshot_so_that_no_commit_is_long()
    {
        Drop();
        Snapshot(Engine);
        FinishChores();

        Assert.InRange(Engine.Disk.UncommittedBytes, 4 * 3000, 4 * 3000 * 2);
    }

    [Theory]
    [InlineData(1 << 20, 0)]
    [InlineData(9 << 20, 2)]
    public void The_space_of_a_large_erasure_is_freed_after_its_last_step(long bytes, long endedAt)
    {
        var (space, state) = (new ErasedSpace(), TableState.Empty(Engine.Schema));
        var step = new TableResult(default, 0, default, default, [])
        {
            Erased = new(TableHead.Data, default, default, new(bytes, 0)),
        };

        space.Applied(step, state with { Position = 1, Jobs = [new(JobKind.EraseIndex, 1, "")] });
        space.Applied(step, state with { Position = 2 });

        Assert.Equal(endedAt, space.EndedAt);
    }

    /// <summary>Throws if they do not have the sum of the head.</summary>
    private static List<uint> RowsOf(TableEngine engine) =>
        engine.Disk.Rows.Read(view => view.All().Select(row => row.Checksum).ToList());

    private static void AssertErased(TableEngine engine)
    {
        using var file = engine.Disk.Rows.File!.OpenView();
        Assert.All(file.View<TableHead>().All(), row => Assert.Equal(TableHead.Meta, row.Table));
        Assert.Equal((0, 0UL), (file.Database.Number("SELECT count(*) FROM LargeData"), engine.Disk.Rows.Head.Drift));
    }

    /// <summary>Fills the table, and activates its drop.</summary>
    private void Drop(Action? before = null)
    {
        _follower.Disk.Open(FollowerFolder);
        var items = Deploy<Item>();
        Load(items, 20, key => new(key, key % 5 == 0 ? new string('t', 3000) : "text"));
        Follow();
        Snapshot(_follower);
        Do(() => Array.ForEach([3, 30, 31], key => items.Set(key, new(-key, "newer text"))));
        Do(() => items.Remove(4));
        Deploy(release => release.Drops("items"));
        Engine.Disk.Open(Path.Combine(_folder, "leader"));
        before?.Invoke();
        Snapshot(Engine);
        Activate();
        Follow();
    }

    private void Follow()
    {
        foreach (var entry in Log[_followed..])
            _follower.Apply(new(entry.Index, entry.Term, entry.ClockMs), entry.Payload);
        _followed = Log.Count;
    }

    private void Snapshot(TableEngine engine) => engine.Disk.CaptureChanges(++_snapshots)!.Commit();

    /// <summary>The follower stops after it has saved a snapshot, and before the commit.</summary>
    private void Crash(IStateChanges changes)
    {
        using var image = new MemoryStream();
        changes.WriteTo(image);
        image.Position = 0;
        _follower.Disk.Dispose();
        _follower = new OpenTables(_ => { }).Engine;
        _follower.Disk.Open(FollowerFolder);
        _follower.Load(disk => disk.Resume(image, _snapshots));
    }
}
