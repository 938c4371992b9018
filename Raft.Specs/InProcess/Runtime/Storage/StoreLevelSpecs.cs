using Raft.Actors.Client;
using Raft.Actors.Store;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The log takes the level of the store's budget by itself, but only if the store needs it.</summary>
public sealed class StoreLevelSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task The_first_transaction_raises_the_level_and_a_put_of_one_key_does_not()
    {
        _node.Start();
        var (client, store) = (_node.Group.Client, new KeyValueStore(_node.Group.Client));
        Assert.IsType<KeyValueReply.Written>(await store.Put("a", default, null, null, DiskNode.MaxWait));
        Assert.Equal(0, (await client.Status(DiskNode.MaxWait)).Configuration.Level);

        var put = Transaction.Of(new Operation.Put("a"u8.ToArray(), default));
        Assert.IsType<KeyValueReply.Executed>(await store.Execute(put, null, DiskNode.MaxWait));

        Assert.Equal(StoreLimits.SinceLevel, (await client.Status(DiskNode.MaxWait)).Configuration.Level);
    }
}
