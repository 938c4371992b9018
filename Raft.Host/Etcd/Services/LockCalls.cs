using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using LockService = Raft.Host.Etcd.Protocol.Lock;

namespace Raft.Host.Etcd;

/// <summary>etcd's Lock service.</summary>
internal sealed class LockCalls(EtcdCalls calls) : LockService.LockBase
{
    public override async Task<LockResponse> Lock(LockRequest request, ServerCallContext context)
    {
        var own = await calls.Service.Enter(
            EtcdCalls.CallerOf(context), request.Name.Memory, request.Lease, value: null, calls.Timeout(context));
        return new LockResponse { Header = calls.Header(), Key = StoreMapping.Bytes(own.Key) };
    }

    public override async Task<UnlockResponse> Unlock(UnlockRequest request, ServerCallContext context)
    {
        var key = request.Key.IsEmpty ? throw EtcdError.NoKey : request.Key.Memory;
        var revision = await calls.Service.Leave(EtcdCalls.CallerOf(context), key, null, calls.Timeout(context));
        return new UnlockResponse { Header = calls.Header(revision) };
    }
}
