using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Security;
using Raft.Specs.InProcess.Host.Fixtures;

namespace Raft.Specs.InProcess.Host.Etcd;

/// <summary>A node on a real socket, and clients of etcd's API. The store is the real one, without a cluster.</summary>
internal sealed class EtcdNode : IAsyncDisposable
{
    // Everything happens within milliseconds; a busy machine takes longer.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly GrpcChannel _channel;

    private EtcdNode(FakeNode node)
    {
        Node = node;
        _channel = GrpcChannel.ForAddress(node.Address);
        Keys = new KV.KVClient(_channel);
        Watches = new Watch.WatchClient(_channel);
        Leases = new Lease.LeaseClient(_channel);
        Locks = new Raft.Host.Etcd.Protocol.Lock.LockClient(_channel);
        Cluster = new Cluster.ClusterClient(_channel);
        Maintenance = new Maintenance.MaintenanceClient(_channel);
        Auth = new Auth.AuthClient(_channel);
        Health = new Health.HealthClient(_channel);
    }

    public FakeNode Node { get; }

    public KV.KVClient Keys { get; }

    public Watch.WatchClient Watches { get; }

    public Lease.LeaseClient Leases { get; }

    public Raft.Host.Etcd.Protocol.Lock.LockClient Locks { get; }

    public Cluster.ClusterClient Cluster { get; }

    public Maintenance.MaintenanceClient Maintenance { get; }

    public Auth.AuthClient Auth { get; }

    public Health.HealthClient Health { get; }

    public static async Task<EtcdNode> Start(AccessTokens? tokens = null, HttpLimits? limits = null) =>
        new(await FakeNode.Start(tokens: tokens, limits: limits));

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    /// <summary>Stores a value, and returns its revision.</summary>
    public async Task<long> Put(string key, string value, long lease = 0) => (await Keys.PutAsync(
        new PutRequest { Key = Bytes(key), Value = Bytes(value), Lease = lease })).Header.Revision;

    /// <summary>Reads the keys with a prefix.</summary>
    public async Task<RangeResponse> List(string prefix, Action<RangeRequest>? change = null)
    {
        var end = Encoding.UTF8.GetBytes(prefix);
        end[^1]++;
        var request = new RangeRequest { Key = Bytes(prefix), RangeEnd = ByteString.CopyFrom(end) };
        change?.Invoke(request);
        return await Keys.RangeAsync(request);
    }

    /// <summary>Opens a stream of watches with one watch.</summary>
    public async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> Watch(WatchCreateRequest request)
    {
        var stream = Watches.Watch();
        await stream.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request });
        return stream;
    }

    /// <summary>The next response of a stream.</summary>
    public static async Task<T> Next<T>(IAsyncStreamReader<T> responses)
    {
        using var limit = new CancellationTokenSource(MaxWait);
        Assert.True(await responses.MoveNext(limit.Token));
        return responses.Current;
    }

    /// <summary>The code and the text with which a call is refused.</summary>
    public static async Task<(StatusCode Code, string Text)> Refusal<T>(AsyncUnaryCall<T> call)
    {
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await call);
        return (refused.StatusCode, refused.Status.Detail);
    }

    public async ValueTask DisposeAsync()
    {
        _channel.Dispose();
        await Node.DisposeAsync();
    }
}
