using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Stores.Tables;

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
        Append(() => Assert.Equal(99, _items.Seek().Count()));
        ApplyNext();
        ApplyNext();
        Snapshot().Commit();

        Assert.Equal(Enumerable.Range(2, 99), Keys(_items.Seek));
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
            () => Do(() => Record.Exception(() => _items.Seek().Count())),
            () => Read(() => Record.Exception(() => _items.ContainsKey(200))),
        ];

        Assert.All(requests, request => Assert.NotNull(DamagedFileException.In(Record.Exception(request))));
    }

    private IStateChanges Snapshot() => Engine.Disk.CaptureChanges(Index)!;

    private T Use<T>(Func<FileStream, T> use)
    {
        using var file = new FileStream(FilePath, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        return use(file);
    }
}
