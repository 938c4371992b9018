using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables;

/// <summary>Tables whose rows are in a real file.</summary>
public sealed class TableFileSpecs : TableBench, IDisposable
{
    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly RaftTable<int, string> _items;

    public TableFileSpecs()
    {
        _items = Deploy<string>();
        Engine.Disk.Open(_folder);
        Load(_items, 100, _ => "old");
        Snapshot().Commit();
    }

    private string FilePath => Directory.GetFiles(_folder, "*.db").Single();

    public void Dispose()
    {
        Engine.Disk.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_removed_row_stays_away_if_a_snapshot_ends_between_its_rehearsal_and_its_commit(bool succeeds)
    {
        Do(() => _items.Set(200, "new"));
        var snapshot = Snapshot();
        Append(() => _ = _items.Remove(200) && _items.Remove(1));

        (succeeds ? snapshot.Commit : (Action)snapshot.Discard)();
        Append(() => Assert.Equal(99, _items.Seek().From(0).Count()));
        ApplyNext();
        ApplyNext();
        Snapshot().Commit();

        Assert.Equal(Enumerable.Range(2, 99), Keys(_items.Seek));
    }

    [Fact]
    public void A_file_shrinks_in_steps_because_a_full_disk_has_no_room_for_all_pages_that_move()
    {
        for (var key = 0; key < 64; key++)
            Do(() => _items.Set(key, new string('x', 200_000)));
        Snapshot().Commit();
        var (size, checkpoints) = (new FileInfo(FilePath).Length, Generation());

        Do(() => Enumerable.Range(0, 48).ToList().ForEach(key => _items.Remove(key)));
        Snapshot().Commit();

        Assert.InRange(new FileInfo(FilePath).Length, 0, size / 3);
        Assert.InRange(Generation() - checkpoints, 8, 16);
        Assert.Equal(200_000, Read(() => _items[63].Length));

        long Generation()
        {
            using var view = Engine.Disk.Rows.File!.OpenView();
            return Raft.Actors.Storage.State.WriteStamp.Read(view.Database).Generation;
        }
    }

    [Fact]
    public void An_abandoned_enumerator_hides_no_later_commit()
    {
        Do(() => _items.Seek().GetEnumerator().MoveNext());
        Do(() => _items.Set(50, "new"));
        Snapshot().Commit();

        Assert.Equal("new", Read(() => _items[50]));
    }

    [Fact]
    public void An_outdated_page_is_damage_and_neither_a_rejection_nor_a_missing_row()
    {
        var before = Use(file => new BinaryReader(file).ReadBytes((int)file.Length));
        Do(() => _items.Set(200, "new"));
        Snapshot().Commit();
        Use(file =>
        {
            file.Write(before);
            return true;
        });
        Action[] requests =
        [
            () => Do(() => _ = _items[200]),
            () => Do(() => Record.Exception(() => _items.ContainsKey(200))),
            () => Do(() => Record.Exception(() => _items.Seek().From(0).Count())),
            () => Read(() => Record.Exception(() => _items.ContainsKey(200))),
        ];

        Assert.All(requests, request => Assert.NotNull(DamagedFileException.In(Record.Exception(request))));
    }

    [Fact]
    public void The_head_of_a_queue_is_found_without_reading_the_removed_rows_again()
    {
        Load(_items, 5000, _ => "old");
        Snapshot().Commit();
        Do(() => Enumerable.Range(1, 4900).ToList().ForEach(key => _items.Remove(key)));

        var (first, second) = (AllocatedByTake(), AllocatedByTake());

        Assert.InRange(second, 0, first / 10);

        long AllocatedByTake()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            Do(() => _items.Remove(_items.Seek().First().Key));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Ranges_agree_with_a_sorted_set_while_runs_of_rows_go_and_single_ones_return()
    {
        var (random, model) = (new Random(1), new SortedSet<int>(Enumerable.Range(1, 100)));
        for (var round = 0; round < 400; round++)
        {
            var adds = round % 20 == 0 || random.Next(2) == 0;
            var keys = round % 20 == 0 ? Enumerable.Range(0, 150) : Enumerable.Range(random.Next(150), adds ? 1 : 30);
            Do(() => keys.ToList().ForEach(adds ? key => _items.Set(key, "new") : key => _items.Remove(key)));
            (adds ? model.UnionWith : (Action<IEnumerable<int>>)model.ExceptWith)(keys);
            if (round % 20 == 0 || round % 37 == 0)
                Snapshot().Commit();

            var (low, high) = (random.Next(75), random.Next(75, 150));
            Assert.Equal(model.GetViewBetween(low, high), Keys(() => _items.Seek().From(low).Through(high)));
            Assert.Equal(model.GetViewBetween(0, high).Reverse(), Keys(() => _items.Seek().Through(high).Descending()));
        }
    }

    [Theory]
    [InlineData(1980)]
    [InlineData(2100)]
    [InlineData(4200)]
    [InlineData(10_500)]
    public void Rows_of_any_size_need_at_most_twice_their_bytes_and_leave_nothing_behind(int length)
    {
        var before = new FileInfo(FilePath).Length;
        Load(_items, 90, key => $"{key}".PadRight(length));
        Snapshot().Commit();

        Assert.InRange(new FileInfo(FilePath).Length - before, 0, 2 * 90 * length);
        Assert.Equal("7".PadRight(length), Read(() => _items[7]));
        Assert.Equal(90, Read(() => _items.Seek().Count(item => item.Value.Length == length)));

        Load(_items, 45, _ => "new");
        Do(() => Enumerable.Range(46, 45).ToList().ForEach(key => _items.Remove(key)));
        Snapshot().Commit();
        Engine.Disk.Rows.Shrink();

        Assert.Equal(("new", before), (Read(() => _items[7]), new FileInfo(FilePath).Length));
    }

    private IStateChanges Snapshot() => Engine.Disk.CaptureChanges(Index)!;

    private T Use<T>(Func<FileStream, T> use)
    {
        using var file = new FileStream(FilePath, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        return use(file);
    }
}
