using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>What one client does with a lease must not harm another one.</summary>
public sealed class SharedLeaseSpecs : IAsyncLifetime
{
    private readonly DiskNode _node = new();
    private KeyValueStore _store = null!;

    public Task InitializeAsync()
    {
        _node.Start();
        _store = new KeyValueStore(_node.Group.Client);
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_renewal_with_a_negative_id_does_not_fail_those_in_the_same_command()
    {
        await _store.Grant(7, TimeSpan.FromMinutes(1), DiskNode.MaxWait);
        for (var round = 0; round < 20; round++)
        {
            var wrong = Record.ExceptionAsync(() => _store.Renew(-1, DiskNode.MaxWait));

            Assert.IsType<KeyValueReply.Leased>(await _store.Renew(7, DiskNode.MaxWait));
            await wrong;
        }
    }

    [Fact]
    public async Task No_other_key_gets_the_lease_of_a_key_with_a_time_to_live()
    {
        await Run(new Operation.Put("a"u8.ToArray(), "1"u8.ToArray()) { TimeToLiveMs = 3_600_000 });
        var lease = Assert.Single(Assert.IsType<KeyValueReply.Leases>(await _store.ReadLeases(DiskNode.MaxWait)).Ids);

        var shared = await Run(new Operation.Put("b"u8.ToArray(), "1"u8.ToArray()) { Lease = lease });

        Assert.Equal(StoreProblem.LeaseOfAnotherKey, Assert.IsType<KeyValueReply.Rejected>(shared).Problem);
        Assert.Null(await _node.Get("b"));
    }

    [Fact]
    public async Task A_lease_may_have_a_negative_id()
    {
        await _store.Grant(-5, TimeSpan.FromMinutes(1), DiskNode.MaxWait);
        await Run(new Operation.Put("a"u8.ToArray(), "1"u8.ToArray()) { Lease = -5 });

        Assert.IsType<KeyValueReply.Leased>(await _store.Renew(-5, DiskNode.MaxWait));
        Assert.Single(Assert.IsType<KeyValueReply.Leased>(await _store.ReadLease(-5, DiskNode.MaxWait)).Lease.Keys);
        Assert.IsType<KeyValueReply.Done>(await _store.Revoke(-5, DiskNode.MaxWait));
        Assert.Null(await _node.Get("a"));
    }

    [Fact]
    public async Task Reads_of_leases_and_transactions_without_writes_do_not_enter_the_log()
    {
        await _store.Grant(7, TimeSpan.FromHours(1), DiskNode.MaxWait);
        await _store.ReadLease(7, DiskNode.MaxWait);        // the first one of a term sets the clock
        var before = await Commands();

        var lease = Assert.IsType<KeyValueReply.Leased>(await _store.ReadLease(7, DiskNode.MaxWait)).Lease;
        Assert.IsType<KeyValueReply.Executed>(await Run(new Operation.Read(new RangeRead(KeyRange.All))));

        Assert.InRange(lease.Left, TimeSpan.FromMinutes(50), TimeSpan.FromHours(1));
        Assert.Equal((2, 2), (before, await Commands()));
    }

    [Fact]
    public async Task Negative_numbers_get_a_reply_and_no_exception()
    {
        KeyValueReply[] replies =
        [
            await _store.Compact(-1, DiskNode.MaxWait),
            await _store.Grant(0, TimeSpan.FromSeconds(-1), DiskNode.MaxWait),
            await _store.Read(new RangeRead(KeyRange.All) { Revision = -1 }, default, DiskNode.MaxWait),
            await _store.Put("a", default, -1, null, DiskNode.MaxWait),
            await Run(new Operation.Read(new RangeRead(KeyRange.All) { Limit = -1 })),
            await Run(new Operation.Put("a"u8.ToArray(), default) { TimeToLiveMs = -1 }),
        ];

        Assert.All(
            replies,
            reply => Assert.Equal(StoreProblem.InvalidRequest, Assert.IsType<KeyValueReply.Rejected>(reply).Problem));
    }

    /// <summary>The number of commands in the log. The leader also writes other entries, at times of its own.</summary>
    private async Task<int> Commands() => (await _node.Group.Client.ReadLog(1, 100, DiskNode.MaxWait)).Entries
        .Count(entry => entry.Kind == EntryKind.Command);

    private Task<KeyValueReply> Run(Operation operation) =>
        _store.Execute(Transaction.Of(operation), null, DiskNode.MaxWait);
}
