using System.Buffers;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Raft.AspNetCore;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>
/// etcd's API as JSON: <c>POST /v3/kv/range</c>. Each path calls the same method as gRPC does. Fields have the names of
/// the .proto files, bytes are Base64, and numbers of 64 bits are texts in answers.
/// </summary>
/// <param name="routes">Gets the paths.</param>
/// <param name="edge">What each call passes.</param>
internal sealed class JsonGateway(IEndpointRouteBuilder routes, CallPipeline edge) : ServiceBinderBase
{
    /// <summary>Where the calls are served.</summary>
    public const string Prefix = "/v3";

    private const string Json = "application/json";

    // The requests of a stream stay in memory until it ends, and small ones count in no budget.
    private const int MaxRequests = 128;

    private const int MaxPooledBytes = 256 << 10;

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        var serve = edge.Around(method, handler!);
        Map(method, async (requests, call, context) =>
        {
            var response = (IMessage)await serve(requests[0], call);
            context.Response.ContentType = Json;
            await ProtobufJson.Write(context.Response.Body, response, context.RequestAborted);
        });
    }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
        var serve = edge.Around(method, handler!);
        Map(method, (requests, call, context) => serve(requests[0], new Results<TResponse>(context), call));
    }

    /// <summary>The body has all requests of the client, one after the other.</summary>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler)
    {
        var serve = edge.Around(method, handler!);
        Map(method, (requests, call, context) =>
        {
            edge.Hold(requests.Sum(request => ((IMessage)request).CalculateSize()), call);
            return serve(new Requests<TRequest>(requests), new Results<TResponse>(context), call);
        });
    }

    private void Map<TRequest, TResponse>(
        Method<TRequest, TResponse> method, Func<List<TRequest>, ServerCallContext, HttpContext, Task> serve)
    {
        foreach (var path in GatewayPaths.Of(method))
        {
            routes.MapPost($"{Prefix}/{path}", async context =>
            {
                try
                {
                    await serve(await Read(method, context), new GatewayCall(context, path), context);
                }
                catch (RpcException refused)
                {
                    if (!context.Response.HasStarted && refused.Trailers.GetValue(EtcdError.LimitTrailer) is { } limit)
                        context.Response.Headers[EtcdError.LimitTrailer] = limit;
                    await WriteError(context, refused.Status);
                }
            });
        }
    }

    private async Task<List<TRequest>> Read<TRequest, TResponse>(
        Method<TRequest, TResponse> method, HttpContext context)
    {
        if (context.Request.ContentLength > edge.MaxBodyBytes)
            throw edge.TooLarge(Limit.CommandSize);
        // The server ends a request with a larger body.
        context.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = edge.MaxBodyBytes;
        var body = context.Request.BodyReader;
        var read = await body.ReadAsync(context.RequestAborted);
        while (!read.IsCompleted)
        {
            body.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            read = await body.ReadAsync(context.RequestAborted);
        }

        // The pool keeps its arrays, so the largest ones are left to the garbage collector.
        var length = (int)read.Buffer.Length;
        var pooled = length <= MaxPooledBytes ? ArrayPool<byte>.Shared.Rent(length) : null;
        var bytes = (pooled ?? GC.AllocateUninitializedArray<byte>(length)).AsSpan(0, length);
        read.Buffer.CopyTo(bytes);
        body.AdvanceTo(read.Buffer.End);
        var requests = Parse(method, bytes);
        if (pooled is not null)
            ArrayPool<byte>.Shared.Return(pooled);
        return requests;
    }

    private List<TRequest> Parse<TRequest, TResponse>(Method<TRequest, TResponse> method, ReadOnlySpan<byte> body)
    {
        if (RequestSize.HasMoreFields(body, edge.MaxFields))
            throw edge.TooLarge(Limit.Fields);
        var json = body[(body.StartsWith("\uFEFF"u8) ? "\uFEFF"u8.Length : 0)..];
        var (empty, most) = (EmptyRequest.Of(method), method.Type == MethodType.DuplexStreaming ? MaxRequests : 1);
        try
        {
            return [.. RequestJson.Read(json, ((IMessage)empty!).Descriptor, most)
                .Cast<TRequest>().DefaultIfEmpty(empty)];
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            throw EtcdError.Malformed(invalid.Message);
        }
    }

    private static Task WriteError(HttpContext context, Status status)
    {
        var text = JsonFormatter.ToDiagnosticString(new Google.Protobuf.WellKnownTypes.Value
        {
            StringValue = status.Detail,
        });
        var (code, http) = ((int)status.StatusCode, HttpStatusOf(status.StatusCode));
        if (context.Response.HasStarted)
            return context.Response.WriteAsync(
                $"{{\"error\":{{\"grpc_code\":{code},\"http_code\":{http},\"message\":{text}}}}}\n");
        context.Response.StatusCode = http;
        context.Response.ContentType = Json;
        return context.Response.WriteAsync($"{{\"error\":{text},\"code\":{code},\"message\":{text}}}");
    }

    private static int HttpStatusOf(StatusCode code) => code switch
    {
        StatusCode.InvalidArgument or StatusCode.OutOfRange or StatusCode.FailedPrecondition =>
            StatusCodes.Status400BadRequest,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        StatusCode.DeadlineExceeded => StatusCodes.Status504GatewayTimeout,
        _ => StatusCodes.Status500InternalServerError,
    };

    /// <summary>The requests in the body of a client that cannot send a stream.</summary>
    private sealed class Requests<T>(List<T> requests) : IAsyncStreamReader<T>
    {
        private int _at = -1;

        public T Current => requests[_at];

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult(++_at < requests.Count);
    }

    /// <summary>Writes each response of a stream as a line.</summary>
    private sealed class Results<T>(HttpContext context) : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message) => WriteAsync(message, context.RequestAborted);

        public Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            if (!context.Response.HasStarted)
                Headers.OfStream(context, Json);
            return ProtobufJson.WriteResult(context.Response.Body, (IMessage)message!, cancellationToken);
        }
    }
}
