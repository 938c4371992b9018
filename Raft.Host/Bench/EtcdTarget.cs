using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Raft.Host.Etcd.Protocol;

namespace Raft.Host.Bench;

/// <summary>
/// An etcd endpoint by gRPC, as etcd's own clients use it: etcd itself, or a node of this project.
/// </summary>
internal sealed class EtcdTarget : IBenchTarget
{
    // With more streams on one connection, etcd 3.4 answers fewer requests per second.
    private const int ClientsPerConnection = 8;

    private readonly string _name;
    private readonly TimeSpan _timeout;
    private readonly GrpcChannel[] _channels;
    private readonly KV.KVClient[] _stores;

    /// <param name="endpoint">Where etcd listens for clients, such as <c>http://127.0.0.1:2379</c>.</param>
    /// <param name="clients">How many clients there will be.</param>
    /// <param name="timeout">How long to wait for each answer.</param>
    /// <param name="system">What listens there, for the report.</param>
    public EtcdTarget(Uri endpoint, int clients, TimeSpan timeout, string system = "etcd")
    {
        (_name, _timeout) = ($"{system} {endpoint.Authority}", timeout);
        _channels = [.. Enumerable.Range(0, (clients + ClientsPerConnection - 1) / ClientsPerConnection)
            .Select(_ => GrpcChannel.ForAddress(endpoint, new GrpcChannelOptions
            {
                HttpHandler = new SocketsHttpHandler { UseProxy = false },
                DisposeHttpClient = true,
            }))];
        _stores = [.. _channels.Select(channel => new KV.KVClient(channel))];
    }

    /// <inheritdoc/>
    public string Name => _name;

    /// <inheritdoc/>
    public Task<BenchResult> Put(int client, string key, byte[] value, CancellationToken cancel)
    {
        var request = new PutRequest
        {
            Key = ByteString.CopyFromUtf8(key),
            Value = UnsafeByteOperations.UnsafeWrap(value),
        };
        return Served(StoreOf(client).PutAsync(request, Options(cancel)), cancel);
    }

    /// <inheritdoc/>
    public Task<BenchResult> Get(int client, string key, CancellationToken cancel) => Served(
        StoreOf(client).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8(key) }, Options(cancel)), cancel);

    /// <inheritdoc/>
    public Task<BenchResult> Delete(int client, string key, CancellationToken cancel) => Served(
        StoreOf(client).DeleteRangeAsync(
            new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(key) }, Options(cancel)),
        cancel);

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        foreach (var channel in _channels)
            channel.Dispose();
        return ValueTask.CompletedTask;
    }

    private KV.KVClient StoreOf(int client) => _stores[client / ClientsPerConnection % _stores.Length];

    private CallOptions Options(CancellationToken cancel) =>
        new(deadline: DateTime.UtcNow + _timeout, cancellationToken: cancel);

    private static async Task<BenchResult> Served<T>(AsyncUnaryCall<T> call, CancellationToken cancel)
    {
        try
        {
            await call;
            return new BenchResult(true);
        }
        catch (RpcException) when (cancel.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancel);
        }
        catch (RpcException failed)
        {
            return new BenchResult(false, failed.StatusCode.ToString());
        }
    }
}
