using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.InProcess.Host.Fixtures;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>The rules for watches on which clients of etcd rely.</summary>
public class WatchSpecs
{
    [Fact]
    public async Task A_watch_gets_each_change_with_the_value_before_it()
    {
        await using var node = await Start();
        var before = await node.Put("ana", "4");
        using var stream = await node.Watch(new WatchCreateRequest { Key = Bytes("ana"), PrevKv = true });
        var created = await Next(stream.ResponseStream);
        Assert.Equal((true, 0, before), (created.Created, created.WatchId, created.Header.Revision));

        var put = await node.Put("ana", "8");
        await node.Put("bob", "1");
        await node.Keys.DeleteRangeAsync(new DeleteRangeRequest { Key = Bytes("ana") });

        var changed = Assert.Single((await Next(stream.ResponseStream)).Events);
        Assert.Equal((Event.Types.EventType.Put, put), (changed.Type, changed.Kv.ModRevision));
        Assert.Equal(("8", "4"), (changed.Kv.Value.ToStringUtf8(), changed.PrevKv.Value.ToStringUtf8()));
        var deleted = Assert.Single((await Next(stream.ResponseStream)).Events);
        Assert.Equal((Event.Types.EventType.Delete, put + 2), (deleted.Type, deleted.Kv.ModRevision));
        Assert.Equal(("ana", "8"), (deleted.Kv.Key.ToStringUtf8(), deleted.PrevKv.Value.ToStringUtf8()));
    }

    [Fact]
    public async Task A_watch_can_begin_in_the_past_but_not_before_a_compaction()
    {
        await using var node = await Start();
        var first = await node.Put("ana", "1");
        await node.Put("ana", "2");
        var last = await node.Put("ana", "3");
        var from = new WatchCreateRequest { Key = Bytes("ana"), StartRevision = first + 1 };

        using var stream = await node.Watch(from);
        await Next(stream.ResponseStream);
        var past = await Next(stream.ResponseStream);
        Assert.Equal(["2", "3"], past.Events.Select(change => change.Kv.Value.ToStringUtf8()));

        await node.Keys.CompactAsync(new CompactionRequest { Revision = last });
        // This node must know of earlier compactions before, and have this one too when the client gets the answer.
        Assert.Equal(2, node.Node.Operations.CatchUps);
        using var late = await node.Watch(from);
        Assert.True((await Next(late.ResponseStream)).Created);
        var ended = await Next(late.ResponseStream);
        Assert.Equal((true, last), (ended.Canceled, ended.CompactRevision));
    }

    /// <summary>A node keeps changes for its own watchers, also from before the replicated history.</summary>
    [Fact]
    public async Task A_watch_continues_in_the_gap_before_a_compaction_because_it_has_missed_nothing()
    {
        await using var node = await Start();
        var seen = await node.Put("a", "1");
        await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 60 });
        var next = await node.Put("a", "2");
        await node.Keys.CompactAsync(new CompactionRequest { Revision = next });

        using var watch = await node.Watch(new WatchCreateRequest { Key = Bytes("a"), StartRevision = seen + 1 });

        await Next(watch.ResponseStream);
        Assert.Equal(next, Assert.Single((await Next(watch.ResponseStream)).Events).Kv.ModRevision);
    }

    [Theory]
    [InlineData("quiet", true)]
    [InlineData("missing", true)]
    [InlineData("busy", false)]
    public async Task A_watch_continues_after_the_stores_own_compaction_if_it_has_missed_nothing(
        string key, bool continues)
    {
        await using var node = await Start();
        await node.Put("busy", "0");
        var seen = await node.Put("quiet", "0");
        foreach (var value in (string[])["1", "2", "3"])
            await node.Put("busy", value);
        node.Node.Store.ShortenHistory();

        using var watch = await node.Watch(new WatchCreateRequest { Key = Bytes(key), StartRevision = seen + 1 });
        await Next(watch.ResponseStream);
        var next = await node.Put(key, "new");

        var response = await Next(watch.ResponseStream);
        Assert.Equal(continues ? [next] : [], response.Events.Select(change => change.Kv.ModRevision));
        Assert.Equal(continues, response.CompactRevision == 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_watch_from_the_last_put_of_its_key_gets_that_put_unless_it_wants_the_lost_value(bool previous)
    {
        await using var node = await Start();
        await node.Put("conf", "0");
        await node.Put("busy", "0");
        var first = await node.Put("conf", "1");
        await node.Put("busy", "1");
        await node.Put("busy", "2");
        node.Node.Store.ShortenHistory();

        using var watch = await node.Watch(
            new WatchCreateRequest { Key = Bytes("conf"), StartRevision = first, PrevKv = previous });

        await Next(watch.ResponseStream);
        var response = await Next(watch.ResponseStream);
        Assert.Equal(previous, response.CompactRevision > 0);
        Assert.Equal(
            previous ? [] : [(first, "1", 2L)],
            response.Events.Select(put => (put.Kv.ModRevision, put.Kv.Value.ToStringUtf8(), put.Kv.Version)));
    }

    [Fact]
    public async Task A_node_that_cannot_read_ends_a_resumed_watch_as_unavailable_and_not_as_compacted()
    {
        await using var node = await Start();
        await node.Put("busy", "0");
        var seen = await node.Put("quiet", "0");
        await node.Put("busy", "1");
        await node.Put("busy", "2");
        node.Node.Store.ShortenHistory();
        node.Node.Store.Always = new Actors.Protocol.ReadAnswer.Unavailable("it replays its log");

        using var watch = await node.Watch(new WatchCreateRequest { Key = Bytes("quiet"), StartRevision = seen + 1 });

        await Next(watch.ResponseStream);
        var ended = await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => Next(watch.ResponseStream));
        Assert.Equal(Grpc.Core.StatusCode.Unavailable, ended.StatusCode);
    }

    [Fact]
    public async Task A_header_has_the_revision_of_its_command_also_on_a_node_that_has_not_applied_it()
    {
        await using var node = await Start();
        var empty = await node.Leases.LeaseLeasesAsync(new LeaseLeasesRequest());
        node.Node.Store.Always = LocalStore.Committed(50, new Actors.Machines.KeyValueAnswer.Done(42, 7));

        var granted = await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 60 });
        var later = await node.Leases.LeaseLeasesAsync(new LeaseLeasesRequest());

        Assert.Equal((1, 42, 42), (empty.Header.Revision, granted.Header.Revision, later.Header.Revision));
    }

    [Fact]
    public async Task A_compaction_also_ends_the_history_that_a_node_keeps_for_itself()
    {
        await using var node = await Start();
        await node.Node.Store.Client.Put("old", new byte[1], null, null, TimeSpan.FromSeconds(5));
        var first = await node.Put("ana", "4");

        await node.Keys.CompactAsync(new CompactionRequest { Revision = first });

        using var watch = await node.Watch(new WatchCreateRequest { Key = Bytes("ana"), StartRevision = 1 });
        Assert.True((await Next(watch.ResponseStream)).Created);
        Assert.Equal(first, (await Next(watch.ResponseStream)).CompactRevision);
    }

    [Fact]
    public async Task Progress_says_up_to_where_the_watches_of_a_stream_have_all_changes()
    {
        await using var node = await Start();
        using var stream = await node.Watch(new WatchCreateRequest { Key = Bytes("ana") });
        await Next(stream.ResponseStream);
        var other = await node.Put("bob", "1");

        await stream.RequestStream.WriteAsync(new WatchRequest { ProgressRequest = new WatchProgressRequest() });

        var progress = await Next(stream.ResponseStream);
        Assert.Equal((-1, other, 0), (progress.WatchId, progress.Header.Revision, progress.Events.Count));
    }

    [Fact]
    public async Task A_watch_from_the_empty_key_on_gets_all_keys()
    {
        await using var node = await Start();
        using var stream = await node.Watch(new WatchCreateRequest { RangeEnd = Bytes("\0") });
        await Next(stream.ResponseStream);

        await node.Put("ana", "4");

        Assert.Single((await Next(stream.ResponseStream)).Events);
    }

    [Fact]
    public async Task A_watch_begins_after_the_last_change_that_its_node_has_answered()
    {
        await using var node = await Start();
        await node.Put("ana", "1");
        // The leader has the third change, and this node does not have it yet.
        node.Node.Store.Always = LocalStore.Committed(
            3, new Actors.Machines.KeyValueAnswer.Executed(new(true, [new OperationResult.Put(null)], 3)));
        await node.Put("ana", "2");
        node.Node.Store.Always = null;
        using var stream = await node.Watch(new WatchCreateRequest { Key = Bytes("ana") });
        var created = Next(stream.ResponseStream);

        await node.Put("ana", "3");

        Assert.Equal(3, (await created).Header.Revision);
        await node.Put("ana", "4");
        Assert.Equal("4", Assert.Single((await Next(stream.ResponseStream)).Events).Kv.Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_watch_of_no_key_is_refused()
    {
        await using var node = await Start();
        using var stream = await node.Watch(new WatchCreateRequest { Key = Bytes("b"), RangeEnd = Bytes("a") });

        var refused = await Next(stream.ResponseStream);

        Assert.Equal((-1, true, true), (refused.WatchId, refused.Created, refused.Canceled));
        Assert.Equal("mvcc: watcher range is empty", refused.CancelReason);
    }

    [Fact]
    public async Task A_watch_ends_alone_and_its_stream_goes_on()
    {
        await using var node = await Start();
        using var stream = await node.Watch(new WatchCreateRequest { Key = Bytes("ana") });
        await stream.RequestStream.WriteAsync(
            new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Bytes("bob") } });
        await Next(stream.ResponseStream);
        var second = await Next(stream.ResponseStream);

        await stream.RequestStream.WriteAsync(
            new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = 0 } });
        Assert.True((await Next(stream.ResponseStream)).Canceled);
        await node.Put("ana", "1");
        await node.Put("bob", "2");

        var changed = await Next(stream.ResponseStream);
        Assert.Equal((second.WatchId, "bob"), (changed.WatchId, Assert.Single(changed.Events).Kv.Key.ToStringUtf8()));
    }
}
