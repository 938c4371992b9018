using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Store;
using Raft.Host.Api;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.InProcess.Host.Store;
using Raft.Specs.Tools.Fixtures;
using Order = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortOrder;
using Target = Raft.Host.Etcd.Protocol.RangeRequest.Types.SortTarget;

namespace Raft.Specs.Processes;

/// <summary>
/// Random valid requests at the limits go through a follower, over all protocols, to nodes with a small heap. Each gets
/// the whole result of a model, or is refused and changes nothing. <c>RAFT_SEED</c> chooses other requests.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class LargeRequestSpecs : IDisposable
{
    private const int Keys = 12, Steps = 60, LargestValue = 1536 * 1024, LargestOverHttp = 1 << 20;

    private readonly SortedDictionary<string, KeyValue> _model = new(StringComparer.Ordinal);
    private readonly Random _random =
        new(int.TryParse(Environment.GetEnvironmentVariable("RAFT_SEED"), out var seed) ? seed : 1);
    private ThreeProtocols _client = null!;
    private int _refused;
    private long _largest;

    public void Dispose() => _client?.Dispose();

    [Fact]
    public async Task A_follower_gives_the_whole_result_or_refuses_before_anything_changes()
    {
        await using var cluster = ProcessCluster.Prepare(3);
        cluster.LimitHeap(512 << 20);
        for (var node = 1; node <= 3; node++)
            cluster.Start(
                node, "--set", "raft.host.request-timeout=60s",
                "--set", $"raft.state-memory={(node == 2 ? 1 : 99)}MiB");
        var follower = (await cluster.Leader() % 3) + 1;
        _client = new ThreeProtocols(cluster.AddressOf(follower));
        for (var n = 0; n < Keys; n++)
            await Send(new TxnRequest { Success = { PutOf(n, LargestValue) } }, asJson: false);

        for (var step = 0; step < Steps; step++)
        {
            await (_random.Next(6) switch
            {
                0 => PutOverHttp(),
                1 => TransactionOverHttp(),
                2 => CheckAll(),
                _ => Send(AnyTransaction(), asJson: _random.Next(3) == 0),
            });
        }

        await CheckAll();
        Assert.Equal([1, 2, 3], cluster.Running);
        Assert.True(_refused > 0 && _largest > 8 << 20, $"{_refused} were refused, the largest had {_largest} bytes");
    }

    [Fact]
    public async Task Deletes_and_leases_that_a_small_heap_cannot_hold_are_refused_and_work_in_parts()
    {
        await using var cluster = ProcessCluster.Prepare(1);
        cluster.LimitHeap(128 << 20);
        cluster.Start(1, "--set", "raft.host.request-timeout=60s");
        await cluster.Leader();
        for (var n = 0; n < 110; n++)
            (await cluster.Put(1, $"big/{n % 5}/{n}", new string('x', 1_000_000))).EnsureSuccessStatusCode();

        var (status, problem) = await cluster.Send(1, HttpMethod.Delete, "/v1/kv?prefix=big/");

        Assert.Equal(507, status);
        Assert.Contains("Use smaller ranges", $"{problem}");
        var keys = KeyRange.Prefix("big/0/");
        var withValues = await cluster.Send(
            1, HttpMethod.Post, "/v3/kv/deleterange",
            $$"""{"key":"{{Base64(keys.Start)}}","range_end":"{{Base64(keys.End!.Value)}}","prev_kv":true}""");
        Assert.Contains("database space exceeded", $"{withValues.Body}");
        var range = $$"""{"key":"{{Base64(keys.Start)}}","range_end":"AA==","limit":20}""";
        var reading = await cluster.Send(
            1, HttpMethod.Post, "/v3/kv/txn",
            $$"""{"success":[{"request_put":{"key":"YQ=="} },{"request_range":{{range}} }]}""");
        Assert.Contains("database space exceeded", $"{reading.Body}");
        for (var part = 0; part < 5; part++)
        {
            var (_, body) = await cluster.Send(1, HttpMethod.Delete, $"/v1/kv?prefix=big/{part}/");
            Assert.Equal(22, body.GetProperty("deleted").GetInt32());
        }

        await cluster.Send(1, HttpMethod.Post, "/v3/lease/grant", """{"ID":7,"TTL":3600}""");
        const int fitting = (32 << 20) / 1_000_000;
        for (var n = 0; n <= fitting; n++)
        {
            var put = await PutWithLease(n);
            Assert.True(put.Status == 200 == n < fitting, $"put {n}: {put}\n{cluster[1].Output}");
        }

        Assert.Equal(200, (await PutWithLease(0, "\"ignore_lease\":true")).Status);
        Assert.NotEqual(200, (await PutWithLease(0, "\"ignore_lease\":true", 1_570_000)).Status);
        Assert.Equal(200, (await cluster.Send(1, HttpMethod.Post, "/v3/lease/revoke", """{"ID":7}""")).Status);

        // Until the deleted values are collected, this small heap may have no room. The node then says "try again".
        async Task<(int Status, JsonElement Body)> PutWithLease(
            int n, string lease = "\"lease\":7", int bytes = 1_000_000)
        {
            var body = $$"""{"key":"{{Base64(KeyOf(n).Memory)}}","value":"{{Base64(new byte[bytes])}}",{{lease}} }""";
            (int Status, JsonElement Body) put = default;
            await Wait.Until(
                $"the node has memory for put {n}",
                async () => (put = await cluster.Send(1, HttpMethod.Post, "/v3/kv/put", body)).Status != 503);
            return put;
        }

        static string Base64(ReadOnlyMemory<byte> bytes) => Convert.ToBase64String(bytes.Span);
    }

    private static ByteString KeyOf(int n) => ByteString.CopyFromUtf8($"k/{n:00}");

    // Values are long, so a failure shows their sizes and hashes.
    private static string TextOf(IEnumerable<KeyValue> items) => string.Join(' ', items.Select(item =>
        $"{item.Key.ToStringUtf8()}:{item.Value.Length}#{item.Value.GetHashCode()}"
        + $"@{item.CreateRevision}-{item.ModRevision}v{item.Version}"));

    private static List<KeyValue> In(SortedDictionary<string, KeyValue> state, ByteString start, ByteString end) =>
        [.. state.Values.Where(item => KeyRange.Between(start.Memory, end.Memory).Contains(item.Key.Span))];

    /// <summary>Runs an operation on a state. Returns the items of its result.</summary>
    private static List<KeyValue> Run(SortedDictionary<string, KeyValue> state, RequestOp operation, long revision)
    {
        if (operation.RequestPut is { } put)
        {
            var before = state.GetValueOrDefault(put.Key.ToStringUtf8());
            state[put.Key.ToStringUtf8()] = new KeyValue
            {
                Key = put.Key,
                Value = put.Value,
                CreateRevision = before?.CreateRevision ?? revision,
                ModRevision = revision,
                Version = (before?.Version ?? 0) + 1,
            };
            return put.PrevKv && before is not null ? [before] : [];
        }

        if (operation.RequestDeleteRange is { } delete)
        {
            var deleted = In(state, delete.Key, delete.RangeEnd);
            deleted.ForEach(item => state.Remove(item.Key.ToStringUtf8()));
            return delete.PrevKv ? deleted : [];
        }

        if (operation.RequestRange is not { } range)
            return [.. operation.RequestTxn.Success.SelectMany(inner => Run(state, inner, revision))];
        var found = In(state, range.Key, range.RangeEnd);
        if (range.SortTarget == Target.Mod)
            found = [.. found.OrderBy(item => item.ModRevision)];
        if (range.SortOrder == Order.Descend)
            found.Reverse();
        return [.. found.Take(range.Limit == 0 ? Keys : (int)range.Limit)];
    }

    private static IEnumerable<KeyValue> ItemsOf(ResponseOp response) =>
        response.ResponseRange?.Kvs ?? response.ResponseDeleteRange?.PrevKvs
        ?? response.ResponseTxn?.Responses.SelectMany(ItemsOf)
        ?? new[] { response.ResponsePut.PrevKv }.Where(item => item is not null);

    private RequestOp PutOf(int key, int bytes)
    {
        var value = new byte[bytes];
        _random.NextBytes(value);
        return new() { RequestPut = new() { Key = KeyOf(key), Value = ByteString.CopyFrom(value), PrevKv = true } };
    }

    private RequestOp AnyRead() => new()
    {
        RequestRange = new RangeRequest
        {
            Key = KeyOf(_random.Next(Keys / 2)),
            RangeEnd = KeyOf(_random.Next(Keys / 2, Keys + 1)),
            Limit = _random.Next(3),
            SortOrder = _random.Next(2) == 0 ? Order.Ascend : Order.Descend,
            SortTarget = _random.Next(2) == 0 ? Target.Key : Target.Mod,
        },
    };

    private TxnRequest AnyTransaction()
    {
        var request = new TxnRequest();
        request.Success.Add(_random.Next(5) switch
        {
            0 => Enumerable.Range(0, Transaction.MaxOperations - 1).Select(_ => AnyRead()),
            1 => Enumerable.Range(0, 63).Select(_ => new RequestOp
            {
                RequestTxn = new TxnRequest { Success = { Enumerable.Range(0, 64).Select(_ => AnyRead()) } },
            }),
            _ => Enumerable.Range(0, _random.Next(1, 4)).Select(_ => AnyRead()),
        });
        var (first, place) = (_random.Next(Keys), _random.Next(request.Success.Count + 1));
        var delete = new DeleteRangeRequest { Key = KeyOf(first), RangeEnd = KeyOf(first + 3), PrevKv = true };
        // Without a write, many reads would return up to 256 MiB, which only takes time here.
        if (_random.Next(8) is var kind && (kind > 1 || request.Success.Count > 3))
            request.Success.Insert(
                place, kind == 2 ? new() { RequestDeleteRange = delete } : PutOf(first, LargestValue - 90_000));
        return request;
    }

    private async Task Send(TxnRequest request, bool asJson)
    {
        var (status, response) = asJson
            ? await _client.Json("Txn", $"{request}") is var (code, text) && text.Length > 0
                ? (code, TxnResponse.Parser.ParseJson(text))
                : (code, new TxnResponse())
            : await _client.Grpc("Txn", request.ToByteArray()) is var (sent, bytes)
                ? (sent, TxnResponse.Parser.ParseFrom(bytes))
                : default;
        var state = new SortedDictionary<string, KeyValue>(_model, StringComparer.Ordinal);
        var revision = response.Header?.Revision ?? long.MaxValue;
        var expected = request.Success.SelectMany(operation => Run(state, operation, revision)).ToList();
        var size = expected.Sum(item => (long)item.Value.Length);
        if (status.StatusCode == StatusCode.ResourceExhausted && size > StoreLimits.MaxResultBytes - (1 << 20))
        {
            _refused++;
            return;
        }

        Assert.Equal(Status.DefaultSuccess, status);
        Assert.Equal(TextOf(expected), TextOf(response.Responses.SelectMany(ItemsOf)));
        _largest = Math.Max(_largest, size);
        request.Success.ToList().ForEach(operation => Run(_model, operation, revision));
    }

    private async Task PutOverHttp()
    {
        // JSON needs six bytes for each of these.
        var (key, value) = (KeyOf(_random.Next(Keys)), new string('\u0001', LargestOverHttp));
        var (status, line) = await _client.Http("PUT", $"/v1/kv/{key.ToStringUtf8()}", value);
        Assert.True(status == 200, line);
        var put = new PutRequest { Key = key, Value = ByteString.CopyFromUtf8(value) };
        Run(_model, new() { RequestPut = put }, JsonSerializer.Deserialize(line, ApiJson.Bodies.WrittenBody)!.Index);
    }

    private async Task TransactionOverHttp()
    {
        var deleted = KeyOf(_random.Next(Keys)).ToStringUtf8();
        var (status, line) = await _client.Http(
            "POST", "/v1/txn", $$"""{"then":[{"list":"k/"},{"delete":"{{deleted}}"}]}""");
        Assert.True(status == 200, line[..Math.Min(300, line.Length)]);
        var items = JsonSerializer.Deserialize(line, TransactionJson.Bodies.TransactionAnswerBody)!.Results[0].Items!;
        Assert.Equal(
            _model.Values.Select(item => (item.ModRevision, item.Value.GetHashCode())),
            items.Select(item =>
                (item.Index, ByteString.CopyFrom(ValueText.Bytes(item.Value, item.ValueBase64)).GetHashCode())));
        _model.Remove(deleted);
    }

    private async Task CheckAll() => Assert.Equal(
        TextOf(_model.Values),
        TextOf((await _client.Must<RangeResponse>(
            "Range", new RangeRequest { Key = KeyOf(0), RangeEnd = KeyOf(Keys) })).Kvs));
}
