using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Storage.State;
using Raft.Actors.Store;
using Raft.Actors.Store.Disk;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>The files of a store that is too large for its memory.</summary>
public sealed class StoreDiskSpecs : IDisposable
{
    private const long MemoryBytes = 4 << 20;
    private const int LargeBytes = 100_000;

    private static ReadOnlySpan<byte> Mark => "a value that no other key has"u8;

    private readonly TempFolder _folder = TempFolder.InMemory();
    private KeyValueMachine _machine;
    private long _index;
    private int _level;

    public StoreDiskSpecs() => _machine = Open(MemoryBytes);

    public void Dispose()
    {
        _machine.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void Only_what_changed_since_the_last_commit_uses_memory()
    {
        var values = new List<WeakReference>();
        for (var round = 0; round < 4; round++)
        {
            for (var key = 0; key < 100; key++)
                values.Add(PutLarge($"{key}-{round}"));
            Commit();
        }

        GC.Collect();
        Assert.InRange(values.Count(value => value.IsAlive), 0, 10);
        Assert.Equal(400, _machine.Count);
        Assert.InRange(_machine.StateBytes, 400 * LargeBytes, long.MaxValue);
    }

    [Fact]
    public void A_failed_commit_loses_neither_its_value_nor_a_later_put_that_keeps_the_value()
    {
        _level = StoreLimits.SinceLevel;
        Grow();
        Run(Put("a"));
        Commit();
        Run(Put("a") with { Value = new byte[LargeBytes] });
        _machine.CaptureChanges(_index)!.Discard();
        Run(Put("a") with { KeepValue = true });

        Commit();

        using var image = _machine.Capture();
        var item = image.Single(one => one.Key == "a");
        Assert.Equal((LargeBytes, _index), (item.Value.Length, item.Index));
    }

    [Fact]
    public void A_whole_image_of_a_large_store_is_restored_on_the_disk()
    {
        for (var key = 0; key < 20_000; key++)
            Put($"{key * 7919 % 20_000:D5}", 500);
        Commit();
        using var view = _machine.OpenView();
        Apply(new KeyValueCommand.Delete("00001"));
        var image = DurableStore.BytesOf(view);

        using var other = new KeyValueMachine();
        other.Open(Path.Combine(_folder, "other"), MemoryBytes);
        other.Restore(new MemoryStream(image), _index);

        Assert.Equal(20_000, other.Count);
        using var restored = other.OpenView();
        Assert.Equal(image, DurableStore.BytesOf(restored));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Constant_writes_of_the_same_keys_need_no_more_disk()
    {
        const int keys = 8000, valueBytes = 1000;
        for (var round = 0; round < 12; round++)
        {
            for (var key = 0; key < keys; key++)
                Put($"{key}", valueBytes);
            Commit();
        }

        Assert.InRange(DiskBytes(), keys * valueBytes, 2 * keys * valueBytes);

        for (var key = 0; key < keys; key++)
            Apply(new KeyValueCommand.Delete($"{key}"));
        Commit();
        Commit();
        Assert.InRange(DiskBytes(), 0, keys * valueBytes / 4);
    }

    [Fact]
    public void A_restart_with_a_whole_image_that_the_disk_has_reads_nothing_of_it()
    {
        for (var key = 0; key < 10_000; key++)
            Put($"{key}", 500);
        using var image = new MemoryStream();
        _machine.Capture().WriteTo(image);
        image.Position = 0;
        _machine.Restore(image, _index);
        _machine.Dispose();

        _machine = Open(MemoryBytes, _index);
        _machine.Restore(Stream.Null, _index);

        Assert.Equal(10_000, _machine.Count);
    }

    [Fact]
    public void The_old_file_makes_room_before_a_large_image_is_loaded()
    {
        Grow();
        Commit();
        Grow();
        using var whole = _machine.Capture();
        var files = new List<string>();
        using var image = new WatchedImage(DurableStore.BytesOf(whole), () =>
        {
            files.AddRange(Directory.GetFiles(_folder, "*.db").Select(file => Path.GetFileName(file)));
            Assert.Throws<IOException>(_machine.Capture);
        });

        _machine.Restore(image, _index);

        Assert.Equal(["store-2.db"], files.Distinct());
        using var restored = _machine.Capture();
        Assert.Equal(10, restored.Count);
    }

    [Fact]
    public void A_start_that_fails_deletes_no_file()
    {
        Grow();
        Commit();
        _machine.Dispose();
        var file = Assert.Single(Directory.GetFiles(_folder, "*.db"));
        using (var database = new Database(file, 0, new DatabaseChecksums()))
            database.Run("DELETE FROM state");

        _machine = Open(MemoryBytes);

        Assert.True(File.Exists(file));
    }

    [Fact]
    public void A_damaged_file_is_named()
    {
        for (var key = 0; key < 10_000; key++)
            Put($"{key}", 500);
        Commit();
        Apply(new KeyValueCommand.Put("marked", Mark.ToArray()));
        Commit();
        _machine.Dispose();
        var file = Assert.Single(Directory.GetFiles(_folder, "*.db"));
        var bytes = File.ReadAllBytes(file);

        // Most bytes are values. A wrong one must not be an answer.
        for (var at = 0; (at = bytes.AsSpan().IndexOf(Mark)) >= 0;)
            bytes[at] = 0;
        File.WriteAllBytes(file, bytes);
        _machine = Open(MemoryBytes, _index);
        using var changes = new MemoryStream();
        _machine.Resume(changes, _index);
        IsDamaged(file, () => _machine.Query(KeyValueCodec.Encode(new KeyValueQuery.Get("marked"))));
        _machine.Dispose();

        bytes.AsSpan(0, 4096).Clear();
        File.WriteAllBytes(file, bytes);
        _machine = new KeyValueMachine();
        IsDamaged(file, () => _machine.Open(_folder, MemoryBytes));
    }

    [Fact]
    public void Only_the_owner_can_read_the_files()
    {
        if (OperatingSystem.IsWindows())
            return;                                             // there they have the rights of the folder
        Grow();
        Commit();

        var files = Directory.GetFiles(_folder);
        Assert.NotEmpty(files);
        foreach (var file in files)
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public void Changes_that_do_not_belong_to_the_disk_are_refused()
    {
        Grow();
        Commit();
        Put("a", 1);
        var changes = DurableStore.BytesOf(_machine.CaptureChanges(_index)!);
        using var other = new KeyValueMachine();
        other.Open(Path.Combine(_folder, "other"), MemoryBytes);

        Assert.Throws<InvalidDataException>(() => other.Resume(new MemoryStream(changes), _index));
        Assert.Throws<InvalidDataException>(() => other.Resume(new MemoryStream(changes[..^9]), _index));
    }

    [Fact]
    public void A_lease_knows_its_keys_on_the_disk_and_those_that_left_it()
    {
        Grow();
        Apply(new KeyValueCommand.Grant(7, 60_000));
        Run(Leased("disk"), Leased("left"), Leased("gone"));
        Commit();
        Run(Put("left"), Leased("memory"), new Operation.Delete(KeyRange.Of("gone")));

        var query = KeyValueCodec.Encode(new KeyValueQuery.LeaseTime(7, WithKeys: true));
        var lease = Assert.IsType<KeyValueAnswer.LeaseTime>(KeyValueCodec.DecodeAnswer(_machine.Query(query))).Lease;
        Assert.Equal(["disk", "memory"], lease.Keys.Select(key => Encoding.UTF8.GetString(key.Span)));
    }

    [Fact]
    public void The_disk_refuses_changes_that_begin_at_another_state()
    {
        using var disk = new StoreFolder(Path.Combine(_folder, "another"), MemoryBytes).Create();
        var head = new StoreHead(9, 9, 0, 0, LeaseImage.Empty, KeyCounts.Of(new ItemPages()));

        Assert.Throws<InvariantViolation>(() => disk.Commit(new StoreChanges(5, head, [], [])));
        disk.Commit(new StoreChanges(0, head, [], []));
        disk.Commit(new StoreChanges(9, head with { Position = 12 }, [], []));
    }

    [Fact]
    public void The_history_refuses_a_change_from_before_its_last_one()
    {
        using var store = new VersionedStore(new HistoryLimits(10, 1000));
        var item = StoredItem.Copy("a"u8, [], 5, 1);
        store.Begin(new Moment(5, 1, 0), StoreLimits.Present);
        store.Write(new ItemChange(null, item, new Moment(5, 1, 0)), null);

        Assert.Throws<InvariantViolation>(() => store.Write(new ItemChange(item, null, new Moment(4, 1, 0)), null));
    }

    private static Operation.Put Put(string key) => new(Encoding.UTF8.GetBytes(key), default);

    private static Operation.Put Leased(string key) => Put(key) with { Lease = 7 };

    private static void IsDamaged(string file, Action use)
    {
        var problem = Assert.Throws<InvalidDataException>(use).Message;
        Assert.StartsWith($"{file} is damaged: ", problem, StringComparison.Ordinal);
        Assert.DoesNotContain("\n", problem, StringComparison.Ordinal);
    }

    private KeyValueMachine Open(long memoryBytes, long found = 0)
    {
        var machine = new KeyValueMachine();
        Assert.Equal(found, machine.Open(_folder, memoryBytes));
        return machine;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference PutLarge(string key)
    {
        var command = KeyValueCodec.Encode(new KeyValueCommand.Put(key, new byte[LargeBytes]));
        _machine.Apply(new CommandContext(++_index, 1), command);
        return MemoryMarshal.TryGetArray(command, out var array)
            ? new WeakReference(array.Array)
            : throw new InvalidOperationException();
    }

    /// <summary>Makes the state larger than its memory.</summary>
    private void Grow()
    {
        for (var key = 0; key < 10; key++)
            Put($"large-{key}", 500_000);
    }

    private void Put(string key, int valueBytes) => Apply(new KeyValueCommand.Put(key, new byte[valueBytes]));

    private void Run(params Operation[] operations) =>
        Apply(new KeyValueCommand.Execute(Transaction.Of(operations)));

    private void Apply(KeyValueCommand command) =>
        _machine.Apply(new CommandContext(++_index, 1) { Level = _level }, KeyValueCodec.Encode(command));

    private void Commit()
    {
        var changes = _machine.CaptureChanges(_index);
        Assert.NotNull(changes);
        changes.Commit();
    }

    private long DiskBytes() => Directory.GetFiles(_folder).Sum(file => new FileInfo(file).Length);

    private sealed class WatchedImage(byte[] bytes, Action atEnd) : MemoryStream(bytes)
    {
        public override int ReadByte()
        {
            if (Position == Length)
                atEnd();
            return base.ReadByte();
        }
    }
}
