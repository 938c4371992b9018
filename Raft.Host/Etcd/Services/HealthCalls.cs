using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Live;
using Raft.Host.Store;
using Serving = Raft.Host.Etcd.Protocol.HealthCheckResponse.Types.ServingStatus;

namespace Raft.Host.Etcd;

/// <summary>
/// The health check of gRPC. A node serves while it reaches a leader and answers requests for keys. A full one does:
/// clients must reach it to delete keys. There are no services with a health of their own.
/// </summary>
internal sealed class HealthCalls(NodeMonitor monitor, StoreService service) : Health.HealthBase
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private Serving Now =>
        service.Serving.WithAnyLag().IsReady && service.NotServing() is null
        && service.Identities.Problem is null ? Serving.Serving : Serving.NotServing;

    public override Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context) =>
        request.Service.Length == 0
            ? Task.FromResult(new HealthCheckResponse { Status = Now })
            : throw new RpcException(new Status(StatusCode.NotFound, "unknown service"));

    public override async Task Watch(
        HealthCheckRequest request, IServerStreamWriter<HealthCheckResponse> responseStream, ServerCallContext context)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, monitor.Watches.Closed);
        for (var last = Serving.Unknown; !end.IsCancellationRequested;)
        {
            var now = request.Service.Length == 0 ? Now : Serving.ServiceUnknown;
            if (now != last)
                await responseStream.WriteAsync(new HealthCheckResponse { Status = last = now });
            await Task.Delay(CheckInterval, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
