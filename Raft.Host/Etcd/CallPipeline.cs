using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>
/// What each call passes, over gRPC and as JSON. Before: the token, the size of each request, and the wish for a
/// leader. After: every exception becomes an error that clients know, and the outcome for the audit log.
/// </summary>
internal sealed class CallPipeline(EtcdCalls calls)
{
    private readonly LeaderCheck _leader = new(calls);

    /// <summary>The most fields of a request. A request with more is refused before it is parsed.</summary>
    public long MaxFields => calls.Service.MaxRequestFields;

    /// <summary>The largest gRPC message or JSON body that is read.</summary>
    public int MaxBodyBytes { get; } = RequestSize.MaxBodyBytes(calls.Service.MaxCommandBytes, least: 4 << 20);

    public UnaryServerMethod<TRequest, TResponse> Around<TRequest, TResponse>(
        IMethod method, UnaryServerMethod<TRequest, TResponse> serve)
        where TRequest : class
        where TResponse : class
    {
        var metrics = new CallMetrics(method);
        return async (request, call) =>
        {
            var begun = Stopwatch.GetTimestamp();
            try
            {
                Check(request, call);
                await Admit(method, call);
                var response = await serve(request, call);
                metrics.Ended(call, StatusCode.OK, begun);
                return response;
            }
            catch (Exception failure)
            {
                var error = ErrorOf(failure, call);
                metrics.Ended(call, error.StatusCode, begun);
                throw error;
            }
        };
    }

    public ServerStreamingServerMethod<TRequest, TResponse> Around<TRequest, TResponse>(
        IMethod method, ServerStreamingServerMethod<TRequest, TResponse> serve)
        where TRequest : class
        where TResponse : class => (request, responses, call) => Count(
            method, call, request, () => serve(request, new Responses<TResponse>(responses, this, call), call));

    public DuplexStreamingServerMethod<TRequest, TResponse> Around<TRequest, TResponse>(
        IMethod method, DuplexStreamingServerMethod<TRequest, TResponse> serve)
        where TRequest : class
        where TResponse : class => (requests, responses, call) => Count(
        method, call, request: null,
        () => serve(
                new Requests<TRequest>(requests, this, call), new Responses<TResponse>(responses, this, call), call));

    private async Task Count(IMethod method, ServerCallContext call, object? request, Func<Task> serve)
    {
        var (begun, code) = (Stopwatch.GetTimestamp(), StatusCode.OK);
        try
        {
            await Run(method, call, request, serve);
        }
        catch (RpcException error)
        {
            code = error.StatusCode;
            throw;
        }
        finally
        {
            new CallMetrics(method).Ended(call, code, begun);
        }
    }

    private async Task Run(IMethod method, ServerCallContext call, object? request, Func<Task> serve)
    {
        try
        {
            if (request is not null)
                Check(request, call);
            await Admit(method, call);
            await (EtcdCalls.NeedsLeader(call) && method.ServiceName != EtcdApi.HealthService
                ? _leader.During(call, serve)
                : serve());
        }
        catch (Exception failure)
        {
            throw ErrorOf(failure, call);
        }
    }

    /// <summary>A method that nobody has thought of needs a token.</summary>
    private Task Admit(IMethod method, ServerCallContext call)
    {
        if (method.Name != "Authenticate" && method.ServiceName != EtcdApi.HealthService)
            EtcdCalls.CallerOf(call).Require(method.Name == "MemberList" ? AccessRequest.Members : AccessRequest.Token);
        return EtcdCalls.NeedsLeader(call) ? _leader.Before(method, call) : Task.CompletedTask;
    }

    /// <summary>Logs that a request is above a limit, and returns its error.</summary>
    public RpcException TooLarge(Limit limit)
    {
        calls.Service.Limits.Refused(limit);
        return EtcdError.TooLarge(limit);
    }

    /// <summary>Logs that the node has reached a limit, and returns the error.</summary>
    public RpcException Busy(Limit limit)
    {
        calls.Service.Limits.Refused(limit);
        return EtcdError.Busy(limit);
    }

    /// <summary>Counts requests of this size before anything waits with them.</summary>
    public void Hold(int size, ServerCallContext call)
    {
        if (size > calls.Service.MaxCommandBytes)
            throw TooLarge(Limit.CommandSize);
        if (!CountedBody.Of(call).TryHold(size))
            throw Busy(Limit.BodyMemory);
    }

    private void Check(object request, ServerCallContext call) => Hold(((IMessage)request).CalculateSize(), call);

    private RpcException ErrorOf(Exception failure, ServerCallContext call)
    {
        var caller = EtcdCalls.CallerOf(call);
        if (failure is OperationCanceledException or IOException && caller.Ending is { } ending)
            failure = ending;
        calls.Service.Limits.Refused((failure as RefusalException)?.Limit);
        var (error, outcome) = failure switch
        {
            // clientv3 repeats a watch in silence after any other error, also with no other node to go to.
            RefusalException { Kind: Refusal.Stalled } refusal when EtcdCalls.NeedsLeader(call) =>
                (EtcdError.NoLeader, AuditOutcome.Of(refusal)),
            RefusalException refusal => (EtcdError.Of(refusal), AuditOutcome.Of(refusal)),
            RpcException { StatusCode: StatusCode.Unavailable } down => (
                down, down.Status.Equals(EtcdError.TimedOut.Status) ? AuditOutcome.Unknown : AuditOutcome.NotCommitted),
            RpcException refused => (refused, AuditOutcome.Refused),
            // The client is gone, its deadline has passed, or the heap is full.
            TimeoutException or OperationCanceledException or IOException or OutOfMemoryException =>
                (EtcdError.TimedOut, AuditOutcome.Unknown),
            _ => (
                new RpcException(new Status(
                    StatusCode.Internal, $"This is a bug, please report it: {failure.GetType().Name}.")),
                AuditOutcome.Unknown),
        };
        caller.Note?.Outcome ??= outcome;
        return error;
    }

    private sealed class Requests<T>(IAsyncStreamReader<T> requests, CallPipeline edge, ServerCallContext call)
        : IAsyncStreamReader<T>
    {
        private readonly CountedBody _body = CountedBody.Of(call);

        public T Current => requests.Current;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (call is GatewayCall)            // its whole body counts until it ends
                return await requests.MoveNext(cancellationToken);
            _body.TryHold(0);
            if (!await requests.MoveNext(cancellationToken))
                return false;
            edge.Check(Current!, call);
            return true;
        }
    }

    /// <summary>A write also ends when the service ends the call: its client may never read.</summary>
    private sealed class Responses<T>(IServerStreamWriter<T> responses, CallPipeline edge, ServerCallContext call)
        : IServerStreamWriter<T>
    {
        private readonly Caller _caller = EtcdCalls.CallerOf(call);

        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message)
        {
            // A cancelled write resets the stream, and the client would not learn the reason.
            _caller.Cancel.ThrowIfCancellationRequested();
            return message is ILongResponse { IsLong: true } large
                ? LongResponseWriter.Write(large, call, edge, _caller.Cancel)
                : responses.WriteAsync(message, _caller.Cancel);
        }
    }
}
