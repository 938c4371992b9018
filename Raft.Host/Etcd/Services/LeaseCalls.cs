using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using LeaseService = Raft.Host.Etcd.Protocol.Lease;

namespace Raft.Host.Etcd;

/// <summary>etcd's Lease service.</summary>
internal sealed class LeaseCalls(EtcdCalls calls) : LeaseService.LeaseBase
{
    /// <summary>The longest time to live in etcd, in seconds.</summary>
    private const long MaxSeconds = 9_000_000_000;

    // Above this number a stream reads no more requests until the oldest has its response.
    private const int MaxOpenRenewals = 1024;

    public override async Task<LeaseGrantResponse> LeaseGrant(LeaseGrantRequest request, ServerCallContext context)
    {
        if (request.TTL > MaxSeconds)
            throw EtcdError.LongLease;
        var granted = await calls.Service.Grant(
            EtcdCalls.CallerOf(context), request.ID, TimeSpan.FromSeconds(Math.Max(1, request.TTL)),
            calls.Timeout(context));
        return new LeaseGrantResponse
        {
            Header = calls.Header(granted.Revision),
            ID = granted.Lease.Id,
            TTL = Seconds(granted.Lease.TimeToLive),
        };
    }

    public override async Task<LeaseRevokeResponse> LeaseRevoke(LeaseRevokeRequest request, ServerCallContext context)
    {
        var revision = await calls.Service.Revoke(EtcdCalls.CallerOf(context), request.ID, calls.Timeout(context));
        return new LeaseRevokeResponse { Header = calls.Header(revision) };
    }

    /// <summary>
    /// Clients renew all their leases on one stream. So it goes on reading while renewals are under way, and these
    /// share entries of the log. The responses have the order of the requests.
    /// </summary>
    public override async Task LeaseKeepAlive(
        IAsyncStreamReader<LeaseKeepAliveRequest> requestStream,
        IServerStreamWriter<LeaseKeepAliveResponse> responseStream, ServerCallContext context)
    {
        var caller = EtcdCalls.CallerOf(context);
        var renewals = await calls.Service.OpenRenewals(caller);
        var open = new Queue<(long Id, Task<TimeSpan> Renewal)>();
        await using var requests = new RequestPump<LeaseKeepAliveRequest>(requestStream, caller.Cancel);
        while (requests.Next is not null || open.Count > 0)
        {
            var mayRead = requests.Next is not null && open.Count < MaxOpenRenewals;
            if (mayRead && open.Count > 0)
                await Task.WhenAny(requests.Next!, open.Peek().Renewal);
            if (mayRead && (open.Count == 0 || requests.Next!.IsCompleted))
            {
                if (await requests.Take() is { ID: var next })
                    open.Enqueue((next, renewals.Renew(next, calls.Timeout(context))));
                continue;
            }

            // For a lease that has ended, the time is 0 and no error.
            var (id, renewal) = open.Dequeue();
            await responseStream.WriteAsync(
                new LeaseKeepAliveResponse { ID = id, TTL = Seconds(await renewal), Header = calls.Header() });
        }
    }

    public override async Task<LeaseTimeToLiveResponse> LeaseTimeToLive(
        LeaseTimeToLiveRequest request, ServerCallContext context)
    {
        var lease = await calls.Service.ReadLease(
            EtcdCalls.CallerOf(context), request.ID, request.Keys, calls.Timeout(context));
        return new LeaseTimeToLiveResponse
        {
            Header = calls.Header(),
            ID = request.ID,
            TTL = lease is null ? -1 : (long)lease.Left.TotalSeconds,
            GrantedTTL = lease is null ? 0 : Seconds(lease.TimeToLive),
            Keys = { lease?.Keys.Select(StoreMapping.Bytes) ?? [] },
        };
    }

    public override async Task<LeaseLeasesResponse> LeaseLeases(LeaseLeasesRequest request, ServerCallContext context)
    {
        var ids = await calls.Service.ReadLeases(EtcdCalls.CallerOf(context), calls.Timeout(context));
        return new LeaseLeasesResponse
        {
            Header = calls.Header(),
            Leases = { ids.Select(id => new LeaseStatus { ID = id }) },
        };
    }

    private static long Seconds(TimeSpan time) => (long)Math.Ceiling(time.TotalSeconds);
}
