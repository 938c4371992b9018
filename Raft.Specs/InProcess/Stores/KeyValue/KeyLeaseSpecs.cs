using System.Diagnostics;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Specs.InProcess.Runtime.Storage;

namespace Raft.Specs.InProcess.Stores.KeyValue;

/// <summary>Leases of the key-value store on a real node, in real time: see <see cref="DiskNode"/>.</summary>
public sealed class KeyLeaseSpecs : IAsyncLifetime
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(1);

    private readonly Deletions _deletions = new();
    private readonly DiskNode _node;

    public KeyLeaseSpecs() => _node = new DiskNode { OtherMachine = () => new KeyValueMachine(_deletions) };

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_key_ends_with_its_lease_in_an_idle_cluster_and_not_early()
    {
        var store = Start();
        var clock = new Stopwatch();

        // On a busy machine a lease can end before its key is written.
        var (lease, reply) = await Wait.For("the key is written in time", async () =>
        {
            clock.Restart();
            var one = Assert.IsType<KeyValueReply.Leased>(await store.Grant(0, TimeToLive, DiskNode.MaxWait)).Lease;
            var put = new Operation.Put("job"u8.ToArray(), "me"u8.ToArray()) { Lease = one.Id };
            return (Lease: one, Reply: await store.Execute(Transaction.Of(put), null, DiskNode.MaxWait));
        }, attempt => attempt.Reply is not KeyValueReply.Rejected { Problem: StoreProblem.NoSuchLease });
        Assert.IsType<KeyValueReply.Executed>(reply);

        Assert.Equal("job", await _deletions.First.Task.WaitAsync(DiskNode.MaxWait));
        Assert.True(clock.Elapsed >= TimeToLive, $"it ended after {clock.Elapsed}");
        Assert.Equal(
            new KeyValueReply.Rejected(StoreProblem.NoSuchLease, 0), await store.Renew(lease.Id, DiskNode.MaxWait));
    }

    [Fact]
    public async Task Many_renewals_share_a_few_entries()
    {
        var store = Start();
        await store.Grant(7, TimeSpan.FromHours(1), DiskNode.MaxWait);
        var before = (await _node.Group.Client.Status(DiskNode.MaxWait)).LastIndex;

        var replies = await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => store.Renew(7, DiskNode.MaxWait)));

        Assert.All(replies, reply => Assert.Equal(7, Assert.IsType<KeyValueReply.Leased>(reply).Lease.Id));
        var after = (await _node.Group.Client.Status(DiskNode.MaxWait)).LastIndex;
        Assert.InRange(after - before, 1, 50);
    }

    private KeyValueStore Start()
    {
        _node.Start();
        return new KeyValueStore(_node.Group.Client);
    }

    private sealed class Deletions : IKeyValueObserver
    {
        public TaskCompletionSource<string> First { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Changed(KeyValueChange change, KeyValueMachine machine)
        {
            if (change.Value is null)
                First.TrySetResult(change.Key);
        }

        public void Restored(long index, KeyValueMachine machine)
        {
        }
    }
}
