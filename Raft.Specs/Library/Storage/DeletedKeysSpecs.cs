using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Library.Storage;

/// <summary>The snapshots and the file of the store follow the state downwards, without an operator.</summary>
public sealed class DeletedKeysSpecs : IAsyncLifetime
{
    private const int MB = 1_000_000, Keys = 100;

    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_files_of_deleted_keys_are_returned_during_the_next_writes()
    {
        _node.Start("state-memory = 16MiB");
        for (var key = 0; key < Keys; key++)
            await _node.Set($"{key}", new string('a', MB));
        await _node.Snapshot();
        Assert.InRange(FolderBytes(), Keys * MB, long.MaxValue);

        for (var key = 0; key < Keys; key++)
            Assert.IsType<CommandAnswer.Committed>(
                await _node.Group.Client.Execute(
                    KeyValueCodec.Encode(new KeyValueCommand.Delete($"{key}")), DiskNode.MaxWait));

        // Too few for a snapshot that the log causes.
        for (var writes = 0; writes < 20_000 && FolderBytes() > 40 * MB; writes++)
            await _node.Set("x", "1");
        Assert.InRange(FolderBytes(), 0, 40 * MB);
    }

    private long FolderBytes() => new DirectoryInfo(Path.GetDirectoryName(_node.Journal)!)
        .EnumerateFiles("*", SearchOption.AllDirectories)
        .Where(file => !file.FullName.StartsWith(_node.Journal, StringComparison.Ordinal))
        .Sum(file => file.Exists ? file.Length : 0);
}
