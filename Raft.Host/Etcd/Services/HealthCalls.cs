using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Live;
using Raft.Host.Store;
using Serving = Raft.Host.Etcd.Protocol.HealthCheckResponse.Types.ServingStatus;

namespace Raft.Host.Etcd;

/// <summary>
/// The health check of gRPC. It has the verdict of <c>/readyz</c>, so a full node serves: clients must reach it to
/// delete keys. There are no services with a health of their own.
/// </summary>
internal sealed class HealthCalls(NodeMonitor monitor, StoreService service) : Health.HealthBase
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    public override async Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context) =>
        request.Service.Length == 0
            ? new HealthCheckResponse { Status = await Now(context.CancellationToken) }
            : throw new RpcException(new Status(StatusCode.NotFound, "unknown service"));

    public override async Task Watch(
        HealthCheckRequest request, IServerStreamWriter<HealthCheckResponse> responseStream, ServerCallContext context)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, monitor.Watches.Closed);
        for (var last = Serving.Unknown; !end.IsCancellationRequested;)
        {
            var now = request.Service.Length == 0 ? await Now(context.CancellationToken) : Serving.ServiceUnknown;
            if (now != last)
                await responseStream.WriteAsync(new HealthCheckResponse { Status = last = now });
            await Task.Delay(CheckInterval, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // The node stops, and a client takes the last status for the present one.
        if (!context.CancellationToken.IsCancellationRequested && request.Service.Length == 0)
            await responseStream.WriteAsync(new HealthCheckResponse { Status = Serving.NotServing });
    }

    private async Task<Serving> Now(CancellationToken cancel) =>
        service.WhyNotReady(await service.Status(cancel)) is null ? Serving.Serving : Serving.NotServing;
}
