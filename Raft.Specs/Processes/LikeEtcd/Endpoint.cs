using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Raft.Host.Etcd.Protocol;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>A connection to one server of etcd's API.</summary>
internal sealed class Endpoint(Uri address) : IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = address, Timeout = ProcessCluster.MaxWait };
    private readonly GrpcChannel _channel = GrpcChannel.ForAddress(address, new GrpcChannelOptions
    {
        MaxReceiveMessageSize = null,
        MaxReconnectBackoff = TimeSpan.FromSeconds(1),
    });

    /// <summary>The options of a call that must succeed.</summary>
    public static CallOptions Patient => Within(ProcessCluster.MaxWait);

    public KV.KVClient Keys => new(Calls);

    public Watch.WatchClient Watches => new(_channel);

    public Lease.LeaseClient Leases => new(Calls);

    public Auth.AuthClient Users => new(Calls);

    /// <summary>How the next calls with one response travel.</summary>
    public Spelling Spelling { get; set; }

    private CallInvoker Calls => _channel.Intercept(new GatewayInterceptor(_http, Spelling));

    public static CallOptions Within(TimeSpan time) => new(deadline: DateTime.UtcNow + time);

    /// <summary>One endpoint for each node of a cluster.</summary>
    public static Endpoint[] Of(ProcessCluster cluster) =>
        [.. Enumerable.Range(1, cluster.Size).Select(node => new Endpoint(cluster.AddressOf(node)))];

    /// <summary>Repeats a call that may be repeated, while its server is not available.</summary>
    public static async Task<T> Surely<T>(Func<AsyncUnaryCall<T>> call)
    {
        for (var end = DateTime.UtcNow + ProcessCluster.MaxWait; ; await Task.Delay(50))
        {
            try
            {
                return await call();
            }
            catch (RpcException down) when (down.StatusCode == StatusCode.Unavailable && DateTime.UtcNow < end)
            {
            }
        }
    }

    public void Dispose()
    {
        _channel.Dispose();
        _http.Dispose();
    }
}
