using Grpc.Core;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;

namespace Raft.Host.Etcd;

/// <summary>etcd's KV service.</summary>
internal sealed class KeyValueCalls(EtcdCalls calls) : KV.KVBase
{
    public override async Task<RangeResponse> Range(RangeRequest request, ServerCallContext context)
    {
        var freshness = new Freshness(request.Serializable ? ReadConsistency.Stale : ReadConsistency.Linearizable);
        var found = await calls.Service.Read(
            EtcdCalls.CallerOf(context), StoreMapping.Read(request), freshness, calls.Timeout(context));
        return StoreMapping.Range(found.Result, calls.Header(found.Revision));
    }

    public override async Task<PutResponse> Put(PutRequest request, ServerCallContext context)
    {
        var (result, _, _) = await Execute(Transaction.Of(StoreMapping.Put(request)), context);
        return StoreMapping.Put((OperationResult.Put)result.Results[0], calls.Header(result.Revision));
    }

    public override async Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context)
    {
        var (result, _, _) = await Execute(Transaction.Of(StoreMapping.Delete(request)), context);
        return StoreMapping.Delete((OperationResult.Delete)result.Results[0], calls.Header(result.Revision));
    }

    public override async Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context)
    {
        var (result, _, _) = await Execute(
            StoreMapping.Transaction(request), context, StoreMapping.IsSerializable(request));
        return StoreMapping.Response(result.Succeeded, result.Results, calls.Header(result.Revision));
    }

    public override async Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context)
    {
        var revision = await calls.Service.Compact(
            EtcdCalls.CallerOf(context), Math.Max(0, request.Revision), calls.Timeout(context));
        return new CompactionResponse { Header = calls.Header(revision) };
    }

    private Task<KeyValueReply.Executed> Execute(
        Transaction transaction, ServerCallContext context, bool mayBeStale = false) =>
        calls.Service.Execute(EtcdCalls.CallerOf(context), transaction, calls.Timeout(context), null, mayBeStale);
}
