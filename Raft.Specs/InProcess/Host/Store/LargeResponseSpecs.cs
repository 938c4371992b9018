using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Store;
using Raft.Host.Api;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;
using Order = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortOrder;
using Target = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortTarget;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>A result that is larger than the memory for responses arrives whole, in any order and protocol.</summary>
public sealed class LargeResponseSpecs : ServiceFixture
{
    private static readonly RangeRequest All = new() { Key = Bytes("a/"), RangeEnd = Bytes("a0") };

    private readonly Random _random = new(1);

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Each_order_and_limit_has_the_items_of_a_model()
    {
        var items = await Fill();
        foreach (var (target, order) in Enum.GetValues<Target>().SelectMany(
            target => new[] { (target, Order.Ascend), (target, Order.Descend) }))
        {
            var request = new RangeRequest(All) { SortTarget = target, SortOrder = order };
            request.Limit = new[] { 0, items.Count, items.Count - 1, 200 }[_random.Next(4)];
            request.KeysOnly = (target, order) is (Target.Value, Order.Descend);
            var by = Comparer<KeyValue>.Create((one, other) => (order == Order.Ascend ? 1 : -1) * target switch
            {
                Target.Key => one.Key.Span.SequenceCompareTo(other.Key.Span),
                Target.Value => one.Value.Span.SequenceCompareTo(other.Value.Span),
                Target.Version => 0,
                _ => one.ModRevision.CompareTo(other.ModRevision),
            });
            var expected = items.Order(by).Take(request.Limit == 0 ? items.Count : (int)request.Limit)
                .Select(item => request.KeysOnly ? new KeyValue(item) { Value = ByteString.Empty } : item).ToList();

            var response = await Client.Must<RangeResponse>("Range", request, Ana);

            Assert.True(expected.SequenceEqual(response.Kvs), $"{request}");
            Assert.Equal((items.Count, expected.Count < items.Count), (response.Count, response.More));
        }
    }

    [Fact]
    public async Task A_nested_transaction_has_the_same_result_in_all_protocols()
    {
        var items = await Fill();
        var one = new RequestOp { RequestRange = new() { Key = items[7].Key } };
        var inner = new TxnRequest { Success = { new RequestOp { RequestRange = All }, one } };
        var read = new TxnRequest { Success = { one, new RequestOp { RequestTxn = inner }, one } };

        var grpc = await Client.Must<TxnResponse>("Txn", read, Ana);
        var (_, gateway) = await Client.Json("Txn", $"{read}", Ana);
        var (_, http) = await Client.Http("POST", "/v1/txn", """{"then":[{"list":"a/"}]}""", Ana);
        var deleted = await Client.Must<DeleteRangeResponse>(
            "DeleteRange", new DeleteRangeRequest { Key = All.Key, RangeEnd = All.RangeEnd, PrevKv = true }, Ana);

        Assert.True(items.SequenceEqual(grpc.Responses[1].ResponseTxn.Responses[0].ResponseRange.Kvs));
        Assert.Equal([items[7]], grpc.Responses[2].ResponseRange.Kvs);
        Assert.True(grpc.Equals(TxnResponse.Parser.ParseJson(gateway)) && items.SequenceEqual(deleted.PrevKvs));
        Assert.True(items.Select(item => item.Value).SequenceEqual(
            JsonSerializer.Deserialize(http, TransactionJson.Bodies.TransactionAnswerBody)!.Results[0].Items!
                .Select(item => Bytes(item.Value!))));
    }

    [Fact]
    public async Task A_watch_gets_a_large_revision_in_one_response_and_goes_on()
    {
        var items = await Fill();
        using var watch = Client.Open("Watch", Ana);
        var create = new WatchCreateRequest { Key = All.Key, RangeEnd = All.RangeEnd, PrevKv = true, WatchId = 7 };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = create }.ToByteArray());
        await Next();

        await Client.Http("DELETE", "/v1/kv?prefix=a/", token: Ana);
        var deleted = await Next();
        await Put("a/next");

        Assert.True(deleted.WatchId == 7 && items.SequenceEqual(deleted.Events.Select(one => one.PrevKv)));
        Assert.Equal(Bytes("a/next"), Assert.Single((await Next()).Events).Kv.Key);

        async Task<WatchResponse> Next()
        {
            Assert.True(await watch.ResponseStream.MoveNext(default));
            return WatchResponse.Parser.ParseFrom(watch.ResponseStream.Current);
        }
    }

    [Fact]
    public async Task A_file_leaves_the_disk_to_the_node_and_ends_when_nobody_reads_it()
    {
        var free = long.MaxValue;
        var folder = new SpoolFolder(Path.GetTempPath(), 1 << 20) { FreeBytes = () => free };
        var hasty = new SpoolFolder(Path.GetTempPath(), 1 << 20) { IdleTime = TimeSpan.FromMilliseconds(500) };
        KeyVersion[] items = [new(new byte[1], new byte[1], 1, 1, 1, 1, 0)];
        using SpoolFile file = folder.Create(null)!, idle = hasty.Create(null)!;
        idle.Append(items);

        free = 1 << 20;

        Assert.Null(folder.Create(null));
        Assert.Equal(Limit.ResponseDisk, Assert.Throws<RefusalException>(() => file.Append(items)).Limit);
        Assert.True(await hasty.Budget.For(null).WaitFor(hasty.Budget.MostOfOne, ThreeProtocols.MaxWait, default));
        Assert.Throws<IOException>(() => idle.Read(0, 1).ToList());
    }

    /// <summary>Stores more than one address may have in memory. Returns the items by their keys.</summary>
    private async Task<List<KeyValue>> Fill()
    {
        var items = new List<KeyValue>();
        foreach (var key in Enumerable.Range(0, 300).OrderBy(_ => _random.Next()))
        {
            var text = new string('v', new[] { 0, 9, 5000, 32_700, 140_000 }[key % 5]) + _random.Next(9);
            var put = new PutRequest { Key = Bytes($"a/{key:000}"), Value = Bytes(text) };
            var at = (await Client.Must<PutResponse>("Put", put, Ana)).Header.Revision;
            items.Add(new() { Key = put.Key, Value = put.Value, CreateRevision = at, ModRevision = at, Version = 1 });
        }

        Assert.True(items.Sum(item => item.Value.Length) > Responses.MostOfOne);
        return [.. items.OrderBy(item => item.Key.ToStringUtf8(), StringComparer.Ordinal)];
    }
}
