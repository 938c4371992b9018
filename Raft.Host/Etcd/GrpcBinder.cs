using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>Serves the methods of etcd's API over gRPC.</summary>
/// <param name="methods">Gets the methods.</param>
/// <param name="edge">What each call passes.</param>
internal sealed class GrpcBinder(ServiceMethodProviderContext<EtcdApi> methods, CallPipeline edge) : ServiceBinderBase
{
    private static readonly WriteOptions WithTrailers = new(WriteFlags.BufferHint);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        var serve = edge.Around(method, handler!);
        if (method.Name is not ("Range" or "Txn" or "DeleteRange"))
        {
            methods.AddUnaryMethod(Strict(method), [], (_, request, call) => serve(request, call));
            return;
        }

        // On the wire a stream of one response is the same. But its handler may write the response itself.
        methods.AddServerStreamingMethod(Strict(method), [], async (_, request, responses, call) =>
        {
            var response = await serve(request, call);
            responses.WriteOptions = WithTrailers;
            await (response is ILongResponse { IsLong: true } large
                ? LongResponseWriter.Write(large, call, edge, call.CancellationToken)
                : responses.WriteAsync(response));
        });
    }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
        var serve = edge.Around(method, handler!);
        methods.AddServerStreamingMethod(
            Strict(method), [], (_, request, responses, call) => serve(request, responses, call));
    }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler)
    {
        var serve = edge.Around(method, handler!);
        methods.AddDuplexStreamingMethod(
            Strict(method), [], (_, requests, responses, call) => serve(requests, responses, call));
    }

    /// <summary>A message that cannot be read, such as one nested too deeply, would get the code Unknown.</summary>
    private Method<TRequest, TResponse> Strict<TRequest, TResponse>(Method<TRequest, TResponse> method)
    {
        var type = ((IMessage)EmptyRequest.Of(method)!).Descriptor;
        // A field that this version does not know would stay in memory as an object, as long as the call.
        var parser = type.Parser.WithDiscardUnknownFields(true);
        var requests = Marshallers.Create(method.RequestMarshaller.ContextualSerializer, bytes =>
        {
            if (MessageFields.AreMore(bytes.PayloadAsReadOnlySequence(), type, edge.MaxFields))
                throw edge.TooLarge(Limit.Fields);
            try
            {
                return (TRequest)parser.ParseFrom(bytes.PayloadAsReadOnlySequence());
            }
            catch (InvalidProtocolBufferException invalid)
            {
                throw EtcdError.Malformed(invalid.Message);
            }
        });
        var responses = WatchMarshaller.Instance as Marshaller<TResponse> ?? method.ResponseMarshaller;
        return new(method.Type, method.ServiceName, method.Name, requests, responses);
    }
}
