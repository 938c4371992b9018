using Raft.Actors.Machines;
using Raft.Actors.Storage.State;
using static Raft.Specs.Pure.Tables.Rows.WrongRow;

namespace Raft.Specs.Pure.Tables.Rows;

/// <summary>
/// A result says what it replaces. The bench is the leader, and a second engine follows it. Both have their rows in a
/// file, with keys from 1 to 50.
/// </summary>
public sealed class FormerRowSpecs : TableBench, IDisposable
{
    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly TableEngine _follower = NewFollower();
    private readonly RaftTable<int, Item> _items;
    private int _followed, _snapshots;

    public FormerRowSpecs()
    {
        _items = Deploy<Item>();
        Engine.Disk.Open(Path.Combine(_folder, "leader"));
        _follower.Disk.Open(Path.Combine(_folder, "follower"));
        Load(_items, 50, key => new(key, "old"));
        Follow();
        Snapshot(Engine);
        Snapshot(_follower);
    }

    public void Dispose()
    {
        Engine.Disk.Dispose();
        _follower.Disk.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_the_old_format_makes_a_follower_read_the_rows_that_it_replaces(bool isNew)
    {
        HasFormerRows = isNew;
        Do(() => _items.Set(7, new(70, "new")));
        Do(() => _items.Set(70, new(7, "added")));
        foreach (var file in Directory.GetFiles(Path.Combine(_folder, "follower"), "*.db"))
        {
            using var bytes = new FileStream(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            bytes.Write(new byte[bytes.Length]);
        }

        Assert.Equal(isNew, Record.Exception(Follow) is null);
        Assert.Equal(isNew, Engine.StateHash == _follower.StateHash);
    }

    [Fact]
    public void Both_formats_and_any_times_of_snapshots_give_the_same_rows_and_the_same_hash()
    {
        var random = new Random(1);
        for (var round = 0; round < 300; round++)
        {
            HasFormerRows = random.Next(4) > 0;
            var changes = Enumerable.Range(0, 3).Select(_ => (Key: random.Next(45, 55), Kind: random.Next(5))).ToList();
            Do(() => changes.ForEach(one => Change(one.Key, one.Kind)));
            Follow();
            if (random.Next(8) == 0)
            {
                var some = (random.Next(2) == 0 ? Engine : _follower).Disk.CaptureChanges(++_snapshots)!;
                Do(() => Change(50, random.Next(5)));
                Follow();
                (random.Next(2) == 0 ? some.Commit : (Action)some.Discard)();
            }

            Assert.Equal(Engine.StateHash, _follower.StateHash);
        }

        Assert.Equal(RowsOf(Engine), RowsOf(_follower));

        void Change(int key, int kind)
        {
            if (kind < 2)
                _items.Remove(key);
            else
                _items.Set(key, new(kind, new string('x', kind == 2 ? 3000 : kind)));
        }
    }

    [Theory]
    [InlineData(7, RowFault.OtherValue, false)]
    [InlineData(7, RowFault.OtherValue, true)]
    [InlineData(7, RowFault.OtherLargeValue, false)]
    [InlineData(7, RowFault.Missing, false)]
    [InlineData(7, RowFault.Missing, true)]
    [InlineData(51, RowFault.OtherValue, false)]
    [InlineData(51, RowFault.OtherValue, true)]
    public void A_follower_notices_a_wrong_row_when_its_snapshot_replaces_that(
        int key, RowFault fault, bool removes)
    {
        Plant(_follower, key, fault);
        Do(() => _items.Set(key, new(key, "new")));
        if (removes)
            Do(() => _items.Remove(key));
        Follow();

        Snapshot(Engine);
        Snapshot(_follower);

        Assert.NotEqual(0UL, _follower.Disk.Rows.HeadOnDisk.Drift);
        Assert.Throws<InvalidDataException>(() => RowsOf(_follower));
        Assert.Equal(_follower.Disk.Rows.Head, _follower.Disk.Rows.HeadOnDisk);
        Assert.Equal(RowsOf(Engine), Values(_follower.Disk.Rows.View.From(Row.Key(TableHead.Data))));
    }

    /// <summary>New rows share a statement.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(51)]
    [InlineData(70)]
    [InlineData(150)]
    public void A_follower_notices_a_row_too_many_among_many_new_ones(int planted)
    {
        if (planted > 0)
            Plant(_follower, planted, RowFault.OtherValue);
        Do(() => Enumerable.Range(51, 100).ToList().ForEach(key => _items.Set(key, new(key, "new"))));
        Follow();

        Snapshot(Engine);
        Snapshot(_follower);

        Assert.Equal(planted > 0, _follower.Disk.Rows.HeadOnDisk.Drift != 0);
        Assert.Equal(150, RowsOf(Engine).Count);
        Assert.Equal(RowsOf(Engine), Values(_follower.Disk.Rows.View.From(Row.Key(TableHead.Data))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_leader_with_a_wrong_row_leaves_its_followers_sound(bool isOnTheirDisk)
    {
        if (!isOnTheirDisk)
        {
            Do(() => _items.Set(7, new(7, "recent")));
            Snapshot(Engine);
        }

        Plant(Engine, 7, RowFault.OtherValue);
        Do(() => _items.Set(7, new(7, "new")));
        Follow();

        Snapshot(Engine);
        Snapshot(_follower);

        Assert.Equal(Engine.StateHash, _follower.StateHash);
        Assert.NotEqual(0UL, _follower.Disk.Rows.HeadOnDisk.Drift);
        Assert.Equal(50, RowsOf(_follower).Count);
        Assert.Throws<InvalidDataException>(() => RowsOf(Engine));
    }

    [Fact]
    public void A_leader_with_a_row_too_many_leaves_a_follower_without_files_sound_and_its_image_keeps_the_hash()
    {
        var (follower, next) = (NewFollower(), NewFollower());
        Plant(Engine, 51, RowFault.OtherValue);
        Do(() => _items.Set(51, new(51, "new")));
        Log.ForEach(entry => follower.Apply(new(entry.Index, 1, 0), entry.Payload));

        using var image = new MemoryStream();
        follower.Capture().WriteTo(image);
        image.Position = 0;
        next.Restore(image);

        Assert.Equal((Engine.StateHash, 51), (next.StateHash, RowsOf(next).Count));
    }

    [Fact]
    public void A_command_that_fits_the_size_limit_in_the_old_format_fits_in_the_new_one()
    {
        var result = TableResult.Read(
            Append(() => Enumerable.Range(1, 50).ToList().ForEach(key => _items.Set(key, new(0, "new")))).Payload,
            Index - 1);

        Assert.InRange(result.Write().Length, 0, result.Rows.Sum(TableResult.SizeOf));
    }

    private static TableEngine NewFollower() => new OpenTables(release => release.Has<int, Item>()).Engine;

    private static List<string> Values(IEnumerable<Row> rows) =>
        [.. rows.Select(row => Convert.ToHexString([.. row.Name.Span, .. row.Value.Span]))];

    /// <summary>Throws if the sum of all rows is wrong.</summary>
    private static List<string> RowsOf(TableEngine engine) =>
        Values(engine.Disk.Rows.View.All().Where(row => row.Table == TableHead.Data));

    private void Snapshot(TableEngine engine) => engine.Disk.CaptureChanges(++_snapshots)!.Commit();

    private void Follow()
    {
        for (; _followed < Log.Count; _followed++)
            _follower.Apply(new(Log[_followed].Index, 1, 0), Log[_followed].Payload);
    }

    /// <summary>The snapshot takes the row into the file.</summary>
    private void Plant(TableEngine engine, int key, RowFault fault)
    {
        WrongRow.Plant(engine, key, fault);
        Snapshot(engine);
    }
}
