using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using static Raft.Specs.InProcess.Host.Etcd.EtcdNode;
using Order = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortOrder;
using Target = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortTarget;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>The rules for reads, writes and transactions on which clients of etcd rely.</summary>
public class KeySpecs
{
    [Fact]
    public async Task The_revision_of_a_write_is_that_of_its_keys()
    {
        await using var node = await Start();
        var first = await node.Put("ana", "4");
        var second = await node.Put("ana", "8");

        var found = await node.List("ana");

        Assert.True(second > first && first > 0);
        Assert.Equal(second, found.Header.Revision);
        var ana = Assert.Single(found.Kvs);
        Assert.Equal((first, second, 2), (ana.CreateRevision, ana.ModRevision, ana.Version));
        Assert.Equal("8", ana.Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_read_before_the_first_change_of_a_transaction_has_the_revision_before_it()
    {
        await using var node = await Start();
        var before = await node.Put("a", "1");
        var read = new RequestOp { RequestRange = new RangeRequest { Key = Bytes("a") } };
        var put = new RequestOp { RequestPut = new PutRequest { Key = Bytes("a") } };

        var done = await node.Keys.TxnAsync(new TxnRequest { Success = { read, put, read } });

        Assert.Equal(before, done.Responses[0].ResponseRange.Header.Revision);
        Assert.Equal(done.Header.Revision, done.Responses[2].ResponseRange.Header.Revision);
    }

    [Fact]
    public async Task The_revision_of_an_empty_store_is_not_zero()
    {
        await using var node = await Start();

        Assert.Equal(1, (await node.List("ana")).Header.Revision);
    }

    [Fact]
    public async Task A_page_has_the_count_of_its_whole_range_also_in_the_past()
    {
        await using var node = await Start();
        foreach (var number in Enumerable.Range(1, 5))
            await node.Put($"k{number}", "v");
        var revision = (await node.List("k")).Header.Revision;
        await node.Put("k6", "v");

        var page = await node.List("k", request => (request.Limit, request.Revision) = (2, revision));

        Assert.Equal(["k1", "k2"], page.Kvs.Select(item => item.Key.ToStringUtf8()));
        Assert.Equal((5, true), (page.Count, page.More));
        Assert.Equal(revision + 1, page.Header.Revision);
    }

    [Theory]
    [InlineData("Key", "Descend", "c b a")]
    [InlineData("Value", "None", "b c a")]
    [InlineData("Mod", "Descend", "a c b")]
    public async Task Items_are_sorted_before_the_limit(string target, string order, string expected)
    {
        await using var node = await Start();
        await node.Put("b", "1");
        await node.Put("c", "2");
        await node.Put("a", "3");

        var all = await node.Keys.RangeAsync(new RangeRequest
        {
            Key = Bytes("a"),
            RangeEnd = Bytes("z"),
            SortTarget = Enum.Parse<Target>(target),
            SortOrder = Enum.Parse<Order>(order),
            Limit = 2,
        });

        Assert.Equal(expected.Split(' ').Take(2), all.Kvs.Select(item => item.Key.ToStringUtf8()));
        Assert.Equal((3, true), (all.Count, all.More));
    }

    [Fact]
    public async Task A_key_is_created_only_once_and_the_other_creator_reads_it()
    {
        await using var node = await Start();
        var create = new TxnRequest
        {
            Compare = { new Compare { Target = Compare.Types.CompareTarget.Mod, Key = Bytes("ana"), ModRevision = 0 } },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Bytes("ana"), Value = Bytes("4") } } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = Bytes("ana") } } },
        };

        var first = await node.Keys.TxnAsync(create);
        var second = await node.Keys.TxnAsync(create);

        Assert.True(first.Succeeded);
        Assert.False(second.Succeeded);
        var found = Assert.Single(Assert.Single(second.Responses).ResponseRange.Kvs);
        Assert.Equal((first.Header.Revision, "4"), (found.ModRevision, found.Value.ToStringUtf8()));
        Assert.Equal(first.Header.Revision, second.Header.Revision);
    }

    [Fact]
    public async Task Only_a_second_compaction_of_a_revision_is_an_error()
    {
        await using var node = await Start();
        // The history begins here, so the store itself has compacted everything before.
        var compact = new CompactionRequest { Revision = await node.Put("ana", "4") };

        await node.Keys.CompactAsync(compact);

        Assert.Equal(
            (StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted"),
            await Refusal(node.Keys.CompactAsync(compact)));
    }

    [Fact]
    public async Task Errors_have_the_codes_and_texts_of_etcd()
    {
        await using var node = await Start();
        var last = await node.Put("ana", "4");
        await node.Put("ana", "8");
        await node.Keys.CompactAsync(new CompactionRequest { Revision = last + 1 });
        var put = new RequestOp { RequestPut = new PutRequest { Key = Bytes("ana") } };

        (AsyncUnaryCall<RangeResponse> Call, StatusCode Code, string Text)[] reads =
        [
            (node.Keys.RangeAsync(new RangeRequest()), StatusCode.InvalidArgument, "etcdserver: key is not provided"),
            (node.Keys.RangeAsync(new RangeRequest { Key = Bytes("ana"), Revision = last }),
                StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted"),
            (node.Keys.RangeAsync(new RangeRequest { Key = Bytes("ana"), Revision = last + 100 }),
                StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision"),
        ];
        foreach (var (call, code, text) in reads)
            Assert.Equal((code, text), await Refusal(call));
        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: duplicate key given in txn request"),
            await Refusal(node.Keys.TxnAsync(new TxnRequest { Success = { put, put } })));
        Assert.Equal(
            (StatusCode.NotFound, "etcdserver: requested lease not found"),
            await Refusal(node.Keys.PutAsync(new PutRequest { Key = Bytes("ana"), Lease = 12 })));
        Assert.Equal(
            (StatusCode.InvalidArgument, "etcdserver: key not found"),
            await Refusal(node.Keys.PutAsync(new PutRequest { Key = Bytes("nobody"), IgnoreValue = true })));
    }

    [Fact]
    public async Task Keys_may_have_any_bytes()
    {
        await using var node = await Start();
        var key = Google.Protobuf.ByteString.CopyFrom(0xFF, 0x00, 0x80);

        await node.Keys.PutAsync(new PutRequest { Key = key, Value = Bytes("4") });
        var all = await node.Keys.RangeAsync(new RangeRequest
        {
            Key = Google.Protobuf.ByteString.CopyFrom(0),
            RangeEnd = Google.Protobuf.ByteString.CopyFrom(0),
        });

        Assert.Equal(key, Assert.Single(all.Kvs).Key);
    }
}
