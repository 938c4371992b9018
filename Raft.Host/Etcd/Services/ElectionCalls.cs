using Grpc.Core;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;

namespace Raft.Host.Etcd;

/// <summary>etcd's Election service.</summary>
internal sealed class ElectionCalls(EtcdCalls calls) : Election.ElectionBase
{
    // The codes and the texts of etcd, which clients compare.
    private static RpcException NotLeader => new(new Status(StatusCode.Unknown, "election: not leader"));

    private static RpcException NoLeader => new(new Status(StatusCode.Unknown, "election: no leader"));

    private static RpcException NoLeaderKey =>
        new(new Status(StatusCode.InvalidArgument, "\"leader\" field must be provided"));

    public override async Task<CampaignResponse> Campaign(CampaignRequest request, ServerCallContext context)
    {
        var own = await calls.Service.Enter(
            EtcdCalls.CallerOf(context), request.Name.Memory, request.Lease, request.Value.Memory,
            calls.Timeout(context));
        return new CampaignResponse
        {
            Header = calls.Header(),
            Leader = new LeaderKey
            {
                Name = request.Name,
                Key = StoreMapping.Bytes(own.Key),
                Rev = own.Created,
                Lease = own.Lease,
            },
        };
    }

    public override async Task<ProclaimResponse> Proclaim(ProclaimRequest request, ServerCallContext context)
    {
        var put = new Operation.Put(KeyOf(request.Leader), request.Value.Memory) { KeepLease = true };
        var done = await calls.Service.IfLeads(
            EtcdCalls.CallerOf(context), put.Key, request.Leader.Rev, put, calls.Timeout(context));
        return done.Succeeded
            ? new ProclaimResponse { Header = calls.Header(done.Revision) }
            : throw NotLeader;
    }

    public override async Task<ResignResponse> Resign(ResignRequest request, ServerCallContext context)
    {
        var revision = await calls.Service.Leave(
            EtcdCalls.CallerOf(context), KeyOf(request.Leader), request.Leader.Rev, calls.Timeout(context));
        return new ResignResponse { Header = calls.Header(revision) };
    }

    public override async Task<LeaderResponse> Leader(LeaderRequest request, ServerCallContext context)
    {
        var (first, revision) = await calls.Service.First(
            EtcdCalls.CallerOf(context), request.Name.Memory, calls.Timeout(context));
        return first is null
            ? throw NoLeader
            : new LeaderResponse { Header = calls.Header(revision), Kv = StoreMapping.Pair(first) };
    }

    public override async Task Observe(
        LeaderRequest request, IServerStreamWriter<LeaderResponse> responseStream, ServerCallContext context)
    {
        await foreach (var (first, revision) in calls.Service.Observe(
            EtcdCalls.CallerOf(context), request.Name.Memory, calls.Timeout(context)))
        {
            await responseStream.WriteAsync(
                new LeaderResponse { Header = calls.Header(revision), Kv = StoreMapping.Pair(first) });
        }
    }

    private static ReadOnlyMemory<byte> KeyOf(LeaderKey? leader)
    {
        if (leader is null)
            throw NoLeaderKey;
        return leader.Key.IsEmpty ? throw EtcdError.NoKey : leader.Key.Memory;
    }
}
