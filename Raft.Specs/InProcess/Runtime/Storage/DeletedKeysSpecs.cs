using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The journal, the snapshots and the file of the store follow the state downwards.</summary>
public sealed class DeletedKeysSpecs : IAsyncLifetime
{
    private const int MB = 1_000_000;

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData("4MiB")]
    [InlineData("256MiB")]
    public async Task The_files_of_deleted_keys_are_returned_without_another_write(string memory)
    {
        await Fill(memory, keys: 36);

        await Delete(keys: 36);

        // The last deletes are too few for another snapshot, and an archive and write-ahead logs stay too.
        await Wait.Until(
            "the files are small", () => Task.FromResult(FolderBytes() < 2 * ShrinkPace.LeastBytes));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_request_also_returns_the_space_of_a_small_part_of_the_keys()
    {
        await Fill("4MiB", keys: 20);
        await Delete(keys: 8);

        Assert.IsType<CommandAnswer.Committed>(await _node.Group.Client.Order(FreeSpace.Instance, DiskNode.MaxWait));

        Assert.InRange(FolderBytes("store-*"), 12 * MB, 13 * MB);
        Assert.InRange(FolderBytes("journal.db"), 0, 3 * MB);
        await _node.Stop();
        _node.Start("state-memory = 4MiB");
        Assert.Equal((null, MB), (await _node.Get("7"), (await _node.Get("8"))?.Length));
    }

    private async Task Fill(string memory, int keys)
    {
        _node.Start($"state-memory = {memory}");
        for (var key = 0; key < keys; key++)
            await _node.Set($"{key}", new string('a', MB));
        await _node.Snapshot();
        Assert.InRange(FolderBytes(), 2 * keys * MB, long.MaxValue);
    }

    private async Task Delete(int keys)
    {
        for (var key = 0; key < keys; key++)
            Assert.IsType<CommandAnswer.Committed>(
                await _node.Group.Client.Execute(
                    KeyValueCodec.Encode(new KeyValueCommand.Delete($"{key}")), DiskNode.MaxWait));
    }

    private long FolderBytes(string names = "*") => new DirectoryInfo(Path.GetDirectoryName(_node.Journal)!)
        .EnumerateFiles(names, SearchOption.AllDirectories)
        .Sum(file => file.Exists ? file.Length : 0);
}
