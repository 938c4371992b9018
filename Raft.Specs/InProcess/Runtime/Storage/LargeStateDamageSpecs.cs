using System.Text;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Runtime.Node;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>One flipped bit in the files of a large state never becomes an answer.</summary>
public sealed class LargeStateDamageSpecs : IAsyncLifetime
{
    private const string Needle = "a-text-that-stands-in-the-file-as-it-is";

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData("256MiB")]
    [InlineData("1KiB")]
    public async Task A_flipped_bit_in_the_file_of_an_image_stops_the_start(string memoryAfter)
    {
        await WriteAndStop("256MiB", "x", Needle);
        var file = Assert.Single(_node.Images);
        DiskNode.FlipInFile(file, Needle);

        _node.Start($"state-memory = {memoryAfter}");

        await IsRefused(file);
    }

    [Fact]
    public async Task An_image_that_is_damaged_while_the_node_runs_does_not_become_a_backup()
    {
        _node.Start();
        await _node.Set("x", Needle + new string('a', 300_000));
        await _node.Snapshot();
        DiskNode.FlipInFile(Assert.Single(_node.Images), Needle);

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => _node.Group.Client.Backup(DiskNode.MaxWait));

        Assert.Contains("is damaged: its checksum is wrong", refused.Message);
        await _node.Set("y", "2");
        await _node.Snapshot();
        await _node.Stop();
        _node.Start();
        Assert.StartsWith(Needle, await _node.Get("x"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_to_a_damaged_item_stops_the_node_without_the_advice_to_skip_it()
    {
        await WriteAndStop("1KiB", "x", Needle);
        var file = StateFile();
        DiskNode.FlipInFile(file, Needle);
        _node.Start("state-memory = 1KiB");

        _ = _node.Group.Client.Execute(KeyValues.Put("x", "2"), DiskNode.MaxWait);

        await IsRefused(file);
    }

    [Theory]
    [InlineData("1KiB")]
    [InlineData("256MiB")]
    public async Task A_replay_changes_no_file_of_the_state(string memory)
    {
        _node.Start("state-memory = 1KiB");
        await _node.Set("large", new string('a', 300_000));
        await _node.Snapshot();
        await _node.Stop();
        _node.Start($"state-memory = {memory}");
        await _node.Set("x", "1");
        await _node.Snapshot();
        await _node.Stop();
        var folder = Path.GetDirectoryName(StateFile())!;
        File.Create(Path.Combine(folder, "store-9.db")).Dispose();
        var before = Files();

        using var machine = new KeyValueMachine();
        Assert.Null((await _node.Replay(machine)).Damage);

        Assert.Equal(2, machine.Count);
        Assert.Equal(before, Files());

        List<(string, uint)> Files() =>
            [.. Directory.GetFiles(folder).Order().Select(file => (file, Crc32C.Of(File.ReadAllBytes(file))))];
    }

    [Fact]
    public async Task A_flipped_bit_in_the_index_of_a_state_on_the_disk_does_not_hide_a_key()
    {
        await WriteAndStop("1KiB", Needle, "1");
        var file = FlipInIndex();
        File.Delete(file + "-pages");
        _node.Start("state-memory = 1KiB");

        await IsRefused(file);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_state_file_that_no_snapshot_needs_does_not_stop_the_start(bool hasSnapshot)
    {
        _node.Start();
        await _node.Set("x", "1");
        if (hasSnapshot)
            await _node.Snapshot();
        await _node.Stop();
        var folder = Directory.CreateDirectory(Path.Combine(_node.Snapshots + "-state", DiskNode.PersistenceId));
        var file = Path.Combine(folder.FullName, "store-1.db");
        File.WriteAllBytes(file, new byte[8192]);       // its size has reached the disk, and its content has not

        _node.Start();

        Assert.Equal("1", await _node.Get("x"));
        Assert.False(File.Exists(file));
    }

    [Fact]
    public async Task A_start_passes_a_damaged_index_which_a_replay_and_the_first_use_find()
    {
        await WriteAndStop("1KiB", Needle, "1");
        _node.Start("state-memory = 1KiB");
        await _node.Set("y", "2");
        await _node.Group.Client.Order(FreeSpace.Instance, DiskNode.MaxWait);
        await _node.Stop();
        var file = FlipInIndex();

        using (var machine = new KeyValueMachine())
            Assert.Contains("is damaged", (await Record.ExceptionAsync(() => _node.Replay(machine)))?.Message);
        _node.Start("state-memory = 1KiB");
        Assert.IsType<ReadAnswer.Value>(await _node.Group.Client.Barrier(DiskNode.MaxWait));
        _ = _node.Group.Client.Execute(KeyValues.Put(Needle, "2"), DiskNode.MaxWait);

        await IsRefused(file);
    }

    private string FlipInIndex()
    {
        var file = StateFile();
        var page = int.Parse(
            _node.Rows("SELECT rootpage FROM sqlite_master WHERE name = 'sqlite_autoindex_item_1'", file)[0]);
        var (bytes, start) = (File.ReadAllBytes(file), (page - 1) * 8192);
        bytes[start + bytes.AsSpan(start, 8192).IndexOf(Encoding.UTF8.GetBytes(Needle)) + 1] ^= 1;
        File.WriteAllBytes(file, bytes);
        return file;
    }

    private string StateFile() =>
        Assert.Single(Directory.GetFiles(_node.Snapshots + "-state", "*.db", SearchOption.AllDirectories));

    private async Task IsRefused(string file)
    {
        var reason = await _node.ReasonOfEnd();
        Assert.Contains($"{file} is damaged: ", reason);
        Assert.Contains("restore a backup (raft restore)", reason);
        Assert.DoesNotContain("skip", reason);
    }

    private async Task WriteAndStop(string memory, string key, string value)
    {
        _node.Start($"state-memory = {memory}");
        await _node.Set(key, value);
        await _node.Set("large", new string('a', 300_000));
        await _node.Snapshot();
        await _node.Stop();
        _node.Start($"state-memory = {memory}");        // a state on the disk has the snapshot's changes now
        await _node.Get(key);
        await _node.Group.Client.Order(FreeSpace.Instance, DiskNode.MaxWait);       // no log can replace the image
        await _node.Stop();
    }
}
