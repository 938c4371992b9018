using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;
using Raft.Actors.Store;
using Raft.Actors.Store.Disk;
using Raft.Persistence.Machine;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>A start with saved checksums reads almost nothing, and still serves no damaged or outdated page.</summary>
public sealed class FastStartSpecs : IDisposable
{
    private const int PageBytes = 8192, Keys = 100, ValueBytes = 500;

    private readonly TempFolder _folder = TempFolder.InMemory();

    private string Place => Path.Combine(_folder, "state-1.db");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_checksums_of_a_state_that_an_earlier_release_has_replaced_are_deleted()
    {
        Rows<TableHead>(1);
        var left = SavedChecksums.PathOf(Path.Combine(_folder, "state-7.db"));
        File.Copy(SavedChecksums.PathOf(Place), left);
        var folder = new StateFolder<RowFile<TableHead>>(_folder, "state-", RowFile<TableHead>.Open);

        folder.Open()!.Dispose();
        folder.DeleteOthers();

        Assert.Equal((false, true), (File.Exists(left), File.Exists(SavedChecksums.PathOf(Place))));
    }

    [Theory]
    [InlineData("tables")]
    [InlineData("journal")]
    [InlineData("store")]
    public void A_page_that_keeps_its_older_content_is_found_when_it_is_read_after_each_start(string kind)
    {
        Func<byte, byte[]> state = kind == "store" ? Store : kind == "tables" ? Rows<TableHead> : Rows<JournalHead>;
        state(1);
        var old = File.ReadAllBytes(Place);
        state(2);
        Assert.Equal([2], state(0));

        var (bytes, at) = (File.ReadAllBytes(Place), old.AsSpan().LastIndexOf(ValueOf(1)) / PageBytes * PageBytes);
        Array.Copy(old, at, bytes, at, PageBytes);
        File.WriteAllBytes(Place, bytes);

        for (var start = 0; start < 2; start++)
        {
            Assert.False(ChecksAll());
            Assert.NotNull(DamagedFileException.In(Record.Exception(() => state(0))));
        }

        AsEarlierRelease(file => file.Run("PRAGMA user_version = 1"));       // changes only the first page
        Assert.NotNull(DamagedFileException.In(Record.Exception(() => state(0))));
        File.Delete(SavedChecksums.PathOf(Place));
        Assert.NotNull(DamagedFileException.In(Record.Exception(() => state(0))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_start_is_fast_after_a_crash_before_or_within_a_checkpoint(bool isWithin)
    {
        LeaveCommitInLog();
        if (isWithin)
        {
            var log = File.ReadAllBytes(Place + "-wal");
            AsEarlierRelease(file => file.Checkpoint());
            File.WriteAllBytes(Place + "-wal", log);
        }

        Assert.False(ChecksAll());
        Assert.Equal([3], Store(0));
    }

    [Theory]
    [InlineData("recovers")]
    [InlineData("commits")]
    [InlineData("shrinks")]
    public void A_file_that_an_earlier_release_has_used_gets_one_full_check_and_is_not_damaged(string what)
    {
        LeaveCommitInLog();
        AsEarlierRelease(file =>
        {
            file.Checkpoint();

            // It is killed, and its log has the pages that a start reads.
            file.Checksums.NeedLog = true;
            file.Run("PRAGMA user_version = 1");
            if (what != "recovers")
                file.Run("INSERT INTO state VALUES (9, 0, 0); DELETE FROM state WHERE id = 9");
            if (what == "commits")
                file.WriteRecord(StateRecords.Head, (Changes(3).Head with { Position = 4 }).WriteTo);
            if (what == "shrinks")
                file.Run("PRAGMA incremental_vacuum");
        });

        Assert.True(ChecksAll());
        Assert.False(ChecksAll());
        Assert.Equal([3], Store(0));
    }

    [Fact]
    public void An_outdated_stamp_is_damage_and_no_reason_to_discard_the_checksums()
    {
        Store(1);
        Store(2);
        var old = File.ReadAllBytes(Place);
        Store(0);

        File.WriteAllBytes(Place, old);

        Assert.NotNull(DamagedFileException.In(Record.Exception(() => Store(0))));
        Assert.NotNull(SavedChecksums.Read(Place));
    }

    [Fact]
    public void Checksums_that_are_outdated_or_damaged_only_cause_a_full_check()
    {
        var (list, random) = (SavedChecksums.PathOf(Place), new Random(1));
        Store(1);
        var outdated = File.ReadAllBytes(list);
        LeaveCommitInLog(first: 2);

        for (var round = 0; round < 20; round++)
        {
            var bytes = File.ReadAllBytes(list);
            bytes[random.Next(bytes.Length)] ^= 1;
            File.WriteAllBytes(list, round == 0 ? outdated : round % 2 == 0 ? bytes : bytes[..(2 * round)]);

            Assert.True(ChecksAll());
            Assert.Equal([3], Store(0));
        }
    }

    private static byte[] ValueOf(byte position) => [.. Enumerable.Repeat(position, ValueBytes)];

    private static StoreChanges Changes(byte position)
    {
        var items = Enumerable.Range(0, Keys)
            .Select(key => StoredItem.Copy([(byte)key], ValueOf(position), 1, 1, 1, 1, 0)).ToArray();
        return new(position - 1, new StoreHead(position, 1, 0, 0, LeaseImage.Empty, KeyCounts.Of(items)), [], items)
        {
            ItemsHash = position == 1 ? FieldHash.Sum(items, item => item.Hash()) : null,   // as after a crash
        };
    }

    /// <summary>Starts, commits a position unless that is 0, and returns the positions that the values have.</summary>
    private byte[] Store(byte position)
    {
        using var store = SqliteStore.Open(Place, 0);
        if (store.Position > 0)
            store.VerifyAtStart();
        if (position > 0)
            store.Commit(Changes(position));
        return [.. store.From([0]).Select(item => item.Value.Span[0]).Distinct()];
    }

    private byte[] Rows<THead>(byte position)
        where THead : struct, IRowHead<THead>
    {
        using var file = RowFile<THead>.Open(Place);
        var table = THead.Layout.Tables[0];
        var rows = Enumerable.Range(0, Keys).Select(key => new Row(table, default, key, ValueOf(position))).ToList();
        var head = new THead { Rows = rows.Aggregate(default(RowSum), (sum, row) => sum + row.Sum) };
        file.VerifyAtStart();
        if (position > 0)
            file.Commit(new(position - 1, head, rows), position);
        using var reader = file.OpenReader();
        return [.. reader.From(rows[0], Row.Forward).Select(row => row.Value.Span[0]).Distinct()];
    }

    /// <summary>The node stops during a backup, whose view has kept the checkpoint from running.</summary>
    private void LeaveCommitInLog(byte first = 1)
    {
        for (var position = first; position < 3; position++)
            Store(position);
        AsEarlierRelease(file =>
            file.Run("INSERT INTO state VALUES (9, zeroblob(50000), 0); DELETE FROM state WHERE id = 9"));
        var store = SqliteStore.Open(Place, 0);
        store.VerifyAtStart();
        using var view = store.OpenView();
        using (store)
            store.Commit(Changes(3));
    }

    private void AsEarlierRelease(Action<Database> use)
    {
        using var file = new Database(Place, 0, new DatabaseChecksums());
        file.ReadHead()!.Dispose();
        use(file);
    }

    private bool ChecksAll()
    {
        var checksAll = false;
        using var file = StateFile.Open(Place, "SELECT 1", opened => opened);
        file.VerifyAtStart(() => checksAll = true);
        return checksAll;
    }
}
