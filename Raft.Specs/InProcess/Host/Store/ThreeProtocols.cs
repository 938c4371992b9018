using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Net.Client;
using Raft.Host.Etcd;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>Sends any request to a node: over HTTP, over gRPC, and to the JSON gateway.</summary>
/// <param name="address">The node.</param>
/// <param name="handler">Creates a handler with the settings for TLS, or null.</param>
internal sealed class ThreeProtocols(Uri address, Func<SocketsHttpHandler>? handler = null) : IDisposable
{
    // Everything happens within milliseconds; a busy machine takes longer.
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private static readonly Marshaller<byte[]> AsItIs = Marshallers.Create(bytes => bytes, bytes => bytes);

    private readonly HttpClient _http =
        new(handler?.Invoke() ?? new SocketsHttpHandler()) { BaseAddress = address, Timeout = MaxWait };

    private readonly GrpcChannel _channel = GrpcChannel.ForAddress(
        address, new() { MaxReceiveMessageSize = null, HttpHandler = handler?.Invoke(), DisposeHttpClient = true });

    /// <summary>All methods of etcd's API.</summary>
    public static IReadOnlyList<MethodDescriptor> Methods { get; } =
    [
        .. new[]
        {
            KV.Descriptor, Watch.Descriptor, Lease.Descriptor, Cluster.Descriptor, Maintenance.Descriptor,
            Auth.Descriptor, Raft.Host.Etcd.Protocol.Lock.Descriptor, Election.Descriptor,
        }.SelectMany(service => service.Methods),
    ];

    /// <summary>The headers of each request over HTTP.</summary>
    public System.Net.Http.Headers.HttpRequestHeaders Headers => _http.DefaultRequestHeaders;

    public static MethodDescriptor MethodOf(string name) => Methods.Single(method => method.Name == name);

    /// <summary>Whether the gateway has a method.</summary>
    public static bool HasJson(string method) => GatewayPaths.Of(Untyped(method)).Length > 0;

    /// <summary>Opens a call of gRPC. On the wire every call is two streams.</summary>
    public AsyncDuplexStreamingCall<byte[], byte[]> Open(string method, string? token, DateTime? deadline = null) =>
        _channel.CreateCallInvoker().AsyncDuplexStreamingCall(
            Untyped(method), null,
            new CallOptions(token is null ? [] : [new("token", token)], deadline ?? DateTime.UtcNow + MaxWait));

    /// <summary>Sends one request over gRPC. Returns the first response, or the error.</summary>
    public async Task<(Status Status, byte[] Response)> Grpc(
        string method, byte[] request, string? token = null, DateTime? deadline = null)
    {
        using var call = Open(method, token, deadline);
        try
        {
            // The node may refuse the call before it has the request.
            await Send(call.RequestStream, request).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            var response = await call.ResponseStream.MoveNext().WaitAsync(MaxWait) ? call.ResponseStream.Current : [];
            if (!MethodOf(method).IsServerStreaming)
                await call.ResponseStream.MoveNext();
            return (Status.DefaultSuccess, response);
        }
        catch (RpcException refused)
        {
            return (refused.Status, []);
        }
    }

    /// <summary>Sends a request over gRPC that must succeed.</summary>
    public async Task<T> Must<T>(string method, IMessage request, string? token = null)
    {
        var (status, response) = await Grpc(method, request.ToByteArray(), token);
        Assert.Equal(Status.DefaultSuccess, status);
        return (T)MethodOf(method).OutputType.Parser.ParseFrom(response);
    }

    /// <summary>Sends one request to the gateway. Returns the first response, or the error.</summary>
    public async Task<(Status Status, string Response)> Json(string method, string request, string? token = null)
    {
        var (status, line) = await Http("POST", $"/v3/{GatewayPaths.Of(Untyped(method))[0]}", request, token);
        if (status == 200)
            return (Status.DefaultSuccess, line);
        using var error = JsonDocument.Parse(line);
        var code = (StatusCode)error.RootElement.GetProperty("code").GetInt32();
        return (new Status(code, error.RootElement.GetProperty("message").GetString()!), "");
    }

    /// <summary>Sends a request over HTTP. Returns the status and the first line of the body.</summary>
    public async Task<(int Status, string Line)> Http(
        string method, string path, string? body = null, string? token = null)
    {
        using var response = await Begin(method, path, body, token);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
        return ((int)response.StatusCode, await lines.ReadLineAsync().WaitAsync(MaxWait) ?? "");
    }

    /// <summary>Sends a request over HTTP, and does not read its body.</summary>
    public async Task<HttpResponseMessage> Begin(string method, string path, string? body = null, string? token = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path)
        {
            Content = body is null ? null : new StringContent(body, Encoding.UTF8),
        };
        if (token is not null)
            request.Headers.Add("Authorization", $"Bearer {token}");
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public void Dispose()
    {
        _http.Dispose();
        _channel.Dispose();
    }

    private static async Task Send(IClientStreamWriter<byte[]> requests, byte[] request)
    {
        await requests.WriteAsync(request);
        await requests.CompleteAsync();
    }

    private static Method<byte[], byte[]> Untyped(string name) =>
        new(MethodType.DuplexStreaming, MethodOf(name).Service.FullName, name, AsItIs, AsItIs);
}
