using System.Collections.Concurrent;
using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// The clients of <see cref="Fill"/>. They use all three nodes, and keep their watches until the end.
/// </summary>
internal sealed class FillLoads(ProcessCluster cluster) : IDisposable
{
    private const int Clients = 8, Batch = Transaction.MaxOperations, AnswerBytes = 128 << 10;

    private static readonly TimeSpan LongestStall = TimeSpan.FromMinutes(3);
    private static readonly ByteString Large = UnsafeByteOperations.UnsafeWrap(new byte[1500 << 10]);

    private readonly GrpcChannel[] _channels =
        [.. Enumerable.Range(1, 3).Select(node => GrpcChannel.ForAddress(cluster.AddressOf(node)))];

    private readonly ConcurrentBag<IDisposable> _watches = [];

    /// <summary>Each creates some things, and returns their size as the store counts it.</summary>
    public static IReadOnlyDictionary<string, Func<FillLoads, int, Task<long>>> Kinds { get; } =
        new Dictionary<string, Func<FillLoads, int, Task<long>>>
        {
            ["tiny-keys"] = (loads, n) => loads.Put(n, Batch, i => $"tiny/{n:D8}/{i}", 8),
            ["large-keys"] = (loads, n) => loads.Put(n, 1, _ => $"large/{new string('k', 15_000)}{n}", 1450 << 10),
            ["leases"] = (loads, n) => loads.PutWithTimeToLive(n),
            ["watches"] = (loads, n) => loads.Watch(n),
            ["sessions"] = (loads, n) => loads.OpenSession(n),
            ["users"] = (loads, n) => loads.AddUser(n),
            ["history"] = (loads, n) => loads.Put(n, Batch, i => $"history/{n % 8}/{i}", 2000),
        };

    public static void CheckAllRun(ProcessCluster cluster)
    {
        foreach (var node in Enumerable.Range(1, 3).Except(cluster.Running))
            Assert.Fail($"node-{node} has stopped:\n{cluster[node].Output}\n{cluster[node].Error}");
    }

    /// <summary>Creates one kind until it is refused or has reached a size. Returns what happened.</summary>
    public async Task<string> Run(string kind, long bytes)
    {
        var (next, written, repeated, refusal) = (0, 0L, 0, default(string));
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async _ =>
        {
            for (var stall = Stopwatch.StartNew(); Interlocked.Read(ref written) < bytes && refusal is null;)
            {
                try
                {
                    Interlocked.Add(ref written, await Kinds[kind](this, Interlocked.Increment(ref next)));
                    stall.Restart();
                }
                catch (RefusedException refused)
                {
                    refusal = refused.Message;
                }
                catch (Exception busy) when (busy is RpcException or HttpRequestException
                    && stall.Elapsed < LongestStall)
                {
                    CheckAllRun(cluster);
                    Interlocked.Increment(ref repeated);
                    await Task.Delay(100);
                }
            }
        }));
        return $"{MeasureVerb.MiB(written)} in {next:N0} requests, {repeated} of them failed for a while; "
            + (refusal is null ? "not refused" : $"refused: {refusal}");
    }

    public void Dispose()
    {
        foreach (var open in _watches.Concat(_channels))
            open.Dispose();
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private async Task<long> Put(int n, int count, Func<int, string> key, int valueBytes)
    {
        var value = UnsafeByteOperations.UnsafeWrap(Large.Memory[..valueBytes]);
        var puts =
            Enumerable.Range(0, count).Select(i => new PutRequest { Key = Bytes(key(i)), Value = value }).ToList();
        await new KV.KVClient(_channels[n % 3]).TxnAsync(
            new TxnRequest { Success = { puts.Select(put => new RequestOp { RequestPut = put }) } });
        return puts.Sum(put => put.Key.Length + valueBytes + ItemPages.ItemOverhead);
    }

    private async Task<long> PutWithTimeToLive(int n)
    {
        var puts = Enumerable.Range(0, Batch).Select(i => $$"""{"put":"ttl/{{n}}/{{i}}","value":"v","ttl":"86400s"}""");
        await Post(n, "/v1/txn", $$"""{"then":[{{string.Join(',', puts)}}]}""");
        return Batch * 2 * ItemPages.ItemOverhead;
    }

    /// <summary>The session keeps the large answer of its only command.</summary>
    private async Task<long> OpenSession(int n)
    {
        if (n <= Clients)
            (await cluster.Put(1, "answer", new string('a', AnswerBytes))).EnsureSuccessStatusCode();
        var session = (await Post(n, "/v1/sessions", "")).GetProperty("session").ToString();
        await Post(
            n, "/v1/txn", """{"then":[{"get":"answer"},{"put":"session","value":"v"}]}""",
            ("X-Raft-Session", session), ("X-Raft-Sequence", "1"));
        return AnswerBytes;
    }

    /// <summary>Opens a stream whose client stops reading. One of its watches gets the events of other loads.</summary>
    private async Task<long> Watch(int n)
    {
        const int keyBytes = 2000;
        var call = new Watch.WatchClient(_channels[n % 3]).Watch();
        _watches.Add(call);
        try
        {
            for (var i = Batch; i >= 0; i--)
            {
                var key = i == 0 ? $"history/{n % 8}/{n % Batch}" : $"{n}/{i}".PadRight(keyBytes, 'w');
                await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Bytes(key) } });
                Assert.True(await call.ResponseStream.MoveNext());
                if (call.ResponseStream.Current is { Canceled: true } ended)
                    throw new RefusedException(ended.CancelReason);
            }
        }
        catch (RpcException refused) when (refused.StatusCode == StatusCode.ResourceExhausted)
        {
            throw new RefusedException(refused.Status.Detail);
        }

        return Batch * keyBytes;
    }

    private async Task<long> AddUser(int n)
    {
        const int keyBytes = 8000;
        var (auth, name) = (new Auth.AuthClient(_channels[n % 3]), $"user-{n}");
        try
        {
            await auth.UserAddAsync(new() { Name = name, Options = new() { NoPassword = true } });
            await auth.RoleAddAsync(new() { Name = name });
            await auth.RoleGrantPermissionAsync(
                new() { Name = name, Perm = new() { Key = Bytes(name.PadRight(keyBytes, 'p')) } });
            await auth.UserGrantRoleAsync(new() { User = name, Role = name });
        }
        catch (RpcException refused) when (refused.StatusCode == StatusCode.FailedPrecondition)
        {
            throw new RefusedException(refused.Status.Detail);
        }

        return keyBytes;
    }

    private async Task<System.Text.Json.JsonElement> Post(
        int n, string path, string body, params (string, string)[] headers) =>
        await cluster.Send((n % 3) + 1, HttpMethod.Post, path, body, headers) switch
        {
            (200, var answer) => answer,
            (507, var problem) => throw new RefusedException($"{problem}"),
            (503, var problem) => throw new HttpRequestException($"{problem}"),
            var other => throw new InvalidOperationException($"{path}: {other}"),
        };

    private sealed class RefusedException(string reason) : Exception(reason);
}
