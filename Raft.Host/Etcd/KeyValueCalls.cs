using System.Text;
using Grpc.Core;
using Raft.Actors.Client;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Http;
using Raft.Host.Live;
using Raft.Host.Security;

namespace Raft.Host.Etcd;

/// <summary>etcd's KV service.</summary>
internal sealed class KeyValueCalls(EtcdCalls calls, ChangeHistory history) : KV.KVBase
{
    private static readonly Freshness Linearizable = new(ReadConsistency.Linearizable);
    private static readonly Freshness Stale = new(ReadConsistency.Stale);

    public override async Task<RangeResponse> Range(RangeRequest request, ServerCallContext context)
    {
        var read = RangeView.Read(request);
        calls.Check(context, Right.Read, read.Keys);
        if (request.Serializable)
            await calls.SeeAnswered(context.CancellationToken);
        var reply = await calls.Store.Read(
            read, request.Serializable ? Stale : Linearizable, calls.Timeout(context), context.CancellationToken);
        return reply is KeyValueReply.Ranged found
            ? RangeView.Response(request, found.Result, calls.Header(found.Revision))
            : throw EtcdError.Of(reply);
    }

    public override async Task<PutResponse> Put(PutRequest request, ServerCallContext context)
    {
        var (result, header) = await Execute(new Transaction([], [StoreMapping.Put(request)], []), context);
        return StoreMapping.Put((OperationResult.Put)result.Results[0], header);
    }

    public override async Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context)
    {
        var (result, header) = await Execute(new Transaction([], [StoreMapping.Delete(request)], []), context);
        return StoreMapping.Delete((OperationResult.Delete)result.Results[0], header);
    }

    public override async Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context)
    {
        var (result, header) = await Execute(StoreMapping.Transaction(request), context);
        return StoreMapping.Response(request, result, header);
    }

    public override async Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context)
    {
        calls.CheckEverywhere(context, Right.Write);
        await calls.Operations.CatchUp(calls.Timeout(context), context.CancellationToken);
        var isNew = request.Revision > history.OrderedCompaction;
        var reply = await calls.Store.Compact(request.Revision, calls.Timeout(context), context.CancellationToken);
        var revision = reply switch
        {
            KeyValueReply.Done done => done.Revision,
            // The store compacts by itself too. Clients expect this error only for what they have compacted.
            KeyValueReply.Rejected { Problem: StoreProblem.Compacted } when isNew => history.Index,
            _ => throw EtcdError.Of(reply),
        };
        // The next watch of the client must not begin with a revision that is gone on the other nodes.
        await calls.Operations.CatchUp(calls.Timeout(context), context.CancellationToken);
        return new CompactionResponse { Header = calls.Header(revision) };
    }

    private async Task<(TransactionResult Result, ResponseHeader Header)> Execute(
        Transaction transaction, ServerCallContext context)
    {
        Check(calls.Access(context), transaction);
        if (calls.IsAudited)
            Auditing.NoteChange(context.GetHttpContext(), TextOf(transaction));
        var reply = await calls.Store.Execute(
            transaction, place: null, calls.Timeout(context), context.CancellationToken);
        return reply is KeyValueReply.Executed done
            ? (done.Result, calls.Header(done.Result.Revision))
            : throw EtcdError.Of(reply);
    }

    /// <summary>The keys that a transaction may write, without their values.</summary>
    private static string TextOf(Transaction transaction) => string.Join(
        ", ", transaction.Then.Concat(transaction.Else).Select(operation => operation switch
        {
            Operation.Put put => "put " + Encoding.UTF8.GetString(put.Key.Span),
            Operation.Delete delete => "delete " + Encoding.UTF8.GetString(delete.Keys.Start.Span),
            Operation.Nested nested => TextOf(nested.Inner),
            _ => null,
        }).Where(text => text is { Length: > 0 }));

    /// <summary>Both branches need rights, because a client could learn the state from the one that is taken.</summary>
    private static void Check(Access access, Transaction transaction)
    {
        if (access.Everywhere >= Right.Write)
            return;
        foreach (var condition in transaction.If)
            Check(access, Right.Read, condition.Keys);
        foreach (var operation in transaction.Then.Concat(transaction.Else))
        {
            switch (operation)
            {
                case Operation.Read read:
                    Check(access, Right.Read, read.Range.Keys);
                    break;
                case Operation.Put put:
                    Check(access, Right.Write, KeyRange.Of(put.Key));
                    if (put.WithPrevious)
                        Check(access, Right.Read, KeyRange.Of(put.Key));
                    break;
                case Operation.Delete delete:
                    Check(access, Right.Write, delete.Keys);
                    if (delete.WithPrevious)
                        Check(access, Right.Read, delete.Keys);
                    break;
                case Operation.Nested nested:
                    Check(access, nested.Inner);
                    break;
            }
        }
    }

    private static void Check(Access access, Right needed, KeyRange keys)
    {
        if (!access.May(needed, keys))
            throw EtcdError.Forbidden;
    }
}
