using Raft.Host.Etcd.Protocol;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>All attempts of a lease share one key, so the delete of one attempt must not hit the next.</summary>
public sealed class LateCleanUpSpecs
{
    [Fact]
    public async Task The_clean_up_of_a_cancelled_wait_does_not_free_the_next_hold()
    {
        await using var node = await Start();
        var (rival, request) = (await node.Locks.LockAsync(await Request(node)), await Request(node));
        using var waiting = node.Locks.LockAsync(request);
        await Wait.Until("the second owner waits", async () => (await node.List("door/")).Count == 2);
        var delayed = node.Node.Store.DelayNextCommand();
        waiting.Dispose();
        var arrive = await delayed.WaitAsync(Wait.Limit);
        await node.Locks.UnlockAsync(new UnlockRequest { Key = rival.Key });
        var held = await node.Locks.LockAsync(request);

        arrive();

        Assert.Equal(held.Key, Assert.Single((await node.List("door/")).Kvs).Key);
    }

    [Fact]
    public async Task An_unlock_with_an_unknown_outcome_does_not_free_the_next_hold()
    {
        await using var node = await Start();
        var request = await Request(node);
        var held = await node.Locks.LockAsync(request);
        var delayed = node.Node.Store.DelayNextCommand();
        await Refusal(node.Locks.UnlockAsync(new UnlockRequest { Key = held.Key }));
        await node.Locks.LockAsync(request);

        (await delayed)();

        Assert.Equal(held.Key, Assert.Single((await node.List("door/")).Kvs).Key);
    }

    private static async Task<LockRequest> Request(EtcdNode node) => new()
    {
        Name = Bytes("door"),
        Lease = (await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 })).ID,
    };
}
