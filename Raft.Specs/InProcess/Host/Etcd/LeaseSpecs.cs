using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>The rules for leases and locks on which clients of etcd rely.</summary>
public class LeaseSpecs
{
    [Fact]
    public async Task The_keys_of_a_lease_end_with_it()
    {
        await using var node = await Start();
        var lease = await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 60 });
        await node.Put("ana", "4", lease.ID);

        var seen = await node.Leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease.ID, Keys = true });
        await node.Leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease.ID });

        Assert.Equal((60, "ana"), (seen.GrantedTTL, Assert.Single(seen.Keys).ToStringUtf8()));
        Assert.Empty((await node.List("ana")).Kvs);
    }

    [Fact]
    public async Task A_missing_lease_has_no_time_left_and_only_its_end_is_an_error()
    {
        await using var node = await Start();
        using var renewals = node.Leases.LeaseKeepAlive();

        await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = 12 });

        Assert.Equal((12, 0), ((await Next(renewals.ResponseStream)).ID, renewals.ResponseStream.Current.TTL));
        Assert.Equal(-1, (await node.Leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = 12 })).TTL);
        Assert.Equal(
            (StatusCode.NotFound, "etcdserver: requested lease not found"),
            await Refusal(node.Leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = 12 })));
    }

    [Fact]
    public async Task A_lock_waits_until_its_owner_releases_it()
    {
        await using var node = await Start();
        var first = await node.Locks.LockAsync(new LockRequest { Name = Bytes("door") });
        var second = node.Locks.LockAsync(new LockRequest { Name = Bytes("door") }).ResponseAsync;

        // The second owner has a key too, and waits.
        while ((await node.List("door/")).Count < 2)
            await Task.Yield();
        Assert.False(second.IsCompleted);
        await node.Locks.UnlockAsync(new UnlockRequest { Key = first.Key });

        Assert.NotEqual(first.Key, (await second).Key);
    }

    [Fact]
    public async Task A_client_that_waits_no_more_for_a_lock_leaves_the_line()
    {
        await using var node = await Start();
        await node.Locks.LockAsync(new LockRequest { Name = Bytes("door") });
        using var cancel = new CancellationTokenSource();
        var second = node.Locks.LockAsync(
            new LockRequest { Name = Bytes("door") }, cancellationToken: cancel.Token).ResponseAsync;
        while ((await node.List("door/")).Count < 2)
            await Task.Yield();

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<Exception>(() => second);
        while ((await node.List("door/")).Count > 1)
            await Task.Yield();
    }
}
