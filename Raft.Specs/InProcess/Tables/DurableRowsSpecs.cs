using Raft.Actors.Machines;
using Raft.Actors.Storage.State;

namespace Raft.Specs.InProcess.Tables;

/// <summary>The rows of tables in a real file.</summary>
public sealed class DurableRowsSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create();
    private readonly DurableRows<TableHead> _disk = new();
    private long _position;

    public DurableRowsSpecs() => _disk.Open(_folder);

    public void Dispose()
    {
        _disk.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void A_search_finds_exactly_the_stored_rows_although_it_remembers_empty_ranges()
    {
        var (random, stored) = (new Random(1), new SortedSet<int>());
        var keys = Enumerable.Range(0, 1000).ToArray();
        for (var round = 0; round < 12; round++)
        {
            Commit(random.GetItems(keys, 3).Where(stored.Add));
            random.Shuffle(keys);

            Assert.Equal(stored, keys.Where(key => _disk.Rows.View.Find(RowOf(key)) is not null).Order());
        }
    }

    private static Row RowOf(int key) => new(TableHead.Data, new[] { (byte)(key / 10) }, key % 10, new byte[1]);

    private void Commit(IEnumerable<int> keys)
    {
        foreach (var key in keys)
            _disk.Rows.Put(RowOf(key));
        _disk.CaptureChanges(++_position)!.Commit();
    }
}
