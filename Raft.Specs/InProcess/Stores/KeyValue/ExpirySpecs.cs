using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Testing;

namespace Raft.Specs.InProcess.Stores.KeyValue;

/// <summary>The leader of an embedded store expires its keys, without any call of the application.</summary>
public sealed class ExpirySpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_key_of_an_idle_shard_expires_on_time_also_under_the_next_leader()
    {
        using var cluster = new RaftTestCluster(
            node => RaftGroups.Get(node.System).StartShards("cache", 2, () => new KeyValueMachine()));
        cluster.Advance(Second * 10);
        var first = cluster.WaitForLeader("cache-2");
        var store = new KeyValueStore(cluster.Nodes.First(node => node != first).Group("cache-2").Client);
        var put = new Operation.Put("job"u8.ToArray(), "me"u8.ToArray()) { TimeToLiveMs = 60_000 };
        Assert.IsType<KeyValueReply.Executed>(cluster.Wait(store.Execute(Transaction.Of(put), null, Second * 10)));

        cluster.Advance(Second * 30);
        cluster.Crash(first);
        cluster.Advance(Second * 29);
        Assert.IsType<KeyValueReply.Found>(Get());
        cluster.Advance(Second * 8);

        Assert.IsType<KeyValueReply.Missing>(Get());

        KeyValueReply Get() => cluster.Wait(store.Get("job", new(ReadConsistency.Linearizable), Second * 10));
    }
}
