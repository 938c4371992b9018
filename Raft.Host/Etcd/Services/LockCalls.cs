using Grpc.Core;
using Raft.Actors.Store;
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
        var delete = new Operation.Delete(StoreMapping.Keys(request.Key, Google.Protobuf.ByteString.Empty));
        var done = await calls.Service.Execute(
            EtcdCalls.CallerOf(context), Transaction.Of(delete), calls.Timeout(context));
        return new UnlockResponse { Header = calls.Header(done.Result.Revision) };
    }
}
