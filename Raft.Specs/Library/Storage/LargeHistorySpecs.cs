using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Specs.Library.Storage;

/// <summary>The history of a store on the disk must not keep all of that store in memory.</summary>
public sealed class LargeHistorySpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData("1kB", StoreLimits.SinceLevel)]
    [InlineData("1MB", 2)]
    public async Task Only_a_store_on_the_disk_takes_the_level_whose_history_counts_new_items(string memory, int level)
    {
        _node.Start($"state-memory = {memory}");
        var (client, store) = (_node.Group.Client, new KeyValueStore(_node.Group.Client));
        var put = Transaction.Of(new Operation.Put("large"u8.ToArray(), new byte[10_000]));
        Assert.IsType<KeyValueReply.Executed>(await store.Execute(put, null, DiskNode.MaxWait));
        Assert.IsType<CommandAnswer.Committed>(await client.Submit(TakeSnapshot.Instance, DiskNode.MaxWait, default));

        Assert.IsType<KeyValueReply.Executed>(await store.Execute(put, null, DiskNode.MaxWait));

        Assert.Equal(level, (await client.Status(DiskNode.MaxWait)).Configuration.Level);
    }
}
