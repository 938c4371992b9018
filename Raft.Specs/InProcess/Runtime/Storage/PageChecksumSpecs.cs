using System.Runtime.Loader;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using Raft.Actors.Store;
using Raft.Actors.Store.Disk;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>Damage to the file of a store after it was opened and verified.</summary>
public sealed class PageChecksumSpecs : IDisposable
{
    private const int PageBytes = 8192, CellCountAt = 4;

    private readonly TempFolder _folder = TempFolder.Create("pages");

    private string Place => Path.Combine(_folder, "store-1.db");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_page_of_the_index_that_has_lost_a_key_is_damage_and_not_a_missing_key(bool isReopened)
    {
        var store = SqliteStore.Open(Place, 0);
        OpenWithAnotherCopyOfTheLibrary();
        StoredItem[] items = [Item("a"), Item("b"), Item("c")];
        store.Commit(new StoreChanges(0, new StoreHead(1, 1, 0, 0, LeaseImage.Empty, KeyCounts.Of(items)), [], items));
        if (isReopened)
        {
            store.Dispose();
            store = SqliteStore.Open(Place, 0);
            store.Verify();
        }

        using var open = store;
        using (var database = new Database(Place, 0, new DatabaseChecksums()))
        using (var file = new FileStream(Place, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            var page = database.Number("SELECT rootpage FROM sqlite_master WHERE name = 'sqlite_autoindex_item_1'");
            file.Position = ((page - 1) * PageBytes) + CellCountAt;
            file.WriteByte(3 ^ 1);
        }

        using var view = store.OpenView();      // it has no page in its memory
        var failure = Assert.Throws<InvalidDataException>(() => view.Find("c"u8));
        Assert.NotNull(DamagedFileException.In(failure));
    }

    /// <summary>A host of plug-ins loads an assembly several times, and they share one SQLite.</summary>
    private void OpenWithAnotherCopyOfTheLibrary()
    {
        var copy = new AssemblyLoadContext("another").LoadFromAssemblyPath(typeof(Database).Assembly.Location);
        var checksums = Activator.CreateInstance(copy.GetType(typeof(DatabaseChecksums).FullName!)!);
        using var other = (IDisposable)Activator.CreateInstance(
            copy.GetType(typeof(Database).FullName!)!, Path.Combine(_folder, "other.db"), 0L, checksums)!;
    }

    private static StoredItem Item(string key) => StoredItem.Copy(Encoding.UTF8.GetBytes(key), "1"u8, 1, 1, 1, 1, 0);
}
